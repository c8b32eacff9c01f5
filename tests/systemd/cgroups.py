"""The cgroup (version 2) that holds all processes of a guest, and that goes with them.

systemd gives its units a new environment, so the marks of `calamari_demo.processes` do not find them.
"""

from __future__ import annotations

import subprocess
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import processes

EMPTY = """
echo 1 >"$0/cgroup.kill"
while grep -q 'populated 1' "$0/cgroup.events"; do sleep 0.05; echo 1 >"$0/cgroup.kill"; done
find "$0" -mindepth 1 -depth -type d -exec rmdir {} +
"""


def _new() -> Path:
    """Below our own cgroup, whose limits then hold for the guest, too."""
    top = Path("/sys/fs/cgroup")
    if (top / "unified").is_dir():
        top /= "unified"
    ours = Path("/proc/self/cgroup").read_text().partition("0::/")[2].strip()
    return top / ours / f"calamari-{uuid.uuid4().hex[:12]}"


def unmet_prerequisite() -> str | None:
    try:
        with subtree() as path:
            if (path / "cgroup.kill").exists():
                return None
    except OSError as error:
        return f"A guest with systemd needs a cgroup of its own: {error}"
    return "A guest with systemd needs cgroups of version 2, and Linux 5.14 or later"


@contextmanager
def subtree() -> Iterator[Path]:
    """A new cgroup. A guard empties and removes it when its pipe closes, also if we are killed."""
    path = _new()
    script = f'cat; if [ -e "$0/cgroup.kill" ]; then {EMPTY} fi; [ ! -d "$0" ] || rmdir "$0"'
    with subprocess.Popen(
        ["sh", "-c", script, path], stdin=subprocess.PIPE, start_new_session=True
    ):
        path.mkdir()
        yield path


def empty(path: Path) -> None:
    """Kill all its processes, and remove the cgroups below it."""
    processes.run(["sh", "-ec", EMPTY, path], timeout=120)


def entrance(path: Path) -> list[str]:
    """Words before a command, which then counts as the guest's, like a login."""
    script = 'mkdir -p "$0" && echo $$ >"$0/cgroup.procs" && exec "$@"'
    return ["sh", "-c", script, str(path / "payload/tests")]


def init_of(path: Path) -> int | None:
    """The machine's id of the guest's systemd; None until that has started."""
    try:
        return int((path / "payload/init.scope/cgroup.procs").read_text().split()[0])
    except (OSError, IndexError):
        return None


def cpu_seconds(path: Path) -> float:
    return int((path / "cpu.stat").read_text().split()[1]) / 1e6
