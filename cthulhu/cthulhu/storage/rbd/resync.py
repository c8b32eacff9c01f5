"""The plan of a resync: keep this side's content, and let rbd-mirror fetch the primary again.

Before Ceph 20, rbd-mirror deletes the image even if no other cluster has a primary to fetch.
"""

from __future__ import annotations

from uuid import uuid4

from msgspec.structs import replace

from calamari_agent.protocol.rbd import DISCARDED, MAKE, place_args
from calamari_agent.protocol.rbd_primary import AWAIT_PRIMARY
from calamari_api.resources.preview import Warned
from calamari_api.risks import Override

from ...base.clock import now
from ...errors import Conflict
from ...requests.plan import Command, Plan
from ..room import risks_of_writing
from . import mirror_gate, room
from .mirror_pairs import Pair
from .specs import Spec
from .targets import Target, reference

KEPT_AS = "kept_as"
"""In `Plan.note`: the image that gets the present content."""


def resync(target: Target, override: Override, keep: bool = True) -> Plan:
    if target.require_mirrored().primary is not False:
        raise Conflict(f"Only a demoted copy can be resynced, and {target.spec} may be the primary")
    pair = mirror_gate.pair_of(target)
    plan = plan_of(target, pair, override, keep)
    plan.risks += mirror_gate.risks_of_resync(target.view, pair, keep)
    if keep:
        plan.risks += risks_of_writing(target.view, target.pool_of_data, room.bytes_of(target))
    return plan


def plan_of(target: Target, pair: Pair, override: Override, keep: bool) -> Plan:
    """Return the plan without checking it now. Its request is checked before it is sent."""
    source, sighting = mirror_gate.look_for_primary(target.view, pair)
    kept = target.spec._replace(name=f"discarded-{now():%Y%m%dT%H%M%SZ}-{target.spec.name}")
    commands = [_copy(target, kept)] if keep else []
    if pair.peer is None and sighting.is_primary:
        words = ["rbd", "mirror", "image", "status", *target.args]
        commands.insert(0, (AWAIT_PRIMARY, {"image": target.reference, "__words__": words}))
    # It only sets a flag, so it can be repeated
    commands.append(target.command("mirror image resync"))
    outcome = f"its content is kept as {kept}" if keep else "its content is deleted"
    headline = f"Resyncing image {target.spec} from {source}; {outcome}"
    plan = target.plan(headline, commands, unsafe=target.unsafe_for_replication)
    warning = f"{target.spec} in {pair.here} is fetched again from {source}, and {outcome}"
    images = {pair.own.global_id: pair.own.id}
    checked = mirror_gate.Checked(
        [target.pool.name], images, override, keep, bool(sighting.is_primary)
    )
    return replace(
        plan,
        kind=mirror_gate.RESYNC,
        note=checked.as_note() | {KEPT_AS: str(kept) if keep else None},
        warnings=[Warned("id", f"{warning}. {pair.last_promotion}")],
    )


def _copy(target: Target, kept: Spec) -> Command:
    """Copy the image with its snapshots. Restored from the trash, it would stay read-only."""
    target.require("copy", "keep")
    options = place_args(kept.pool, kept.namespace, "dest-")
    if target.image.is_clone:
        options.append("--flatten")
    if data_pool := target.view.osd_map.pool_by_id.get(target.image.data_pool or -1):
        options.append(f"--data-pool={data_pool.name}")
    _, arguments = target.command("deep copy", *options, operation="copy")
    return MAKE, arguments | {
        "target": reference(target.pool, kept),
        "token": uuid4().hex,
        "metadata": {DISCARDED: target.spec.name},
        "__words__": [*arguments["__words__"], f"--dest={kept.name}"],
    }
