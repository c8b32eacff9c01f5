"""Quotas of real subvolumes, buckets and S3 users: their forecast and their alerts."""

from __future__ import annotations

import json
import signal
import sqlite3
import zlib
from collections.abc import Callable
from contextlib import closing
from typing import Any
from urllib.parse import quote

import pytest

from calamari_demo.storage import Gateway
from tests.fixtures import load
from tests.fixtures.ceph import NewPath
from tests.fixtures.changes import carried_out
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import fuse_mount

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(900)]

MIB = 2**20
DAY = 86400
WAIT = 200
SUBVOLUME, BUCKET, USER = "shared/_nogroup/home", "acme/photos", "acme$ann"
IDS = {f"subvolume/{SUBVOLUME}", f"bucket/{BUCKET}", f"s3_user/{USER}"}


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply
    return reply.json()


def quotas_when(calamari: Calamari, holds: Callable[[Any], Any]) -> dict[str, Any]:
    rows: dict[str, Any] = {}

    def all_hold() -> bool:
        rows.update({row["id"]: row for row in get(calamari, "quota")})
        return rows.keys() == IDS and all(map(holds, rows.values()))

    try:
        calamari.wait_for(all_hold, WAIT, 1)
    finally:
        print(rows, get(calamari, "quota_sampling"))
    return rows


def alerts(calamari: Calamari) -> set[tuple[str, str]]:
    rows = get(calamari, "alert?scope__in=subvolume,bucket,s3_user")
    return {(row["object"], row["unit"]) for row in rows}


def add_history(calamari: Calamari) -> None:
    """While cthulhu is down: each was empty two days ago, and has grown steadily to 4 MiB."""
    (database,) = calamari.server.directory.rglob("calamari.db")
    with closing(sqlite3.connect(database)) as connection, connection:
        for key, data in connection.execute(
            "SELECT id, data FROM cthulhu_quota_samples"
        ).fetchall():
            samples = json.loads(zlib.decompress(data))
            for sample in samples.values():
                sample[7] = [
                    [int(sample[0]) - (2 - day) * DAY, day * 2 * MIB, day] for day in (0, 1)
                ]
            data = zlib.compress(json.dumps(samples).encode())
            connection.execute(
                "UPDATE cthulhu_quota_samples SET data = ? WHERE id = ?", (data, key)
            )


def stored(calamari: Calamari) -> int:
    (database,) = calamari.server.directory.rglob("calamari.db")
    with closing(sqlite3.connect(database)) as connection:
        records = connection.execute("SELECT data FROM cthulhu_quota_samples").fetchall()
    return sum(len(json.loads(zlib.decompress(data))) for (data,) in records)


def test_reading_quotas_creates_no_rgw_user(calamari: Calamari, radosgw: Gateway) -> None:
    def is_said() -> bool:
        return "no RGW user" in get(calamari, "quota_sampling?id=bucket")[0]["message"]

    calamari.wait_for(is_said, WAIT, 1)
    assert get(calamari, "quota") == []
    assert json.loads(radosgw.admin("user", "list")) == []


@pytest.mark.usefixtures("quick_timers")
def test_quotas_are_listed_forecast_and_alerted_without_anybody_looking(
    calamari: Calamari, cephfs: str, radosgw: Gateway, new_path: NewPath
) -> None:
    client = load.s3_user(radosgw, USER)
    client.create_bucket(Bucket="photos")
    client.create_bucket(Bucket="unlimited")
    for name in "ab":
        client.put_object(Bucket="photos", Key=name, Body=bytes(2 * MIB))
    radosgw.admin("user", "stats", f"--uid={USER}", "--sync-stats")
    body = {"filesystem": cephfs, "name": "home"}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("subvolume"), body))
    options = ["-c", calamari.cluster.conf, "-r", get(calamari, f"subvolume/{SUBVOLUME}")["path"]]
    with fuse_mount(new_path("mnt"), options) as mount:
        (mount / "file").write_bytes(bytes(4 * MIB))
    calamari.wait_for(lambda: get(calamari, f"subvolume/{SUBVOLUME}")["used_bytes"], WAIT, 1)

    def set_quotas(size: int) -> None:
        for each in IDS:
            path = calamari.cluster_path(quote(each))
            carried_out(calamari, calamari.admin.patch(path, {"quota_bytes": size}))

    set_quotas(int(4.25 * MIB))
    for row in quotas_when(calamari, lambda row: row["used_bytes"] == 4 * MIB).values():
        assert row["fill"] == pytest.approx(4 / 4.25)
        assert (row["forecast"], row["days_until_full"]) == ("not_enough_history", None)
    assert "not enough history" in calamari.server.ctl("usage", "quotas").stdout
    with load.role_client(calamari, "cluster", "cephfs") as reader:
        for path, field in (("quota", "kind"), ("quota_sampling", "id")):
            rows = reader.get(calamari.cluster_path(path)).json()
            assert [row[field] for row in rows] == ["subvolume"]

    calamari.wait_for(lambda: stored(calamari) == len(IDS), WAIT, 1)
    calamari.kill("cthulhu", signal.SIGKILL)
    add_history(calamari)
    calamari.start("cthulhu")
    expected = {(name, unit) for name in (SUBVOLUME, BUCKET, USER) for unit in ("ratio", "days")}
    calamari.wait_for(lambda: alerts(calamari) == expected, 2 * WAIT, 2)
    for row in quotas_when(calamari, lambda row: row["forecast"] == "growing").values():
        assert row["days_until_full"] == pytest.approx(0.125, abs=0.02)

    alert = (
        get(calamari, "alert?scope=s3_user")[0]["id"],
        get(calamari, "alert?scope=bucket")[0]["id"],
    )
    for each in alert:
        assert calamari.admin.post("alert_mute", {"id": each}).status_code == 201
        assert calamari.admin.get(f"alert/{quote(each, safe='')}").json()["muted"]
        assert calamari.admin.delete(f"alert_mute/{quote(each)}").status_code == 204
    set_quotas(1024 * MIB)
    quotas_when(calamari, lambda row: row["fill"] < 0.01)
    calamari.wait_for(lambda: not alerts(calamari), WAIT, 2)
