"""Home: the directory of `calamari serve`, with the settings and all data of its server."""

from __future__ import annotations

import contextlib
import fcntl
import os
import pwd
import re
import secrets
import shutil
import stat
from collections.abc import Iterator
from pathlib import Path

import yaml

from cthulhu.base import installation
from cthulhu.base.private_file import write_private
from cthulhu.config import Config

from ..errors import CommandError
from .addresses import LOOPBACK, free_ports

TREE = Path(__file__).resolve().parents[3]
FIRST_BIND = "127.0.0.1:8000"
_SETTINGS = """\
# The settings of `calamari serve`: docs/reference/settings.md. Restart it after a change.
[calamari]
state_dir = {home}/state
# It has the plain keyrings of connections, so it is in memory. Each start empties it.
run_dir = /dev/shm/calamari-{mark}
log_dir = {home}/log

[salt_gateway]
salt_config = {home}/salt/master

[calamari_web]
bind = {bind}
# Each needs 60 MB. Raise it if many people or programs use the API at once.
workers = 1

[graphite]
carbon_line = 127.0.0.1:{carbon_line}
carbon_query = 127.0.0.1:{carbon_query}
# Written at each start, from the settings of this section
carbon_config = /dev/shm/calamari-{mark}/carbon
"""
_GENERATED = "# Each start writes this file. Put your settings into master.d/.\n"


def user_name() -> str:
    """Look up this process's user. Raises CommandError."""
    try:
        return pwd.getpwuid(os.geteuid()).pw_name
    except KeyError:
        raise CommandError(
            f"No name is found for the uid {os.geteuid()}, and Salt needs one: run the server as a "
            "user in /etc/passwd"
        ) from None


class Home:
    """Its methods raise CommandError and OSError."""

    def __init__(self, path: Path) -> None:
        self.path = path.expanduser().resolve()
        self.settings = self.path / "calamari.conf"
        self.first_password = self.path / "first-password"
        """It exists until the password has been printed."""
        self.service_log = self.path / "log/serve.log"
        self._lock = self.path / installation.SERVE_LOCK
        # The path is written into INI files, a database's URL and patterns for file names
        if odd := re.search(r"[^\w ./+=@,-]", str(self.path)):
            raise CommandError(
                f"The directory's path must not contain {odd[0]!r}: choose another with --dir"
            )

    def require_own(self) -> None:
        """Refuse a directory that is neither empty nor that of this user's server."""
        if self._lock.exists():
            if self._lock.stat().st_uid != os.geteuid():
                raise CommandError(
                    f"{self.path} belongs to the server of another user: run it as that user"
                )
        elif self.path.exists() and {*os.listdir(self.path)} - {"lost+found"}:
            raise CommandError(f"{self.path} has other files: choose an empty directory with --dir")

    @contextlib.contextmanager
    def claimed(self) -> Iterator[None]:
        """Lock the directory for the block."""
        self.require_own()
        self.path.mkdir(0o700, parents=True, exist_ok=True)
        descriptor = os.open(self._lock, os.O_RDWR | os.O_CREAT, 0o600)
        try:
            self._take_lock(descriptor)
            yield
        finally:
            os.close(descriptor)

    def _take_lock(self, descriptor: int) -> None:
        try:
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            pid = self._lock.read_text().strip()
            advice = "Stop it first"
            if installation.installed_unit(self.settings):
                advice = "If that is its service, add --install-service to change or upgrade it"
            raise CommandError(
                f"A server already runs in {self.path}, with the pid {pid}. {advice}"
            ) from None
        self._lock.write_text(f"{os.getpid()}\n")

    def read_first_password(self) -> str | None:
        return self.first_password.read_text() if self.first_password.exists() else None

    def load_settings(self) -> Config:
        """The first start writes them. Raises ConfigError."""
        if not self.settings.exists():
            self._write_first_settings()
        config = Config.load(self.settings)
        # A copy of the directory would otherwise work on the data of the original
        for path in (config.state_dir, config.salt_config):
            if not path.is_relative_to(self.path):
                raise CommandError(
                    f"{self.settings} names {path}, which is outside this directory. If you have "
                    "moved, copied or restored it, correct the paths there, including run_dir"
                )
        return config

    def _write_first_settings(self) -> None:
        first, own = free_ports(6), self.path / "salt/master.d"
        own.mkdir(parents=True, exist_ok=True)
        ports = {"interface": LOOPBACK, "publish_port": first, "ret_port": first + 1}
        write_private(own / "interface.conf", yaml.safe_dump(ports))
        if not (self.path / "state").exists():
            write_private(self.first_password, secrets.token_hex(12))
        carbon = {"carbon_line": first + 3, "carbon_query": first + 5}
        text = _SETTINGS.format(
            home=self.path, bind=FIRST_BIND, mark=secrets.token_hex(6), **carbon
        )
        write_private(self.settings, text)

    def claim_run_dir(self, config: Config) -> bool:
        """Returns whether the last run has ended without removing it."""
        run_dir, was_left = config.run_dir, config.run_dir.exists()
        run_dir.mkdir(0o700, exist_ok=True)
        facts, mark = run_dir.lstat(), run_dir / "home"
        is_private = facts.st_uid == os.geteuid() and facts.st_mode == stat.S_IFDIR | 0o700
        is_ours = mark.exists() and mark.read_text() == str(self.path)
        if not is_private or not (is_ours or not os.listdir(run_dir)):
            raise CommandError(
                f"{run_dir} is not this server's own: set run_dir in {self.settings} to a directory "
                "that does not exist"
            )
        mark.write_text(str(self.path))
        return was_left

    def empty_run_dir(self, config: Config) -> None:
        shutil.rmtree(config.run_dir)
        self.claim_run_dir(config)

    def configure_salt(self, config: Config, takes_agents: bool) -> None:
        """Write salt-master's settings. Each start does, because an upgrade can move Calamari's own files."""
        place = config.salt_config.parent
        paths = {
            "user": user_name(),
            "pki_dir": f"{config.state_dir}/salt/pki",
            "cachedir": f"{config.state_dir}/salt/cache",
            "sqlite_queue_dir": f"{config.state_dir}/salt/cache/queues",
            "sock_dir": f"{config.run_dir}/salt-master",
            "pidfile": f"{config.run_dir}/salt-master.pid",
            "log_file": os.devnull,
            "key_logfile": os.devnull,
            "file_roots": {"base": [str(TREE / "salt")]},
            # Otherwise each of its processes gathers the grains six times at start
            "grains_cache": True,
        }
        if not takes_agents:
            paths["worker_threads"] = 1  # its only minion is the server's own
        write_private(place / "paths.conf", _GENERATED + yaml.safe_dump(paths))
        files = [str(TREE / "conf/salt/master.d/calamari.conf"), "paths.conf", "master.d/*.conf"]
        write_private(config.salt_config, _GENERATED + yaml.safe_dump({"include": files}))
