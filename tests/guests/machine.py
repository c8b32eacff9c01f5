"""What hosts and the server have in common: a Debian from the cached images, entered by ssh."""

from __future__ import annotations

import os
import shlex
import subprocess
from collections.abc import Callable, Sequence
from functools import cache
from pathlib import Path
from typing import TypeVar

from calamari_demo import processes
from calamari_demo.errors import CommandFailed
from calamari_demo.salt_conf import REPOSITORY

from .network import Network

T = TypeVar("T")

SUITES = os.environ.get("DEBIANS", "bookworm trixie").split()


@cache
def images(suite: str) -> Path:
    """Made at the first call on a machine, which takes minutes."""
    words = [REPOSITORY / "tools/debian/guest-images.sh", suite]
    return Path(subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout.strip())


def wait_for(what: Callable[[], T], timeout: float = 600, interval: float = 2) -> T:
    """The first true answer of `what`."""
    answers = []
    came = processes.wait_until(lambda: answers.append(what()) or answers[-1], timeout, interval)
    assert came, f"not within {timeout:g} s; the last answer was {answers[-1]!r}"
    return answers[-1]


class Machine:
    """All its state is in its directory, so that another process may use it too."""

    def __init__(self, network: Network, name: str, address: str) -> None:
        self.network, self.name, self.address = network, name, address
        self.fqdn = f"{name}.example.com"
        self.directory = network.directory / name
        self.console = self.directory / "console.log"

    def _create(self, suite: str) -> None:
        self.directory.mkdir()
        (self.directory / "images").symlink_to(images(suite))
        if not (self.network.served / suite).exists():
            (self.network.served / suite).symlink_to(images(suite) / "repository")

    def _boot(self, words: Sequence[str | Path]) -> None:
        """In a pid namespace all its processes end with the first one, whatever their environment."""
        assert not self.running
        apart = ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "setsid"]
        processes.spawn(
            self.directory, "system", [*self.network.within, *apart, *words], log=self.console
        )
        wait_for(lambda: not self.running or self.succeeds("true"), interval=0.5)
        assert self.running, self.console.read_text(errors="replace")[-3000:]
        self.run("systemctl is-system-running --wait || true")

    @property
    def running(self) -> bool:
        return processes.pid_of(self.directory, "system") is not None

    @property
    def suite(self) -> str:
        return (self.directory / "images").resolve().name.rpartition("-")[0]

    @property
    def ssh(self) -> list[str]:
        """The words before a command line that is to run there as root."""
        cached = self.directory / "images"
        options = {
            "UserKnownHostsFile": cached / "known_hosts",
            "HostKeyAlias": "guest",
            "BatchMode": "yes",
            "ConnectTimeout": 60,
            "ServerAliveInterval": 60,
            "KexAlgorithms": "curve25519-sha256",
            "LogLevel": "error",
        }
        words = [f"-o{name}={value}" for name, value in options.items()]
        login = ["-i", str(cached / "key"), f"root@{self.address}"]
        return [*self.network.within, "ssh", "-F", "none", *words, *login]

    def run(self, script: str, stdin: str = "", timeout: float = 900) -> str:
        """The output of a shell script; CommandFailed when one of its commands fails."""
        words = [*self.ssh, f"bash -o pipefail -ec {shlex.quote(script)}"]
        done = processes.run(words, stdin=stdin, timeout=timeout, check=False)
        if done.returncode:
            raise CommandFailed(script, done.returncode, done.stdout[-2000:] + done.stderr)
        return done.stdout

    def succeeds(self, script: str) -> bool:
        try:
            self.run(script)
        except CommandFailed:
            return False
        return True

    def write(self, path: str, text: str) -> None:
        self.run(f"install -D -m 644 /dev/stdin {shlex.quote(path)}", text)

    def copy_in(self, source: Path, directory: str) -> str:
        """A file or a directory of this machine; returns its path there."""
        there = shlex.quote(directory)
        unpack = shlex.join([*self.ssh, f"mkdir -p {there} && tar -x --no-same-owner -C {there}"])
        pack = shlex.join(["tar", "-chC", str(source.parent), source.name])
        processes.run(["bash", "-o", "pipefail", "-c", f"{pack} | {unpack}"], timeout=900)
        return f"{directory}/{source.name}"
