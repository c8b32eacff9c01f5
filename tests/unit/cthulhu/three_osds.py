"""A cluster of three OSDs, reported to a running cthulhu by a scripted gateway."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.rpc.client import RpcError

from .scripted_gateway import CthulhuProcess, wait_for
from .world import FSID, mon_map, osd_map

POOL = {"pool": 1, "pool_name": "data", "size": 3, "min_size": 2, "pg_num": 16, "crush_rule": 0}
RULES = {"rules": [{"rule_id": 0, "rule_name": "replicated_rule", "steps": []}]}


def a_map(epoch: int, **more: Any) -> dict[str, Any]:
    raw = osd_map({"a": [0, 1], "b": [2]}, epoch=epoch, down=(1,))
    return raw | {"pools": [POOL], "crush": RULES} | more


EPOCH = [100]


def show(cthulhu: CthulhuProcess, **more: Any) -> int:
    """Send a newer OSD map, and wait until it is served."""
    EPOCH[0] += 1
    epoch = EPOCH[0]
    cthulhu.gateway.cluster_says(
        osd_map=(epoch, a_map(epoch, **more)),
        mon_map=(3, mon_map(["a", "b", "c"])),
        config=("c1", {"mon_max_pool_pg_num": "65536"}),
    )

    def served() -> bool:
        try:
            header = cthulhu.rpc.list("osd", fsid=FSID).headers["X-Calamari-Version"]
        except RpcError:
            return False
        return header == f"osd_map={epoch}"

    wait_for(served, cthulhu.log)
    return epoch


def problem_of(call: Any, *arguments: Any, **words: Any) -> Any:
    with pytest.raises(RpcError) as caught:
        call(*arguments, **words)
    return caught.value.problem
