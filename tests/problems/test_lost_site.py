"""The message about a lost site leads to its recovery plan. The cluster and the plans are models."""

from __future__ import annotations

import time
from functools import partial
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from cthulhu.events.event import Severity
from cthulhu.monitoring.notifications.delivery import deliver
from cthulhu.monitoring.notifications.message import message_of_news
from cthulhu.monitoring.notifications.news import News
from cthulhu.problems.lost_site import plan_advice
from cthulhu.recovery.plan import RecoveryPlan
from tests.fixtures.orchestrator.model import FSID

from .test_kinds_of_targets import PROBLEM, create, web  # noqa: F401

pytestmark = pytest.mark.thorough

URL = "https://calamari.example.com"
ADVICE = "If the site is lost, see in the recovery plan vms whether munich can take over"


def plan(name="vms", active=FSID):
    sites = {"fsid": FSID, "secondary": "m", "cluster_names": {FSID: "ceph", "m": "munich"}}
    return RecoveryPlan(
        id=name, name=name, created_at=0, active=active, target_age=60, drill_budget=0, **sites
    )


def give_plans(pager, *plans):
    keeper = SimpleNamespace(of_cluster=lambda _: [SimpleNamespace(plan=it) for it in plans])
    pager.watch._plan_advice = partial(plan_advice, keeper)


def lose(pager, *plans):
    give_plans(pager, *plans)
    pager.lost_at = time.time()
    assert pager.wait(60) == ["begun: The cluster is out of contact"]
    return pager.problems()["contact"]


@pytest.mark.parametrize(
    ("kind", "more"),
    [
        *(
            ("webhook", {"format": form, "sends": "problems"})
            for form in ("json", "slack", "teams", "google_chat", "discord")
        ),
        ("alertmanager", {}),
        ("pagerduty", {"routing_key": "R" * 32}),
        ("apprise", {}),
    ],
)
def test_each_kind_of_target_gets_the_link_and_the_advice(pager, create, web, kind, more):  # noqa: F811
    news = News(begun=[lose(pager, plan())], told=pager.told)
    url = web.url.replace("http", "json") if kind == "apprise" else web.url
    target = create(kind, url, calamari_url=URL, **more)
    deliver(target, message_of_news(target, news))
    body = web.posts[-1][2].decode()
    assert f"{URL}/recovery/vms" in body
    assert ADVICE in body
    assert "No monitor answers" in body


def test_a_message_links_to_each_of_several_plans(pager, create, web):  # noqa: F811
    lost = lose(pager, plan("files", active="m"), plan())
    target = create("webhook", web.url, calamari_url=URL)
    message = message_of_news(target, News(begun=[lost]))
    assert message.link == f"{URL}/recovery"
    assert message.text.splitlines()[2:] == [
        "  The active site of the recovery plan files is munich, not this one",
        f"  {ADVICE}",
        f"  {URL}/recovery/files",
        f"  {URL}/recovery/vms",
    ]


def test_a_message_about_another_problem_too_still_links_to_the_plan(pager, create, web):  # noqa: F811
    lost = lose(pager, plan())
    target = create("webhook", web.url, calamari_url=URL)
    worse = replace(PROBLEM, severity=Severity.CRITICAL)
    assert f"{URL}/recovery/vms" in message_of_news(target, News(begun=[worse, lost])).text


def test_a_role_without_rbd_gets_the_advice_about_addresses_alone(pager):
    lost = lose(pager, plan())
    assert lost.readable(["s3"]).row().recovery_plans == ["vms"]
    row = lost.readable(["rbd"]).row()
    assert (row.recovery_plans, row.details) == ([], ["No monitor answers"])


def test_the_advice_is_given_once_after_a_restart_and_ends_with_the_loss(pager):
    lose(pager, plan())
    pager.restart()
    give_plans(pager, plan())
    pager.wait(10)
    assert pager.problems()["contact"].details == ["No monitor answers", ADVICE]
    pager.lost_at = None
    pager.wait(8)
    assert pager.problems()["contact"].row().recovery_plans == []


def test_no_other_problem_names_a_plan(pager):
    pager.report.down.add("osd.9")
    pager.wait(40)
    lose(pager, plan())
    assert [name for name, it in pager.problems().items() if it.plan_advice] == ["contact"]
