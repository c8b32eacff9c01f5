"""Disks: what the hosts report of them, and which ones a drive group turns into OSDs."""

from __future__ import annotations

from .choice import Choice, NewOsd, choose
from .devices import Device, Devices, OsdOnDisk

__all__ = ["Choice", "Device", "Devices", "NewOsd", "OsdOnDisk", "choose"]
