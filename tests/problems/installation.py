"""An installation of Calamari with one target, whose problems and clock a test sets."""

from __future__ import annotations

import dataclasses
import time

from django.conf import settings
from django.test import override_settings

from calamari_api.resources.notification_target import NotificationTargetCreate
from calamari_api.validation import decoded
from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications.notifier import Notifier
from cthulhu.monitoring.notifications.problem import Problem
from cthulhu.monitoring.notifications.problem_worker import ProblemWorker
from cthulhu.monitoring.notifications.silences import Silences
from cthulhu.persistence import notifications as table


def problem(name: str, severity: Severity = Severity.WARNING) -> Problem:
    return Problem(
        name=name,
        topic="server",
        severity=severity,
        title=name,
        subjects=frozenset([name]),
        since=time.time() - 60,
    )


class Installation:
    """It stands for the source of problems. The worker, the database and `secret.key` are real."""

    def __init__(self, store, directory, name: str, **given) -> None:
        self.problems: list[Problem] = []
        self.now = time.time()
        self._store = store
        self._key_path = directory / f"{name}.key"
        self._key_path.write_text(f"the key of {name}")
        new = decoded(NotificationTargetCreate, {"name": name, "enabled": False, **given})
        self._target_id = Notifier(store).create(new).id
        self.restart()

    def restart(self) -> None:
        """Keep only the database and the key, which a standby server and a backup have too."""
        targets = self._store.run(table.load)
        (self.target,) = [target for target in targets if target.id == self._target_id]
        config = dataclasses.replace(settings.CONFIG, secret_key_path=self._key_path)
        silences = Silences(self._store, None)
        with override_settings(CONFIG=config):
            self._worker = ProblemWorker(self._store, self.target, self, silences, lambda: self.now)

    def upgrade_from_2_4_0(self, told: Problem) -> None:
        """Start with the record that 2.4.0 has stored after it sent this problem."""
        fields = {"name": told.name, "topic": told.topic, "title": told.title, "since": told.since}
        stored = fields | {"severity": int(told.severity), "subjects": [*told.subjects]}
        self.target.problems = [{"problem": stored, "sent_at": self.now, "subjects": [told.name]}]
        self._store.run(table.save, self.target, ("problems",))
        self.problems = [told]
        self.restart()

    def step(self, seconds_later: float = 61) -> None:
        self.now += seconds_later
        self._worker.step()

    def open(self) -> list[Problem]:
        return self.problems

    def is_over(self, told: Problem) -> bool:
        return True

    def labels_of(self, fsid: str | None) -> dict[str, str]:
        return {}

    def why_not_working(self) -> str:
        return ""

    def has_database(self) -> bool:
        return True
