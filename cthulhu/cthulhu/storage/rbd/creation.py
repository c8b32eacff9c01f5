"""Plans that make an image: empty, as a clone, or as a copy."""

from __future__ import annotations

from typing import Any
from uuid import uuid4

from calamari_agent.protocol import rbd as agent
from calamari_agent.protocol.rbd import place_args
from calamari_api.inputs import UNSET
from calamari_api.resources.rbd_image import RbdImageCreate

from ...cluster.osd_map import REPLICATED, Pool
from ...cluster.view import ClusterView
from ...errors import Conflict, Invalid, NotFound
from ...requests.plan import Plan
from ...requests.query_expectations import AnswerHas
from ..owner_risks import Unsafe
from ..room import risks_of_writing
from . import cache, room, validation
from .kinds import ImageChange, LongImageChange
from .specs import Spec, parse_image, parse_snapshot
from .targets import Target, look_up, pool_named, reference, require_writable


def require_free(view: ClusterView, spec: Spec) -> None:
    """Raises Conflict."""
    if look_up(view, spec) is not None:
        raise Conflict(f"There is an image {spec} already", field="name")


def plan_creation(view: ClusterView, new: RbdImageCreate) -> Plan:
    pool = pool_named(view, new.pool, "pool")
    validation.pool_of_new_name(pool.name, "pool")
    spec = Spec(pool.name, new.namespace, validation.name(new.name))
    options, keys = _options(view, new), validation.metadata(new)
    validation.bursts(keys)
    require_writable(view, pool)
    arguments: dict[str, Any] = {}
    images: list[str] = []
    risks = []
    if not (origin := new.clone_of or new.copy_of):
        words = ["create", *place_args(pool.name, spec.namespace), f"--size={new.size}B"]
        headline = f"Creating image {spec}"
    else:
        field = "clone_of" if new.clone_of else "copy_of"
        headline, arguments, source = _from_source(view, field, origin, spec)
        images = [source.image.id]
        risks = source.risks_for_owner([Unsafe.CLONE] if new.clone_of else [])
        data_pool = view.osd_map.pool_by_id.get(source.image.data_pool or -1)
        stays = new.copy_of and source.pool.id == pool.id
        if data_pool and stays and new.data_pool is UNSET:  # `rbd copy` would drop it
            require_writable(view, data_pool, "data_pool")
            options.append(f"--data-pool={data_pool.name}")
        else:
            data_pool = view.osd_map.pool_by_name.get(new.data_pool or "", pool)
        if new.copy_of:
            risks += risks_of_writing(view, data_pool, room.bytes_of(source))
        words = [*arguments["args"], *place_args(pool.name, spec.namespace, "dest-")]
    _require_namespace(view, pool, spec)
    require_free(view, spec)
    token, target = uuid4().hex, reference(pool, spec)
    named = f"--{'dest' if arguments else 'image'}={spec.name}"
    arguments |= {
        "args": [*words, *options],
        "target": target,
        "token": token,
        "metadata": {key: value for key, value in keys.items() if value is not None},
        "__words__": ["rbd", *words, named, *options],
    }
    return Plan(
        kind=(LongImageChange if new.copy_of else ImageChange).name,
        headline=headline,
        commands=[(agent.MAKE, arguments)],
        asks=[AnswerHas((agent.STATE, target), {"metadata": {agent.DONE_BY: token}})],
        note={"images": images},
        about=["rbd_image", str(spec)],
        risks=risks,
    )


def _from_source(
    view: ClusterView, field: str, text: str, spec: Spec
) -> tuple[str, dict[str, Any], Target]:
    """The headline, the agent's arguments, and the source."""
    is_clone = field == "clone_of"
    origin = (parse_snapshot if is_clone or "@" in text else parse_image)(text, field)
    source = Target.find(view, origin, field=field)
    snapshot = source.snapshot(origin.snapshot, field) if origin.snapshot else None
    verb = "clone" if is_clone else "copy"
    source.require(verb, field)
    if source.image.unfinished_rollback and not snapshot:
        raise Conflict(f"{source.spec} cannot be read. Its rollback is unfinished", field=field)
    if is_clone and "layering" not in source.image.features:
        raise Conflict(f"{source.spec} lacks the feature layering: copy it instead", field=field)
    # Format 2 needs no protected snapshot, but clients from Ceph 13 on
    clone_format = ["--rbd-default-clone-format=2"] if snapshot and not snapshot.protected else []
    more = clone_format if is_clone else []
    _, arguments = source.command(verb, *more, snapshot=snapshot, operation=verb)
    headline = f"{'Cloning' if is_clone else 'Copying'} {origin} to {spec}"
    return headline, arguments, source


def _options(view: ClusterView, new: RbdImageCreate) -> list[str]:
    options = []
    if new.features is not UNSET:
        features = validation.features(new.features)
        if not features or (new.clone_of and "layering" not in features):
            raise Invalid("Must include layering", field="features")
        options += [f"--image-feature={feature}" for feature in features]
    if size := new.object_size:
        # A clone or copy would keep the stripe unit of its source
        options += [f"--object-size={size}B", f"--stripe-unit={size}B", "--stripe-count=1"]
    if name := new.data_pool:
        if (pool := view.osd_map.pool_by_name.get(name)) is None:
            raise NotFound(f"There is no pool {name}", field="data_pool")
        if pool.type != REPLICATED and "ec_overwrites" not in pool.flags:
            raise Conflict(f"Pool {name} needs allow_ec_overwrites", field="data_pool")
        if pool.application_metadata.keys() - {"rbd"} and "rbd" not in pool.application_metadata:
            raise Conflict(f"Pool {name} belongs to another application", field="data_pool")
        require_writable(view, pool, "data_pool")
        options.append(f"--data-pool={name}")
    return options


def _require_namespace(view: ClusterView, pool: Pool, spec: Spec) -> None:
    if spec.namespace:
        found = cache.listed(view)
        known = {(each.pool, each.name) for each in found.inventory.namespaces}
        if (pool.id, spec.namespace) not in known and not found.stale:
            raise NotFound(f"Pool {pool.name} has no namespace {spec.namespace}", field="namespace")
