"""Alert rules: thresholds on metrics."""

from __future__ import annotations

from typing import Annotated

import msgspec

from calamari_api.clusters import Cluster
from calamari_api.common import ALERT_SEVERITIES
from calamari_api.declaration import CREATE, DELETE, NEVER, UPDATE, Operation, Resource
from calamari_api.formats import one_of
from calamari_api.inputs import UNSET, Input, Seconds, Unset, at_most
from calamari_api.resources.alert_mute import AlertMuteRow
from calamari_api.scopes import Scope

SCOPES = (
    *("cluster", "pool", "osd", "host", "subvolume", "bucket", "s3_user"),
    *("wait", "rbd_image", "finding", "recovery_plan"),
)
Condition = Annotated[str, one_of("above", "below")]
AlertSeverity = Annotated[str, one_of(*ALERT_SEVERITIES)]
Lasting = Annotated[Seconds, at_most(7 * 86400)]


class AlertRuleRow(msgspec.Struct):
    """A threshold on one measure of each object of a scope."""

    id: int
    name: str
    """A unique name for the rule, which its events begin with"""
    enabled: bool
    """Whether the rule is evaluated"""
    scope: Annotated[str, one_of(*SCOPES)]
    """The kind of object that the rule watches"""
    measure: str
    """A measure of the scope as listed by `metrics`, such as `fill` or `latency` for `osd`. For
    `pool`, `subvolume`, `bucket` and `s3_user`: `quota_fill` or `days_until_full`; for `bucket` also
    `objects_per_shard`. For `rbd_image`: `mirror_overdue`. For `wait`: `stalled`. For `cluster`
    also `days_until_unsafe`, `without_contact`, `reservation_overdue`, `unsafe_grants`,
    `diverged_images` and `uncopied_images`. For `finding`: `severity`, from 1 for INFO to 3 for
    ERROR. For `recovery_plan`: `readiness`, from 0 for ok to 3 for an error"""
    unit: str
    condition: Condition
    """Whether the alert fires above or below the threshold"""
    threshold: float
    """The threshold in the measure's unit, such as seconds, bytes, or 0.8 for a `ratio` of 80 %"""
    lasting: int
    """The number of seconds for which the condition must hold before the alert fires"""
    severity: AlertSeverity
    """The severity of the event that an alert causes"""
    fsid: str | None
    """The fsid of the only cluster that the rule applies to; null: it applies to all"""
    muted: bool
    """Its alerts cause no events or notifications"""
    mute: AlertMuteRow | None


class AlertRuleUpdate(Input):
    name: Annotated[str, at_most(100)] | Unset = UNSET
    enabled: bool | Unset = UNSET
    condition: Condition | Unset = UNSET
    threshold: float | Unset = UNSET
    lasting: Lasting | Unset = UNSET
    severity: AlertSeverity | Unset = UNSET
    fsid: Cluster | Unset | None = UNSET


class AlertRuleCreate(Input):
    """By default, a WARNING fires when the measure stays above the threshold for 300 seconds."""

    name: Annotated[str, at_most(100)]
    scope: Annotated[str, one_of(*SCOPES)]
    measure: Annotated[str, at_most(32)]
    threshold: float
    enabled: bool = True
    condition: Condition = "above"
    lasting: Lasting = 300
    severity: AlertSeverity = "WARNING"
    fsid: Cluster | None = None


_HARMLESS = "A rule decides only which alerts Calamari raises, and changes nothing in a cluster."

RESOURCE = Resource(
    name="alert_rule",
    scope=Scope.HEALTH,
    help="Thresholds on metrics and quotas. An event is raised when an object stays beyond one "
    "for long enough, and another when it recovers. Missing values neither raise nor clear "
    "an alert.",
    row=AlertRuleRow,
    is_global=True,
    serves_limited=True,
    create=Operation(
        "Create an alert rule",
        CREATE,
        NEVER,
        AlertRuleCreate,
        replies={201: AlertRuleRow},
        harmless=_HARMLESS,
    ),
    update=Operation(
        "Change the alert rule",
        UPDATE,
        NEVER,
        AlertRuleUpdate,
        replies={200: AlertRuleRow},
        harmless=_HARMLESS,
    ),
    delete=Operation(
        "Delete the alert rule",
        DELETE,
        NEVER,
        replies={204: None},
        harmless=_HARMLESS,
    ),
)
