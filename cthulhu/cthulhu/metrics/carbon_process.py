"""`python -m cthulhu.metrics.carbon_process [instance]`: run this server's carbon-cache.

Runs carbon-cache.py with these workarounds:
- carbon refuses to start when its pid file names a live process, which after a crash may be any
  process. The file is removed first; a second instance fails to bind its port anyway.
- carbon's unused protobuf receiver fails to import with a current protobuf, and Twisted warns
  about incomplete TLS support. Both imports are blocked, and so is that of AMQP while it is off.
- with a full disk carbon logs a traceback per point of each new series, so the log is limited.
- carbon does not cancel the idle time-out of a closed connection, which then stays in memory for
  an hour. Each batch of each host has a connection of its own.

It also writes nothing while the disk is nearly full, so that the database keeps the last room, and
takes points only from known senders (`senders.py`).
"""

from __future__ import annotations

import argparse
import errno
import re
import runpy
import sys
import time
from collections.abc import Callable
from functools import lru_cache
from pathlib import Path
from typing import Any, TextIO

from ..config import Config, ConfigError
from . import old_python
from .carbon_files import caches
from .disk_space import DiskSpace
from .senders import Senders

BLOCKED_IMPORTS = ("carbon.protobuf", "OpenSSL")
_AMQP_IS_ON = re.compile(rb"^\s*ENABLE_AMQP\s*[=:]\s*(?!false)\S", re.IGNORECASE | re.MULTILINE)


MOST_MESSAGES = 100
"""Per minute; more than carbon logs at start-up and shutdown."""
MINUTE = 60.0


class LimitedOutput:
    """Limits the messages per minute, and reports how many it dropped with the next message after
    that minute. Carbon writes each message in one call."""

    def __init__(
        self,
        target: TextIO,
        most: int = MOST_MESSAGES,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._target = target
        self._limit = most
        self._clock = clock
        self._began = clock()
        self._passed = self._suppressed = 0

    def write(self, text: str) -> int:
        now = self._clock()
        if now - self._began >= MINUTE:
            if self._suppressed:
                self._target.write(f"({self._suppressed} messages were suppressed)\n")
            self._began, self._passed, self._suppressed = now, 0, 0
        if self._passed < self._limit:
            self._passed += 1
            self._target.write(text)
        else:
            self._suppressed += 1
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._target, name)


def give_way(path: Path, is_sparse: bool) -> None:
    """Make whisper refuse what needs more room than the disk can spare."""
    import whisper

    @lru_cache(maxsize=1)
    def has_room(second: int) -> bool:
        return not DiskSpace.of(path).stops_metrics

    def guarded(function: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **keywords: Any) -> Any:
            if not has_room(int(time.monotonic())):
                raise OSError(errno.ENOSPC, "The disk is nearly full, so metrics give way")
            return function(*arguments, **keywords)

        return call

    whisper.create = guarded(whisper.create)
    if is_sparse:  # otherwise a series has all its room already
        whisper.update_many = guarded(whisper.update_many)


def free_closed_connections() -> None:
    """Make Twisted cancel the idle time-out of each connection that has ended."""
    # Importing carbon's protocols would install a reactor before carbon chooses its own
    from twisted.internet.tcp import Connection
    from twisted.protocols.policies import TimeoutMixin

    connection_lost = Connection.connectionLost

    def without_timeout(connection: Any, reason: Any) -> None:
        protocol = getattr(connection, "protocol", None)
        if isinstance(protocol, TimeoutMixin):
            protocol.setTimeout(None)  # type: ignore[no-untyped-call]
        connection_lost(connection, reason)

    Connection.connectionLost = without_timeout  # type: ignore[method-assign,assignment]


def admit_only(senders: Senders) -> None:
    """Make Twisted reset the connections of all others. Diamond then keeps its points, whereas it
    would take an orderly close for a receipt."""
    from twisted.internet.protocol import Protocol, ServerFactory

    class Refusal(Protocol):
        def connectionMade(self) -> None:
            transport: Any = self.transport
            transport.abortConnection()

    build_protocol: Callable[..., Any] = ServerFactory.buildProtocol

    @lru_cache(maxsize=100)
    def report(host: str, hour: int) -> None:
        print(f"Refused {host}: it is no accepted host, and not in [graphite] carbon_senders")

    def checked(factory: Any, peer: Any) -> Any:
        if senders.admits(peer.host):
            return build_protocol(factory, peer)
        report(peer.host, int(time.monotonic() / 3600))
        return Refusal()

    ServerFactory.buildProtocol = checked  # type: ignore[method-assign,assignment]


def prepare(config: Config, requested: str | None) -> tuple[str, list[str]]:
    """Program and arguments of a carbon-cache in the foreground. Raises ConfigError."""
    settings = config.carbon_config / "carbon.conf"
    if not settings.exists():
        raise ConfigError(f"There is no {settings}: `calamari-ctl metrics configure` writes it")
    known = [cache.instance for cache in caches(config)]
    instance = requested or known[0]
    if instance not in known:
        raise ConfigError(f"There is no carbon-cache {instance!r}; configured: {', '.join(known)}")
    (config.run_dir / f"carbon-cache-{instance}.pid").unlink(missing_ok=True)
    config.whisper_path.mkdir(parents=True, exist_ok=True)
    program = str(Path(sys.executable).parent / "carbon-cache.py")
    return program, ["--nodaemon", "--config", str(settings), "--instance", instance, "start"]


def main() -> None:
    parser = argparse.ArgumentParser(prog="carbon_process", description="Run a carbon-cache.")
    parser.add_argument(
        "instance", nargs="?", help="which one, if there are several behind a relay"
    )
    given = parser.parse_args()
    try:
        config = Config.load()
        program, arguments = prepare(config, given.instance)
        has_amqp = _AMQP_IS_ON.search((config.carbon_config / "carbon.conf").read_bytes())
    except (ConfigError, OSError) as error:
        print(error, file=sys.stderr)
        sys.exit(2)
    sys.argv = [program, *arguments]
    blocked = BLOCKED_IMPORTS if has_amqp else (*BLOCKED_IMPORTS, "carbon.amqp_listener")
    # None makes the import fail as if the module were not installed.
    sys.modules.update(dict.fromkeys(blocked))  # type: ignore[arg-type]
    sys.stdout = LimitedOutput(sys.stdout)
    old_python.install()
    give_way(config.whisper_path, not config.preallocate)
    free_closed_connections()
    admit_only(Senders(config))
    runpy.run_path(program, run_name="__main__")


if __name__ == "__main__":
    main()
