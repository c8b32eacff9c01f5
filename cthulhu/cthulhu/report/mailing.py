"""ReportMailer: sends each month that has ended to the email targets that want it."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable

import gevent
import msgspec

from calamari_client.report_text import report_text

from ..base.backoff import backoff
from ..base.hooks import Hooks
from ..errors import NotDelivered
from ..events.event import Severity
from ..events.eventer import Eventer
from ..monitoring.notifications.delivery import deliver
from ..monitoring.notifications.kinds import sends_reports
from ..monitoring.notifications.message import Message, link_to
from ..monitoring.notifications.notifier import Notifier
from ..persistence.notifications import Target
from .months import KEPT_MONTHS, Month
from .reports import Reports

log = logging.getLogger(__name__)

SETTLE_SECONDS = 300.0
"""The last seconds of a month are counted with the first heartbeats of the next."""
FIRST_RETRY_SECONDS = 60.0
LONGEST_RETRY_SECONDS = 3600.0


class ReportMailer:
    """After a crash between sending and storing, the mail is sent again with the same id."""

    def __init__(
        self,
        reports: Reports,
        notifier: Notifier,
        eventer: Eventer,
        labels_of: Callable[[str], dict[str, str]],
    ) -> None:
        self._reports = reports
        self._notifier = notifier
        self._eventer = eventer
        self._labels_of = labels_of
        self.errors: dict[int, str] = {}
        """By the target's id: why its last report has not reached all recipients."""
        self._retries: dict[int, tuple[int, float]] = {}
        """The number of failures, and the monotonic time of the next attempt."""
        self._sending: set[int] = set()

    def register(self, hooks: Hooks) -> None:
        hooks.on_tick.append(self.send_due)

    def send_due(self) -> list[gevent.Greenlet[..., None]]:
        """Start the deliveries that are due, and return them."""
        started = []
        for target in filter(sends_reports, self._notifier.targets()):
            month = max(Month.parse(target.next_report), Month.current().plus(-KEPT_MONTHS))
            _, retry_at = self._retries.get(target.id, (0, 0.0))
            is_due = time.time() >= month.end + SETTLE_SECONDS and time.monotonic() >= retry_at
            if is_due and target.id not in self._sending:
                self._sending.add(target.id)
                started.append(gevent.spawn(self._send, target, month))
        return started

    def _send(self, target: Target, month: Month) -> None:
        try:
            self.errors[target.id] = deliver(target, self._message(target, month))
            self._retries.pop(target.id, None)
            self._notifier.set_next_report(target.id, str(month.plus(1)))
        except NotDelivered as error:
            self._failed(target, month, error.detail)
        except Exception as error:  # such as an outage of the database
            log.exception("The report for %s failed", target.name)
            self._failed(target, month, f"Internal error ({type(error).__name__})")
        finally:
            self._sending.discard(target.id)

    def _message(self, target: Target, month: Month) -> Message:
        rows = self._reports.rows(month, lambda fsid: target.covers(fsid, self._labels_of(fsid)))
        return Message(
            id=f"{target.series}.report.{month}",
            subject=f"Report for {month}",
            text=report_text(msgspec.to_builtins(rows)),
            count=0,
            events=[],
            link=link_to(target.settings, f"report?month={month}"),
        )

    def _failed(self, target: Target, month: Month, why: str) -> None:
        failures = self._retries.get(target.id, (0, 0.0))[0] + 1
        delay = backoff(failures, FIRST_RETRY_SECONDS, LONGEST_RETRY_SECONDS)
        self._retries[target.id] = failures, time.monotonic() + delay
        self.errors[target.id] = f"The report for {month} was not sent: {why}"
        if failures == 1:
            text = f"The report for {month} was not sent to {target.name}: {why}"
            self._eventer.emit(Severity.WARNING, text)
