"""The names of the agent's commands that peer two pools for RBD mirroring (docs/dev/agent.md)."""

from __future__ import annotations

PREFIX = "calamari rbd peering"
SITE = f"{PREFIX} site"
ENABLE = f"{PREFIX} enable"
CREATE_USER = f"{PREFIX} create_user"
EXPORT = f"{PREFIX} export"
IMPORT = f"{PREFIX} import"
BOTH_WAYS = f"{PREFIX} both_ways"
SCHEDULE = f"{PREFIX} schedule"
