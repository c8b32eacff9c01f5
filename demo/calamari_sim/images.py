"""The RBD images of a simulated cluster: each RBD pool has the same few, which never change."""

from __future__ import annotations

import time
import zlib
from collections.abc import Sequence
from typing import Any

from calamari_agent.protocol.maps import compact

GIB, DAY = 1 << 30, 86400
STARTED = int(time.time())


def listing(pools: Sequence[int]) -> dict[str, Any]:
    """The reply of `ceph.rbd_images`, always with all images."""
    return {
        "token": "simulated",
        "since": None,
        "namespaces": [{"pool": pool, "name": "", "mirroring": "disabled"} for pool in pools],
        "changed": zlib.compress(compact([row for pool in pools for row in _images(pool)])),
        "removed": [],
        "unread": [],
    }


def _images(pool: int) -> list[dict[str, Any]]:
    def image(number: int, name: str, used: int, unused_days: int, **more: Any) -> dict[str, Any]:
        return {
            **{"pool": pool, "namespace": "", "id": f"{pool:04x}{number:08x}", "name": name},
            **{"size": 32 * GIB, "order": 22, "used": used * GIB},
            "features": ["layering", "exclusive-lock", "object-map", "fast-diff", "deep-flatten"],
            **{"created": STARTED - 365 * DAY, "opened": STARTED - unused_days * DAY},
            **more,
        }

    snapshot = {"id": 4, "name": "__base__", "size": 32 * GIB, "protected": True}
    template = image(1, "base-9000-disk-0", 3, 30, snapshots=[snapshot])
    parent = {"pool": pool, "namespace": "", "id": template["id"], "snapshot": snapshot["id"]}
    return [
        template,
        image(2, "vm-101-disk-0", 7, 0, parent=parent),
        image(3, "vm-102-disk-0", 1, 2, parent=parent),
        image(4, "old-fileserver", 29, 200),
    ]
