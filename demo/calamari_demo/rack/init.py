"""The init of a simulated host: sets up its network and root, and keeps its salt-minion running.

`host.py` runs this file by path in new namespaces, with only the standard library, for a fast
start. SIGUSR1 starts or restarts the minion; SIGUSR2 kills it and leaves it down.
"""

from __future__ import annotations

import argparse
import math
import os
import shutil
import signal
import socket
import stat
import subprocess
import time
from pathlib import Path

BOOTED = "run/booted"
"""Marker file: commands can be run on the host."""
LAYER = "layer.img"
"""A file system that lies over the machine's root, if the host's directory has one."""
NODES = {"null": 3, "zero": 5, "full": 7, "random": 8, "urandom": 9}
SIGNALS = (signal.SIGCHLD, signal.SIGUSR1, signal.SIGUSR2)
PAUSE = 2
"""Minimum seconds between two starts of the minion."""
GRACE = 5
"""Seconds for a clean shutdown: a minion that cannot reach its master never completes one."""


def run(*words: str | Path) -> None:
    subprocess.run(words, check=True)


def mount(kind: str, target: Path, options: str = "rw") -> None:
    target.mkdir(parents=True, exist_ok=True)
    run("mount", "-t", kind, "-o", options, kind, target)


def bind(source: Path, target: Path) -> None:
    target.mkdir(parents=True, exist_ok=True)
    run("mount", "--rbind", source, target)


def connect(name: str, address: str, switch: str, bridge: str) -> None:
    """Create a veth pair to the switch, whose namespace is the path `switch`."""
    # Stable across boots: peers cache it
    mac = ":".join(["02", "00", *(f"{part:02x}" for part in socket.inet_aton(address))])
    cable = ["type", "veth", "peer", "name", name, "netns", switch]
    run("ip", "link", "add", "eth0", "address", mac, *cable)
    run("nsenter", f"--net={switch}", "ip", "link", "set", name, "master", bridge, "up")
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", f"{address}/24", "dev", "eth0")
    run("ip", "link", "set", "eth0", "up")


def mount_root(home: Path, salt: Path, visible: list[Path]) -> None:
    """Mount an overlay over the machine's root, which stays unchanged, and pivot into it."""
    root = home / "root"
    (home / "work").mkdir(exist_ok=True)
    lower = "/"
    if (home / LAYER).exists():
        (home / "layer").mkdir(exist_ok=True)
        run("flock", home / LAYER, "mount", "-o", "loop,ro", home / LAYER, home / "layer")
        lower = f"{home / 'layer'}:/"
    layers = f"lowerdir={lower},upperdir={home / 'upper'},workdir={home / 'work'}"
    mount("overlay", root, layers)
    mount("proc", root / "proc")
    mount("tmpfs", root / "run", "mode=755")
    mount("tmpfs", root / "tmp", "mode=1777")
    create_devices(root / "dev")
    mount("sysfs", root / "sys")
    # Only the disks that are plugged in here are listed
    mount("tmpfs", root / "sys/block", "mode=755")
    bind(root / "sys/block", root / "sys/class/block")
    mount("tmpfs", root / "sys/dev/block", "mode=755")  # ceph-volume looks for partitions there
    bind(salt, root / "etc/salt")
    for path in visible:
        if not (root / path.relative_to("/")).exists():
            bind(path, root / path.relative_to("/"))
    (root / "run/lock").mkdir()
    (root / "run/ceph").mkdir()
    shutil.chown(root / "run/ceph", "ceph", "ceph")
    former = root / "run/former"
    former.mkdir()
    run("pivot_root", root, former)
    os.chdir("/")
    run("umount", "--lazy", "/run/former")


def create_devices(devices: Path) -> None:
    mount("tmpfs", devices, "mode=755")
    for name, minor in NODES.items():
        os.mknod(devices / name, stat.S_IFCHR | 0o666, os.makedev(1, minor))
    os.mknod(devices / "tty", stat.S_IFCHR | 0o666, os.makedev(5, 0))
    mount("devpts", devices / "pts", "newinstance,ptmxmode=666,mode=620,gid=5")
    mount("tmpfs", devices / "shm", "mode=1777")
    links = {"ptmx": "pts/ptmx", "fd": "/proc/self/fd"}
    links |= {name: f"/proc/self/fd/{n}" for n, name in enumerate(("stdin", "stdout", "stderr"))}
    for name, target in links.items():
        (devices / name).symlink_to(target)


def supervise(minion: list[str]) -> None:
    """Keep the minion in its desired state, and reap all children."""
    desired, pid = False, 0
    start_at, kill_at = 0.0, math.inf
    while True:
        now = time.monotonic()
        if pid and now >= kill_at:
            os.killpg(pid, signal.SIGKILL)
        elif desired and not pid and now >= start_at:
            pid = os.posix_spawnp(minion[0], minion, os.environ, setsid=True, setsigmask=())
            start_at, kill_at = now + PAUSE, math.inf
        got = signal.sigtimedwait(SIGNALS, PAUSE)
        number = got.si_signo if got else None
        if number == signal.SIGUSR1 and pid:
            os.kill(pid, signal.SIGTERM)
            kill_at = time.monotonic() + GRACE
        elif number == signal.SIGUSR2 and pid:
            os.killpg(pid, signal.SIGKILL)
        if number in (signal.SIGUSR1, signal.SIGUSR2):
            desired = number == signal.SIGUSR1
        while ended := reap():
            if ended == pid:
                pid = 0


def reap() -> int:
    """The pid of an exited child, or 0."""
    try:
        return os.waitpid(-1, os.WNOHANG)[0]
    except ChildProcessError:
        return 0


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--name", required=True)
    parser.add_argument("--address", required=True)
    parser.add_argument("--switch", required=True, help="its network namespace, as a path")
    parser.add_argument("--bridge", required=True)
    parser.add_argument("--home", type=Path, required=True, help="where its root is kept")
    parser.add_argument("--salt", type=Path, required=True, help="what it has in /etc/salt")
    parser.add_argument("--visible", type=Path, nargs="*", help="must be in its root, too")
    parser.add_argument("minion", nargs="+", help="the command that is salt-minion")
    given = parser.parse_args()
    os.umask(0o022)
    socket.sethostname(given.name)
    connect(given.name, given.address, given.switch, given.bridge)
    mount_root(given.home, given.salt, given.visible)
    signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    Path("/", BOOTED).touch()
    supervise(given.minion)


if __name__ == "__main__":
    main()
