"""Recovery plans: two clusters, and what one of them keeps a copy of."""

from __future__ import annotations

from enum import StrEnum
from typing import Annotated

import msgspec

from calamari_api.clusters import Cluster
from calamari_api.declaration import (
    ALWAYS,
    CREATE,
    DELETE,
    NEVER,
    READ,
    UPDATE,
    Detail,
    Operation,
    Resource,
)
from calamari_api.formats import WORD, Time, Uuid, one_of
from calamari_api.inputs import (
    UNSET,
    Bytes,
    Id,
    Input,
    Name,
    Seconds,
    Unset,
    at_most,
    between,
    matching,
)
from calamari_api.risks import AcceptsRisks, Risk
from calamari_api.scopes import Scope
from calamari_api.verdict import Verdict

MAX_IMAGES = 10_000
DEFAULT_DRILL_BUDGET = 100 << 30
NOT_READ = Verdict.unknown("The clusters have not been read yet")


class Kind(StrEnum):
    SET_UP = "set_up"
    DRILL = "drill"
    SWITCH = "switch"
    FAILOVER = "failover"
    FAILBACK = "failback"


MOVES = Kind.SWITCH, Kind.FAILOVER, Kind.FAILBACK


class State(StrEnum):
    RUNNING = "running"
    HALTED = "halted"
    CANCELLING = "cancelling"
    COMPLETE = "complete"
    INCOMPLETE = "incomplete"
    CANCELLED = "cancelled"


class Stage(StrEnum):
    WAITING = "waiting"
    RESYNCING = "resyncing"
    DEMOTING = "demoting"
    COPYING = "copying"
    PROMOTING = "promoting"
    COMPARING = "comparing"
    DONE = "done"
    DIFFERS = "differs"
    SKIPPED = "skipped"


CHECKS = (
    *("contact", "pools", "peering", "daemons", "schedules", "space", "cephx_users"),
    *("not_mirrored", "copies", "age", "drill", "directories", "zones"),
)


class ReadinessCheck(msgspec.Struct, frozen=True):
    """One condition for a recovery."""

    name: Annotated[str, one_of(*CHECKS)]
    verdict: Verdict
    commands: list[str] = []
    """Command lines that would mend it, and that Calamari cannot run itself"""


class WatchedCopy(msgspec.Struct, frozen=True):
    """The copy of a CephFS directory, or an RGW zone."""

    name: str
    """`file system:/path`, or the name of the zone"""
    copy_time: Time | None
    """The copy has everything from before this time. null: there is no copy, or it is not known"""
    verdict: Verdict


class RecoveryImageRow(msgspec.Struct, kw_only=True):
    """An image of a plan, as one object in both clusters."""

    id: str
    """`pool/name` or `pool/namespace/name`"""
    owner: str | None = None
    """Such as `the claim shop/postgres`"""
    global_id: str | None
    """It is the same in both clusters. null: the image is not mirrored"""
    primary_in: list[str]
    """The fsids of the clusters in which clients can write it"""
    copy_time: Time | None
    """The copy has all writes before this time; null: not known"""
    verified_at: Time | None
    """When a drill last found its content equal in both clusters"""
    left_out: str | None
    """Why the plan leaves it alone, such as ceph-csi replicating it"""
    verdict: Verdict


class RecoveryStepRow(msgspec.Struct, kw_only=True):
    """What an operation does with one image."""

    id: str
    """The image"""
    owner: str | None = None
    """Such as `the claim shop/postgres`"""
    stage: Annotated[str, one_of(*map(str, Stage))]
    status: str
    lost_since: Time | None = None
    """A failover loses the writes since then. null: none, or see `status`"""
    kept_as: str | None = None
    """The image that has what a failback has discarded, or the snapshot in which a failover has
    kept an interrupted copy"""


class RecoveryOperationRow(msgspec.Struct, kw_only=True):
    """A set-up, drill, switch, failover or failback. A plan has at most one that has not ended."""

    id: Uuid
    kind: Annotated[str, one_of(*map(str, Kind))]
    headline: str
    to: str | None
    """The fsid of the cluster in which the images become primary"""
    state: Annotated[str, one_of(*map(str, State))]
    """It is `halted` after repeated failures, until it is resumed. A set-up that a person has to
    finish ends as `incomplete`"""
    status: str
    images: list[RecoveryStepRow]
    user: str
    started_at: Time
    ended_at: Time | None


