"""`calamari-ctl`: administration from a shell on the server (docs/calamari-ctl.md)."""

import sys
from importlib import import_module

_MOVED = (
    *("arguments", "cephx", "declared", "fs", "mgr_module", "nfs", "orchestrator", "output", "s3"),
    *("rbd", "rbd_arguments", "rbd_load", "rbd_output", "resource_command", "subvolume", "usage"),
)
"""They keep their import paths of earlier releases."""

for _name in _MOVED:
    _module = import_module(f"calamari_client.commands.{_name}")
    globals()[_name] = sys.modules[f"{__name__}.{_name}"] = _module
