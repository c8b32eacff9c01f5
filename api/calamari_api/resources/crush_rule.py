"""CRUSH rules."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.common import AT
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
from calamari_api.resources.pool import TYPES
from calamari_api.risks import AcceptsRisks
from calamari_api.scopes import Scope

_BY_STEPS = ("steps", "min_size", "max_size", "ruleset")
_BY_ROOT = ("root", "failure_domain", "device_class")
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
"""The operations of steps, with their numbers in the compiled map."""


class CrushStep(msgspec.Struct, omit_defaults=True):
    """One step of a rule. Which fields it has depends on the operation."""

    op: str
    item: int | None = None
    """Id of the bucket or OSD of a take step"""
    item_name: str | None = None
    """Name of that item; `default~ssd` is limited to a device class"""
    num: int | None = None
    """How many items a choose step selects, or the value of a set step"""
    type: str | None = None
    """Type of the buckets that a choose step selects"""


class CrushRuleRow(msgspec.Struct):
    """A CRUSH rule."""

    id: int
    name: str
    """Name of the rule"""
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
    op: Annotated[str, one_of(*OPCODES)]
    """Operation of the step. Those with `msr` need Ceph 19, on the clients too"""
    item: Annotated[int, between(-MAX_INT32, MAX_INT32)] | Unset = UNSET
    """Id of the bucket of a take step"""
    item_name: Annotated[Name, BLANK] | Unset = UNSET
    """Name of the bucket of a take step; `default~ssd` limits it to a device class"""
    num: Annotated[int, between(-MAX_INT32, MAX_INT32)] | Unset = UNSET
    """How many items a choose step selects (0 for the pool's size, -1 for one less), or the value
    of a set step"""
    type: Annotated[Name, BLANK] | Unset = UNSET
    """Type of the buckets that a choose step selects"""


class CrushRuleUpdate(AcceptsRisks):
    name: Annotated[Name, matching(CRUSH_NAME)] | Unset = UNSET
    ruleset: Annotated[int, at_most(255)] | Unset = UNSET
    """Id of the rule, which cannot be changed"""
    min_size: Annotated[int, at_most(255)] | Unset = UNSET
    """Smallest pool size that the rule is for; ignored since Quincy"""
    max_size: Annotated[int, at_most(255)] | Unset = UNSET
    """Largest pool size that the rule is for; ignored since Quincy"""
    steps: Annotated[list[StepInput], between(1, None)] | Unset = UNSET
    """All steps of the rule, in order"""


class CrushRuleCreate(CrushRuleUpdate, kw_only=True):
    """A rule is defined by steps, by root and failure domain, or by an erasure code profile."""

    name: Annotated[Name, matching(CRUSH_NAME)]
    ruleset: Annotated[int, at_most(255)] | Unset = UNSET
    """Id for the new rule, which no other rule may have"""
    type: Annotated[str, one_of(*TYPES)] | Unset = UNSET
    """Type of the pools that the rule is for; required with steps"""
    root: Name | Unset = UNSET
    """Bucket below which replicas are placed, for a rule without steps"""
    failure_domain: Name | Unset = UNSET
    """Bucket type across which replicas are spread; required with root"""
    device_class: Name | Unset = UNSET
    """Device class of the OSDs on which replicas are placed"""
    erasure_code_profile: Name | Unset = UNSET
    """Erasure code profile from which Ceph derives the steps"""

    def check(self) -> None:
        super().check()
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
    query=(AT,),
    unmeasured=True,
    create=Operation(
        "Create a CRUSH rule",
        CREATE,
        WITH_KEY,
        CrushRuleCreate,
        harmless="No pool uses a new rule.",
    ),
    update=Operation("Change the CRUSH rule", UPDATE, WITH_KEY, CrushRuleUpdate),
    delete=Operation(
        "Delete the CRUSH rule if no pool uses it",
        DELETE,
        WITH_KEY,
        harmless="A rule that a pool uses is never deleted.",
    ),
)
