"""NFS exports: the agent's commands."""

from __future__ import annotations

from ..own_commands import Commands

COMMANDS: Commands = {}
