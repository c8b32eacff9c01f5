"""Removing a cluster keeps its history until that expires, and cuts no request short unasked."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import quote

import pytest
from django.db.models import F

from cthulhu.base.clock import now
from cthulhu.cluster.health_log import NO_CONTACT
from cthulhu.persistence.models import HealthCheckRecord, IncidentRecord, PastStateRecord
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.two_clusters import OURS, THEIRS, call, get

pytestmark = [pytest.mark.usefixtures("web_in_process"), pytest.mark.thorough]

CLUSTER = f"cluster/{OURS}"
TIMES = {
    HealthCheckRecord: ("since", "until"),
    IncidentRecord: ("ended_at",),
    PastStateRecord: ("when",),
}


def have_trouble(two):
    number = two.open_incident(OURS)
    wait_for(lambda: not any(two.manager.history._followed[OURS].workers.values()))
    return number


def bring_back(two):
    two.report()
    wait_for(lambda: call(two.admin, "GET", f"{CLUSTER}/osd/0").status_code == 200)


def let_pass(two, days):
    def shift():
        for model, names in TIMES.items():
            model.objects.update(**{name: F(name) - timedelta(days=days) for name in names})

    two.manager.store.run(shift)
    two.manager.retention.prune()


def tables_with(two, fsid):
    store = two.manager.store
    return {model for model in TIMES if store.run(model.objects.filter(fsid=fsid).exists)}


def test_a_cluster_that_returns_has_its_incidents_past_states_and_health_history(two):
    number = have_trouble(two)
    troubled = quote(now().isoformat())
    evidence = get(two.admin, f"{CLUSTER}/incident/{number}/evidence")
    two.do("DELETE", CLUSTER)
    two.ours.set_osds_running([0], True)
    bring_back(two)

    assert get(two.admin, f"{CLUSTER}/incident/{number}")["closed_by"] == "Calamari"
    assert get(two.admin, f"{CLUSTER}/incident/{number}/evidence")[: len(evidence)] == evidence
    assert not get(two.admin, f"{CLUSTER}/osd?at={troubled}")[0]["up"]
    ends = {it["code"]: it["to"] for it in get(two.admin, f"{CLUSTER}/health_history")["results"]}
    assert ends["OSD_DOWN"] <= ends[NO_CONTACT]


def test_the_history_of_a_cluster_that_stays_away_expires(two):
    have_trouble(two)
    let_pass(two, 40)  # its last state is old, but has held until now
    two.do("DELETE", CLUSTER)
    let_pass(two, 29)
    assert tables_with(two, OURS) == {*TIMES}
    let_pass(two, 400)
    assert tables_with(two, OURS) == set()
    assert PastStateRecord in tables_with(two, THEIRS)


@pytest.mark.refuses("cluster delete")
def test_a_running_cluster_is_not_removed_in_the_middle_of_a_request(two, monkeypatch):
    monkeypatch.setattr(two.manager.gateway, "publish", lambda *_, **__: None)
    request = two.do("PATCH", f"{CLUSTER}/osd_config", {"noscrub": True})["request_id"]
    refusal = call(two.admin, "DELETE", CLUSTER)
    assert refusal.status_code == 409
    assert [it["accept"] for it in refusal.json()["risks"]] == [[f"cluster_alive:{request}"]]
    assert get(two.admin, f"request/{request}")["state"] == "submitted"
    assert get(two.admin, CLUSTER)["id"] == OURS
    two.do("DELETE", CLUSTER, {"accept_risks": ["cluster_alive"]})
    assert get(two.admin, f"request/{request}")["phase"] == "cancelled"
