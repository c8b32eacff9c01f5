"""Earlier names that keep working: import paths, database columns and stored keys."""

from __future__ import annotations

import importlib.util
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

_GROUPS = {
    "base": "active_file backoff clock hooks old_config redaction watchdog yielding",
    "monitoring": "alerts health notifications plugins",
    "provisioning": "agents diamond",
    "rados": "configuration flags osds pools",
    "resources.shared": "ctl_commands doctor host_logs",
    "service": "main own_metrics",
    "storage": "cephfs cephx confirmation nfs rbd s3 subvolumes usage used_by",
}
MODULES = {
    **{old: f"{group}.{old}" for group, names in _GROUPS.items() for old in names.split()},
    "breathing": "base.yielding",
    "cluster.asking": "cluster.queries",
    "metrics.archiver": "monitoring.archiving.archiver",
    "metrics.housekeeper": "monitoring.archiving.housekeeper",
    "metrics.image_series": "monitoring.archiving.image_series",
    "orchestrator.sources": "orchestrator.package_versions",
    "orchestrator.specs.making": "orchestrator.specs.record",
    "programs": "rados.command_lines",
    "progress": "service.watchdog_feed",
    "rbd_resource": "resources.shared.rbd",
    "requests.asked": "requests.caller",
    "requests.asked_expectations": "requests.query_expectations",
    "requests.kinds": "requests.kind",
    "resource_bases": "resources.shared.bases",
    "rpc.wire": "wire",
}
"""Modules and packages of `cthulhu` that code outside the source tree may import, to where they are
now."""
NAMES = {
    "Asked": "QueryExpectation",
    "Asker": "QueryClient",
    "Breath": "Yielder",
    "breathe": "yield_now",
    "breathing": "yielding",
    "go_on": "no_yield",
}
"""Within those modules."""


def _moved(fullname: str) -> str | None:
    name = fullname.removeprefix("cthulhu.")
    package, dot, rest = (name, "", "") if name in MODULES else name.partition(".")
    if fullname == "cthulhu.formats":
        return "calamari_api.formats"
    if name == fullname or package not in MODULES:
        return None
    return f"cthulhu.{MODULES[package]}{dot}{rest}"


class _Finder(MetaPathFinder, Loader):
    def find_spec(self, fullname: str, path: object, target: object = None) -> ModuleSpec | None:
        moved = _moved(fullname)
        found = importlib.util.find_spec(moved) if moved else None
        if found is None:
            return None
        is_package = found.submodule_search_locations is not None
        return ModuleSpec(fullname, self, loader_state=moved, is_package=is_package)

    def exec_module(self, module: ModuleType) -> None:
        assert module.__spec__
        members = vars(importlib.import_module(module.__spec__.loader_state))
        vars(module).update({name: it for name, it in members.items() if name[0] != "_"})
        vars(module).update({old: members[new] for old, new in NAMES.items() if new in members})


sys.meta_path.append(_Finder())
