"""Finds out whether an installed update takes effect only after a reboot."""

from __future__ import annotations

import re
import shutil
from contextlib import suppress
from pathlib import Path

from .. import programs
from ..settings import Settings
from . import package_database

DEBIAN_MARKER = Path("/run/reboot-required")
OWN_MARKER = Path("/run/calamari-reboot-required")
"""With Debian's marker, kured or unattended-upgrades could reboot a host that is not reserved."""
CORE_RPMS = (
    *("kernel", "kernel-core", "kernel-rt", "linux-firmware", "microcode_ctl"),
    *("glibc", "systemd", "dbus", "dbus-broker", "dbus-daemon"),
)
"""What `dnf needs-restarting -r` checks. That plugin is optional, and too slow for every report."""
REPLACED_CODE = re.compile(rb" r-xp .* /(usr|opt|lib|lib64|bin|sbin)/.* \(deleted\)$", re.MULTILINE)


def is_needed(settings: Settings) -> bool:
    if DEBIAN_MARKER.exists() or OWN_MARKER.exists():
        return True
    booted_at = programs.started_at(1)
    return _has_new_kernel(booted_at) or _has_new_core_rpm(settings, booted_at)


def note_replaced_code() -> None:
    """Mark the host as needing a reboot if a process runs a replaced program or library."""
    for process in Path("/proc").glob("[0-9]*"):
        mappings = b""
        with suppress(OSError):  # the process has ended
            mappings = (process / "maps").read_bytes()
        if REPLACED_CODE.search(mappings):
            OWN_MARKER.touch()
            return


def _has_new_kernel(booted_at: float) -> bool:
    # Debian's kernels leave the marker only if unattended-upgrades is installed
    kernels = Path("/boot").glob("vmlinuz-*")
    try:
        return any(kernel.lstat().st_ctime > booted_at for kernel in kernels)
    except FileNotFoundError:  # a kernel is just being replaced
        return True


def _has_new_core_rpm(settings: Settings, booted_at: float) -> bool:
    if shutil.which("apt-get"):
        return False
    args = ["rpm", "-q", "--qf", "%{INSTALLTIME}\n", *CORE_RPMS]
    lines = package_database.query(settings, "core_rpms", args).splitlines()
    return any(int(line) > booted_at for line in lines if line.isdigit())
