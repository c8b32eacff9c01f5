"""Whether this machine can run simulated hosts."""

from __future__ import annotations

import os
import shutil
from pathlib import Path

from calamari_demo import processes
from calamari_demo.rack.disks import LOOP_CONTROL

PROGRAMS = {"ip": "iproute2", "udevadm": "udev", "ceph-volume": "ceph-osd", "radosgw": "radosgw"}


def unmet_prerequisite() -> str | None:
    """The first missing prerequisite and its fix, in one sentence; None when all are met."""
    if os.geteuid() != 0:
        return "Simulated hosts need root, for their namespaces and disks: run this as root"
    if missing := [package for program, package in PROGRAMS.items() if not shutil.which(program)]:
        return f"Simulated hosts need Debian's {', '.join(missing)}: run tools/install.sh hosts"
    if not LOOP_CONTROL.exists():
        return f"Simulated hosts need loop devices, and this machine has no {LOOP_CONTROL}"
    if "overlay" not in Path("/proc/filesystems").read_text():
        return "Simulated hosts need overlayfs, which this kernel lacks"
    probe = ["unshare", "--net", "--uts", "--mount", "--pid", "--fork", "--mount-proc", "true"]
    done = processes.run(probe, check=False)
    if done.returncode:
        return f"Simulated hosts need namespaces, which are forbidden here: {done.stderr.strip()}"
    return None
