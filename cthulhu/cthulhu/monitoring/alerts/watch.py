"""AlertWatch: evaluates the rules every minute and emits events when alerts fire and resolve."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

import gevent
import msgspec
from gevent.threadpool import ThreadPool

from calamari_api.inputs import UNSET
from calamari_api.resources.alert_rule import AlertRuleCreate, AlertRuleUpdate

from ...base.clock import now
from ...base.hooks import Hooks
from ...base.timers import scaled
from ...base.yielding import Yielder, yielding
from ...cluster.monitor import ClusterMonitor
from ...cluster.pg_reports import why_figures_are_missing
from ...cluster.servers import ServerMonitor
from ...cluster.sync_objects import SyncType
from ...config import Config
from ...errors import Invalid, NotFound
from ...events.event import Severity
from ...events.eventer import Eventer
from ...metrics.measures import Measure, Scope
from ...metrics.readings import StoreUnavailable, read_measure
from ...persistence import alerts as table
from ...persistence.alerts import Alert, Mute, Rule
from ...persistence.store import Store
from . import messages
from .evaluation import NOT_YET, Evaluation
from .evaluator import Changes, Evaluator, is_beyond
from .measures import EXPLAINED, FINDING, MEASURE, QuotaMeasure, Sampled
from .mutes import Mutes, key_of

log = logging.getLogger(__name__)

INTERVAL = scaled(60.0)
WINDOW = 5
"""Metrics intervals to average over. More than one, because carbon writes some points late."""
BATCH = 50
"""Objects evaluated between two yields: a wrong threshold may fire for 10,000 OSDs at once."""
NAME_IN_USE = "A rule with that name already exists"
Values = dict[str, float]
QuotaValues = Callable[[str, QuotaMeasure], Sampled | None]
"""By fsid; None while it is not known which objects exist."""


class AlertWatch:
    """Reads the values from the metrics store in a thread, once per measure."""

    def __init__(
        self,
        config: Config,
        store: Store,
        eventer: Eventer,
        servers: ServerMonitor,
        clusters: Callable[[], list[ClusterMonitor]],
        quota_values: QuotaValues,
    ) -> None:
        self._config = config
        self._store = store
        self._eventer = eventer
        self._servers = servers
        self._clusters = clusters
        self._quota_values = quota_values
        self._rules: dict[int, Rule] = {}
        self._evaluator = Evaluator([])
        self._evaluations: dict[tuple[Rule, str], Evaluation] = {}
        """By rule and fsid. That of a rule says nothing about the rule after a change."""
        self.mutes = Mutes(store)
        self._pool = ThreadPool(1)

    def restore(self) -> None:
        rules, firing = self._store.run(table.load)
        self._rules = {rule.id: rule for rule in rules}
        self._evaluator = Evaluator(firing)
        self.mutes.restore()

    def register(self, hooks: Hooks) -> None:
        hooks.on_start.append(lambda: gevent.spawn(self._loop))
        hooks.on_restore.append(self.restore)
        hooks.on_forget_cluster.append(self.forget_cluster)

    def rules(self) -> list[Rule]:
        return [self._rules[number] for number in sorted(self._rules)]

    def rule(self, identifier: str) -> Rule:
        try:
            return self._rules[int(identifier)]
        except (KeyError, ValueError):
            raise NotFound.of("alert_rule", identifier) from None

    def rules_of(self, fsid: str) -> list[Rule]:
        return [rule for rule in self.rules() if _applies_to(rule, fsid)]

    def evaluation(self, rule: Rule, fsid: str) -> Evaluation:
        return self._evaluations.get((rule, fsid), NOT_YET)

    def firing(self) -> list[Alert]:
        return sorted(self._evaluator.firing.values(), key=lambda alert: alert.since, reverse=True)

    def create(self, new: AlertRuleCreate) -> Rule:
        """Raises Invalid (unknown measure, unreachable threshold), Conflict (name in use)."""
        if (new.scope, new.measure) not in MEASURE:
            known = ", ".join(name for scope, name in MEASURE if scope == new.scope)
            raise Invalid(f"Measures of {new.scope}: {known}", field="measure")
        values = msgspec.structs.asdict(new) | {"severity": int(Severity[new.severity])}
        rule = Rule(id=0, **values)
        _check_threshold(rule)
        number = self._store.run_unique(NAME_IN_USE, table.create_rule, values)
        rule = self._rules[number] = replace(rule, id=number)
        return rule

    def update(self, identifier: str, change: AlertRuleUpdate) -> Rule:
        """Firing alerts stay until the next evaluation. Raises Invalid, Conflict."""
        rule = replace(self.rule(identifier), **change.given())
        if change.severity:
            rule = replace(rule, severity=int(Severity[change.severity]))
        if change.condition or change.threshold is not UNSET:
            _check_threshold(rule)
        self._store.run_unique(NAME_IN_USE, table.save_rule, rule)
        self._rules[rule.id] = rule
        for cluster in self._clusters():
            if not _applies_to(rule, cluster.fsid):
                self._drop(rule, self._evaluator.forget(rule.id, cluster.fsid))
        return rule

    def delete(self, identifier: str) -> None:
        rule = self.rule(identifier)
        self._store.run(table.delete_rule, rule.id)
        self._rules.pop(rule.id, None)
        self._drop(rule, self._evaluator.forget(rule.id))
        self.mutes.forget(rule=rule.id)

    def mute(self, identifier: str, ttl: int | None, reason: str, user: str) -> Mute:
        """Mute a rule or an alert, firing or not. Raises Invalid for an unknown id."""
        try:
            number, fsid, name = key = key_of(identifier)
            rule = self._rules[number]
            if fsid:
                cluster = next(each for each in self._clusters() if each.fsid == fsid)
                objects = self._objects(messages.measure_of(rule), cluster)
                if objects is not None and name not in objects:
                    raise KeyError(name)
        except (KeyError, ValueError, StopIteration):
            message = f"{identifier} is not the id of an alert_rule or of a possible alert"
            raise Invalid(message, field="id") from None
        return self.mutes.mute(key, ttl, reason, user)

    def forget_cluster(self, fsid: str) -> None:
        self._evaluator.forget(fsid=fsid)
        self.mutes.forget(fsid=fsid)
        self._store.run(table.forget_cluster, fsid)

    def evaluate_all(self) -> None:
        evaluations = {}
        for cluster in self._clusters():
            known: dict[Measure | QuotaMeasure, Sampled | None] = {}
            for rule in self.rules_of(cluster.fsid):
                measure = messages.measure_of(rule)
                if measure not in known:
                    known[measure] = self._sampled(measure, cluster)
                if (sampled := known[measure]) is not None:
                    self._evaluate(rule, cluster, sampled)
                key = rule, cluster.fsid
                evaluations[key] = self._evaluations[key] = Evaluation.of(sampled, now())
        self._evaluations = evaluations  # without those of former rules and clusters
        self._report_unmuted()

    def evaluate_now(self, cluster: ClusterMonitor, measure: QuotaMeasure) -> None:
        """Evaluate the rules of a measure that cannot wait for the next minute."""
        for rule in self.rules_of(cluster.fsid):
            if messages.measure_of(rule) == measure and (
                sampled := self._sampled(measure, cluster)
            ):
                self._evaluate(rule, cluster, sampled)

    def _sampled(self, measure: Measure | QuotaMeasure, cluster: ClusterMonitor) -> Sampled | None:
        if cluster.view.is_closed:  # it was removed during this round
            return None
        if isinstance(measure, QuotaMeasure):
            return self._quota_values(cluster.fsid, measure)
        if (objects := self._objects(measure, cluster)) is None:
            return None
        values = self._pool.apply(self._read, (measure, cluster.fsid, objects))
        gaps = _gaps(measure, cluster, objects)
        values = {name: value for name, value in values.items() if name not in gaps}
        return Sampled(objects, values, {}, gap=next(iter(gaps.values()), None))

    def _evaluate(self, rule: Rule, cluster: ClusterMonitor, sampled: Sampled) -> None:
        objects, values, times, is_complete, reasons, may_exist, _ = sampled
        if messages.measure_of(rule) in (*EXPLAINED, FINDING):
            cluster.view.state(messages.Reasons)[rule.measure] = reasons
        if rule.scope == FINDING.scope:
            firing = {alert.object for alert in self.firing() if alert.fsid == cluster.fsid}
            cluster.view.state(messages.FindingTexts).renew(reasons, firing)
        moment, pause = now(), Yielder()
        for begin in range(0, len(objects), BATCH):
            if not self._still_exists(rule, cluster):
                return
            part = objects[begin : begin + BATCH]
            changes = self._evaluator.evaluate(rule, cluster.fsid, part, values, moment, times)
            self._report(rule, changes, cluster, reasons)
            pause()
        if is_complete and self._still_exists(rule, cluster):
            unknown = (it.object for it in self._evaluator.firing.values() if may_exist(it.object))
            changes = self._evaluator.prune(rule, cluster.fsid, [*objects, *unknown])
            self._report(rule, changes, cluster, {})

    def _still_exists(self, rule: Rule, cluster: ClusterMonitor) -> bool:
        """Another greenlet may have changed or deleted either one while we yielded."""
        return self._rules.get(rule.id) is rule and cluster in self._clusters()

    def _read(self, measure: Measure, fsid: str, objects: Sequence[str]) -> Values:
        """Runs in the thread. An unreadable store gives no values."""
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

    def _objects(
        self, measure: Measure | QuotaMeasure, cluster: ClusterMonitor
    ) -> Sequence[str] | None:
        """None until they are known."""
        if isinstance(measure, QuotaMeasure):
            sampled = self._quota_values(cluster.fsid, measure)
            return sampled.objects if sampled and sampled.is_complete else None
        scope = measure.scope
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

    def _report(
        self, rule: Rule, changes: Changes, cluster: ClusterMonitor, reasons: Mapping[str, str]
    ) -> None:
        over = [*changes.ended, *changes.gone]
        if not changes.began and not over:
            return
        found = [
            *((Severity(rule.severity), messages.began, alert) for alert in changes.began),
            *((Severity.RECOVERY, messages.ended, alert) for alert in changes.ended),
            *((Severity.RECOVERY, messages.gone, alert) for alert in changes.gone),
        ]
        for severity, sentence, alert in found:
            if not self.mutes.is_quiet(alert.key):
                name = messages.phrase(rule.scope, alert.object, cluster.view)
                why = None if severity is Severity.RECOVERY else reasons.get(alert.object)
                message = sentence(rule, alert, name)
                if why and rule.scope != FINDING.scope:  # a finding's name is its reason
                    message += f": {why}"
                self._emit(severity, message, rule, alert)
        self._store.run(table.record, changes.began, [alert.key for alert in over])

    def _report_unmuted(self) -> None:
        """Report the alerts that still fire when their mute ends."""
        moment = now()
        if not self.mutes.any_ended(moment):
            return
        views = {cluster.fsid: cluster.view for cluster in self._clusters()}
        for alert in yielding(self.firing()):
            was_muted = self.mutes.is_quiet(alert.key) and not self.mutes.of(alert.key, moment)
            rule, view = self._rules.get(alert.rule), views.get(alert.fsid)
            if was_muted and rule is not None and view is not None:
                name = messages.phrase(rule.scope, alert.object, view)
                self._emit(Severity(rule.severity), messages.began(rule, alert, name), rule, alert)
        self.mutes.drop_ended(moment)

    def _drop(self, rule: Rule, alerts: list[Alert]) -> None:
        """Resolve alerts that the rule no longer covers."""
        for alert in yielding(alerts):
            if not self.mutes.is_quiet(alert.key):
                message = (
                    f"Resolved: {rule.name}: {rule.scope} {alert.object} is no longer monitored"
                )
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

    def _loop(self) -> None:
        while True:
            gevent.sleep(INTERVAL)
            try:
                self.evaluate_all()
            except Exception:  # the loop must survive
                log.exception("Evaluating the alert rules failed")
                self._evaluations = {}


def _gaps(measure: Measure, cluster: ClusterMonitor, objects: Sequence[str]) -> dict[str, str]:
    """The objects whose values count for nothing, each with the reason. The series of pools and of
    the cluster are the manager's sums, and a sum that is too small would resolve an alert."""
    # Without contact, what we know of the manager is older than the points that still arrive
    if measure.scope not in (Scope.CLUSTER, Scope.POOL) or cluster.stale:
        return {}
    is_pool = measure.scope is Scope.POOL
    return {
        name: why
        for name in objects
        if (why := why_figures_are_missing(cluster.view, name if is_pool else None))
    }


def _check_threshold(rule: Rule) -> None:
    """Raises Invalid for a rule that could never fire, which would go unnoticed."""
    measure = messages.measure_of(rule)
    end = measure.most if rule.condition == "above" else 0.0
    if end is not None and not is_beyond(rule, end):
        limit = messages.quantity(end, measure.unit)
        detail = f"{measure.title} is never {rule.condition} {limit}: this rule would never fire"
        raise Invalid(detail, field="threshold")


def _applies_to(rule: Rule, fsid: str) -> bool:
    return rule.enabled and rule.fsid in (None, fsid)