class RecoveryPreviewRow(msgspec.Struct, kw_only=True):
    """What a switch, failover or failback would do now."""

    headline: str
    to: str
    images: list[RecoveryStepRow]
    risks: list[Risk]
    """The operation is refused unless these are accepted"""
    contact_lost_at: Time | None = None
    """When the cluster that the images would leave last reported. null: it answers, or that is
    not known"""


class RecoveryPlanRow(msgspec.Struct, kw_only=True):
    """Two clusters, of which one can take over from the other."""

    id: str
    """Its name"""
    primary: str
    """The cluster in which clients normally write"""
    secondary: str
    """The cluster that normally has the copies"""
    primary_name: str
    secondary_name: str
    active: str
    """The fsid of the cluster in which most images are primary now"""
    namespaces: list[str]
    """The RBD namespaces, each as `pool` for a pool's default namespace, or `pool/namespace`"""
    excluded: list[str]
    """The images that need no copy, each as an id or a pattern such as `vms/scratch-*`"""
    directories: list[str]
    """The mirrored CephFS directories to watch, each as `file system:/path` in the primary"""
    zones: list[str]
    """The RGW zones of the secondary cluster to watch"""
    target_age: int
    """The highest acceptable age of a copy, in seconds"""
    mirrors_new_images: bool
    """Calamari mirrors images as they appear. `set_up` turns it on"""
    drill_every: int | None
    """The seconds between two automatic drills; null: only on demand"""
    drill_budget: int
    """The bytes that one drill may read in each cluster"""
    verdict: Verdict
    """Whether a failover would work now, and lose no more than `target_age`"""
    checks: list[ReadinessCheck]
    images: int
    """The number of mirrored images"""
    oldest_copy: Time | None
    directory_copies: list[WatchedCopy]
    zone_copies: list[WatchedCopy]
    last_drill: Time | None
    operation: RecoveryOperationRow | None
    """The latest, without its images: see `operations`"""
    read_at: Time | None
    """When both clusters were last read"""
    takeover_verdict: Verdict = NOT_READ
    """Whether the cluster `takeover_by` could take over now, judged by that cluster alone. The
    reason is a whole sentence, also for `ok`"""
    takeover_by: str = ""
    """The fsid of the cluster that still has contact if the other is lost, and otherwise of the
    one that is not active"""
    lost_cluster: str | None = None
    """The fsid of the cluster without contact. If both are, it is the active one"""
    contact_lost_at: Time | None = None
    """When `lost_cluster` last reported. null: no cluster is lost, or that is not known"""
    next_step: str | None = None
    """What the operator should do now, in whole sentences. null: nothing"""


Ids = Annotated[list[Id], at_most(MAX_IMAGES)]
Namespaces = Annotated[list[Id], at_most(256)]
Excluded = Annotated[list[Id], at_most(256)]
Directories = Annotated[list[Id], at_most(256)]
Zones = Annotated[list[Name], at_most(16)]
TargetAge = Annotated[Seconds, between(60, 365 * 86400)]
DrillInterval = Annotated[Seconds, between(600, 365 * 86400)]
DrillBudget = Annotated[Bytes, between(4 << 20, 1 << 50)]


class RecoveryPlanCreate(Input, kw_only=True):
    name: Annotated[str, matching(WORD)]
    """Up to 64 letters, digits, dashes and underscores"""
    primary: Cluster
    secondary: Cluster
    namespaces: Namespaces = []
    excluded: Excluded = []
    directories: Directories = []
    zones: Zones = []
    target_age: TargetAge = 900
    drill_every: DrillInterval | None = None
    drill_budget: DrillBudget = DEFAULT_DRILL_BUDGET


class RecoveryPlanUpdate(Input):
    namespaces: Namespaces | Unset = UNSET
    excluded: Excluded | Unset = UNSET
    directories: Directories | Unset = UNSET
    zones: Zones | Unset = UNSET
    target_age: TargetAge | Unset = UNSET
    mirrors_new_images: bool | Unset = UNSET
    drill_every: DrillInterval | Unset | None = UNSET
    drill_budget: DrillBudget | Unset = UNSET


