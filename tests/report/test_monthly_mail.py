"""An email target gets each month once, with its own clusters. The SMTP server is scripted."""

from __future__ import annotations

import gevent
import pytest

from cthulhu.errors import Invalid
from tests.fixtures.receivers import MailServer, listening
from tests.fixtures.service.world import FSID

pytestmark = pytest.mark.thorough

OTHER = "00000000-0000-4000-8000-000000000002"


@pytest.fixture
def smtp():
    with listening(MailServer()) as server:
        yield server


def add_target(scripted, smtp, name, **more):
    body = {"kind": "email", "host": "127.0.0.1", "port": smtp.port, "security": "none"}
    body |= {"sender": "calamari@example.com", "recipients": [f"{name}@example.com"]}
    body |= {"severity": "CRITICAL", "monthly_report": True, **more}
    scripted.calls.write("POST", "notification_target", name=name, **body)


def sent(scripted, smtp):
    smtp.mails.clear()
    gevent.joinall(scripted.manager.report_mailer.send_due())
    return {mail["To"].partition("@")[0]: mail.get_content() for mail in smtp.mails}


def test_each_target_gets_its_clusters_once_when_the_month_is_over(scripted, smtp):
    scripted.show(fsid=OTHER)
    scripted.calls.write("PATCH", f"cluster/{OTHER}", labels={"site": "berlin"})
    add_target(scripted, smtp, "all")
    add_target(scripted, smtp, "one", clusters=[FSID])
    add_target(scripted, smtp, "berlin", labels={"site": "berlin"})
    add_target(scripted, smtp, "disabled", enabled=False)
    add_target(scripted, smtp, "alerts", monthly_report=False)
    assert not sent(scripted, smtp)
    scripted.jump(scripted.month.end + 600)
    found = {name: (FSID in text, OTHER in text) for name, text in sent(scripted, smtp).items()}
    assert found == {"all": (True, True), "one": (True, False), "berlin": (False, True)}
    scripted.restart()
    assert not sent(scripted, smtp)


def test_a_failure_is_shown_and_missed_months_follow_in_order(scripted, smtp, monkeypatch):
    monkeypatch.setattr("cthulhu.report.mailing.FIRST_RETRY_SECONDS", 0)
    add_target(scripted, smtp, "boss")
    smtp.refused.add("boss@example.com")
    scripted.jump(scripted.month.plus(1).end + 600)
    assert not sent(scripted, smtp)
    assert f"{scripted.month} was not sent" in scripted.calls.get("notification_target")[0]["error"]
    smtp.refused.clear()
    for month in (scripted.month, scripted.month.plus(1)):
        assert f"Report for {month}" in sent(scripted, smtp)["boss"]
    assert not sent(scripted, smtp)
    assert scripted.calls.get("notification_target")[0]["error"] is None
    body = {"name": "chat", "kind": "webhook", "monthly_report": True}
    with pytest.raises(Invalid, match="Not allowed"):
        scripted.calls.write("POST", "notification_target", **body)
