"""The series under Ceph's names, from a whole cthulhu: who gets which, and when they end."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest
from django.test import Client

from calamari_api.scopes import Permission, Scope
from calamari_sim import commands
from cthulhu.monitoring.prometheus import exporter
from cthulhu.monitoring.prometheus.statistics import OF_OSD, OF_SPACE
from tests.fixtures.prometheus_text import Samples, parse
from tests.fixtures.service.fake_hosts import wait_for
from tests.fixtures.web.in_process import client_of, make_role
from tests.fixtures.web.two_clusters import MARK, OURS, THEIRS, TwoClusters, call

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/metrics/prometheus"
STATISTICS = {
    "mons": {},
    "mgrs": {"x": {"hostname": 'odd"host'}},
    "active_mgr": "x",
    "modules": {},
    "of_manager": {
        "space": dict.fromkeys(OF_SPACE, 5),
        "classes": {},
        "objects": {},
        "pools": {"1": {"name": "rbd", "figures": {"objects": 3, "rd": 4}}},
        "osds": {"id": [0], **{name: [7] for name in OF_OSD}, "apply_latency_ms": [None]},
        "gateways": {},
    },
}


def scrape(client: Client, query: str = "") -> Samples:
    reply = call(client, "GET", URL + query)
    assert reply.status_code == 200, reply.content
    return parse(reply.content.decode())


def clusters_in(found: Samples) -> set[str | None]:
    return {labels.get("cluster") for name in found if "ceph_" in name for labels, _ in found[name]}


OWNERS = "ceph_rbd_image_owner_info"


@pytest.fixture
def statistics() -> Mock:
    return Mock(return_value=STATISTICS)


@pytest.fixture
def scraped(two: TwoClusters, monkeypatch: pytest.MonkeyPatch, statistics: Mock) -> TwoClusters:
    monkeypatch.setitem(commands._COMMANDS, exporter.STATISTICS, statistics)
    monkeypatch.setattr(exporter, "LONGEST_PERIOD", 1000.0)
    assert "ceph_osd_numpg" not in scrape(two.admin), "the first scrape does not wait"
    wait_for(lambda: len(scrape(two.admin).get("ceph_osd_numpg", ())) == 2)
    return two


def test_each_caller_gets_what_its_role_and_its_clusters_allow(
    scraped: TwoClusters, member: Client, statistics: Mock
) -> None:
    whole = scrape(scraped.admin)
    assert clusters_in(whole) == {OURS, THEIRS}
    assert whole.value("ceph_pool_objects", cluster=OURS, pool_id="1", pool="rbd") == 3
    assert "ceph_osd_apply_latency_ms" not in whole
    assert clusters_in(scrape(member)) == clusters_in(scrape(member, f"?cluster={OURS}")) == {OURS}
    assert MARK not in str(scrape(member))
    assert clusters_in(scrape(scraped.admin, f"?cluster={THEIRS}")) == {THEIRS}
    assert call(member, "GET", f"{URL}?cluster={THEIRS}").status_code == 404
    assert call(member, "GET", f"{URL}?cluster=x").status_code == 404

    read: Any = frozenset({Permission.READ})
    narrow = scrape(client_of(make_role("narrow", {Scope.METRICS: read, Scope.POOL: read})))
    assert whole.keys() - narrow.keys() - {OWNERS} == {
        "ceph_health_detail",
        *(f"ceph_{it}_metadata" for it in ("osd", "mon", "mgr")),
    }
    wait_for(lambda: OWNERS in scrape(scraped.admin))  # a scrape does not wait for the images
    assert OWNERS not in scrape(client_of(make_role("plain", {Scope.METRICS: read})))
    assert statistics.call_count == 2, "one query for each cluster, however many scrapes"


def test_each_series_ends_when_its_source_is_stale(
    scraped: TwoClusters, member: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    def left() -> set[str]:
        names = "osd_up", "pg_total", "osd_numpg", "mgr_status", "health_status", "health_detail"
        found = scrape(member)
        return {name for name in names if f"ceph_{name}" in found}

    assert len(every := left()) == 6
    with monkeypatch.context() as patch:
        patch.setattr(scraped.manager.cluster(OURS).view.manager_contact, "lost", True)
        assert every - left() == {"pg_total", "osd_numpg", "health_status"}
    with monkeypatch.context() as patch:
        patch.setattr(exporter, "CURRENT_FOR", 0)
        assert every - left() == {"osd_numpg", "mgr_status"}
    with monkeypatch.context() as patch:
        patch.setattr("cthulhu.cluster.contacts.Contacts.is_stale", lambda *_: True)
        assert left() == set()
    assert left() == every
