"""A salt-master, its minion keys, and Salt's CLI."""

from __future__ import annotations

import signal
import sys
from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from calamari_agent.protocol.minion_keys import fingerprint_of
from calamari_demo import processes
from calamari_demo.errors import CommandFailed, DemoError
from calamari_demo.ports import LOOPBACK
from calamari_demo.salt_conf import REPOSITORY, SALT_FILES, Named, master_settings, write_config
from calamari_demo.waiting import wait_while_progressing

MASTER = "salt-master"


def fingerprint(public_key: Path) -> str | None:
    """Salt's fingerprint of a public key file: SHA-256 of the PEM body. None without a key."""
    try:
        text = public_key.read_text()
    except OSError:
        return None
    is_written = sum(bool(line.strip()) for line in text.splitlines()) >= 3
    return fingerprint_of(text) if is_written else None


class SaltMaster(ABC):
    """A master in `directory`/master for `hosts`, whose minions' files are in `directory`/<name>.

    It publishes on `publish_port` of `address` and takes returns on the next port. `inside` is a
    command prefix that enters that address's network. `settings` are added to its configuration.
    """

    lean = False
    """True: it starts as with `[salt_gateway] lean_master`."""

    def __init__(
        self,
        directory: Path,
        hosts: Sequence[Named],
        publish_port: int,
        address: str = LOOPBACK,
        inside: Sequence[str] = (),
        settings: Mapping[str, Any] | None = None,
    ) -> None:
        self.directory = directory.resolve()
        self.hosts = hosts
        self.publish_port = publish_port
        self.address = address
        self.master_dir = self.directory / "master"
        self.master_config = self.master_dir / "master"
        self._inside = inside
        self._settings = settings or {}

    @abstractmethod
    def cpu_seconds(self) -> float:
        """The minions' CPU time so far: timeouts are extended while it grows."""

    @abstractmethod
    def connections(self) -> Iterable[Path]:
        """The TCP connection tables (/proc/net/tcp) of the minions' network namespaces."""

    def minion_dir(self, host: Named) -> Path:
        return self.directory / host.name

    def configure_master(self) -> None:
        """Write the configuration, and link the states that the master serves."""
        settings = master_settings(self.master_dir, self.address, self.publish_port)
        write_config(self.master_dir, "master", {**settings, **self._settings})
        states = self.master_dir / "files" / "calamari"
        states.parent.mkdir(exist_ok=True)
        if not states.is_symlink():
            states.symlink_to(SALT_FILES / "calamari")

    def start_master(self) -> None:
        program = "lean-master" if self.lean else "salt-master"
        self._start(MASTER, program, self.master_dir, self._inside)

    def stop_master(self, number: int = signal.SIGTERM) -> None:
        processes.end(self.directory, [MASTER], number=number)

    def _start(self, name: str, program: str, config_dir: Path, inside: Sequence[str] = ()) -> None:
        if processes.pid_of(self.directory, name):
            return
        # Salt does not start while its pid file names a zombie.
        for pid_file in config_dir.glob("*.pid"):
            pid_file.unlink(missing_ok=True)
        argv = [*inside, *program_argv(program, config_dir)]
        processes.start(self.directory, name, argv, log=config_dir / "output.log")

    # -- keys ------------------------------------------------------------------------------------

    def accept_keys(self, timeout: float = 60) -> None:
        """Accept each pending minion key that matches the one in its host's pki directory.

        A key that differs is never accepted. DemoError after `timeout` seconds without progress.
        """

        pending, accepted = self.master_dir / "pki/minions_pre", self.master_dir / "pki/minions"

        def has_key(place: Path, host: Named) -> bool:
            own = fingerprint(self.minion_dir(host) / "pki" / "minion.pub")
            return own is not None and own == fingerprint(place / host.fqdn)

        def missing() -> str | None:
            for host in self.hosts:
                if has_key(pending, host):
                    # Atomically: a login between the two steps of salt-key leaves the key pending
                    (pending / host.fqdn).replace(accepted / host.fqdn)
            return ", ".join(h.fqdn for h in self.hosts if not has_key(accepted, h)) or None

        if unseen := wait_while_progressing(missing, timeout, cpu_seconds=self.cpu_seconds):
            raise DemoError(
                f"No matching minion key from {unseen} (see {self.directory}/*/output.log)"
            )

    # -- commands --------------------------------------------------------------------------------

    def _program(self, program: str, *words: str, timeout: float = 60) -> str:
        argv = [*self._inside, *program_argv(program, self.master_dir), *words]
        return processes.run(argv, timeout=timeout).stdout

    def salt_key(self, *words: str) -> str:
        """Run `salt-key` against our master; returns what it prints. CommandFailed."""
        return self._program("salt-key", *words)

    def salt(self, *words: str, timeout: float = 60) -> str:
        """Run `salt` against our master, for example `salt("*", "test.ping", "--out=json")`."""
        return self._program("salt", *words, timeout=timeout)

    def wait_for_minions(self, timeout: float = 240) -> None:
        """Wait until every minion answers a ping; DemoError after `timeout` s without progress."""

        pending = [host.fqdn for host in self.hosts]

        def missing() -> str | None:
            # A minion that is not connected yet would miss the ping
            if (listening := self._listening()) < len(self.hosts):
                return f"all but {listening} minions"
            words = ("-L", ",".join(pending), "test.ping", "--out=txt", "--timeout=40")
            try:
                answer = self.salt(*words)
            except CommandFailed as error:
                answer = error.output
            pending[:] = [fqdn for fqdn in pending if f"{fqdn}: True" not in answer]
            return ", ".join(pending) or None

        if silent := wait_while_progressing(missing, timeout, 0.2, self.cpu_seconds):
            raise DemoError(f"No response for {timeout:g} s from {silent}")

    def _listening(self) -> int:
        """How many minions are connected to the publish port."""
        port, established = f":{self.publish_port:04X}", "01"
        rows = [
            line.split() for table in self.connections() for line in table.read_text().splitlines()
        ]
        return sum(row[2].endswith(port) and row[3] == established for row in rows)


PROGRAMS = {"salt-minion": REPOSITORY / "minion/lean_salt_minion.py"}
MODULES = {"lean-master": "salt_gateway.lean_master"}


def program_argv(program: str, config_dir: Path) -> list[str]:
    """The command line of a Salt program in this virtual environment."""
    if program in MODULES:
        return [sys.executable, "-m", MODULES[program], "-c", str(config_dir)]
    path = PROGRAMS.get(program, Path(sys.prefix) / "bin" / program)
    return [sys.executable, str(path), "-c", str(config_dir)]
