"""Calamari's ceph-mgr module (docs/orchestrator.md).

It imports only the standard library and Ceph's own modules: other packages clash in ceph-mgr's
sub-interpreters. It runs on the host's Python, 3.9 or later.
"""

from . import type_tags  # noqa: F401
from .module import Module, StandbyModule

__all__ = ["Module", "StandbyModule"]
