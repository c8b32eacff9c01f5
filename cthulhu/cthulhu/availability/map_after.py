"""Applies the commands of a plan to a copy of the OSD map."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from msgspec.structs import replace

from ..cluster import crush_text
from ..cluster.crush import ONE, Crush
from ..cluster.crush_steps import CHOOSES, NAMES, Triple
from ..cluster.osd_map import ERASURE, REPLICATED, OsdMap, Pool, tree_of
from ..cluster.view import ClusterView
from ..errors import NotReady
from ..requests.plan import Command
from ..unclean.edited_map import EditedMap
from .effects import Arguments, layout_of_new_pool, relevant, rule_of_new_pool

_OWN_RULES = frozenset({"layers", "crush-steps", "crush-locality"})
"""With these parameters, the plugin lrc creates a rule that only Ceph can derive."""


def map_after(view: ClusterView, commands: Iterable[Command]) -> OsdMap:
    """Return the map with its pools, weights and CRUSH; the view's own if none of that changes.

    Raises a CalamariError if the text of a CRUSH map cannot be compiled now.
    """
    osd_map = view.osd_map
    edited = EditedMap(osd_map)
    for prefix, given in relevant(commands):
        if prefix == "osd pool create":
            _create_pool(edited, view, given)
        elif prefix.startswith("osd pool "):
            _change_pool(edited, osd_map, prefix.removeprefix("osd pool "), given)
        elif prefix == "calamari crush text":
            osd_map = _with_crush(edited.result(), view, given["text"])
            edited = EditedMap(osd_map)
        elif prefix == "calamari crush edit":
            _edit_crush(edited, osd_map.crush, given)
        elif prefix.startswith("osd crush "):
            _change_crush(edited, prefix.removeprefix("osd crush "), given)
        else:
            _change_osds(edited, prefix, given)
    return edited.result() if edited else osd_map


def _with_crush(osd_map: OsdMap, view: ClusterView, text: str) -> OsdMap:
    crush = crush_text.compiled(view, text).crush
    if crush is None:
        raise NotReady("The agent has not reported what the text of the CRUSH map compiles to")
    return replace(osd_map, crush=crush, tree=tree_of(crush))


def _change_osds(edited: EditedMap, prefix: str, given: Arguments) -> None:
    match prefix:
        case "osd in" | "osd out":
            for osd in given["ids"]:
                edited.set_weight(int(osd), float(prefix == "osd in"))
        case "osd reweight":
            edited.set_weight(given["id"], given["weight"])
        case "osd purge":
            edited.set_weight(given["id"], 0.0)
            edited.unlink(given["id"])


def _change_crush(edited: EditedMap, verb: str, given: Arguments) -> None:
    if verb in ("set-device-class", "rm-device-class"):
        for osd in given["ids"]:
            edited.set_class(int(osd), given.get("class", ""))
        return
    if verb == "add-bucket":
        edited.add_bucket(given["name"], given["type"])
    item = given.get("id", edited.id_of(given.get("name") or given.get("srcname", "")))
    if item is None:
        return
    match verb:
        case "reweight" | "reweight-subtree":
            edited.set_crush_weight(item, given["weight"])
        case "rm" | "unlink":
            edited.unlink(item, edited.id_of(given.get("ancestor", "")))
        case "rename-bucket":
            edited.add_name(item, given["dstname"])
        case "add":
            edited.link(item, _destination(edited, given), int(given["weight"] * ONE))
        case "move" | "set" | "add-bucket" if given.get("args"):
            edited.move(item, _destination(edited, given))
            if verb == "set":
                edited.set_crush_weight(item, given["weight"])


def _destination(edited: EditedMap, given: Arguments) -> int:
    """Return the bucket of a location such as `host=node1`. Ceph creates it if it is missing."""
    type_name, _, name = given["args"][0].partition("=")
    return edited.add_bucket(name, type_name)


def _edit_crush(edited: EditedMap, crush: Crush, given: Arguments) -> None:
    types = {each.type_id: each.name for each in crush.types}
    if bucket := given.get("bucket_type"):
        edited.set_type(bucket["id"], types.get(bucket["type"], ""))
    rule = given.get("rule", {})
    if "steps" in rule and rule["id"] is not None:
        edited.set_steps(rule["id"], [_dumped(step, types) for step in rule["steps"]])


def _dumped(step: Triple, types: dict[int, str]) -> dict[str, Any]:
    """Return a step of the compiled map in the form of `osd crush dump`."""
    opcode, argument, type_id = step
    operation = NAMES.get(opcode, "")
    if operation in CHOOSES:
        return {"op": operation, "num": argument, "type": types.get(type_id, "")}
    return {"op": operation, "item" if operation == "take" else "num": argument}


def _change_pool(edited: EditedMap, osd_map: OsdMap, verb: str, given: Arguments) -> None:
    pool = edited.pool(name := given.get("pool") or given.get("srcpool", ""))
    if pool is None:
        return
    applications = pool.application_metadata
    match verb:
        case "set":
            _set_pool(edited, osd_map, name, given["var"], given["val"])
        case "set-quota":
            edited.change_pool(name, **{f"quota_{given['field']}": int(given["val"])})
        case "rename":
            edited.change_pool(name, name=given["destpool"])
        case "application enable":
            edited.change_pool(name, application_metadata={given["app"]: {}} | applications)
        case "application disable":
            others = {key: value for key, value in applications.items() if key != given["app"]}
            edited.change_pool(name, application_metadata=others)


def _set_pool(edited: EditedMap, osd_map: OsdMap, name: str, setting: str, value: str) -> None:
    if setting in ("size", "min_size"):
        edited.change_pool(name, **{setting: int(value)})
    elif setting == "pg_num":
        edited.change_pool(name, pg_num=int(value), pg_num_target=int(value))
    elif setting == "crush_rule" and value in osd_map.rule_by_name:
        edited.change_pool(name, crush_rule=osd_map.rule_by_name[value].rule_id)


def _create_pool(edited: EditedMap, view: ClusterView, given: Arguments) -> None:
    layout, rule = layout_of_new_pool(view, given), rule_of_new_pool(view, given)
    profile = view.osd_map.erasure_code_profiles.get(given.get("erasure_code_profile", ""), {})
    if "layers" in profile or not (rule or _OWN_RULES.isdisjoint(profile)):
        return
    rule_id = rule.rule_id if rule else edited.add_rule(layout.name, [*map(dict, layout.steps)])
    kind = ERASURE if given.get("pool_type") == "erasure" else REPLICATED
    pool = Pool(-1, layout.name, kind, layout.size, layout.min_size, crush_rule=rule_id)
    profile_name = given.get("erasure_code_profile", "default") if kind == ERASURE else ""
    edited.add_pool(replace(pool, pg_num=given.get("pg_num", 0), erasure_code_profile=profile_name))
