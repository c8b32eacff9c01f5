"""What the agent checks or reads right before a change (docs/dev/agent.md)."""

from __future__ import annotations

IDENTITIES = "__identities__"
POOL, SNAPSHOT, FILESYSTEM = "pool", "snapshot", "file system"
LIVE_STATE = "calamari live state"
MAPPED_DAEMONS = "calamari mapped daemons"
