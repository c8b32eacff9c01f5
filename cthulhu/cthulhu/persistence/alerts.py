"""Alert rules, firing alerts and mutes."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any

from django.db import transaction

from .models import AlertMuteRecord, AlertRecord, AlertRuleRecord


@dataclass(frozen=True, kw_only=True)
class Rule:
    """`scope` and `measure` name one of `metrics.measures`; `condition` is `above` or `below`;
    `lasting` is in seconds; `fsid` None means all clusters."""

    id: int
    name: str
    scope: str
    measure: str
    condition: str
    threshold: float
    lasting: int
    severity: int
    fsid: str | None
    enabled: bool


@dataclass(frozen=True, kw_only=True)
class Alert:
    """A rule that fires for one object. `value` is the latest, measured at `seen`."""

    rule: int
    fsid: str
    object: str
    since: datetime
    value: float
    seen: datetime

    @property
    def key(self) -> Key:
        return self.rule, self.fsid, self.object


@dataclass(frozen=True, kw_only=True)
class Mute:
    """Mutes one alert, or all of a rule (`fsid` and `object` empty). `until` None: no expiry."""

    rule: int
    fsid: str
    object: str
    until: datetime | None
    user: str
    reason: str
    since: datetime

    @property
    def key(self) -> Key:
        return self.rule, self.fsid, self.object


Key = tuple[int, str, str]
MAX_NAMES = 500
"""Per statement, to stay within the databases' limits."""


def load() -> tuple[list[Rule], list[Alert]]:
    rules = AlertRuleRecord.objects.order_by("id").values(*Rule.__dataclass_fields__)
    alerts = AlertRecord.objects.order_by("id").values(*Alert.__dataclass_fields__)
    return [Rule(**values) for values in rules], [Alert(**values) for values in alerts]


def create_rule(values: dict[str, Any]) -> int:
    return AlertRuleRecord.objects.create(**values).id


def save_rule(rule: Rule) -> None:
    AlertRuleRecord.objects.filter(id=rule.id).update(**asdict(rule))


def delete_rule(identifier: int) -> None:
    """With its alerts and mutes."""
    with transaction.atomic():
        AlertRuleRecord.objects.filter(id=identifier).delete()
        AlertRecord.objects.filter(rule=identifier).delete()
        AlertMuteRecord.objects.filter(rule=identifier).delete()


def forget_cluster(fsid: str) -> None:
    with transaction.atomic():
        AlertRecord.objects.filter(fsid=fsid).delete()
        AlertMuteRecord.objects.filter(fsid=fsid).delete()


def record(began: Iterable[Alert], ended: Iterable[Key]) -> None:
    with transaction.atomic():
        names: dict[tuple[int, str], list[str]] = {}
        for rule, fsid, name in ended:
            names.setdefault((rule, fsid), []).append(name)
        for (rule, fsid), gone in names.items():
            known = AlertRecord.objects.filter(rule=rule, fsid=fsid)
            for begin in range(0, len(gone), MAX_NAMES):
                known.filter(object__in=gone[begin : begin + MAX_NAMES]).delete()
        AlertRecord.objects.bulk_create(AlertRecord(**asdict(alert)) for alert in began)


def load_mutes() -> list[Mute]:
    mutes = AlertMuteRecord.objects.values(*Mute.__dataclass_fields__)
    return [Mute(**values) for values in mutes]


def save_mute(mute: Mute) -> None:
    rule, fsid, name = mute.key
    AlertMuteRecord.objects.update_or_create(
        rule=rule, fsid=fsid, object=name, defaults=asdict(mute)
    )


def drop_mutes_until(moment: datetime) -> None:
    AlertMuteRecord.objects.filter(until__lte=moment).delete()
