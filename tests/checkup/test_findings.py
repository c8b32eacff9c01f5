"""Findings through the API: they follow the cluster, are fixed or accepted, and cause alerts."""

from __future__ import annotations

from datetime import timedelta

import pytest

from calamari_api.scopes import Permission, Scope
from cthulhu.base.clock import now
from cthulhu.checkup.catalogue import all_checks
from cthulhu.persistence.models import AcceptanceRecord, PastStateRecord
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.in_process import client_of, make_role
from tests.fixtures.web.two_clusters import OURS, call, get

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

FINDINGS = f"cluster/{OURS}/finding"
LOW = "min_size_too_low:pool-2"
TOMORROW = now() + timedelta(days=1)
PLUGIN = """
from cthulhu.checkup.check import WARNING, Found, check
from cthulhu.cluster.osd_map import OsdMap

@check(WARNING, "A pool has no quota", "It can fill the cluster.", "https://example.com/quotas")
def no_quota(osd_map: OsdMap):
    for pool in osd_map.pools:
        yield Found(f"The pool {pool.name} has no quota", "Set one.", str(pool.id))

@check(WARNING, "Broken", "", "")
def broken(osd_map: OsdMap):
    yield 1 / 0
"""


@pytest.fixture
def risky(two):
    two.ours.change_pool(two.ours.pool("own-pool"), min_size=1)
    two.report()
    wait_for(lambda: LOW in findings(two))
    return two


def findings(two, client=None):
    return {it["id"]: it for it in get(client or two.admin, FINDINGS)}


def accept(two, until=TOMORROW):
    body = {"reason": "test data", "until": until.isoformat()}
    return call(two.admin, "POST", f"{FINDINGS}/{LOW}/accept", body)


def test_the_fix_of_a_finding_is_a_call_that_ends_it(risky):
    fix = findings(risky)[LOW]["fix"]
    risky.do(fix["method"], f"cluster/{OURS}/{fix['path']}", fix["body"])
    wait_for(lambda: LOW not in findings(risky))


def test_an_acceptance_outlasts_a_restart_and_ends_at_its_time(risky, monkeypatch):
    assert accept(risky, now()).json()["field"] == "until"
    assert accept(risky).status_code == 204
    manager = risky.manager
    manager.checkups._accepted.clear()
    manager.checkups._restore()
    assert get(risky.admin, f"{FINDINGS}/{LOW}")["accepted"]["reason"] == "test data"
    monkeypatch.setattr("cthulhu.checkup.checkups.now", lambda: TOMORROW)
    assert findings(risky)[LOW]["accepted"] is None


def test_forgetting_a_cluster_deletes_its_acceptances_but_not_its_history(risky):
    accept(risky)
    kept = AcceptanceRecord.objects.filter(fsid=OURS), PastStateRecord.objects.filter(fsid=OURS)
    wait_for(lambda: all(it.exists() for it in kept))
    risky.do("DELETE", f"cluster/{OURS}")
    assert [it.exists() for it in kept] == [False, True]


def test_a_finding_names_its_section_of_the_manual(risky):
    for path in (f"cluster/{OURS}/finding", "fleet_finding"):
        sections = [row["manual"] for row in get(risky.admin, path)]
        assert "/manual/findings.html#min_size_too_low" in sections


def test_a_finding_alerts_unless_it_is_accepted(risky):
    rule = {"scope": "finding", "measure": "severity", "threshold": 2, "lasting": 0}
    number = risky.do("POST", "alert_rule", {"name": "Risk", "fsid": OURS, **rule})["id"]

    def alerted():
        risky.manager.alerts.evaluate_all()
        return [it["object"] for it in get(risky.admin, "alert") if it["rule"] == number]

    assert alerted() == [LOW]
    accept(risky)
    assert alerted() == []
    risky.do("POST", f"{FINDINGS}/{LOW}/reopen")
    assert alerted() == [LOW]
    risky.manager.eventer.flush(5)
    events = [it["message"] for it in get(risky.admin, f"cluster/{OURS}/event")["results"]]
    assert any(
        it.startswith("Risk") and "own-pool has 3 replicas and min_size 1" in it for it in events
    )
    assert any(it.startswith("Resolved: Risk") and "own-pool has 3" in it for it in events)
    assert not [it for it in events if "Risk: " in it and LOW in it]


def test_a_role_sees_and_accepts_only_the_findings_about_what_it_may_read(risky):
    grants = {Scope.HEALTH: frozenset({Permission.READ, Permission.UPDATE})}
    client = client_of(make_role("health", grants))
    assert LOW not in findings(risky, client)
    assert call(client, "GET", f"{FINDINGS}/{LOW}").status_code == 404
    acceptance = {"reason": "Unseen", "until": TOMORROW.isoformat()}
    assert call(client, "POST", f"{FINDINGS}/{LOW}/accept", acceptance).status_code == 404
    assert not findings(risky)[LOW]["accepted"]


def test_a_checkup_ends_quietly_if_its_cluster_has_been_forgotten(two):
    cluster, checkups = two.manager.cluster(OURS), two.manager.checkups
    two.manager.forget_cluster(OURS)
    checkups._run(cluster)  # as a read of its sources does at its end
    assert call(two.admin, "GET", FINDINGS).status_code == 404


def test_a_check_that_cannot_run_says_so_and_a_plugin_adds_its_own(two, tmp_path):
    for name, text in {"site": PLUGIN, "typo": "import nothing_like_this"}.items():
        (tmp_path / name).mkdir()
        (tmp_path / name / "checks.py").write_text(text)
    two.manager.checkups._checks = all_checks([tmp_path])
    assert "own-pool has no quota" in findings(two)["site.no_quota:2"]["evidence"]
    checks = {it["id"]: it for it in get(two.admin, f"cluster/{OURS}/checkup")}
    assert "ZeroDivisionError" in checks["site.broken"]["note"]
    assert "nothing_like_this" in checks["typo"]["note"]
    # The simulator has no `versions`
    assert checks["mixed_versions"]["state"] == "not_checked"
