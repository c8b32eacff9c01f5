"""A process that cleans up a directory when its owner exits, even by SIGKILL.

The owner holds the write end of a pipe, which the kernel closes when it dies. The reaper, in its
own session so that Ctrl-C misses it, then kills the directory's processes and removes it.
"""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

from calamari_demo import processes


def guard(directory: Path) -> subprocess.Popen[bytes]:
    """Start a reaper for `directory`. To clean up now, close its `stdin` and `wait` for it."""
    return subprocess.Popen(
        [sys.executable, "-m", "calamari_demo.reaper", str(directory)],
        stdin=subprocess.PIPE,
        start_new_session=True,
    )


def main() -> None:
    directory = Path(sys.argv[1])
    sys.stdin.buffer.read()
    processes.sweep(directory)
    shutil.rmtree(directory, ignore_errors=True)


if __name__ == "__main__":
    main()
