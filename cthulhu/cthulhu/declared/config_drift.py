"""Detects options that were changed outside the cluster spec.

Ceph stores `4G` as `4294967296`, so a value is compared with what the monitors returned just after
it was set, not with the spec.
"""

from __future__ import annotations

import logging
from collections.abc import Collection

import gevent

from calamari_agent.protocol.secret_rule import digest_of
from calamari_api.risks import CANNOT_CHECK, Risk

from ..cluster.sync_objects import SyncType
from ..cluster.view import ClusterView
from ..errors import CalamariError
from ..orchestrator.engine import Engine
from ..orchestrator.steps import settings
from ..orchestrator.steps.settings import KEY
from ..rados.configuration.database import stored_options

log = logging.getLogger(__name__)

SEEN = "seen "


class ConfigDrift:
    def __init__(self, engine: Engine, fsid: str) -> None:
        self.found: list[str] = []
        """Section and name of each."""
        self.risks: dict[str, list[Risk]] = {}
        """Of setting each of them again."""
        self._engine = engine
        self._fsid = fsid
        self._checked_state: object = None
        self._asking = False

    def check(self) -> None:
        """Runs in the background, and only when the configuration has a new version."""
        marks = self._marks()
        state = self._engine.cluster_of(self._fsid).view.version(SyncType.CONFIG), marks
        if not marks:
            self.found = []
        elif state != self._checked_state and not self._asking:
            self._asking = True
            gevent.spawn(self._ask, marks, state)

    def take(self, found: Collection[str]) -> None:
        """Continue from the drift that a person has seen in a plan. Any other is judged again."""
        self.found, self._checked_state = list(found), None

    def repair(self, options: Collection[str]) -> None:
        """Let the reconciler set these options again."""
        if not options:
            return
        for option in options:
            self._engine.annotate(self._fsid, KEY + option, "")
            self._engine.annotate(self._fsid, SEEN + option, None)
        self.take([option for option in self.found if option not in options])

    def _desired(self) -> dict[str, str]:
        options = settings.desired(self._engine.snapshot(self._fsid))
        return {f"{who} {name}": value for _, who, name, value in options}

    def _marks(self) -> dict[str, str]:
        recorded = self._engine.cluster(self._fsid).annotations
        return {
            key.removeprefix(KEY): mark
            for key, mark in recorded.items()
            if key.startswith(KEY) and mark
        }

    def _ask(self, marks: dict[str, str], state: object) -> None:
        try:
            view = self._engine.cluster_of(self._fsid).view
            values = {
                f"{'/'.join(filter(None, [it.section, it.mask]))} {it.name}": str(it.value)
                for it in stored_options(view)
            }
            if marks == self._marks():
                found = [it for it in marks if self._differs(it, marks[it], values.get(it))]
                risks = {option: self._risks_of_repair(view, option) for option in found}
                if marks == self._marks():
                    self.found, self.risks = found, risks
                    codes = {risk.code for each in risks.values() for risk in each}
                    self._checked_state = None if CANNOT_CHECK in codes else state
        except CalamariError as error:
            log.info("The configuration of %s cannot be read: %s", self._fsid, error)
            return
        finally:
            self._asking = False
        if self._checked_state == state or marks != self._marks():
            self._engine.wake([self._fsid])

    def _risks_of_repair(self, view: ClusterView, option: str) -> list[Risk]:
        who, _, name = option.partition(" ")
        value = self._desired().get(option)
        given = {"who": who, "name": name}
        command = (
            ("config rm", given) if value is None else ("config set", given | {"value": value})
        )
        return self._engine.guard.judge(self._engine.guard.change(view, [command]))

    def _differs(self, option: str, mark: str, value: str | None) -> bool:
        now = mark + digest_of(value)
        seen = self._engine.cluster(self._fsid).annotations.get(SEEN + option, "")
        if not seen.startswith(mark):
            desired, held = self._desired().get(option, ""), value or ""
            if desired.isdecimal() and held.isdecimal() and int(desired) != int(held):
                return True  # changed before we have seen it
            self._engine.annotate(self._fsid, SEEN + option, now)
            return False
        return seen != now
