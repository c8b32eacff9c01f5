"""What slapd and the OpenID Connect provider share: a process on loopback, and a certificate."""

from __future__ import annotations

import signal
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import ports, processes


def make_certificate(directory: Path) -> tuple[Path, Path]:
    """A self-signed one for localhost and 127.0.0.1: alone, and with its key."""
    directory.mkdir(parents=True, exist_ok=True)
    public, key, both = (directory / name for name in ("ca.pem", "key.pem", "server.pem"))
    request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=tests"
    names = "subjectAltName=DNS:localhost,IP:127.0.0.1"
    processes.run([*request.split(), "-addext", names, "-keyout", key, "-out", public])
    both.write_text(key.read_text() + public.read_text())
    return public, both


class Daemon:
    def __init__(self, directory: Path, port: int, argv: Sequence[str | Path]) -> None:
        self.directory = directory
        self.port = port
        self.log = directory / "daemon.log"
        self.ca_file, self.certificate = make_certificate(directory)
        self._argv = argv

    def start(self) -> None:
        self._process = processes.spawn(self.directory, "daemon", self._argv, log=self.log)
        processes.wait_until(
            lambda: self._process.poll() is not None or not ports.is_free(self.port), 120
        )
        assert not ports.is_free(self.port), self.log.read_text()

    def stop(self) -> None:
        self._process.kill()
        self._process.wait()

    @contextmanager
    def frozen(self) -> Iterator[None]:
        """Connections are accepted, and nothing is answered."""
        self._process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self._process.send_signal(signal.SIGCONT)
