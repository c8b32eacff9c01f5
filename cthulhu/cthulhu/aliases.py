"""Earlier names that keep working: import paths, database columns and stored keys."""

from __future__ import annotations

import importlib
import sys
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Final

BOOTSTRAP_HOST: Final = "cradle"  # key of Policy
BOOTSTRAPPED = "born"  # annotation
BOOTSTRAP_STEP = "birth"  # step key
ON_SUCCESS = "noting"  # key of Plan.note

HEADLINES = {
    r"Make the cluster, with a monitor and a manager on (.+)": r"Bootstrap the cluster on \1",
    r"Give (.+) the cluster's ceph.conf and keys": r"Copy ceph.conf and keyrings to \1",
    r"Add a daemon of (.+)": r"Deploy \1",
    r"Make an OSD of (.+) on (.+)": r"Create an OSD on \2:\1",
    r"Look at the disks of (.+)": r"Scan the disks of \1",
    r"Empty and remove (.+)": r"Drain and remove \1",
    r"Turn stretch mode on": "Enable stretch mode",
}
"""Plan steps as earlier releases stored them. Steps are compared by headline."""

COLUMNS = {"annotations": "noted", "daemon_actions": "errands", "deleting": "leaving"}
"""Fields of the desired state, to the columns that store them."""

MODULES = {
    "cthulhu.breathing": "cthulhu.yielding",
    "cthulhu.cluster.asking": "cthulhu.cluster.queries",
    "cthulhu.requests.asked": "cthulhu.requests.caller",
    "cthulhu.requests.asked_expectations": "cthulhu.requests.query_expectations",
    "cthulhu.requests.kinds": "cthulhu.requests.kind",
    "cthulhu.rpc.wire": "cthulhu.wire",
}
"""What resources outside the source tree may import, to where it is now."""
NAMES = {
    "Asker": "QueryClient",
    "Breath": "Yielder",
    "breathe": "yield_now",
    "breathing": "yielding",
    "go_on": "no_yield",
}
"""Within those modules."""


class _Finder(MetaPathFinder, Loader):
    def find_spec(self, fullname: str, path: object, target: object = None) -> ModuleSpec | None:
        return ModuleSpec(fullname, self) if fullname in MODULES else None

    def exec_module(self, module: ModuleType) -> None:
        members = vars(importlib.import_module(MODULES[module.__name__]))
        vars(module).update({name: it for name, it in members.items() if name[0] != "_"})
        vars(module).update({old: members[new] for old, new in NAMES.items() if new in members})


sys.meta_path.append(_Finder())
