"""A PostgreSQL server of a test's own, on a private port, gone with the test."""

from __future__ import annotations

import os
import pwd
import secrets
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from calamari_demo import processes


class PrivatePostgres:
    """PostgreSQL does not run as root: as root it is started as the user `postgres`.

    The kernel ends it when the test's process is killed.
    """

    def __init__(self, port: int, address: str = "127.0.0.1") -> None:
        binaries = sorted(Path("/usr/lib/postgresql").glob("*/bin"))
        assert binaries, "PostgreSQL is not installed: tools/install.sh test does that"
        self._bin = binaries[-1]
        self._port = port
        self._address = address
        self.password = secrets.token_urlsafe(12)
        self._server: subprocess.Popen[bytes] | None = None
        self.directory = Path(tempfile.mkdtemp(prefix="cal-pg-", dir="/tmp"))
        self._as: tuple[str, ...] = ("setpriv", "--pdeathsig=QUIT")
        if os.getuid() == 0:
            user = pwd.getpwnam("postgres")
            os.chown(self.directory, user.pw_uid, user.pw_gid)
            ids = (f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups")
            self._as += ids
        secret = self.directory / "password"
        secret.write_text(self.password)
        shutil.chown(secret, user=self.directory.stat().st_uid)
        self._data = self.directory / "data"
        self._run("initdb", "-D", self._data, "-U", "calamari", "-A", "scram-sha-256",
                  f"--pwfile={secret}", "--encoding=UTF8", "--locale=C.UTF-8")  # fmt: skip
        with (self._data / "pg_hba.conf").open("a") as rules:
            rules.write("host all all samenet scram-sha-256\n")

    @property
    def url(self) -> str:
        return f"postgresql://calamari:{self.password}@{self._address}:{self._port}/calamari"

    def start(self) -> None:
        """Returns when it answers."""
        argv = [
            *self._as, self._bin / "postgres", "-D", self._data, "-p", str(self._port),
            "-c", f"listen_addresses={self._address}", "-c", f"unix_socket_directories={self.directory}",
        ]  # fmt: skip
        with (self.directory / "server.log").open("ab") as log:
            self._server = subprocess.Popen(
                [os.fspath(word) for word in argv], stdout=log, stderr=log, cwd=self.directory
            )
        ready = [self._bin / "pg_isready", "-q", "-h", self._address, "-p", str(self._port)]

        def answers() -> bool:
            return subprocess.run(ready, check=False).returncode == 0

        assert processes.wait_until(answers, 60), (self.directory / "server.log").read_text()

    def create_database(self) -> None:
        self.query("CREATE DATABASE calamari", database="postgres")

    def query(self, sql: str, database: str = "calamari") -> str:
        """What `psql` prints: one row a line, columns divided by `|`."""
        argv = [self._bin / "psql", "-h", self._address, "-p", str(self._port), "-U", "calamari",
                "-d", database, "-At", "-c", sql]  # fmt: skip
        environment = {**os.environ, "PGPASSWORD": self.password}
        done = subprocess.run(argv, env=environment, capture_output=True, text=True, check=True)
        return done.stdout.strip()

    def stop(self) -> None:
        """A fast shutdown: whoever is connected is cut off."""
        if self._server is not None:
            self._server.send_signal(signal.SIGINT)
            self._server.wait(timeout=120)
            self._server = None

    def destroy(self) -> None:
        self.stop()
        shutil.rmtree(self.directory)

    def _run(self, program: str, *words: Any) -> None:
        argv = [*self._as, self._bin / program, *words]
        done = subprocess.run(
            [os.fspath(word) for word in argv],
            capture_output=True,
            text=True,
            cwd=self.directory,
            check=False,
        )
        assert done.returncode == 0, done.stderr
