"""Load and space across the kinds of storage: the agent's commands. All of them only read."""

from __future__ import annotations

from ..own_commands import commands_of
from . import measuring, rados_clients, rgw, statistics

COMMANDS = commands_of(
    "calamari usage",
    {
        "list_objects": measuring.list_objects,
        "compare_images": measuring.compare_images,
        "rados_clients": rados_clients.measure,
        "rados_clean_up": rados_clients.clean_up,
        "s3_log": rgw.usage_log,
        "statistics": statistics.read,
        "zone_pools": rgw.zone_pools,
    },
)
