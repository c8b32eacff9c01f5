"""A simulated cluster lists made-up images, and refuses to change them."""

from __future__ import annotations

import zlib

import msgspec
import pytest

from calamari_agent.rbd.commands import COMMANDS
from calamari_sim import commands, images
from calamari_sim.cluster import SimulatedCluster
from cthulhu.storage.rbd.inventory import RbdInventory
from cthulhu.storage.rbd.reports import Changes, Image


def test_each_pool_has_a_template_with_two_clones() -> None:
    changes = msgspec.convert(images.listing([1, 4]), Changes)
    listed = msgspec.json.decode(zlib.decompress(changes.changed), type=list[Image])
    inventory = RbdInventory({it.key: it for it in listed}, changes.namespaces, {1: "a", 4: "b"})
    assert len(inventory.image_rows) == 8
    assert [(tree.id, tree.clones) for tree in inventory.tree_rows] == [
        ("a/base-9000-disk-0", 2),
        ("b/base-9000-disk-0", 2),
    ]


@pytest.mark.parametrize("prefix", sorted(COMMANDS.keys() - {"calamari rbd watchers"}))
def test_any_other_call_says_that_it_is_not_simulated(prefix: str) -> None:
    cluster = SimulatedCluster("c", {"host-000": "host-000.c.sim"}, mons=1, osds_per_host=1)
    with pytest.raises(commands.Refused, match="not simulated"):
        commands.run(cluster, prefix, {})
