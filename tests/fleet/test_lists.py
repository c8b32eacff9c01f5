"""The lists over all clusters: their order, their labels, and what a limited role gets of them."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest

from calamari_api.catalogue import declarations
from calamari_api.clusters import LABEL
from calamari_api.resources.search import SEARCHED
from cthulhu.base.hooks import Hooks
from cthulhu.cluster.monitor import ClusterMonitor
from cthulhu.fleet.labels import Labels
from cthulhu.wire import HIDDEN_SCOPES
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.two_clusters import MARK, OURS, THEIRS, call, get

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("web_in_process"),
]

LISTS = [name for name, resource in declarations().items() if LABEL in resource.query]


@pytest.fixture
def troubled(two):
    """Each cluster has a row in every list."""
    two.fill()
    for fsid, site in ((OURS, "berlin"), (THEIRS, MARK)):
        two.do("PATCH", f"cluster/{fsid}/pool/2", {"min_size": 1, "accept_risks": ["finding"]})
        wait_for(lambda fsid=fsid: not two.manager.requests.under_way(fsid))
        two.do("POST", f"cluster/{fsid}/flag", {"flag": "noscrub", "expires_in": 3600})
        two.open_incident(fsid)
        get(two.admin, f"cluster/{fsid}/finding")
        two.do("PATCH", f"cluster/{fsid}", {"labels": {"site": site, "env": "prod"}})
    return two


def clusters_in(client, path):
    text = str(get(client, f"{path}&text=pool&page_size=500"))
    return OURS in text, THEIRS in text or MARK in text


def test_every_list_is_narrowed_by_labels_and_by_the_role(troubled, member):
    assert len(LISTS) == 11
    for name in LISTS:
        for client, label, expected in (
            (troubled.admin, "", (True, True)),
            (troubled.admin, "label=env=prod", (True, True)),
            (troubled.admin, "label=env=prod,site=berlin", (True, False)),
            (troubled.admin, "label=site=paris", (False, False)),
            (member, "", (True, False)),
            (member, "label=env=prod", (True, False)),
            (member, f"label=site={MARK}", (False, False)),
        ):
            assert clusters_in(client, f"{name}?{label}") == expected, (name, label)
        assert call(troubled.admin, "GET", f"{name}?label=site").status_code == 400
    assert get(member, f"search?text={MARK}&prefer={THEIRS}")["count"] == 0


def test_the_same_finding_is_one_row_and_reads_as_a_sentence(troubled):
    (row,) = get(troubled.admin, "fleet_finding?id=min_size_too_low")
    assert row["clusters"] == ["own-spec", "zebra-spec"]
    (ours,) = get(troubled.admin, "fleet?name=own-spec")
    assert ours["verdict"]["state"] == "error"
    assert "The pool own-pool accepts writes without redundancy" in str(ours["attention"])


def test_the_verdict_is_the_first_concern_and_an_accepted_finding_is_folded(troubled, member):
    (row,) = get(member, "fleet?cluster=own-spec")
    assert row["verdict"] == {"state": "error", "reason": row["concerns"][0]["title"]}
    (risk,) = (it for it in row["concerns"] if "min_size_too_low" in it["id"])
    until = (datetime.now(UTC) + timedelta(days=1)).isoformat()
    troubled.do("POST", f"cluster/{risk['id']}/accept", {"reason": "a lab", "until": until})
    (row,) = get(member, f"fleet?cluster={OURS}")
    assert risk | {"folded": "accepted"} in row["concerns"]
    assert row["verdict"]["reason"] != risk["title"]
    assert get(member, f"fleet?cluster={THEIRS}") == []


def test_what_a_role_may_not_read_is_in_no_sentence_and_no_hit(troubled):
    assert all(declarations()[name].scope is scope for name, scope in SEARCHED.items())
    manager, query = troubled.manager, {"text": ["pool"]}
    for name in ("fleet", "fleet_finding", "search"):
        listed = manager.resources[name].list
        assert "own-pool" in str(listed(manager, None, query))
        assert "own-pool" not in str(
            listed(manager, None, query | {HIDDEN_SCOPES: ["pool", "pg", "rbd", "task"]})
        )


def test_an_incident_comes_first_and_nothing_of_a_lost_cluster_is_green(two, monkeypatch):
    two.open_incident(THEIRS)
    assert [row["id"] for row in get(two.admin, "fleet")] == [THEIRS, OURS]
    monkeypatch.setattr(ClusterMonitor, "stale", property(lambda cluster: cluster.fsid == OURS))
    (lost,) = get(two.admin, f"fleet?id={OURS}")
    assert (lost["verdict"]["state"], lost["host_verdict"]["state"]) == ("unknown", "unknown")
    assert (lost["attention"][0]["topic"], lost["raw_bytes"]) == ("contact", None)
    assert OURS in [gap["fsid"] for gap in get(two.admin, "search?text=x")["gaps"]]


def test_labels_are_merged_checked_and_stored(two, member):
    path = f"cluster/{OURS}"
    two.do("PATCH", path, {"labels": {"site": "berlin", "env": "lab"}})
    wanted = {"site": "berlin", "team": "a"}
    assert two.do("PATCH", path, {"labels": {"env": None, "team": "a"}})["labels"] == wanted
    for bad in ({"a b": "c"}, {"a": "b,c"}, {"a": ""}, {f"n{number}": "v" for number in range(31)}):
        assert call(two.admin, "PATCH", path, {"labels": bad}).status_code == 400, bad
    assert call(member, "PATCH", path, {"labels": {"site": None}}).status_code == 403
    restarted, hooks = Labels(two.manager.store), Hooks()
    restarted.register(hooks)
    hooks.on_restore()
    assert restarted.of(OURS) == wanted
