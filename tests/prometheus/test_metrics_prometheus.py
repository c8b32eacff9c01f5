"""`/metrics/prometheus`: its format, who may read it, and that it waits for no cluster."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.test import Client

from calamari_rest import remote
from calamari_rest.metrics.computed import computed
from calamari_rest.metrics.objects import Objects
from calamari_rest.metrics.web_counters import WebCounters
from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from cthulhu.metrics.exposition import Exposition
from tests.fixtures.prometheus_text import Samples, parse
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.in_process import client_of, make_user
from tests.fixtures.web.metrics_world import RPC, STEP, C, script, write

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = "/metrics/prometheus"
CLUSTER = {"cluster": FSID}


@pytest.fixture
def store(settings: Any, cthulhu: FakeCthulhu, tmp_path: Path) -> Path:
    settings.CALAMARI_METRICS_INTERVAL = STEP
    computed.clear()
    Objects.forget()
    script(cthulhu)
    return tmp_path


@pytest.fixture
def token(db: None) -> str:
    user = make_user("prometheus", Role.READONLY)
    return ApiToken.issue(user, "scrape", read_only=True)[1]


def scrape(token: str) -> Samples:
    reply = Client().get(URL, headers={"Authorization": f"Bearer {token}"})
    assert reply.status_code == 200
    assert reply["Content-Type"] == "text/plain; version=0.0.4; charset=utf-8"
    return parse(reply.content.decode())


def test_it_shows_what_cthulhu_holds_and_what_the_store_has(store: Path, token: str) -> None:
    write(store, f"{C}.df.total_bytes", [4_000_000_000_000])
    write(store, f"{C}.pool.2.objects", [7])
    write(store, "calamari.cthulhu.rss_bytes", [123456])
    write(store, "calamari.cthulhu.rpc.osd.mean_ms", [1.25])
    found = scrape(token)
    assert found.value("calamari_cthulhu_up") == 1
    assert found.value("calamari_cthulhu_stall_recent_seconds") == 0.02
    assert found.value("ceph_health_status", **CLUSTER) == 1
    assert found.value("ceph_state_age_seconds", **CLUSTER) == 1.5
    assert found.value("ceph_osds", **CLUSTER, state="up") == 2
    assert found.value("ceph_osds", **CLUSTER, state="total") == 3
    assert found.value("ceph_pgs", **CLUSTER, state="active+undersized+degraded") == 2
    assert found.value("ceph_space_total_bytes", **CLUSTER) == 4e12
    assert found.value("calamari_cthulhu_resident_bytes") == 123456
    assert found.value("calamari_cthulhu_resource_call_mean_ms", resource="osd") == 1.25
    # The name of the pool needs to be escaped.
    odd = {**CLUSTER, "pool_id": "2", "pool": 'odd"\\name'}
    assert found.value("ceph_pool_objects", **odd) == 7
    assert found.value("ceph_metrics_age_seconds", **CLUSTER) < 2 * STEP


def test_a_scrape_asks_cthulhu_for_nothing_that_waits_for_the_cluster(
    store: Path, token: str, cthulhu: FakeCthulhu
) -> None:
    scrape(token)
    asked = {call.path.rpartition("/")[2] for call in cthulhu.calls}
    assert asked == {"status", "cluster", "osd", "pool", "pg_summary", "prometheus"}


def test_without_cthulhu_and_without_a_store_it_still_tells_of_itself(
    store: Path, token: str, settings: Any
) -> None:
    settings.CALAMARI_RPC_SOCKET = "/nonexistent/cthulhu.sock"
    settings.CALAMARI_WHISPER_PATH = store / "nowhere"
    remote.rpc.cache_clear()
    found = scrape(token)
    assert found.value("calamari_cthulhu_up") == 0
    assert found.value("calamari_metrics_store_up") == 0
    assert found["calamari_web_requests_total"]
    assert "ceph_health_status" not in found


def test_old_points_are_not_shown_as_the_present(store: Path, token: str) -> None:
    from tests.fixtures.web.metrics_world import now

    write(store, f"{C}.df.total_bytes", [5], until=now() - 3600)
    assert "ceph_space_total_bytes" not in scrape(token)


def test_bearer_and_token_are_the_same_and_anything_else_is_403(
    store: Path, token: str, db: None
) -> None:
    def status(header: str | None) -> int:
        headers = {} if header is None else {"Authorization": header}
        return int(Client().get(URL, headers=headers).status_code)

    assert status(f"Bearer {token}") == status(f"Token {token}") == 200
    for wrong in (None, "Bearer", "Bearer x", f"Basic {token}", f"Bearer {token}x", "Token \xff"):
        assert status(wrong) == 403, wrong
    nobody = make_user("nobody", Role.NONE)
    other = ApiToken.issue(nobody, "x")[1]
    assert status(f"Bearer {other}") == 403
    User.objects.filter(username="prometheus").update(is_active=False)
    from calamari_rest.auth_cache import auth_cache

    auth_cache.clear()
    assert status(f"Bearer {token}") == 403
    assert client_of(None).get(URL).json()["code"] == "not_authenticated"


def test_it_is_text_whatever_a_scraper_accepts(store: Path, token: str) -> None:
    for accept in ("application/openmetrics-text; version=1.0.0", "text/html", "*/*"):
        headers = {"Authorization": f"Bearer {token}", "Accept": accept}
        reply = Client().get(URL, headers=headers)
        assert (reply.status_code, reply["Content-Type"][:10]) == (200, "text/plain")


def test_only_reading_is_possible(store: Path, token: str) -> None:
    reply = Client().post(URL, headers={"Authorization": f"Bearer {token}"})
    assert reply.status_code in (403, 405)


def test_labels_and_help_are_escaped_and_read_back(store: Path) -> None:
    shown = Exposition()
    nasty = 'a"b\\c\nd{},= '
    shown.gauge("x", "with \\ and\nlines", 1.5, {"name": nasty})
    shown.gauge("y", "without samples", None)
    assert "\n".join(shown.text().splitlines()[:1]) == r"# HELP x with \\ and\nlines"
    assert parse(shown.text()) == {"x": [({"name": nasty}, 1.5)]}


def test_requests_of_all_workers_are_added_up() -> None:
    counters = WebCounters()
    counters.share()
    for worker in (1, 2):
        counters.take_slot(worker)
        counters.count("GET", 200, 0.003)
        counters.count("PROPFIND", 503, 20)
    requests = counters.requests()
    assert (requests["GET", "2xx"], requests["other", "5xx"]) == (2, 2)
    counts, seconds = counters.durations()
    assert (counts[0], counts[-2], counts[-1]) == (2, 2, 4)
    assert seconds == pytest.approx(40.006)


def test_without_a_manager_the_pgs_are_unknown(store: Path, token: str, cthulhu: FakeCthulhu):
    assert scrape(token).value("ceph_pgs_stale", **CLUSTER) == 0
    row = {"id": FSID, "name": "ceph", "age": 1, "stale": False, "health": "HEALTH_WARN"}
    cthulhu.script("GET", "/v1/cluster", [row | {"pg_summary_stale": True}])
    found = scrape(token)
    assert found.value("ceph_pgs_stale", **CLUSTER) == 1
    assert found.value("ceph_pgs", **CLUSTER, state="unknown") > 2
    assert b"active+" not in Client().get(URL, headers={"Authorization": f"Bearer {token}"}).content


def family(name: str, lines: str, scope: str = "metrics") -> dict[str, str]:
    return {"name": name, "kind": "gauge", "help": "Some", "lines": lines, "scope": scope}


def test_a_cluster_out_of_contact_has_no_health(store: Path, token: str, cthulhu: FakeCthulhu):
    row = {"id": FSID, "name": "ceph", "age": 900, "stale": True, "health": "HEALTH_OK"}
    cthulhu.script("GET", "/v1/cluster", [row])
    found = scrape(token)
    assert found.value("ceph_state_stale", **CLUSTER) == 1
    assert "ceph_health_status" not in found


def test_a_pools_objects_are_told_once(store: Path, token: str, cthulhu: FakeCthulhu) -> None:
    write(store, f"{C}.pool.1.objects", [7])
    line = f'ceph_pool_objects{{cluster="{FSID}",pool_id="1",pool="rbd"}} 8\n'
    cthulhu.script("GET", f"{RPC}/prometheus", [family("ceph_pool_objects", line)])
    assert scrape(token).value("ceph_pool_objects", **CLUSTER, pool_id="1", pool="rbd") == 8
