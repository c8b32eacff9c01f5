"""A Debian host with a kernel of its own (User-Mode Linux), systemd, udev and device-mapper."""

from __future__ import annotations

import json
import os
import signal
from collections.abc import Sequence
from pathlib import Path

import psutil

from calamari_demo import processes

from .machine import Machine, images, wait_for
from .network import Network

MEMORY = "5G"
DISK_SIZE = 12 << 30
# The kernel's memory is a file in TMPDIR
START = """
mount --bind "$0/lib/x86_64-linux-gnu" /usr/lib/x86_64-linux-gnu
TMPDIR=/dev/shm exec "$0/bin/linux.uml" "$@"
"""


def _core() -> int:
    """Each system call goes back and forth between two processes, so a guest stays on one core: that
    with the fewest guests."""
    kernels = psutil.process_iter(["name", "cpu_affinity"])
    taken = [p.info["cpu_affinity"] for p in kernels if p.info["name"] == "linux.uml"]
    return min(os.sched_getaffinity(0), key=lambda core: taken.count([core]))


class Guest(Machine):
    """`ceph<number>.example.com`, at 192.0.2.1<number>."""

    def __init__(self, network: Network, number: int = 1) -> None:
        super().__init__(network, f"ceph{number}", f"192.0.2.1{number}")
        self.number = number

    def create(self, suite: str, *, ceph: bool = True) -> Guest:
        """With or without Ceph's packages; the network's apt repository has them."""
        self._create(suite)
        (self.directory / "empty").mkdir()
        (self.directory / "base.img").symlink_to(
            images(suite) / ("ceph.img" if ceph else "bare.img")
        )
        tap = f"tap{self.number}"
        self.network.run(f"ip tuntap add {tap} mode tap; ip link set {tap} master br0 up")
        return self

    def disk(self, number: int) -> str:
        """The path in the guest that stays, in whatever order the disks are plugged."""
        return f"/dev/disk/by-id/ubd-disk{number}"

    def disk_file(self, number: int, size: int = DISK_SIZE) -> Path:
        """The sparse file on this machine. Call it before the boot for a disk of another size."""
        path = self.directory / f"disk{number}.img"
        if not path.exists():
            path.touch()
            os.truncate(path, size)
        return path

    def boot(self, disks: Sequence[int] | None = None) -> Guest:
        """Returns when systemd has started everything. Up to 15 `disks` become /dev/ubdb, /dev/ubdc, …
        in the order given; without the argument, those of the last boot."""
        plugged = self.directory / "plugged.json"
        if disks is None:
            disks = json.loads(plugged.read_text()) if plugged.exists() else []
        plugged.write_text(json.dumps(list(disks)))
        start = ["sh", "-ec", START, self.directory / "images/kernel/usr"]
        self._boot(["taskset", "--cpu-list", str(_core()), *start, *self._kernel_options(disks)])
        return self

    def _kernel_options(self, disks: Sequence[int]) -> list[str]:
        mac = f"52:54:00:00:00:1{self.number}"
        return [
            *(f"mem={MEMORY}", "seccomp=on", "root=/dev/ubda", "rw", "uml_dir=.", "umid=uml"),
            # What the guest writes goes to root.cow; the cached image stays as it is
            f"ubd0=root.cow,{(self.directory / 'base.img').resolve()}",
            *(f"ubd{n}={self.disk_file(disk).name},,disk{disk}" for n, disk in enumerate(disks, 1)),
            # Without it the guest could mount this machine's files
            f"hostfs={self.directory / 'empty'}",
            f"vec0:transport=tap,ifname=tap{self.number},mac={mac},gro=1",
            f"ip={self.address}:::255.255.255.0::vec0:none",
            f"systemd.hostname={self.name}",
            # udev would spend most of the boot on 512 terminals
            *("pty.legacy_count=0", "con=null", "con0=null,fd:1", "ssl=null"),
        ]

    def shut_down(self) -> None:
        self.succeeds("systemctl poweroff")  # the connection may end first
        wait_for(lambda: not self.running, interval=0.2)
        self.cut_power()

    def cut_power(self) -> None:
        """What the guest has not written to its disks is lost."""
        processes.end(self.directory, ["system"], number=signal.SIGKILL)
        # The kernel locks its disks, and is the last of its processes to end
        processes.run(["flock", self.directory / "root.cow", "true"])

    def reboot(self, disks: Sequence[int] | None = None) -> None:
        self.shut_down()
        self.boot(disks)
