"""Declared clusters: their specs, plans and progress."""

from __future__ import annotations

from functools import partial
from typing import Annotated, Any

import msgspec

from calamari_api.clusters import Cluster
from calamari_api.declaration import (
    ALWAYS,
    CREATE,
    DELETE,
    NEVER,
    UPDATE,
    Detail,
    Operation,
    Resource,
)
from calamari_api.formats import Time, one_of
from calamari_api.inputs import INTERNAL, UNSET, Document, Input, Int32, Unset, at_most
from calamari_api.risks import AcceptsRisks, Risk
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

STATES = (
    *("Deleting", "Failure", "Upgrading", "Updating", "Progressing"),
    *("Ready", "Ignored", "Connecting", "Connected"),
)
PART_CONDITIONS = ("MonsReady", "MgrReady", "OsdsReady", "ServicesReady", "StorageReady")


class ConditionRow(msgspec.Struct):
    """A status condition of a cluster."""

    type: Annotated[str, one_of(*STATES, *PART_CONDITIONS)]
    holds: bool | None
    """Whether the condition is true; null if that is not known"""
    reason: str = ""
    hosts: list[str] = []
    """The hosts that the reason is about"""
    since: Time | None = None


class PlannedRow(msgspec.Struct):
    """A step of a plan."""

    headline: str
    impact: Annotated[str, one_of("none", "interrupts", "moves_data", "destroys_data")] = "none"
    effect: str = ""
    """Its effect on data and clients"""
    service: str = ""
    host: str = ""
    done: bool = False
    risks: list[str] = []
    """The codes of the step's risks"""
    disks: dict[str, str] = {}
    """The identity of each device that a new OSD writes to, by path; the data device is first"""
    storage: str = ""
    """The object of `storage` that it creates or changes, such as `bucket photos`"""
    opens_to: list[str] = []
    """Who gains access if the risk is `wider_access`: `everybody`, users or networks"""


class ClusterSpecRow(msgspec.Struct):
    """A declared cluster."""

    id: str
    """The name of the cluster"""
    fsid: str
    version: int
    changed_at: Time
    changed_by: str
    document: dict[str, Any]
    """The cluster spec. Secrets are redacted; submitting `(hidden)` keeps the stored value"""
    text: str
    """The cluster spec in YAML"""
    state: str
    """The first of the conditions that holds, or `NotReady`"""
    verdict: Verdict
    """Whether the cluster is as its spec says"""
    conditions: list[ConditionRow]
    plan: list[PlannedRow]
    """The steps of this version, followed by those that have come up since"""
    drift: list[str]
    """Differences from the cluster spec"""


class ClusterDraftRow(msgspec.Struct):
    """A version of a cluster spec."""

    version: int
    changed_at: Time
    changed_by: str
    text: str
    difference: str
    """The changes since the previous version, as a unified diff"""
    plan: list[PlannedRow]
    notes: list[str]
    """What the plan leaves out or could not check, and what an adopted spec cannot express"""
    plan_id: str | None = None
    """The id to submit in order to apply exactly this plan; null for a stored version"""
    removes: list[str] = []
    """The services, hosts and options that a planned version leaves out"""
    risks: list[Risk] = []
    """The risks of a planned version. Applying it is refused until `accept_risks` accepts each, or
    `plan_id` is given"""


class CallerRights(Input):
    """Only cthulhu knows what a spec changes, and only the web process knows the caller's role.
    The defaults are for calamari-ctl, which has all permissions."""

    may_delete: Annotated[bool, INTERNAL] = True
    lacking: Annotated[list[str], INTERNAL] = []
    """The grants that the role does not have, such as `pool:create`"""


class Application(AcceptsRisks):
    """The base of the calls that apply a spec. It repeats the fields of `CallerRights`, because a
    struct can have only one base with fields."""

    may_delete: Annotated[bool, INTERNAL] = True
    lacking: Annotated[list[str], INTERNAL] = []
    plan_id: Annotated[str, at_most(64)] | Unset = UNSET
    """Apply the spec only if it, its steps and their risks still match the plan with this id. This
    accepts the risks of that plan"""


class ClusterDocument(CallerRights, kw_only=True):
    document: Document
    """The cluster spec, as an object or in YAML"""
    version: Int32 | Unset = UNSET
    """Plan only if this is the current version, or if there is none and this is 0"""


class ClusterDeclaration(Application, kw_only=True):
    document: Document
    """The cluster spec, as an object or in YAML"""
    version: Int32 | Unset = UNSET
    """Apply the spec only if this is the current version, or if there is none and this is 0"""


class ClusterAdoption(CallerRights, kw_only=True):
    fsid: Cluster
    """The fsid of a cluster that reports to Calamari"""
    storage: bool = False
    """Also declare the cluster's pools, file systems, buckets and their users"""


class ClusterVersion(CallerRights, kw_only=True):
    version: Int32
    """The version to restore"""


class ClusterReversion(Application, kw_only=True):
    version: Int32
    """The version to restore"""


class ClusterDestruction(CallerRights, kw_only=True):
    confirm: Annotated[str, at_most(64)]
    """The name of the cluster, to confirm that its data is destroyed"""


_plan = partial(
    Operation,
    needs=UPDATE,
    retry=ALWAYS,
    replies={200: ClusterDraftRow},
    harmless="It only computes a plan, and stores nothing.",
)

RESOURCE = Resource(
    name="cluster_spec",
    scope=Scope.ORCHESTRATOR,
    help="Declared clusters: Calamari creates each from its cluster spec and keeps it in that "
    "state. `plan` shows what a spec would change, `plan_revert` what `revert` would. DELETE "
    "removes a cluster without data, `purge` one with data; `release` only deletes the "
    "spec. `adopt` generates a spec for an existing cluster.",
    row=ClusterSpecRow,
    is_global=True,
    serves_limited=True,
    id_pattern=r"[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}",
    bulk=False,
    identity="fsid",
    details={"history": Detail("The earlier versions of the cluster spec", list[ClusterDraftRow])},
    replace=Operation(
        "Store the cluster spec, which Calamari then applies",
        (CREATE, UPDATE),
        NEVER,
        ClusterDeclaration,
        replies={200: ClusterSpecRow, 201: ClusterSpecRow},
    ),
    delete=Operation(
        "Delete the cluster if it has no data",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="It deletes only the cluster that it names, and only if Ceph reports it as empty.",
    ),
    commands={
        "plan": _plan("Show what a cluster spec would change", input=ClusterDocument),
        "adopt": Operation(
            "Generate a cluster spec for an existing cluster",
            UPDATE,
            NEVER,
            ClusterAdoption,
            replies={201: ClusterDraftRow},
            harmless="It is refused if the generated spec would change anything, and that spec"
            " repairs no drift.",
        ),
        "plan_revert": _plan(
            "Show what restoring an earlier version would change", input=ClusterVersion
        ),
        "revert": Operation(
            "Restore an earlier version of the cluster spec",
            UPDATE,
            NEVER,
            ClusterReversion,
            replies={200: ClusterSpecRow},
        ),
        "purge": Operation(
            "Delete the cluster with all its data",
            DELETE,
            NEVER,
            ClusterDestruction,
            replies={204: None},
            harmless="It destroys only the cluster that it names, and needs that name again as"
            " its confirmation.",
        ),
        "release": Operation(
            "Delete the cluster spec and keep the cluster",
            UPDATE,
            NEVER,
            replies={204: None},
            harmless="The cluster keeps its daemons, options and storage.",
        ),
    },
    own_urls=True,
)
