"""`python -m cthulhu.connections.minion_process` runs the server's minion while there are connections.

cthulhu writes and removes its configuration. It is no child of cthulhu, so that a restart of
cthulhu ends none of its jobs.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
from pathlib import Path

from ..base.forked import Forked
from ..config import Config, ConfigError

PROGRAM = Path(__file__).resolve().parents[3] / "minion" / "lean_salt_minion.py"
POLL = 0.5
STOP_TIMEOUT = 5.0
LINGER = 60.0
"""Seconds for which the minion outlives its last connection. One that is deleted and created again
would otherwise be reported by a minion that is about to stop, and that takes no more jobs."""


def main() -> None:
    try:
        conf = Config.load().minion_conf
    except ConfigError as error:
        sys.exit(str(error))
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    while not stop.is_set():
        if settings := _read(conf):
            _run(conf, settings, stop)
        stop.wait(POLL)


def _read(conf: Path) -> bytes | None:
    try:
        return conf.read_bytes()
    except FileNotFoundError:
        return None


def _run(conf: Path, settings: bytes, stop: threading.Event) -> None:
    """Until the minion exits, or its settings change or stay away."""
    # Salt does not start while its pid file names any process, as after a container's restart
    pid_file = conf.with_name("minion.pid")
    pid_file.unlink(missing_ok=True)
    command = [sys.executable, str(PROGRAM), "-c", str(conf.parent)]
    minion: Forked | subprocess.Popen[bytes]
    if "salt.minion" in sys.modules:  # `calamari serve` has imported it for all its children
        minion = Forked(command, _end_with_parent)
    else:
        minion = subprocess.Popen(command, preexec_fn=_end_with_parent)
    wanted_at = time.monotonic()
    while minion.poll() is None and time.monotonic() - wanted_at < LINGER and not stop.wait(POLL):
        if (present := _read(conf)) == settings:
            wanted_at = time.monotonic()
        elif present is not None or not pid_file.exists():
            # One that has not read its settings yet would use Salt's defaults, and never connect
            break
    minion.terminate()
    with contextlib.suppress(subprocess.TimeoutExpired):
        minion.wait(STOP_TIMEOUT)
    minion.kill()
    minion.wait()


def _end_with_parent() -> None:
    """Without systemd, nothing else would end the minion after this process has been killed."""
    import ctypes

    ctypes.CDLL(None).prctl(1, signal.SIGKILL)  # PR_SET_PDEATHSIG
    os.umask(0o077)


if __name__ == "__main__":
    main()
