"""The busiest RBD images during an incident, with the limit that the first ones have."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress

from ..cluster.owners import owner_label
from ..cluster.view import ClusterView
from ..errors import CalamariError
from ..storage.rbd import cache, load, targets
from ..storage.rbd.inventory import qos_in
from ..storage.rbd.owners import owner_of
from .evidence import BusyImage, Load, Round

MOST_IMAGES = 5
RISEN = 1.2


def collect(view: ClusterView, found: Round, watched: Collection[str]) -> None:
    """Counting by image is work for the OSDs, so it needs a reason: more load than usual in an RBD
    pool, or a `watched` image. Raises what `ClusterView.ask` raises."""
    pools = view.osd_map.pool_by_id
    has_risen = any(
        it.usual is None or it.now.times(it.usual) >= RISEN
        for pool, it in found.pools.items()
        if pool in pools and "rbd" in pools[pool].application_metadata
    )
    if not has_risen and not watched:
        return
    loads = {
        spec: Load(it["read_ops"] + it["write_ops"], it["read_bytes"] + it["write_bytes"])
        for spec, it in load.measure(view)[1].items()
    }
    by_ops = sorted(loads, key=lambda it: -loads[it].ops)[:MOST_IMAGES]
    by_bytes = sorted(loads, key=lambda it: -loads[it].bytes)[:MOST_IMAGES]
    examined = [*(it for it in loads if str(it) in watched), *by_ops[:1], *by_bytes[:1]]
    known = cache.last_known(view).by_id
    for spec in (*examined, *by_ops, *by_bytes):
        name = str(spec)
        found.images[name] = BusyImage(loads[spec], known[name].id if name in known else "")
        found.images[name].owner = owner_label(view, "rbd_image", name)
    for spec in dict.fromkeys(examined):
        with suppress(CalamariError):  # the key may not read images, and so cannot limit one
            if (image := targets.look_up(view, spec)) and not image.error:
                it = found.images[str(spec)]
                it.id = image.id
                it.qos = qos_in(image.metadata)
                it.owner = owner.label if (owner := owner_of(image)) else None
