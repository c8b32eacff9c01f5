"""A state is a table of objects for each section. It is stored whole, or as what has changed."""

from __future__ import annotations

import zlib
from collections.abc import Iterable, Mapping
from operator import attrgetter
from typing import Any

import msgspec

from ..base.yielding import Pause, no_yield
from ..cluster.crush import Crush
from ..cluster.osd_map import OsdMap, tree_of

State = dict[str, dict[str, Any]]
"""Section to id to object. In a delta, None stands for an object that is gone."""
OSD_MAP, CONFIG = "osd_map", "config"
"""The kinds of states, each with records of its own."""
SETTINGS, OPTIONS = "settings", "options"
_LISTS = {"osds": "id", "osd_metadata": "id", "pools": "id"}
_CRUSH_LISTS = {"devices": "id", "buckets": "id", "rules": "rule_id"}
_DERIVED = {*_LISTS, "tree", "crush", "crush_map_text"}
_decode = msgspec.json.Decoder(dict[str, dict[str, msgspec.Raw]]).decode
_NULL = msgspec.Raw(b"null")


def of_osd_map(osd_map: OsdMap, former: tuple[OsdMap, State] | None = None) -> State:
    """It shares the map's objects, and the tables of an earlier state whose lists are the same, so
    that comparing the two is mostly a test of identity."""
    crush = osd_map.crush
    settings = {it: getattr(osd_map, it) for it in OsdMap.__struct_fields__ if it not in _DERIVED}
    state = {SETTINGS: settings | {"types": crush.types, "tunables": crush.tunables}}
    for name, key in (_LISTS | _CRUSH_LISTS).items():
        objects = _list_of(osd_map, name)
        if former and objects is _list_of(former[0], name):
            state[name] = former[1][name]
        else:
            state[name] = dict(zip(map(str, map(attrgetter(key), objects)), objects, strict=True))
    return state


def _list_of(osd_map: OsdMap, name: str) -> Any:
    return getattr(osd_map if name in _LISTS else osd_map.crush, name)


def to_osd_map(state: State, pause: Pause = no_yield) -> OsdMap:
    """Of a stored state. It lacks the text of the CRUSH map."""
    settings = state[SETTINGS]

    def lists(names: Iterable[str]) -> dict[str, list[Any]]:
        return {it: [state[it][key] for key in sorted(state[it], key=int)] for it in names}

    encode, decode = msgspec.json.encode, msgspec.json.decode
    crush = decode(encode(settings | lists(_CRUSH_LISTS)), type=Crush)
    pause()
    osd_map = decode(encode(settings | lists(_LISTS)), type=OsdMap)
    pause()
    return msgspec.structs.replace(osd_map, crush=crush, tree=tree_of(crush))


def delta(old: State, new: State) -> State:
    """Empty if nothing has changed."""
    found = {}
    for section, objects in new.items():
        if (before := old.get(section, {})) is objects:
            continue
        changed = {
            key: it
            for key, it in objects.items()
            if (was := before.get(key)) is not it and was != it
        }
        if changed := changed | dict.fromkeys(before.keys() - objects.keys()):
            found[section] = changed
    return found


def packed(state: Mapping[str, Any]) -> bytes:
    return zlib.compress(msgspec.json.encode(state))


def unpacked(data: bytes) -> State:
    """Its objects stay encoded."""
    return _decode(zlib.decompress(data))


def apply(state: State, change: State) -> None:
    """Both are from `unpacked`."""
    for section, objects in change.items():
        table = state.setdefault(section, {})
        for key, it in objects.items():
            if it == _NULL:
                table.pop(key, None)
            else:
                table[key] = it
