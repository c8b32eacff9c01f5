"""The Python interface of Ceph's orchestrators: its methods and their results."""

from __future__ import annotations

from ..drives import Device, Devices
from .client import OrchestratorClientMixin
from .completion import Completion, raise_if_exception
from .descriptions import (
    DaemonDescription,
    DaemonDescriptionStatus,
    OrchestratorEvent,
    ServiceDescription,
)
from .errors import NoOrchestrator, OrchestratorError, OrchestratorValidationError
from .inventory import DeviceLightLoc, InventoryFilter, InventoryHost
from .orchestrator import Orchestrator
from .progress import ProgressReference
from .upgrades import UpgradeStatusSpec

__all__ = [
    "Completion",
    "DaemonDescription",
    "DaemonDescriptionStatus",
    "Device",
    "DeviceLightLoc",
    "Devices",
    "InventoryFilter",
    "InventoryHost",
    "NoOrchestrator",
    "Orchestrator",
    "OrchestratorClientMixin",
    "OrchestratorError",
    "OrchestratorEvent",
    "OrchestratorValidationError",
    "ProgressReference",
    "ServiceDescription",
    "UpgradeStatusSpec",
    "raise_if_exception",
]
