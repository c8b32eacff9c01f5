"""A cache tier is set up, used and removed through REST; what it held is in the base pool then."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator

import pytest

from tests.fixtures.changes import (
    accepted,
    carried_out,
    ceph_pools,
    create_pool,
    wait_until_it_knows_enough,
)
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(300)]


@pytest.fixture
def cache_name(calamari: Calamari, pool_name: str) -> Iterator[str]:
    """A second free name; whatever is left of the tier is taken apart before the pools go."""
    name = f"{pool_name}-cache"
    wait_until_it_knows_enough(calamari)
    yield name
    with calamari.cluster.commands() as command:
        pools = ceph_pools(calamari)
        if name in pools:
            if pools[name]["tier_of"] >= 0:
                command("osd tier cache-mode", pool=name, mode="proxy")
                command("osd tier remove-overlay", pool=pool_name)
                command("osd tier remove", pool=pool_name, tierpool=name)
            command("osd pool delete", pool=name, pool2=name, yes_i_really_really_mean_it=True)
    calamari.cluster.wait_for_health()


def rados(calamari: Calamari, *words: str, given: bytes = b"") -> str:
    """A client of the cluster."""
    conf = calamari.cluster.hosts[0].conf
    admin = ["--conf", str(conf), "--keyring", str(calamari.cluster.directory / "keyring")]
    done = subprocess.run(
        ["rados", *admin, *words], input=given, capture_output=True, timeout=60, check=True
    )
    return done.stdout.decode()


def test_a_cache_tier_is_set_up_and_removed_without_losing_an_object(
    calamari: Calamari, pool_name: str, cache_name: str
) -> None:
    base = create_pool(calamari, pool_name, applications=["rgw"])
    cache = create_pool(calamari, cache_name, applications=["rgw"])
    tiers = calamari.cluster_path("cache_tier")
    body = {"pool": pool_name, "cache_pool": cache_name, "target_max_objects": 1000}
    carried_out(calamari, calamari.admin.post(tiers, body))
    told = ceph_pools(calamari)
    assert told[pool_name]["tiers"] == [cache["id"]]
    assert told[pool_name]["read_tier"] == told[pool_name]["write_tier"] == cache["id"]
    assert told[cache_name]["tier_of"] == base["id"]
    assert told[cache_name]["cache_mode"] == "writeback"
    assert told[cache_name]["hit_set_params"]["type"] == "bloom"
    assert told[cache_name]["target_max_objects"] == 1000
    path = f"{tiers}/{cache['id']}"
    shown = calamari.admin.get(path).json()
    assert (shown["pool"], shown["cache_pool"], shown["mode"]) == (
        pool_name,
        cache_name,
        "writeback",
    )
    assert shown["overlay"] is True
    assert calamari.admin.post(tiers, body).status_code == 409
    for pool in (base, cache):
        reply = calamari.admin.delete(calamari.cluster_path(f"pool/{pool['id']}"))
        assert reply.status_code == 409, reply

    rados(calamari, "-p", pool_name, "put", "letter", "-", given=b"dear reader")
    assert rados(calamari, "-p", cache_name, "ls") == "letter\n"  # it lies in the cache only

    assert calamari.admin.patch(path, {"mode": "none"}).status_code == 409
    carried_out(calamari, calamari.admin.patch(path, {"mode": "readproxy"}))
    assert ceph_pools(calamari)[cache_name]["cache_mode"] == "readproxy"
    assert calamari.admin.patch(path, {"mode": "readproxy"}).status_code == 304

    carried_out(calamari, calamari.admin.delete(path), 120)
    told = ceph_pools(calamari)
    assert (told[pool_name]["tiers"], told[pool_name]["read_tier"]) == ([], -1)
    assert told[cache_name]["tier_of"] == -1
    assert rados(calamari, "-p", pool_name, "get", "letter", "-") == "dear reader"
    assert rados(calamari, "-p", cache_name, "ls") == ""
    assert calamari.admin.get(path).status_code == 404


def test_pools_that_are_unknown_or_unfit_are_refused(
    calamari: Calamari, pool_name: str, cache_name: str
) -> None:
    create_pool(calamari, pool_name)
    tiers = calamari.cluster_path("cache_tier")
    for body, field in (
        ({"pool": pool_name, "cache_pool": "nowhere"}, "cache_pool"),
        ({"pool": "nowhere", "cache_pool": pool_name}, "pool"),
        ({"pool": pool_name, "cache_pool": pool_name}, "cache_pool"),
        ({"pool": pool_name, "cache_pool": "data", "mode": "forward"}, "mode"),
        ({"pool": pool_name}, "cache_pool"),
    ):
        reply = calamari.admin.post(tiers, body)
        assert reply.status_code == 400, reply
        assert field in reply.json()["errors"], reply


def test_a_crash_in_the_middle_leaves_no_half_tier(
    calamari: Calamari, pool_name: str, cache_name: str
) -> None:
    create_pool(calamari, pool_name)
    cache = create_pool(calamari, cache_name)
    body = {"pool": pool_name, "cache_pool": cache_name, "mode": "proxy"}
    request_id = accepted(calamari.admin.post(calamari.cluster_path("cache_tier"), body))
    calamari.kill("cthulhu")
    # As if the minion had died after the first of its commands: doing it again does no harm.
    calamari.ceph("osd", "tier", "add", pool_name, cache_name)
    calamari.start("cthulhu")
    row = calamari.wait_for_request(request_id, 120)
    assert (row["phase"], row["error"]) == ("complete", False), row
    told = ceph_pools(calamari)
    assert told[cache_name]["cache_mode"] == "proxy"
    assert told[pool_name]["read_tier"] == cache["id"]
    path = calamari.cluster_path(f"cache_tier/{cache['id']}")
    wait_until_it_knows_enough(calamari)
    carried_out(calamari, calamari.admin.delete(path), 120)
    assert ceph_pools(calamari)[pool_name]["tiers"] == []