class RecoveryDrill(Input):
    images: Ids = []
    """By default, all images, beginning with those that were verified longest ago"""
    budget: DrillBudget | Unset = UNSET
    """The bytes to read in each cluster; by default the plan's `drill_budget`"""


class RecoveryMove(AcceptsRisks, kw_only=True):
    to: Cluster | Unset = UNSET
    """The cluster in which the images become primary. By default, a switch and a failover go to the
    cluster that is not active, and a failback goes to the cluster with outdated images, or else to
    the plan's primary. Until a failover has been followed by a failback, a further one goes to the
    same cluster"""
    images: Ids = []
    """The images to include. By default, all images of the plan"""


class RecoveryPreview(Input, kw_only=True):
    kind: Annotated[str, one_of(*map(str, MOVES))]
    """The operation to show"""
    to: Cluster | Unset = UNSET
    """The cluster in which the images would become primary. The default is that of the operation"""
    images: Ids = []
    """The images to include. By default, all images of the plan"""


def _starts(text: str, body: type[Input] | None = None, harmless: str = "") -> Operation:
    replies = {201: RecoveryOperationRow}
    return Operation(text, UPDATE, NEVER, body, replies=replies, harmless=harmless)


RESOURCE = Resource(
    name="recovery_plan",
    scope=Scope.RBD,
    help="Recovery plans: whether one cluster can take over from another, and the operations that "
    "mirror, verify and move the RBD images of both.",
    row=RecoveryPlanRow,
    is_global=True,
    serves_limited=True,
    id_pattern=WORD,
    bulk=False,
    own_urls=True,
    timeout=120,
    identity="primary secondary",
    details={
        "images": Detail("The images, each as one object in both clusters", list[RecoveryImageRow]),
        "operations": Detail("The last 20 operations, newest first", list[RecoveryOperationRow]),
    },
    create=Operation(
        "Create a recovery plan. This changes no cluster",
        CREATE,
        NEVER,
        RecoveryPlanCreate,
        replies={201: RecoveryPlanRow},
        harmless="It only stores the plan.",
    ),
    update=Operation(
        "Change the plan",
        UPDATE,
        NEVER,
        RecoveryPlanUpdate,
        replies={200: RecoveryPlanRow},
        harmless="An image that leaves the plan stays mirrored, and one that joins it is mirrored as the set-up does it.",
    ),
    delete=Operation(
        "Delete the plan. Mirroring goes on",
        DELETE,
        NEVER,
        replies={204: None},
        harmless="The images, their copies and their schedules stay as they are.",
    ),
    commands={
        "check": Operation(
            "Read both clusters now, and check whether the plan is ready",
            READ,
            ALWAYS,
            replies={200: RecoveryPlanRow},
            harmless="It only reads.",
        ),
        "preview": Operation(
            "Show what a switch, failover or failback would do, and what it could lose",
            READ,
            ALWAYS,
            RecoveryPreview,
            replies={200: RecoveryPreviewRow},
            harmless="It only reads.",
        ),
        "set_up": _starts(
            "Peer the pools, deploy rbd-mirror, and mirror the images",
            harmless="It only adds copies in the two clusters that the plan names, and skips an image for which the other one has no room.",
        ),
        "drill": _starts(
            "Compare the content of the images in both clusters",
            RecoveryDrill,
            harmless="It reads snapshots of its own, and removes only those.",
        ),
        "switch": _starts(
            "Make the images primary in the other cluster, without loss", RecoveryMove
        ),
        "failover": _starts("Promote the copies although the other cluster is lost", RecoveryMove),
        "failback": Operation(
            "Replace the outdated images of a cluster that has returned, and switch to it",
            (UPDATE, DELETE),
            NEVER,
            RecoveryMove,
            replies={201: RecoveryOperationRow},
        ),
        "resume": Operation(
            "Try the halted operation again",
            UPDATE,
            NEVER,
            replies={200: RecoveryOperationRow},
            harmless="Each step is checked again, with only the risks that the operation has accepted.",
        ),
        "cancel": Operation(
            "End the operation. Images that it has left without a primary are promoted again",
            UPDATE,
            NEVER,
            replies={200: RecoveryOperationRow},
        ),
    },
)
