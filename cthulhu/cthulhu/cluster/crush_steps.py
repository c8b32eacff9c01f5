"""Steps of CRUSH rules: as Ceph prints them, as the API shows them, and as the map stores them.

Ceph's JSON prints some operations only as numbers (`opcode`, `arg1`, `arg2`). Here all have names,
and every step round-trips.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from calamari_api.inputs import UNSET
from calamari_api.resources.crush_rule import OPCODES, CrushStep, StepInput

from ..errors import Invalid
from .crush import Crush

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

Triple = list[int]
"""Opcode, first argument, second argument."""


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


def parse(steps: Sequence[StepInput], crush: Crush) -> list[Triple]:
    """A client's steps in the form of the compiled map. Raises Invalid with every error."""
    errors: dict[str, list[str]] = {}
    triples = []
    for number, step in enumerate(steps):
        try:
            triples.append(_parse_one(step, crush))
        except Invalid as bad:
            errors |= {f"{number}.{name}": texts for name, texts in (bad.errors or {}).items()}
    if errors := errors or _order(steps, triples):
        raise Invalid.fields({f"steps.{path}": texts for path, texts in errors.items()})
    return triples


def _parse_one(step: StepInput, crush: Crush) -> Triple:
    op = step.op
    allowed = MEMBERS.get(op, frozenset())
    # Old clients send every field, empty where it does not apply.
    extra = [name for name, value in step.given().items() if name not in {"op", *allowed} and value]
    if extra:
        raise Invalid.fields({name: [f"A {op} step has no {name}"] for name in extra})
    if op == "take":
        return [OPCODES[op], _taken(step, crush), 0]
    if "num" not in allowed:
        return [OPCODES[op], 0, 0]
    if step.num is UNSET:
        raise Invalid.fields({"num": [f"A {op} step needs num"]})
    if op in SETS:
        if step.num < 0:
            raise Invalid.fields({"num": [f"Must not be negative in a {op} step"]})
        return [OPCODES[op], step.num, 0]
    if not step.type:
        raise Invalid.fields({"type": [f"A {op} step needs type"]})
    if step.type not in crush.type_by_name:
        raise Invalid.fields({"type": [f"There is no bucket type {step.type}"]})
    return [OPCODES[op], step.num, crush.type_by_name[step.type]]


def _taken(step: StepInput, crush: Crush) -> int:
    """The item of a `take`, given by id, by name (`default~ssd` for a device class), or by both."""
    item, name = step.item, step.item_name
    if name:
        found = crush.id_by_name.get(name)
        if found is None:
            raise Invalid.fields({"item_name": [f"There is no bucket {name}"]})
        if item not in (UNSET, found):
            raise Invalid.fields({"item": [f"{name} has the id {found}"]})
        return found
    if item is UNSET:
        raise Invalid.fields({"item": ["A take step needs item or item_name"]})
    if item not in crush.id_by_name.values():
        raise Invalid.fields({"item": [f"There is no bucket {item}"]})
    return item


def _order(steps: Sequence[StepInput], triples: Sequence[Triple]) -> dict[str, list[str]]:
    """Errors in the order of the steps: Ceph would accept such a rule and map nothing with it.

    The mons test a new rule and index an array by what it emits. An emitted bucket is an
    out-of-bounds write there, so they accept or reject the rule at random.
    """
    holding = osds = False
    for number, (step, (_, argument, kind)) in enumerate(zip(steps, triples, strict=True)):
        op = step.op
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
    if steps[-1].op != "emit":
        return {f"{len(steps) - 1}.op": ["The last step must be emit"]}
    return {}
