"""Load across the kinds of storage: the agent's commands."""

from __future__ import annotations

from ..own_commands import commands_of
from . import rados_clients

COMMANDS = commands_of(
    "calamari usage",
    {"rados_clients": rados_clients.measure, "rados_clean_up": rados_clients.clean_up},
)
