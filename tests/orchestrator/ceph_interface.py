"""Ceph's own orchestrator interface, out of ceph-mgr's modules. They ask for what only ceph-mgr has."""

from __future__ import annotations

import sys
from pathlib import Path
from types import ModuleType

import pytest

from tests.fixtures.orchestrator.ceph_16 import PACKAGES

MODULES = Path("/usr/share/ceph/mgr")

if not (MODULES / "orchestrator" / "_interface.py").is_file():
    pytest.skip("ceph-mgr-modules-core is not installed", allow_module_level=True)

of_ceph_mgr = ModuleType("ceph_module")
for name in ("BasePyOSDMap", "BasePyOSDMapIncremental", "BasePyCRUSH", "BaseMgrModule", "BaseMgrStandbyModule"):  # fmt: skip
    setattr(of_ceph_mgr, name, type(name, (), {}))

paths = [str(PACKAGES), str(MODULES), str(MODULES / "orchestrator")]
sys.path += paths
sys.modules["ceph_module"] = of_ceph_mgr
try:
    import _interface as interface
except ModuleNotFoundError as error:
    if error.name != "cephfs":
        raise
    pytest.skip("Ceph's bindings are built for another Python", allow_module_level=True)
finally:
    del sys.modules["ceph_module"]
    for path in paths:
        sys.path.remove(path)

__all__ = ["interface"]
