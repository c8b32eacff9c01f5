"""Evaluator: from values to alerts that begin and end."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime

from ..persistence.alerts import Alert, Key, Rule


@dataclass
class Verdict:
    """What one look has changed."""

    began: list[Alert] = field(default_factory=list)
    ended: list[Alert] = field(default_factory=list)
    """With the value that ended them."""
    gone: list[Alert] = field(default_factory=list)
    """Their objects are no more."""


class Evaluator:
    """An object without a value is not known to be well or ill: nothing begins or ends by that.

    well     → pending  beyond the threshold
    pending  → firing   beyond it at every look for `lasting` seconds
    pending  → well     not beyond it, or without a value: that time does not count
    firing   → well     not beyond it any more
    """

    def __init__(self, firing: Sequence[Alert]) -> None:
        self.firing = {alert.key: alert for alert in firing}
        self._pending: dict[Key, datetime] = {}

    def look(
        self,
        rule: Rule,
        fsid: str,
        objects: Sequence[str],
        values: Mapping[str, float],
        now: datetime,
    ) -> Verdict:
        """`values` are those that are known of `objects`."""
        verdict = Verdict()
        for name in objects:
            self._look_at((rule.id, fsid, name), rule, values.get(name), now, verdict)
        return verdict

    def miss(self, rule: Rule, fsid: str, objects: Sequence[str]) -> Verdict:
        """What is not among `objects` any more, which are all that there are."""
        verdict = Verdict()
        there = set(objects)
        for key in [*self.firing, *self._pending]:
            if key[:2] == (rule.id, fsid) and key[2] not in there:
                self._pending.pop(key, None)
                if key in self.firing:
                    verdict.gone.append(self.firing.pop(key))
        return verdict

    def forget(self, rule: int | None = None, fsid: str | None = None) -> list[Alert]:
        """Of a rule or a cluster; returns the alerts that fired."""

        def is_meant(key: Key) -> bool:
            return rule in (None, key[0]) and fsid in (None, key[1])

        self._pending = {key: since for key, since in self._pending.items() if not is_meant(key)}
        return [self.firing.pop(key) for key in list(self.firing) if is_meant(key)]

    def _look_at(
        self, key: Key, rule: Rule, value: float | None, now: datetime, verdict: Verdict
    ) -> None:
        known = self.firing.get(key)
        if value is None:
            self._pending.pop(key, None)
        elif not is_beyond(rule, value):
            self._pending.pop(key, None)
            if known is not None:
                del self.firing[key]
                verdict.ended.append(replace(known, value=value, seen=now))
        elif known is not None:
            self.firing[key] = replace(known, value=value, seen=now)
        else:
            since = self._pending.setdefault(key, now)
            if (now - since).total_seconds() >= rule.lasting:
                del self._pending[key]
                alert = Alert(
                    rule=rule.id, fsid=key[1], object=key[2], since=since, value=value, seen=now
                )
                self.firing[key] = alert
                verdict.began.append(alert)


def is_beyond(rule: Rule, value: float) -> bool:
    return value > rule.threshold if rule.condition == "above" else value < rule.threshold
