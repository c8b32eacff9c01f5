"""CRUSH rules."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.declaration import CREATE, DELETE, UPDATE, WITH_KEY, Operation, Resource
from calamari_api.formats import CRUSH_NAME, one_of
from calamari_api.inputs import (
    BLANK,
    MAX_INT32,
    UNSET,
    Input,
    InvalidInput,
    Name,
    Unset,
    at_most,
    between,
    matching,
)
from calamari_api.scopes import Scope

_BY_STEPS = ("steps", "min_size", "max_size", "ruleset")
_BY_ROOT = ("root", "failure_domain", "device_class")
OPS = (
    "noop",
    "take",
    "choose_firstn",
    "choose_indep",
    "emit",
    "chooseleaf_firstn",
    "chooseleaf_indep",
    "set_choose_tries",
    "set_chooseleaf_tries",
    "set_choose_local_tries",
    "set_choose_local_fallback_tries",
    "set_chooseleaf_vary_r",
    "set_chooseleaf_stable",
)
TYPES = ("replicated", "erasure")


class CrushStep(msgspec.Struct, omit_defaults=True):
    """One step of a rule. Which fields it has depends on the operation."""

    op: str
    item: int | None = None
    """take: id of a bucket or an OSD"""
    item_name: str | None = None
    """take: its name; `default~ssd` is limited to a device class"""
    num: int | None = None
    """choose: how many; set: the value"""
    type: str | None = None
    """choose: the type of bucket"""


class CrushRuleRow(msgspec.Struct):
    """A CRUSH rule."""

    id: int
    name: str
    ruleset: int
    """Equal to the id on releases without rule sets"""
    type: str
    """replicated or erasure"""
    min_size: int
    """1 on releases without rule sizes"""
    max_size: int
    """10 on releases without rule sizes"""
    osd_count: int
    """OSDs below the buckets that it takes"""
    steps: list[CrushStep]


class StepInput(Input):
    op: Annotated[str, one_of(*OPS)]
    item: Annotated[int, between(-MAX_INT32, MAX_INT32)] | Unset = UNSET
    """take: id of the bucket"""
    item_name: Annotated[Name, BLANK] | Unset = UNSET
    """take: the bucket's name; `default~ssd` limits it to a device class"""
    num: Annotated[int, between(-MAX_INT32, MAX_INT32)] | Unset = UNSET
    """choose: how many, 0 for the pool's size, -1 for one less; set: the value"""
    type: Annotated[Name, BLANK] | Unset = UNSET
    """choose: the type of bucket"""


class CrushRuleUpdate(Input):
    name: Annotated[Name, matching(CRUSH_NAME)] | Unset = UNSET
    ruleset: Annotated[int, at_most(255)] | Unset = UNSET
    """The rule's id: cannot be changed"""
    min_size: Annotated[int, at_most(255)] | Unset = UNSET
    """Ignored since Quincy"""
    max_size: Annotated[int, at_most(255)] | Unset = UNSET
    """Ignored since Quincy"""
    steps: Annotated[list[StepInput], between(1, None)] | Unset = UNSET


class CrushRuleCreate(CrushRuleUpdate, kw_only=True):
    """Defined by steps, by root and failure domain, or by an erasure code profile."""

    name: Annotated[Name, matching(CRUSH_NAME)]
    ruleset: Annotated[int, at_most(255)] | Unset = UNSET
    """The rule's id; 409 if it is in use"""
    type: Annotated[str, one_of(*TYPES)] | Unset = UNSET
    root: Name | Unset = UNSET
    """Instead of steps: place replicas below this bucket"""
    failure_domain: Name | Unset = UNSET
    """Failure domain: the bucket type across which replicas are separated"""
    device_class: Name | Unset = UNSET
    """Only on OSDs of this class"""
    erasure_code_profile: Name | Unset = UNSET
    """Instead of steps: place chunks according to this profile"""

    def check(self) -> None:
        given = self.given()
        needed: tuple[str, ...] = ("type", "steps")
        refused: tuple[str, ...] = ()
        if "erasure_code_profile" in given:
            needed, refused = (), (*_BY_ROOT, *_BY_STEPS)
        elif given.keys() & _BY_ROOT:
            needed, refused = ("root", "failure_domain"), _BY_STEPS
        problems = [((it,), "Required during POST", "required") for it in needed if it not in given]
        problems += [
            ((it,), "Cannot be combined with the other fields", "invalid")
            for it in refused
            if it in given
        ]
        if problems:
            raise InvalidInput(problems)


RESOURCE = Resource(
    name="crush_rule",
    scope=Scope.CRUSH,
    help="CRUSH rules. Create one from `steps`, from `root` and `failure_domain` (optionally with "
    "a `device_class`), or from an `erasure_code_profile`. A rule that a pool uses cannot "
    "be deleted.",
    row=CrushRuleRow,
    in_cluster=True,
    unmeasured=True,
    create=Operation("Create a CRUSH rule", CREATE, WITH_KEY, CrushRuleCreate),
    update=Operation("Change the CRUSH rule", UPDATE, WITH_KEY, CrushRuleUpdate),
    delete=Operation("Delete the CRUSH rule if no pool uses it", DELETE, WITH_KEY),
)
