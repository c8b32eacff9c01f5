"""What commands do to the placement and the availability of PGs, and which settings they write."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from math import ceil
from typing import Any

from calamari_agent.protocol import rbd
from calamari_agent.protocol.movement import TOGETHER, UPMAPS
from calamari_agent.protocol.rbd_spec import Spec

from ..cluster.crush import CrushRule
from ..cluster.osd_map import OsdMap
from ..cluster.view import ClusterView
from ..rados.flags.scopes import ScopedFlag
from ..rados.holds.backfill_limit import BEST_EFFORT_LIMIT, OF_PROFILES, PROFILE
from ..rados.pools import settings, sizes
from ..requests.plan import Command
from ..work import claims
from ..work.claims import Claim
from .worst_case import PoolLayout, layouts_of

Arguments = Mapping[str, Any]
CREATE_OSD = "ceph_daemon.create_osd"
_LAYOUT = "size", "min_size", "crush_rule"
_OF_MIRRORING = ("mirror", "image"), ("trash", "move")
_BEGINNINGS = ("osd ", "fs set", "config ", "calamari crush ", "mon enable_stretch_mode")


@dataclass
class Effects:
    pools: dict[str, PoolLayout]
    """All pools as they will be."""
    remapped: set[str] = field(default_factory=set)
    """The pools in which CRUSH may choose other OSDs."""
    resized: set[str] = field(default_factory=set)
    """Those of them that are new, or get another size, `min_size` or rule."""
    emptied: set[int] = field(default_factory=set)
    moved: set[int] = field(default_factory=set)
    """The OSDs that get another failure domain or device class."""
    marked_down: set[int] = field(default_factory=set)
    kept_up: set[int] = field(default_factory=set)
    """The OSDs that get the flag nodown."""
    is_unpredictable: bool = False
    """A rule in use, or the whole CRUSH map, is replaced."""

    def __bool__(self) -> bool:
        return bool(self.remapped or self.kept_up or self.is_unpredictable)


def relevant(commands: Iterable[Command]) -> list[Command]:
    """Return the commands that may have an effect here. It needs no map."""
    found = []
    for prefix, arguments in commands:
        if prefix == TOGETHER:
            found += relevant(arguments["commands"])
        elif (
            prefix.startswith(_BEGINNINGS)
            or prefix in (CREATE_OSD, UPMAPS)
            or _changed_images(prefix, arguments)
        ):
            found.append((prefix, arguments))
    return found


def written(commands: Iterable[Command]) -> Iterator[tuple[Claim, str]]:
    """Yield each setting that the commands write, with its value."""
    for prefix, given in commands:
        if prefix == "osd pool set":
            yield Claim(claims.POOL, given["pool"], given["var"]), given["val"]
        elif prefix == "fs set":
            yield Claim(claims.FILE_SYSTEM, given["fs_name"], given["var"]), given["val"]
        elif prefix in ("config set", "config rm"):
            yield Claim(claims.OPTIONS, given["who"], given["name"]), given.get("value", "")
            if given["name"].startswith((PROFILE, OF_PROFILES)):  # the limit stands for them all
                yield Claim(claims.OPTIONS, given["who"], BEST_EFFORT_LIMIT), ""
        elif prefix == "osd unset":
            yield Claim(claims.FLAG, ScopedFlag(given["key"], "cluster", "").label), ""
        elif prefix == "osd in":
            yield from ((claims.weight_of(osd), "1") for osd in given["ids"])
        elif prefix == "osd reweight" and given["weight"]:
            yield claims.weight_of(given["id"]), str(given["weight"])
        else:
            yield from ((Claim(claims.IMAGE, spec), "") for spec in _changed_images(prefix, given))


def _changed_images(prefix: str, given: Arguments) -> list[str]:
    """Return the images whose mirroring or name the command changes."""
    is_of_mirroring = prefix == rbd.CHANGE and tuple(given["args"][:2]) in _OF_MIRRORING
    images = given["images"] if prefix == rbd.CHANGE_MANY else []
    if "image" in given and (is_of_mirroring or prefix == rbd.RENAME):
        images = [given["image"]]
    return [str(Spec(image["pool"], image["namespace"], image["name"])) for image in images]


def resized_pools(commands: Iterable[Command]) -> set[str]:
    """Return the pools that are new, or get another size, `min_size` or rule. It needs no map."""
    commands = relevant(commands)
    new = {given["pool"] for prefix, given in commands if prefix == "osd pool create"}
    return new | {claim.name for claim, _ in written(commands) if claim.setting in _LAYOUT}


def effects_of(
    osd_map: OsdMap,
    commands: Iterable[Command],
    new_pool: Callable[[Arguments], PoolLayout] | None = None,
) -> Effects:
    """Return the effects of `relevant` commands. Those that create a pool need `new_pool`."""
    effects = Effects(layouts_of(osd_map))
    for prefix, given in commands:
        if prefix == "osd pool create" and new_pool:
            effects.pools.setdefault(given["pool"], new_pool(given))
            effects.resized.add(given["pool"])
        elif prefix == "osd pool set" and given["pool"] in effects.pools:
            _set_pool(effects, osd_map, given["pool"], given["var"], given["val"])
        elif prefix == "osd set" and given["key"] == "nodown":
            effects.kept_up |= osd_map.osd_by_id.keys()
        elif prefix == "osd set-group" and given["flags"] == "nodown":
            effects.kept_up.update(*(_osds_named(osd_map, name) for name in given["who"]))
        elif _is_unpredictable(osd_map, prefix, given):
            effects.is_unpredictable = True
        elif prefix in (CREATE_OSD, UPMAPS, "osd crush tunables") or "tunables" in given:
            effects.remapped |= effects.pools.keys()
        elif moved := _moved_osds(osd_map, prefix, given):
            effects.moved |= moved
            effects.remapped |= effects.pools.keys()
        else:
            for osd in _change_osds(effects, osd_map, prefix, given):
                pools = osd_map.pools_by_osd.get(osd, ())
                effects.remapped |= {osd_map.pool_by_id[pool].name for pool in pools}
    effects.remapped |= effects.resized
    return effects


def _set_pool(effects: Effects, osd_map: OsdMap, name: str, setting: str, value: str) -> None:
    pool = effects.pools[name]
    if setting in ("pg_num", "pgp_num", "hashpspool"):
        effects.remapped.add(name)
    elif setting == "size":
        effects.pools[name] = replace(pool, size=int(value))
        effects.resized.add(name)
    elif setting == "min_size":
        effects.pools[name] = replace(pool, min_size=int(value))
        # Lowering it is the way out of an outage
        if int(value) > pool.min_size:
            # It applies at once, whereas further replicas have yet to be created
            size = min(pool.size, osd_map.pool_by_name.get(name, pool).size)
            effects.pools[name] = replace(effects.pools[name], size=size)
            effects.resized.add(name)
    elif setting == "crush_rule":
        rule = osd_map.rule_by_name.get(value)
        effects.pools[name] = replace(pool, steps=rule.steps if rule else [])
        effects.resized.add(name)


def _is_unpredictable(osd_map: OsdMap, prefix: str, given: Arguments) -> bool:
    if prefix != "calamari crush edit":
        return prefix in ("calamari crush text", "mon enable_stretch_mode")
    rule = given.get("rule", {})
    is_used = any(pool.rule_id == rule.get("id") for pool in osd_map.pools)
    return "bucket_type" in given or (is_used and "steps" in rule)


def _moved_osds(osd_map: OsdMap, prefix: str, given: Arguments) -> set[int]:
    match prefix.removeprefix("osd crush "):
        case "move" | "link" | "unlink" | "rm":
            return _osds_named(osd_map, given["name"])
        case "add" | "set":
            return {given["id"]}
        case "set-device-class" | "rm-device-class":
            return {*map(int, given["ids"])}
    return set()


def _change_osds(effects: Effects, osd_map: OsdMap, prefix: str, given: Arguments) -> set[int]:
    """Note a change of weights or states, and return the OSDs whose pools it remaps."""
    match prefix:
        case "osd in" | "osd out" | "osd down":
            osds = {*map(int, given["ids"])}
        case "osd reweight" | "osd purge":
            osds = {given["id"]}
        case "osd crush reweight" | "osd crush reweight-subtree":
            osds = _osds_named(osd_map, given["name"])
        case _:
            return set()
    if prefix == "osd down":
        effects.marked_down |= osds
    elif prefix != "osd in" and not given.get("weight"):
        effects.emptied |= osds
    elif prefix in ("osd in", "osd reweight"):
        # CRUSH also chooses an OSD that is down, once it is in
        effects.marked_down |= osds - {osd.id for osd in osd_map.osds if osd.up}
    if prefix == "osd out":
        # Giving up an OSD that is down only adds replicas
        return {osd for osd in osds if osd in osd_map.osd_by_id and osd_map.osd_by_id[osd].up}
    return osds


def _osds_named(osd_map: OsdMap, name: str) -> set[int]:
    """Return the OSD, or the OSDs of the bucket or the device class, with this name."""
    if name in osd_map.bucket_ids:
        bucket = osd_map.bucket_ids[name]
        ancestry = osd_map.ancestry
        return {osd for osd in ancestry if any(bucket in path for path in ancestry[osd])}
    number = name.removeprefix("osd.")
    return {int(number)} if number.isdigit() else {*osd_map.crush.osds_by_class.get(name, ())}


def rule_of_new_pool(view: ClusterView, given: Arguments) -> CrushRule | None:
    """Return the rule that `osd pool create` uses; None if it creates one from a profile."""
    rules = view.osd_map.rule_by_name
    if given.get("rule") in rules:
        return rules[given["rule"]]
    if given.get("pool_type") != "erasure":
        return sizes.default_rule(view)
    # Ceph names the rule so, and reuses one that has this name
    is_default = given.get("erasure_code_profile", "default") == "default"
    return rules.get("erasure-code" if is_default else given["pool"])


def layout_of_new_pool(view: ClusterView, given: Arguments) -> PoolLayout:
    """Return what `osd pool create` makes of these arguments and of the cluster's defaults."""
    osd_map = view.osd_map
    rule = rule_of_new_pool(view, given)
    if given.get("pool_type") != "erasure":
        size = given.get("size") or settings.number(view, "osd_pool_default_size", 3)
        min_size = sizes.min_size(view, None, size)
        return PoolLayout(given["pool"], size, min_size, rule.steps if rule else [])
    profile = osd_map.erasure_code_profiles.get(given.get("erasure_code_profile", "default"), {})
    data = int(profile.get("k", 2))
    size = data + int(profile.get("m", 1))
    if locality := _number(profile, "l"):  # lrc adds a shard to each group of that many
        size += size // locality
    min_size = data + min(1, size - data - 1)
    steps = rule.steps if rule else _steps_of(osd_map, profile, size)
    return PoolLayout(given["pool"], size, min_size, steps)


def _steps_of(osd_map: OsdMap, profile: Arguments, size: int) -> list[dict[str, Any]]:
    """Return the steps of the rule that Ceph creates for an erasure-code profile."""
    root = profile.get("crush-root", "default")
    if device_class := profile.get("crush-device-class"):
        root += f"~{device_class}"
    take = {"op": "take", "item": osd_map.crush.id_by_name.get(root, -1)}
    domain = profile.get("crush-failure-domain", "host")
    each = _number(profile, "crush-osds-per-failure-domain")
    if each <= 1:
        return [take, {"op": "chooseleaf_indep", "num": 0, "type": domain}, {"op": "emit"}]
    domains = _number(profile, "crush-num-failure-domains") or ceil(size / each)
    return [
        take,
        {"op": "choosemsr", "num": domains, "type": domain},
        {"op": "choosemsr", "num": each, "type": "osd"},
        {"op": "emit"},
    ]


def _number(profile: Arguments, name: str) -> int:
    text = str(profile.get(name, ""))
    return int(text) if text.isdecimal() else 0
