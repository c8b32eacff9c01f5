"""RBD images: the names of the agent's commands, the metadata that it sets, and its limits."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

STATE, WATCHERS, QUERY = "calamari rbd state", "calamari rbd watchers", "calamari rbd query"
CHANGE, MAKE, ROLLBACK = "calamari rbd change", "calamari rbd make", "calamari rbd rollback"
RENAME, FLATTEN = "calamari rbd rename", "calamari rbd flatten"
TRY = "calamari rbd try"
COPIES, SCHEDULE = "calamari rbd mirror copies", "calamari rbd mirror schedule"
READ_MANY, CHANGE_MANY = "calamari rbd mirror read_many", "calamari rbd mirror change_many"
DISCARDED = "calamari.discarded_from"
"""Metadata: the image that had this content until a resync."""
DELETE_DELAY = "rbd_mirroring_delete_delay"
"""Ceph's option for the seconds that rbd-mirror keeps a deleted copy in the trash."""
DONE_BY = "calamari.request"
"""Metadata: the token of the request that created the image, or last rolled it back."""
ROLLING_BACK = "calamari.rollback"
"""Metadata: `<image id>@<snapshot>`, while a rollback is unfinished. Clones inherit metadata."""
TEMPORARY = "calamari-unfinished-"
"""Until an image is complete, its name is this prefix and the request's token."""
USAGE_LIMIT = 100.0
FEATURES = (
    *("layering", "striping", "exclusive-lock", "object-map", "fast-diff", "deep-flatten"),
    *("journaling", "data-pool", "operations", "migrating", "non-primary", "dirty-cache"),
)
MAX_METADATA, MAX_VALUE = 256, 1024
"""The most metadata entries that are read of an image, and the most characters of each."""
SECRET = re.compile(r"/dek$|passphrase|password|secret", re.IGNORECASE)
"""Metadata keys that cannot be set through Calamari."""
NEED_PASSPHRASES = ("shrink", "flatten", "copy")
PASSPHRASE_REASON = (
    "It is encrypted with a different key from the data that it inherits, which would become "
    "unreadable. Flatten or shrink it with `rbd` and its passphrases"
)
INTERVAL = "calamari.mirror_interval"
"""Metadata: the primary's schedule interval in seconds. Ceph mirrors metadata, not schedules."""
DEFAULT_INTERVAL = 900


def noted_interval(row: Mapping[str, Any]) -> int | None:
    text = row.get("metadata", {}).get(INTERVAL, "")
    seconds = int(text) if text.isdecimal() and len(text) < 9 else 0
    return seconds if seconds and not seconds % 60 else None


def place_args(pool: str, namespace: str, prefix: str = "") -> list[str]:
    return [f"--{prefix}pool={pool}", *([f"--{prefix}namespace={namespace}"] if namespace else [])]
