"""The same server on PostgreSQL, by one setting."""

from __future__ import annotations

import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import WEB_OFFSET, NewPath
from tests.fixtures.changes import (
    accepted,
    carried_out,
    ceph_pools,
    create_pool,
    pool_named,
    wait_until_it_knows_enough,
)
from tests.fixtures.private_postgres import PrivatePostgres
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(240)]


@pytest.fixture(scope="module")
def postgres(port_band: int) -> Iterator[PrivatePostgres]:
    server = PrivatePostgres(port_band + WEB_OFFSET + 30)
    try:
        server.start()
        server.create_database()
        yield server
    finally:
        server.destroy()


@pytest.fixture(scope="module")
def on_postgres(
    postgres: PrivatePostgres,
    ceph: CephCluster,
    salt_cluster: SaltCluster,
    new_path: NewPath,
    port_band: int,
) -> Iterator[Calamari]:
    """A second Calamari server for the session's cluster and Salt."""
    server = CalamariServer(
        new_path("srv-pg"),
        port_band + WEB_OFFSET + 20,
        salt_cluster.master_config,
        {
            "database": {"url": postgres.url},
            "cthulhu": {"cluster_contact_threshold": "15"},
            "calamari_web": {"workers": "1"},
        },
    )
    try:
        server.configure()
        server.initialize()
        server.start()
        server.wait_for_cluster(ceph.fsid)
        calamari = Calamari(server, ceph, salt_cluster)
        wait_until_it_knows_enough(calamari)
        yield calamari
    finally:
        server.stop()


def test_requests_and_maps_are_kept_in_postgresql(
    on_postgres: Calamari, postgres: PrivatePostgres, pool_name: str
) -> None:
    pool = create_pool(on_postgres, pool_name, quota_max_objects=3)
    assert ceph_pools(on_postgres)[pool_name]["quota_max_objects"] == 3
    rows = postgres.query("SELECT state, headline FROM cthulhu_user_request").splitlines()
    assert f"complete|Creating pool '{pool_name}'" in rows
    assert not (on_postgres.server.directory / "state/calamari.db").exists()
    # Slots of time are counted by each database in its own words.
    path = on_postgres.cluster_path("event_count?message__contains=pool&width=3600")
    counted = on_postgres.wait_for(lambda: on_postgres.admin.get(path).json()["slots"])
    assert counted[-1]["severities"]["INFO"] == counted[-1]["total"] >= 1
    until = datetime.fromisoformat(counted[-1]["until"])
    assert timedelta(0) < until - datetime.now(UTC) <= timedelta(hours=1)

    def stored() -> bool:
        return "osd_map" in postgres.query("SELECT DISTINCT sync_type FROM cthulhu_sync_object")

    on_postgres.wait_for(stored, 30)
    path = on_postgres.cluster_path(f"pool/{pool['id']}")
    carried_out(on_postgres, on_postgres.admin.delete(path))
    assert pool_named(on_postgres, pool_name) is None
    page = on_postgres.admin.get("request?page=1&page_size=1").json()
    assert page["results"][0]["headline"] == f"Deleting pool '{pool_name}'"
    assert page["count"] >= 2
    assert on_postgres.admin.get("event?severity=INFO").json()


def test_a_request_survives_a_kill_of_cthulhu_on_postgresql(
    on_postgres: Calamari, pool_name: str
) -> None:
    wait_until_it_knows_enough(on_postgres)
    body = {"name": pool_name, "pg_num": 4}
    request_id = accepted(on_postgres.admin.post(on_postgres.cluster_path("pool"), body))
    on_postgres.kill("cthulhu")
    on_postgres.start("cthulhu")
    assert on_postgres.wait_for_request(request_id, 30)["phase"] == "complete"
    assert list(ceph_pools(on_postgres)).count(pool_name) == 1


def test_a_key_is_unique_on_postgresql(on_postgres: Calamari) -> None:
    wait_until_it_knows_enough(on_postgres)
    scrub = on_postgres.cluster_path("osd/1/command/scrub")
    key = {"Idempotency-Key": str(uuid4())}
    first = accepted(on_postgres.admin.post(scrub, headers=key))
    assert accepted(on_postgres.admin.post(scrub, headers=key)) == first
    other = on_postgres.cluster_path("osd/2/command/scrub")
    assert on_postgres.admin.post(other, headers=key).status_code == 409


@pytest.mark.parametrize("path", ["request/%00", "server/%00", "event?page=99999"])
def test_what_postgresql_does_not_take_is_refused_in_words(
    on_postgres: Calamari, path: str
) -> None:
    reply = on_postgres.admin.get(path)
    assert reply.status_code in (400, 404), reply


def test_a_restart_of_postgresql_delays_a_request_and_loses_nothing(
    on_postgres: Calamari, postgres: PrivatePostgres, pool_name: str
) -> None:
    wait_until_it_knows_enough(on_postgres)
    body = {"name": pool_name, "pg_num": 4}
    request_id = accepted(on_postgres.admin.post(on_postgres.cluster_path("pool"), body))
    postgres.stop()
    try:
        on_postgres.ceph("osd", "out", "0")
        time.sleep(3)  # long enough to be seen
        on_postgres.ceph("osd", "in", "0")
        time.sleep(3)
        reply = on_postgres.admin.get("info")
        assert reply.status_code == 200, reply
        reply = on_postgres.admin.get(f"request/{uuid4()}")
        assert reply.status_code in (403, 503), reply
        assert "Traceback" not in reply.text
    finally:
        postgres.start()
    row = on_postgres.wait_for_request(request_id, 60)
    assert (row["phase"], row["error"]) == ("complete", False), row
    assert list(ceph_pools(on_postgres)).count(pool_name) == 1
    told = on_postgres.cluster_path("event?page=1&message__contains=marked")
    on_postgres.wait_for(lambda: on_postgres.admin.get(told).json()["count"] >= 2)
