"""AlertWatch: looks each minute whether a rule holds, and tells when that begins and ends."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any

import gevent
from gevent.threadpool import ThreadPool

from ..clock import now
from ..cluster.monitor import ClusterMonitor
from ..cluster.servers import ServerMonitor
from ..cluster.sync_objects import SyncType
from ..config import Config
from ..errors import Invalid, NotFound
from ..events.event import Severity
from ..events.eventer import Eventer
from ..hooks import Hooks
from ..metrics.measures import MEASURE, Measure, Scope
from ..metrics.readings import StoreUnavailable, read_measure
from ..persistence import alerts as table
from ..persistence.alerts import Alert, Mute, Rule
from ..persistence.store import Store
from ..yielding import Yielder, yielding
from . import words
from .evaluator import Evaluator, Verdict, is_beyond
from .mutes import Mutes, key_of

log = logging.getLogger(__name__)

EVERY = 60.0
WINDOW = 5
"""Intervals of the metrics over which the mean is taken. Without a point in them a value is not
known: carbon writes some intervals late."""
PART = 50
"""Objects that are judged, and told of, in one go: a threshold may be wrong for all 10,000."""
TAKEN = "There is a rule of that name already"
Values = dict[str, float]


class AlertWatch:
    """Values come straight out of the metrics store, as for the lists of what stands out, and are
    read in a thread: once for all rules on the same measure."""

    def __init__(
        self,
        config: Config,
        store: Store,
        eventer: Eventer,
        servers: ServerMonitor,
        clusters: Callable[[], list[ClusterMonitor]],
    ) -> None:
        self._config = config
        self._store = store
        self._eventer = eventer
        self._servers = servers
        self._clusters = clusters
        self._rules: dict[int, Rule] = {}
        self._judge = Evaluator([])
        self.mutes = Mutes(store)
        self._pool = ThreadPool(1)

    def restore(self) -> None:
        rules, firing = self._store.run(table.load)
        self._rules = {rule.id: rule for rule in rules}
        self._judge = Evaluator(firing)
        self.mutes.restore()

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._forever))
        hooks.on_restore.append(self.restore)
        hooks.on_forget_cluster.append(self.forget_cluster)

    def rules(self) -> list[Rule]:
        return [self._rules[number] for number in sorted(self._rules)]

    def rule(self, identifier: str) -> Rule:
        try:
            return self._rules[int(identifier)]
        except (KeyError, ValueError):
            raise NotFound.of("alert_rule", identifier) from None

    def firing(self) -> list[Alert]:
        return sorted(self._judge.firing.values(), key=lambda alert: alert.since, reverse=True)

    def create(self, values: dict[str, Any]) -> Rule:
        """Raises Invalid for a measure that there is not or a threshold that nothing can pass, Conflict
        for a name that is taken."""
        if (values["scope"], values["measure"]) not in MEASURE:
            known = ", ".join(name for scope, name in MEASURE if scope == values["scope"])
            raise Invalid(f"Measures of {values['scope']}: {known}", field="measure")
        rule = Rule(id=0, **values)
        _check_threshold(rule)
        number = self._store.run_unique(TAKEN, table.create_rule, values)
        rule = self._rules[number] = replace(rule, id=number)
        return rule

    def update(self, identifier: str, values: dict[str, Any]) -> Rule:
        """What fires stays until the next look, where it is still watched. Raises Invalid, Conflict."""
        rule = replace(self.rule(identifier), **values)
        if values.keys() & {"condition", "threshold"}:
            _check_threshold(rule)
        self._store.run_unique(TAKEN, table.save_rule, rule)
        self._rules[rule.id] = rule
        for cluster in self._clusters():
            if not _watches(rule, cluster.fsid):
                self._drop(rule, self._judge.forget(rule.id, cluster.fsid))
        return rule

    def delete(self, identifier: str) -> None:
        rule = self.rule(identifier)
        self._store.run(table.delete_rule, rule.id)
        self._rules.pop(rule.id, None)
        self._drop(rule, self._judge.forget(rule.id))
        self.mutes.forget(rule=rule.id)

    def mute(self, identifier: str, ttl: int | None, reason: str, user: str) -> Mute:
        """A rule, or an alert whether it fires or not: nobody is told of it for `ttl` seconds.

        Raises Invalid when there is nothing of that id."""
        try:
            number, fsid, name = key = key_of(identifier)
            rule = self._rules[number]
            if fsid:
                cluster = next(each for each in self._clusters() if each.fsid == fsid)
                objects = self._objects(Scope(rule.scope), cluster)
                if objects is not None and name not in objects:
                    raise KeyError(name)
        except (KeyError, ValueError, StopIteration):
            message = f"There is no alert_rule {identifier}, and no object of that alert"
            raise Invalid(message, field="id") from None
        return self.mutes.mute(key, ttl, reason, user)

    def forget_cluster(self, fsid: str) -> None:
        self._judge.forget(fsid=fsid)
        self.mutes.forget(fsid=fsid)
        self._store.run(table.forget_cluster, fsid)

    def look(self) -> None:
        """At all clusters and rules."""
        for cluster in self._clusters():
            known: dict[Measure, Values] = {}
            for rule in self.rules():
                measure = words.measure_of(rule)
                objects = self._objects(measure.scope, cluster)
                if objects is None or not _watches(rule, cluster.fsid):
                    continue
                if measure not in known:
                    known[measure] = self._pool.apply(self._read, (measure, cluster.fsid, objects))
                self._look_at(rule, cluster, objects, known[measure])
        self._tell_of_unmuted()

    def _look_at(
        self, rule: Rule, cluster: ClusterMonitor, objects: Sequence[str], values: Values
    ) -> None:
        moment, pause = now(), Yielder()
        for begin in range(0, len(objects), PART):
            if not self._is_known(rule, cluster):
                return
            part = objects[begin : begin + PART]
            self._tell(rule, self._judge.look(rule, cluster.fsid, part, values, moment), cluster)
            pause()
        if self._is_known(rule, cluster):
            self._tell(rule, self._judge.miss(rule, cluster.fsid, objects), cluster)

    def _is_known(self, rule: Rule, cluster: ClusterMonitor) -> bool:
        """Others may have had their turn meanwhile, and changed or forgotten it."""
        return self._rules.get(rule.id) is rule and cluster in self._clusters()

    def _read(self, measure: Measure, fsid: str, objects: Sequence[str]) -> Values:
        """In the thread. Nothing is known when the store cannot be read."""
        interval = self._config.metrics_interval
        try:
            return read_measure(
                self._config.whisper_path,
                measure,
                fsid,
                objects,
                WINDOW * interval,
                interval,
                int(time.time()),
            ).values
        except StoreUnavailable:
            return {}

    def _objects(self, scope: Scope, cluster: ClusterMonitor) -> Sequence[str] | None:
        """None while nobody has told us what there is."""
        if scope is Scope.HOST:
            return [server.fqdn for server in self._servers.servers(cluster.fsid)]
        if scope is Scope.CLUSTER:
            return [cluster.fsid]
        held = cluster.sync_objects.peek(SyncType.OSD_MAP)
        if held is None:
            return None
        return [
            str(each.id) for each in (held.data.osds if scope is Scope.OSD else held.data.pools)
        ]

    def _tell(self, rule: Rule, verdict: Verdict, cluster: ClusterMonitor) -> None:
        over = [*verdict.ended, *verdict.gone]
        if not verdict.began and not over:
            return
        found = [
            *((Severity(rule.severity), words.began, alert) for alert in verdict.began),
            *((Severity.RECOVERY, words.ended, alert) for alert in verdict.ended),
            *((Severity.RECOVERY, words.gone, alert) for alert in verdict.gone),
        ]
        for severity, sentence, alert in found:
            if not self.mutes.is_quiet(alert.key):
                name = words.phrase(rule.scope, alert.object, cluster.view)
                self._emit(severity, sentence(rule, alert, name), rule, alert)
        self._store.run(table.record, verdict.began, [alert.key for alert in over])

    def _tell_of_unmuted(self) -> None:
        """Of what still fires though its mute has ended."""
        moment = now()
        if not self.mutes.has_ended(moment):
            return
        views = {cluster.fsid: cluster.view for cluster in self._clusters()}
        for alert in yielding(self.firing()):
            is_over = self.mutes.is_quiet(alert.key) and not self.mutes.of(alert.key, moment)
            rule, view = self._rules.get(alert.rule), views.get(alert.fsid)
            if is_over and rule is not None and view is not None:
                name = words.phrase(rule.scope, alert.object, view)
                self._emit(Severity(rule.severity), words.began(rule, alert, name), rule, alert)
        self.mutes.drop_ended(moment)

    def _drop(self, rule: Rule, alerts: list[Alert]) -> None:
        """They are not watched any more, and whoever was told of them hears it."""
        for alert in yielding(alerts):
            if not self.mutes.is_quiet(alert.key):
                message = f"Over: {rule.name}: {rule.scope} {alert.object} is not watched any more"
                self._emit(Severity.RECOVERY, message, rule, alert)
        self._store.run(table.record, [], [alert.key for alert in alerts])

    def _emit(self, severity: Severity, message: str, rule: Rule, alert: Alert) -> None:
        is_osd = rule.scope == Scope.OSD
        self._eventer.emit(
            severity,
            message,
            fsid=alert.fsid,
            fqdn=alert.object if rule.scope == Scope.HOST else None,
            service_type="osd" if is_osd else None,
            service_id=alert.object if is_osd else None,
            ends=Severity(rule.severity) if severity is Severity.RECOVERY else None,
            matter=f"alert.{rule.id}.{alert.object}",
        )

    def _forever(self) -> None:
        while True:
            gevent.sleep(EVERY)
            try:
                self.look()
            except Exception:  # the watch must not die: nobody else would tell
                log.exception("Looking at the alerts failed")


def _check_threshold(rule: Rule) -> None:
    """Raises Invalid for what can never be: nobody would notice that such a rule is none."""
    measure = words.measure_of(rule)
    end = measure.most if rule.condition == "above" else 0.0
    if end is not None and not is_beyond(rule, end):
        limit = words.quantity(end, measure.unit)
        detail = f"{measure.title} is never {rule.condition} {limit}: this rule would never fire"
        raise Invalid(detail, field="threshold")


def _watches(rule: Rule, fsid: str) -> bool:
    return rule.enabled and rule.fsid in (None, fsid)
