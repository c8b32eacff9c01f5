"""An incident on a real cluster, with only a read-only key: it is named, notified, shown and kept."""

from __future__ import annotations

import shutil

import pytest

from tests.fixtures.connected import bare_server, connected, osd_held_down

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(400)]

SUSPECT = "flag:noup"


@pytest.fixture(scope="module")
def site(new_path, ceph):
    with (
        bare_server(new_path("inc")) as bare,
        connected(bare, ceph, "read_only") as it,
    ):
        yield it


@pytest.fixture(scope="module")
def path(site, ceph):
    """Of the incident after an OSD has gone down."""

    def found():
        rows = site.admin.get(site.cluster_path("incident")).json()
        return next((it["id"] for it in rows if it["suspects"]), None)

    def is_notified():
        events = site.admin.get(site.cluster_path("event")).json()["results"]
        return any("leading suspect is the flag noup" in it["message"] for it in events)

    with osd_held_down(ceph, 1):
        number = site.wait_for(found, 60)
        site.wait_for(is_notified, 60, 0.5)
    return site.cluster_path(f"incident/{number}")


def saved(site, path):
    row = site.admin.get(path).json()
    parts = {it: site.admin.get(f"{path}/{it}").json() for it in ("timeline", "evidence")}
    return row, parts


@pytest.mark.smoke
def test_the_incident_names_the_flag_and_who_changed_what_and_survives_a_crash(site, path):
    site.kill("cthulhu")
    site.start("cthulhu")
    row, parts = saved(site, path)
    assert row["suspects"][0]["id"] == SUSPECT
    assert row["ended_at"] is None
    assert any("osd 'allow *'" in it for it in row["notes"]), "it says what it could not collect"
    rounds = [found for found in parts["evidence"] if "OSD_DOWN" in found["checks"]]
    assert [1] in [found["down"] for found in rounds]
    entries = {it["text"]: it["who"] for it in parts["timeline"]}
    assert entries["ceph osd set key=noup"].startswith("client.admin")
    assert "osd.1: marked down" in entries
    plain, anonymous = (
        site.admin.get(f"{path}/report?anonymize={it}").json()["markdown"]
        for it in ("false", "true")
    )
    assert "node2" in plain
    assert site.fsid in plain
    assert not [it for it in ("node2", site.fsid, "127.0.0.1") if it in anonymous]
    assert [site.admin.post(f"{path}/close").status_code for _ in range(2)] == [204, 409]


def test_a_backup_has_the_incident_and_its_evidence(site, path, new_path):
    site.admin.post(f"{path}/close")
    before, file, server = saved(site, path), new_path("backup"), site.server
    server.ctl("backup", str(file))
    server.stop()
    site.salt.stop_master()
    shutil.rmtree(server.directory / "state")
    server.ctl("restore", str(file), "--yes-i-am-sure")
    server.initialize()
    site.salt.start_master()
    server.start()
    assert saved(site, path) == before
