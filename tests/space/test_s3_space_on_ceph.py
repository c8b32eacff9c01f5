"""The gateway's rows of the breakdown, the ways to free them, and buckets in a full cluster."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest

from calamari_agent import ceph_conf, mon_client
from calamari_agent.s3 import bucket_amounts
from calamari_agent.s3.admin import Admin
from calamari_agent.settings import Settings
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out
from tests.fixtures.connected import Bare, connected
from tests.fixtures.s3 import refusal
from tests.fixtures.stack import Calamari

from .buckets import Bucket, remove_all
from .lab import MIB, S3_DATA, S3_EC, S3_INDEX, Lab, space_cluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(900)]

ODD_KEY = "a b+c%41/é//"


@pytest.fixture(scope="module")
def cluster(new_path: NewPath) -> Iterator[Lab]:
    with space_cluster(new_path("s3")) as lab:
        yield lab


@pytest.fixture
def lab(cluster: Lab) -> Iterator[Lab]:
    yield cluster
    remove_all(cluster)


@pytest.fixture
def calamari(bare: Bare, lab: Lab) -> Iterator[Calamari]:
    with connected(bare, lab.ceph) as stack:
        yield stack


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    if refusal(reply)[1] == "no_reply":  # a busy machine
        reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply.text
    return reply.json()


def post(calamari: Calamari, path: str, **body: Any) -> Any:
    return calamari.admin.post(calamari.cluster_path(path), body)


def send(calamari: Calamari, fix: dict[str, Any], **more: Any) -> None:
    call = getattr(calamari.admin, fix["method"].lower())
    carried_out(calamari, call(calamari.cluster_path(fix["path"]), fix["body"] | more))


def rows_once(calamari: Calamari, lab: Lab, pool: str, **expected: tuple[int, str]) -> Any:
    """Wait until the pool has just these rows, each with its MiB and accuracy, and return them."""
    path, deadline = f"pool/{lab.settled()[pool]['id']}/contents", time.monotonic() + 90
    while True:
        rows = {row["kind"]: row for row in get(calamari, path)["breakdown"]}
        found = {kind: (round(it["bytes"] / MIB), it["accuracy"]) for kind, it in rows.items()}
        if found.get("unexplained", (0,))[0] == 0:
            found.pop("unexplained", None)
        if found == expected or time.monotonic() > deadline:
            assert found == expected, str([row["message"] for row in rows.values()])
            return rows
        time.sleep(1)


def measure(calamari: Calamari, lab: Lab, pool: str) -> None:
    path = f"measurement/{lab.settled()[pool]['id']}"
    assert post(calamari, "measurement", pool=pool, seconds=120).status_code < 300
    calamari.wait_for(lambda: get(calamari, path)["state"] != "running", 130)
    assert get(calamari, path)["state"] == "complete", get(calamari, path)["message"]


def release_of(lab: Lab) -> int:
    return int(lab.run("mon dump")["min_mon_release"])


def largest(row: dict[str, Any]) -> list[tuple[str, str, int | None]]:
    return [(it["id"], it["owner"], it["bytes"] and it["bytes"] // MIB) for it in row["largest"]]


@contextmanager
def full(calamari: Calamari, lab: Lab) -> Iterator[Callable[[], None]]:
    """It gives a function that ends the state early."""

    def set_ratios(**ratios: float) -> None:
        for name, ratio in ratios.items():
            lab.run(f"osd set-{name}-ratio", ratio=ratio)

    def full_pools() -> list[bool]:
        return ["full" in it["flags_names"].split(",") for it in lab.run("osd dump")["pools"]]

    def end() -> None:
        set_ratios(full=0.95, backfillfull=0.9, nearfull=0.85)
        lab.until(lambda: not any(full_pools()), "no pool is full")

    set_ratios(nearfull=0.001, backfillfull=0.002, full=0.003)
    try:
        lab.until(lambda: all(full_pools()), "all pools are full")
        calamari.wait_for(lambda: "POOL_FULL" in str(get(calamari, "sync_object/health")), 60)
        yield end
    finally:
        end()


def plant(lab: Lab, placement: str) -> None:
    """Write 46 MiB of live data, 36 of garbage, 25 of uploads and 24 of old versions."""
    live, versioned = Bucket(lab, "live", "ann", placement), Bucket(lab, "kept", "bob", placement)
    versioned.is_versioned = True
    live.create().put("stays", 40 * MIB)
    live.put("goes", 40 * MIB)
    live.delete("goes")
    live.upload(ODD_KEY, 3)
    live.upload("plain", 2)
    versioned.create()
    for key in (*[ODD_KEY + "\x01"] * 3, "deleted", "deleted"):
        versioned.put(key, 6 * MIB)
    versioned.delete("deleted")


def test_a_full_cluster_says_at_once_why_the_first_list_of_buckets_fails(
    calamari: Calamari, lab: Lab
) -> None:
    if "calamari-agent" in lab.gateway.admin("user", "list"):
        lab.gateway.admin("user", "rm", "--uid=calamari-agent")
    with full(calamari, lab):
        reply = calamari.admin.get(calamari.cluster_path("bucket"))
        assert refusal(reply) == (503, "s3_unavailable", None)
        assert "The cluster is full" in reply.json()["detail"]
        assert "raise the full ratio" in reply.json()["detail"]
    calamari.wait_for(
        lambda: calamari.admin.get(calamari.cluster_path("bucket")).status_code == 200
    )


@pytest.mark.parametrize(
    ("placement", "pool"), [("default-placement", S3_DATA), ("erasure", S3_EC)]
)
def test_each_row_is_exact_after_a_measurement_and_is_freed_by_its_way(
    calamari: Calamari, lab: Lab, placement: str, pool: str
) -> None:
    plant(lab, placement)
    get(calamari, "bucket")
    unknown = 0, "at_least"
    garbage = 36, "exact"
    rows = rows_once(
        calamari,
        lab,
        pool,
        s3=(95, "at_most"),
        garbage=garbage,
        uploads=unknown,
        old_versions=unknown,
    )
    due_in = datetime.fromisoformat(rows["garbage"]["due_at"]).timestamp() - time.time()
    assert 6600 < due_in < 7200
    assert rows["uploads"]["message"].startswith("2 uploads are unfinished")
    assert largest(rows["garbage"]) == [("live", "ann", 36)]
    index = get(calamari, f"pool/{lab.df()[S3_INDEX]['id']}/contents")
    expected = [("s3", "exact")] if index["stored_bytes"] else []  # Ceph 18 counts no new omap
    assert [(it["kind"], it["accuracy"]) for it in index["breakdown"]] == expected

    rule = {"ID": "logs", "Status": "Enabled", "Filter": {"Prefix": "logs/"}}
    rule["Expiration"] = {"Days": 30}
    lab.s3["bob"].put_bucket_lifecycle_configuration(
        Bucket="kept", LifecycleConfiguration={"Rules": [rule]}
    )
    measure(calamari, lab, pool)
    live, old = (46, "exact"), (24, "exact")
    rows = rows_once(
        calamari, lab, pool, s3=live, garbage=garbage, uploads=(25, "exact"), old_versions=old
    )
    assert largest(rows["s3"]) == [("live", "ann", 40), ("kept", "bob", 6)]
    assert largest(rows["old_versions"]) == [("kept", "bob", 24)]
    assert "--older-than 0" in rows["uploads"]["largest"][0]["message"]

    carried_out(calamari, post(calamari, "garbage_collection"))
    sparing = carried_out(calamari, post(calamari, "bucket/live/command/abort_uploads"))
    assert "0 aborted, 2 kept" in sparing["status"]
    assert lab.settled()[pool]["stored"] // MIB == 131, "nothing was due or old enough"
    send(calamari, rows["garbage"]["fix"])
    assert lab.settled()[pool]["stored"] // MIB == 95

    carried_out(calamari, post(calamari, "bucket/live/command/abort_uploads", older_than=0))
    assert post(calamari, "bucket/live/command/abort_uploads").status_code == 304
    rows = rows_once(calamari, lab, pool, s3=live, garbage=(25, "exact"), old_versions=old)

    send(calamari, rows["old_versions"]["fix"], accept_risks=["data_lost"])
    assert rule in get(calamari, "bucket/kept")["lifecycle"]["Rules"]
    time.sleep(2)
    lab.gateway.admin("lc", "process", "--bucket=kept", "--rgw-lc-debug-interval=1")
    send(calamari, rows["garbage"]["fix"])
    assert get(calamari, "bucket/kept")["old_version_bytes"] == 0
    rows_once(calamari, lab, pool, s3=live)


def test_storage_classes_are_measured_and_shared_or_compressed_data_is_not_counted_twice(
    calamari: Calamari, lab: Lab
) -> None:
    warm = Bucket(lab, "mixed", is_versioned=True).create()
    cold = Bucket(lab, "mixed", storage_class="COLD")
    for bucket, key, size in ((warm, "a", 8), (warm, "a", 5), (cold, "b", 12), (cold, "b", 7)):
        bucket.put(key, size * MIB)
    cold.upload("c", 2)
    get(calamari, "bucket")
    measure(calamari, lab, S3_EC)
    if release_of(lab) < 18:
        rows = get(calamari, f"pool/{lab.df()[S3_DATA]['id']}/contents")["breakdown"]
        assert all(row["accuracy"] == "estimate" for row in rows if row["kind"] == "uploads")
        pytest.xfail("The gateway lists each upload with the storage class STANDARD")
    rows_once(
        calamari, lab, S3_EC, s3=(7, "exact"), old_versions=(12, "exact"), uploads=(10, "exact")
    )
    rows_once(calamari, lab, S3_DATA, s3=(5, "exact"), old_versions=(8, "exact"))

    zipped = Bucket(lab, "zipped", placement="zipped", is_compressible=True).create()
    zipped.put("a", 40 * MIB)
    copies = Bucket(lab, "copies").create()
    copies.put("first", 20 * MIB)
    copies.s3.copy_object(Bucket="copies", Key="second", CopySource="copies/first")
    copies.delete("first")
    measure(calamari, lab, S3_DATA)
    live = round(lab.settled()[S3_DATA]["stored"] / MIB) - 8
    assert live < 5 + 20 + 15
    rows_once(calamari, lab, S3_DATA, s3=(live, "exact"), old_versions=(8, "exact"))


def test_a_small_bucket_names_its_uploads_and_old_versions_when_it_is_read(
    calamari: Calamari, lab: Lab
) -> None:
    plant(lab, "default-placement")
    shown = [get(calamari, f"bucket/{name}") for name in ("live", "kept")]
    amounts = [(it["uploads"], it["upload_bytes"], it["old_version_bytes"]) for it in shown]
    assert amounts == [(2, 25 * MIB, 0), (0, 0, 24 * MIB)]
    change = {"method": "POST", "path": calamari.cluster_path("garbage_collection")}
    change["body"] = {"include_all": True}
    preview = calamari.admin.post("preview/commands", {"changes": [change]}).json()
    assert "gc process --include-all" in preview["commands"][0]


def test_a_read_only_key_gets_the_pool_as_a_bound_and_the_number_of_uploads(
    bare: Bare, lab: Lab
) -> None:
    plant(lab, "default-placement")
    with connected(bare, lab.ceph, "read_only") as calamari:
        rows = rows_once(calamari, lab, S3_DATA, s3=(131, "at_most"), uploads=(0, "at_least"))
    assert "allow rwx tag rgw" in rows["s3"]["message"]
    assert rows["uploads"]["message"].startswith("2 uploads are unfinished")


def test_buckets_are_listed_and_deleted_in_a_full_cluster_after_the_key_was_lost(
    bare: Bare, calamari: Calamari, lab: Lab
) -> None:
    plant(lab, "default-placement")
    get(calamari, "bucket")
    with full(calamari, lab) as end_fullness:
        # As after a restart, which empties the run directory
        (kept,) = Path(bare.server.directory).rglob("s3-*.json")
        for path in (kept, *kept.parent.glob("zone-*.json")):
            path.unlink()
        bare.restart("cthulhu")
        bare.server.wait_for_cluster(lab.ceph.fsid)
        assert [row["id"] for row in get(calamari, "bucket")] == ["kept", "live"]
        assert kept.stat().st_mode & 0o777 == 0o600

        measure(calamari, lab, S3_DATA)
        sizes = {"s3": 46, "garbage": 36, "uploads": 25, "old_versions": 24}
        rows = rows_once(calamari, lab, S3_DATA, **{it: (sizes[it], "exact") for it in sizes})
        assert rows["garbage"]["fix"] is rows["old_versions"]["fix"] is None
        assert refusal(post(calamari, "garbage_collection")) == (409, "cluster_full", None)
        aborted = post(calamari, "bucket/live/command/abort_uploads", older_than=0)
        if release_of(lab) < 19:
            assert refusal(aborted) == (409, "cluster_full", None)
            assert aborted.json()["detail"] in rows["uploads"]["step"]
            confirm = get(calamari, "bucket/kept/deletion")["confirm"]
            path, body = calamari.cluster_path("bucket/kept/command/remove"), {"confirm": confirm}
            change = {"method": "POST", "path": path, "body": body}
            preview = calamari.admin.post("preview/commands", {"changes": [change]}).json()
            assert "cannot delete while" in str(preview["warnings"])
            removal = calamari.admin.post(path, body)
            time.sleep(5)
            end_fullness()
            carried_out(calamari, removal, 120)
            return
        carried_out(calamari, aborted)
        assert lab.settled()[S3_DATA]["stored"] // MIB == 131 - 25
        for name in ("kept", "live"):
            confirm = get(calamari, f"bucket/{name}/deletion")["confirm"]
            carried_out(calamari, post(calamari, f"bucket/{name}/command/remove", confirm=confirm))
        calamari.wait_for(lambda: get(calamari, "bucket") == [], 60, why="an empty list")
        assert lab.settled()[S3_DATA]["stored"] // MIB == 36, "only the earlier garbage is left"


def test_listings_are_continued_behind_any_key(
    lab: Lab, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    plant(lab, "default-placement")
    monkeypatch.setattr(bucket_amounts, "PAGE", 1)
    monkeypatch.setattr(bucket_amounts, "MEASURE_FOR", 0)
    settings = Settings((str(lab.ceph.conf),), client_name="client.admin", state_dir=tmp_path)
    totals = Counter[str]()
    with mon_client.connect(settings, ceph_conf.resolve(settings, "ceph")) as client:
        admin = Admin(client)
        for name in ("live", "kept"):
            wanted = [{"bucket": name, "listings": ["uploads", "versions"]}]
            job: dict[str, Any] = {"buckets": wanted, "idle_before": 0, "after": []}
            while job["after"] is not None:
                reply = bucket_amounts.measure(admin, job)
                job["after"] = reply["after"]
                for kind in ("uploads", "versions", "current"):
                    totals[kind] += reply["buckets"][0][kind].total() // MIB
    assert totals == {"uploads": 25, "versions": 24, "current": 46}


def test_the_advice_for_a_large_index_names_the_bucket_and_ends_the_warning(
    calamari: Calamari, lab: Lab
) -> None:
    def advice() -> str:
        checks = {row["id"]: row["advice"] for row in get(calamari, "health_check")}
        return str(checks.get("LARGE_OMAP_OBJECTS", ""))

    many = Bucket(lab, "many").create()
    lab.gateway.admin(
        "bucket", "reshard", "--bucket=many", "--num-shards=2", "--yes-i-really-mean-it"
    )
    for number in range(100):
        many.put(f"key{number}", 1)
    threshold = {"who": "osd", "name": "osd_deep_scrub_large_omap_object_key_threshold"}
    lab.run("config set", **threshold, value="35")
    try:
        lab.ceph.ceph("osd", "pool", "deep-scrub", S3_INDEX)
        calamari.wait_for(lambda: "--bucket=many" in advice(), 120, why="the name of the bucket")
        lab.gateway.admin(*advice().split("`")[1].split()[1:])
        lab.ceph.ceph("osd", "pool", "deep-scrub", S3_INDEX)
        calamari.wait_for(lambda: not advice(), 120, why="the end of the warning")
    finally:
        lab.run("config rm", **threshold)
