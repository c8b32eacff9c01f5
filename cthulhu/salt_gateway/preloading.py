"""Imports Salt once, in a process that then forks the master, the gateway and the minion."""

from __future__ import annotations

import gc
import os
from importlib import import_module

MODULES = (
    *("salt.scripts", "salt.cli.daemons", "salt.master", "salt.minion", "salt.client"),
    *("salt.transport.zeromq", "salt.transport.tcp"),
)


def import_salt() -> None:
    """Salt reads SALT_CONFIG_DIR now."""
    for name in MODULES:
        import_module(name)
    # The master forks ten more processes. A garbage collection would copy what they share
    os.register_at_fork(after_in_child=gc.freeze)
