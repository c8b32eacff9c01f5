"""What differs between two stored states, in the terms of the API."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

import msgspec

from calamari_api.resources.difference import DifferenceRow
from calamari_api.scopes import Scope

from ..cluster.crush import ONE, SHADOW
from . import states
from .states import OPTIONS, SETTINGS, State

Fields = dict[str, Any]
Name = Callable[[int], str]
"""Of an item of the CRUSH map."""


class Section(NamedTuple):
    kind: str
    name: Callable[[str, Any], str]
    fields: Callable[[Any, Name], Fields]


def _only(*names: str) -> Callable[[Any, Name], Fields]:
    return lambda it, _: {name: it.get(name) for name in names}


def _osd(it: Any, _: Name) -> Fields:
    flags = [each for each in it["state"] if each not in ("exists", "up")]
    return {
        **{"up": bool(it["up"]), "in": bool(it["in"]), "reweight": round(it["weight"], 4)},
        **{"primary_affinity": it["primary_affinity"], "flags": flags, "uuid": it["uuid"]},
    }


def _pool(it: Any, _: Name) -> Fields:
    """With Ceph's names for setting them."""
    renamed = {"pool_name": "name", "pg_placement_num": "pgp_num", "flags_names": "flags"}
    renamed |= {"pg_placement_num_target": "pgp_num_target"}
    nested = "options", "application_metadata", "pool_snaps"
    # The states of Calamari 2.4 lack these, so each pool would seem to have changed since
    omitted = (*nested, "peering_crush_bucket_count", "peering_crush_bucket_barrier")
    found = {renamed.get(name, name): value for name, value in it.items() if name not in omitted}
    snapshots = [each["name"] for each in it["pool_snaps"]]
    more = {"applications": sorted(it["application_metadata"]), "snapshots": snapshots}
    return found | it["options"] | more  # type: ignore[no-any-return]


def _bucket(it: Any, name: Name) -> Fields:
    """The weight of a bucket follows from those of its OSDs, so it would only repeat them."""
    items = {
        f"item {name(each['id'])}": round(each["weight"] / ONE, 4) if each["id"] >= 0 else True
        for each in it["items"]
    }
    return {"name": it["name"], "type": it["type_name"], "alg": it["alg"], **items}


def _rule(it: Any, _: Name) -> Fields:
    steps = (" ".join(str(v) for k, v in each.items() if k != "item") for each in it["steps"])
    return {"name": it["rule_name"], "steps": "; ".join(steps)}


def _value(it: Any, _: Name) -> Fields:
    return it if isinstance(it, dict) else {"value": it}


def _osd_name(key: str, _: Any) -> str:
    return f"osd.{key}"


SECTIONS: Mapping[str, Section] = {
    SETTINGS: Section("cluster", lambda key, _: key, _value),
    "osds": Section("osd", _osd_name, _osd),
    "osd_metadata": Section("osd", _osd_name, _only("hostname", "ceph_version", "device_ids")),
    "devices": Section("osd", _osd_name, _only("class")),
    "pools": Section("pool", lambda _, it: it["pool_name"], _pool),
    "buckets": Section("crush_node", lambda _, it: it["name"], _bucket),
    "rules": Section("crush_rule", lambda _, it: it["rule_name"], _rule),
    OPTIONS: Section("config_option", lambda key, _: key, _value),
}
SCOPES = {"cluster": Scope.OSD, "osd": Scope.OSD, "pool": Scope.POOL, "config_option": Scope.CONFIG}
SCOPES |= {"crush_node": Scope.CRUSH, "crush_rule": Scope.CRUSH}
_COMMANDS: Mapping[str, tuple[str, ...]] = {
    "cluster": ("osd set", "osd unset", "osd pause", "osd unpause", "osd crush tunables"),
    "pool": ("osd pool", "osd tier"),
    "config_option": ("config ",),
}
_OSD_COMMANDS: Mapping[str, tuple[str, ...]] = {
    "in": ("osd in", "osd out"),
    "reweight": ("osd in", "osd out", "osd reweight"),
    "class": ("osd crush",),
    "primary_affinity": ("osd primary-affinity",),
    "added": ("osd new",),
    "removed": ("osd rm", "osd purge"),
}
_COUNTERS = "epoch", "crush_version"
_OF_AN_OSD = "osd_metadata", "devices"
"""That these come and go says nothing more than that the OSD does."""


def commands_for(row: DifferenceRow) -> tuple[str, ...]:
    """The beginnings of those that can make this change."""
    if row.kind == "osd":
        return _OSD_COMMANDS.get(row.field or row.change, ())
    return _COMMANDS.get(row.kind, ("osd crush", "osd setcrushmap"))


def between(old: State, new: State) -> Iterator[DifferenceRow]:
    return of_delta(old, states.delta(old, new))


def of_delta(old: State, change: State) -> Iterator[DifferenceRow]:
    """`old` is the state before the change."""

    def name(item: int) -> str:
        buckets = (_decoded(it.get("buckets", {}).get(str(item))) for it in (change, old))
        return f"osd.{item}" if item >= 0 else next((it["name"] for it in buckets if it), str(item))

    def rule(number: int, *where: State) -> str | None:
        rules = (_decoded(it.get("rules", {}).get(str(number))) for it in where)
        return next((it["rule_name"] for it in rules if it), None)

    for title, section in SECTIONS.items():
        for key, raw in change.get(title, {}).items():
            before, after = _decoded(old.get(title, {}).get(key)), _decoded(raw)
            label = section.name(key, before if after is None else after)
            if (title == SETTINGS and key in _COUNTERS) or (title == "buckets" and SHADOW in label):
                continue
            is_whole = before is None or after is None
            # Every map has all settings. One that is missing was not recorded, or not known
            if is_whole and title in (*_OF_AN_OSD, SETTINGS):
                continue
            if is_whole:
                how = "added" if before is None else "removed"
                values = (before, after) if title == OPTIONS else (None, None)
                yield _row(section.kind, key, label, how, None, *values)
                continue
            was, now = section.fields(before, name), section.fields(after, name)
            fields = list(dict.fromkeys([*was, *now]))
            if (title, key) == (SETTINGS, "tunables"):
                # Monitors of another release report other tunables, although nobody has set them
                fields = [field for field in was if field in now]
            for field in fields:
                if was.get(field) != now.get(field):
                    values = was.get(field), now.get(field)
                    row = _row(section.kind, key, label, "changed", field, *values)
                    if (title, field) == ("pools", "crush_rule"):
                        row.before_name = rule(was[field], old)
                        row.after_name = rule(now[field], change, old)
                    yield row


def _row(
    kind: str, key: str, name: str, change: str, field: str | None, before: Any, after: Any
) -> DifferenceRow:
    identifier = ":".join(filter(None, (kind, key, field)))
    return DifferenceRow(identifier, kind, name, change, field, _text(before), _text(after))


def _decoded(raw: msgspec.Raw | None) -> Any:
    return None if raw is None else msgspec.json.decode(raw)


def _text(value: Any) -> str | None:
    return value if value is None or isinstance(value, str) else msgspec.json.encode(value).decode()
