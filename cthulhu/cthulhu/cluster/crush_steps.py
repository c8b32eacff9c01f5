"""Steps of CRUSH rules: as Ceph prints them, as the API shows them, and as the map stores them.

Ceph's JSON prints some operations only as numbers (`opcode`, `arg1`, `arg2`). Here all have names,
and every step round-trips.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from calamari_api.resources.crush_rule import CrushStep

from .crush import Crush

OPCODES = {
    "noop": 0,
    "take": 1,
    "choose_firstn": 2,
    "choose_indep": 3,
    "emit": 4,
    "chooseleaf_firstn": 6,
    "chooseleaf_indep": 7,
    "set_choose_tries": 8,
    "set_chooseleaf_tries": 9,
    "set_choose_local_tries": 10,
    "set_choose_local_fallback_tries": 11,
    "set_chooseleaf_vary_r": 12,
    "set_chooseleaf_stable": 13,
    # Squid and later: multi-step retry
    "set_msr_descents": 14,
    "set_msr_collision_tries": 15,
    "choosemsr": 16,
}
NAMES = {code: name for name, code in OPCODES.items()}
CHOOSE_MSR = "choosemsr"
CHOOSES = frozenset(
    {"choose_firstn", "choose_indep", "chooseleaf_firstn", "chooseleaf_indep", CHOOSE_MSR}
)
SETS = frozenset(name for name in OPCODES if name.startswith("set_"))
MEMBERS = {
    "take": frozenset({"item", "item_name"}),
    **dict.fromkeys(CHOOSES, frozenset({"num", "type"})),
    **dict.fromkeys(SETS, frozenset({"num"})),
}
"""The fields of each operation."""
MAX_INT = 2**31 - 1

Triple = list[int]
"""Opcode, first argument, second argument."""


class BadSteps(Exception):
    """`errors`: path below `steps` (such as `2.item`) to its messages."""

    def __init__(self, errors: dict[str, list[str]]) -> None:
        super().__init__(next(iter(errors.values()))[0])
        self.errors = errors


def shown(step: Mapping[str, Any]) -> CrushStep:
    """A step of `osd crush dump` as the API shows it."""
    if "opcode" not in step:
        return msgspec.convert(dict(step), CrushStep)
    code = int(step["opcode"])
    # An unknown operation is shown by its number.
    return CrushStep(NAMES.get(code, f"opcode_{code}"), num=int(step.get("arg1", 0)))


def stored(step: Mapping[str, Any], crush: Crush) -> Triple:
    """A step of `osd crush dump` as the compiled map stores it."""
    if "opcode" in step:
        return [int(step["opcode"]), int(step.get("arg1", 0)), int(step.get("arg2", 0))]
    op = str(step["op"])
    if op == "take":
        return [OPCODES[op], int(step["item"]), 0]
    kind = crush.type_by_name.get(str(step.get("type")), 0) if op in CHOOSES else 0
    return [OPCODES[op], int(step.get("num", 0)), kind]


def parse(steps: Sequence[Mapping[str, Any]], crush: Crush) -> list[Triple]:
    """A client's steps in the form of the compiled map. Raises BadSteps with every error."""
    errors: dict[str, list[str]] = {}
    triples = []
    for number, step in enumerate(steps):
        try:
            triples.append(_parse_one(step, crush))
        except BadSteps as bad:
            errors |= {f"{number}.{name}": messages for name, messages in bad.errors.items()}
    if not errors:
        errors = _order(steps, triples)
    if errors:
        raise BadSteps(errors)
    return triples


def _parse_one(step: Mapping[str, Any], crush: Crush) -> Triple:
    op = step.get("op")
    if op not in OPCODES:
        raise BadSteps({"op": [f"Must be one of {', '.join(OPCODES)}"]})
    allowed = MEMBERS.get(op, frozenset())
    # Old clients send every field, empty where it does not apply.
    extra = [name for name, value in step.items() if name not in {"op", *allowed} and value]
    if extra:
        raise BadSteps({name: [f"A {op} step has no {name}"] for name in extra})
    if op == "take":
        return [OPCODES[op], _taken(step, crush), 0]
    if "num" not in allowed:
        return [OPCODES[op], 0, 0]
    number = step.get("num")
    least = 0 if op in SETS else -MAX_INT
    if isinstance(number, bool) or not isinstance(number, int) or not least <= number <= MAX_INT:
        raise BadSteps({"num": [f"A {op} step needs num, an integer of at least {least}"]})
    if op in SETS:
        return [OPCODES[op], number, 0]
    kind = step.get("type")
    if not isinstance(kind, str) or kind not in crush.type_by_name:
        raise BadSteps({"type": [f"There is no bucket type {kind}"]})
    return [OPCODES[op], number, crush.type_by_name[kind]]


def _taken(step: Mapping[str, Any], crush: Crush) -> int:
    """The item of a `take`, given by id, by name (`default~ssd` for a device class), or by both."""
    item, name = step.get("item"), step.get("item_name")
    if name:
        found = crush.id_by_name.get(str(name))
        if found is None:
            raise BadSteps({"item_name": [f"There is no bucket {name}"]})
        if item is not None and item != found:
            raise BadSteps({"item": [f"{name} has the id {found}"]})
        return found
    if isinstance(item, bool) or not isinstance(item, int):
        raise BadSteps({"item": ["A take step needs item or item_name"]})
    if item not in crush.bucket_by_id and item not in crush.id_by_name.values():
        raise BadSteps({"item": [f"There is no bucket {item}"]})
    return item


def _order(steps: Sequence[Mapping[str, Any]], triples: Sequence[Triple]) -> dict[str, list[str]]:
    """Errors in the order of the steps: Ceph would accept such a rule and map nothing with it.

    The mons test a new rule and index an array by what it emits. An emitted bucket is an
    out-of-bounds write there, so they accept or reject the rule at random.
    """
    holding = osds = False
    for number, (step, (_, argument, kind)) in enumerate(zip(steps, triples, strict=True)):
        op = step["op"]
        if op == "take":
            holding, osds = True, argument >= 0
        elif (op in CHOOSES or op == "emit") and not holding:
            return {f"{number}.op": [f"A take must come before this {op}"]}
        elif op in CHOOSES:
            osds = kind == 0 or op.startswith("chooseleaf")
        elif op == "emit" and not osds:
            return {f"{number}.op": ["This would emit buckets: choose OSDs before emit"]}
        elif op == "emit":
            holding = False
    if not steps or steps[-1]["op"] != "emit":
        return {f"{max(0, len(steps) - 1)}.op": ["The last step must be emit"]}
    return {}
