"""Calamari's module of ceph-mgr (docs/ceph-orch.md).

It imports the standard library and Ceph's own modules alone: other packages clash in the
sub-interpreters of ceph-mgr. Its Python is that of the host, 3.9 or later.
"""

from . import apart  # noqa: F401
from .module import Module, StandbyModule

__all__ = ["Module", "StandbyModule"]
