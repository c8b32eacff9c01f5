"""`python -m cthulhu.metrics.carbon_process [instance]`: be this server's carbon-cache.

It prepares what carbon-cache.py leaves to others, and then is that program:
- carbon refuses to start when its pid file names a live process, whatever that is: after a crash it
  may be anybody. systemd (or the demonstration) sees to it that there is one of each, and a second
  one fails at the port. So the file goes before each start.
- carbon's protobuf receiver, which we do not use, stops the start beside a protobuf of today, and
  Twisted complains about a half of its TLS support. Neither is let in.
- with a full disk carbon logs a traceback for each point of each new series. A minute's log has an end.
"""

from __future__ import annotations

import argparse
import runpy
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, TextIO

from ..config import Config, ConfigError
from . import old_python
from .carbon_files import caches

NOT_LET_IN = ("carbon.protobuf", "OpenSSL")


MOST_MESSAGES = 100
"""A minute's: more than carbon says at its start and end."""
MINUTE = 60.0


class LimitedOutput:
    """Passes on so many messages each minute, and says how many it has left out.

    Carbon writes each message at once. The minute's end is seen at the next message.
    """

    def __init__(
        self,
        target: TextIO,
        most: int = MOST_MESSAGES,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._target = target
        self._most = most
        self._clock = clock
        self._began = clock()
        self._passed = self._left_out = 0

    def write(self, text: str) -> int:
        now = self._clock()
        if now - self._began >= MINUTE:
            if self._left_out:
                self._target.write(f"({self._left_out} messages of the last time were left out)\n")
            self._began, self._passed, self._left_out = now, 0, 0
        if self._passed < self._most:
            self._passed += 1
            self._target.write(text)
        else:
            self._left_out += 1
        return len(text)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._target, name)


def prepare(config: Config, asked: str | None) -> tuple[str, list[str]]:
    """Program and arguments of a carbon-cache in the foreground. Raises ConfigError."""
    settings = config.carbon_config / "carbon.conf"
    if not settings.exists():
        raise ConfigError(f"There is no {settings}: `calamari-ctl metrics configure` writes it")
    known = [cache.instance for cache in caches(config)]
    instance = asked or known[0]
    if instance not in known:
        raise ConfigError(f"There is no carbon-cache {instance!r}, but {', '.join(known)}")
    (config.run_dir / f"carbon-cache-{instance}.pid").unlink(missing_ok=True)
    config.whisper_path.mkdir(parents=True, exist_ok=True)
    program = str(Path(sys.executable).parent / "carbon-cache.py")
    return program, ["--nodaemon", "--config", str(settings), "--instance", instance, "start"]


def main() -> None:
    parser = argparse.ArgumentParser(prog="carbon_process", description="Run a carbon-cache.")
    parser.add_argument("instance", nargs="?", help="of several behind a relay")
    given = parser.parse_args()
    try:
        program, arguments = prepare(Config.load(), given.instance)
    except (ConfigError, OSError) as error:
        print(error, file=sys.stderr)
        sys.exit(2)
    sys.argv = [program, *arguments]
    # None makes an import fail as that of a module which is not installed
    sys.modules.update(dict.fromkeys(NOT_LET_IN))  # type: ignore[arg-type]
    sys.stdout = LimitedOutput(sys.stdout)
    old_python.install()
    runpy.run_path(program, run_name="__main__")


if __name__ == "__main__":
    main()
