"""The checkup and the history of a real cluster, with only a read-only key, follow Ceph's own tools."""

from __future__ import annotations

import json
import subprocess
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from urllib.parse import quote

import pytest
import rados

from calamari_ctl.main import main
from cthulhu.checkup.checks.monitors import MANY_OSD_MAPS
from cthulhu.checkup.facts import KeptOsdMaps
from cthulhu.checkup.sources import SOURCES
from cthulhu.cluster.osd_map import OsdMap
from cthulhu.errors import CommandRefused
from tests.checkup.test_scrubs_and_disks import ata
from tests.fixtures.connected import connected
from tests.fixtures.release import ceph_release

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

A_MINUTE = 60
"""Ceph does not log `config set`. The agent finds it by a reading each minute, at a heartbeat."""


@pytest.fixture(scope="module")
def site(bare, ceph):
    with connected(bare, ceph, "read_only") as stack:
        yield stack


def rows(site, path):
    reply = site.admin.get(site.cluster_path(path))
    assert reply.status_code == 200, reply
    return {it["id"]: it for it in reply.json()}


@pytest.fixture
def risky(site, pool_name):
    """The ids of the findings that its changes cause."""
    site.wait_for(lambda: "ignored_option" in rows(site, "checkup"))
    site.ceph("osd", "pool", "create", pool_name, "1")
    site.ceph("osd", "pool", "set", pool_name, "min_size", "1")
    site.ceph("osd", "set-group", "noout", "osd.1")
    site.ceph("config", "set", "mds", "debug_mds", "20")
    site.ceph("config", "set", "osd", "no_such_option", "1", "--force")
    pools = {it["poolname"]: it["poolnum"] for it in site.cluster.command("osd lspools")}
    yield {
        f"min_size_too_low:pool-{pools[pool_name]}",
        "flag_left_on:noout.osd.1",
        "debug_logging:mds:debug_mds",
        "ignored_option:osd:no_such_option",
    }
    site.ceph("osd", "unset-group", "noout", "osd.1")
    site.ceph("config", "rm", "mds", "debug_mds")
    site.ceph("config", "rm", "osd", "no_such_option")


def test_every_check_runs_or_names_the_cap_that_it_lacks(site):
    def unchecked():
        return {
            k: it["note"] for k, it in rows(site, "checkup").items() if it["state"] == "not_checked"
        }

    site.wait_for(lambda: "It has not been read yet" not in unchecked().values(), A_MINUTE)
    assert all("cap" in note for note in unchecked().values()), unchecked()
    assert unchecked().keys() <= {"admin_key_in_use"}


def test_changes_are_found_in_time_and_in_a_saved_report(site, risky, tmp_path, capsys):
    in_maps = {it for it in risky if it.startswith(("min_size", "flag"))}
    site.wait_for(lambda: in_maps <= rows(site, "finding").keys(), A_MINUTE, 2)
    site.wait_for(lambda: risky <= rows(site, "finding").keys(), A_MINUTE, 2)
    with (tmp_path / "report").open("w") as file:
        words = ["ceph", "-c", site.cluster.conf, "report"]
        subprocess.run(words, stdout=file, stderr=file, check=True)
    assert main(["checkup", "--from", str(tmp_path / "report"), "--json"]) == 0
    saved = json.loads(capsys.readouterr().out)
    checked = {it["id"] for it in saved["checks"] if it["state"] != "not_checked"}
    live = {key for key, it in rows(site, "finding").items() if it["check"] in checked}
    # A report tells the monitors' hosts by their addresses, which here are all the same
    assert {it["id"] for it in saved["findings"] if it["check"] != "monitors_together"} == live


def now():
    return quote(datetime.now(UTC).isoformat())


def test_a_rule_with_which_ceph_maps_nothing_is_found(site, pool_name):
    command, path = site.cluster.command, "finding?check=rule_finds_too_few_osds"
    command("osd pool create", pool=pool_name, pg_num=1)
    command("osd crush rule create-replicated", name="by-room", root="default", type="room")
    site.wait_for(
        lambda: pool_name in str(site.admin.get(site.cluster_path(f"pool?at={now()}")).json())
    )
    before = now()
    try:
        command("osd pool set", pool=pool_name, var="crush_rule", val="by-room")
        assert command("osd map", pool=pool_name, object="a")["up"] == []
        (row,) = site.wait_for(lambda: rows(site, path), A_MINUTE, 2).values()
        assert "CRUSH can place 0 of 3 replicas" in row["evidence"]
        assert "the rule by-room needs 3 rooms" in row["evidence"]
        assert [it["name"] for it in rows(site, "blocked_io")["inactive"]["pools"]] == [pool_name]

        def changes():
            found = rows(site, f"difference?since={before}").values()
            return [(it["before_name"], it["after_name"], it["who"]) for it in found]

        site.wait_for(lambda: ("replicated_rule", "by-room", "client.admin") in changes())
    finally:
        command("osd pool set", pool=pool_name, var="crush_rule", val="replicated_rule")
        command("osd crush rule rm", name="by-room")


def test_the_monitors_say_whether_they_have_an_old_osd_map(ceph):
    """They cannot make 20,000 epochs in a test, so the view pretends a later one."""

    def ask(commands):
        ((prefix, arguments),) = commands
        code, _, message = client.mon_command(json.dumps({"prefix": prefix, **arguments}), b"")
        if code:
            raise CommandRefused(-code, message)

    (source,) = (source for source in SOURCES if source.kind is KeptOsdMaps)
    now = ceph.command("osd dump")["epoch"]
    with rados.Rados(conffile=str(ceph.conf)) as client:
        for asked, expected in ((now, MANY_OSD_MAPS), (now + 1000, 1)):
            view = SimpleNamespace(osd_map=OsdMap(asked + MANY_OSD_MAPS - 1), ask=ask)
            assert source.read(view) == KeptOsdMaps(expected)


def test_the_state_before_a_change_outlasts_a_restart(site, request):
    def state(query=""):
        options = {key: it["value"] for key, it in rows(site, f"config_option{query}").items()}
        return options, [it["name"] for it in rows(site, f"pool{query}").values()]

    site.wait_for(
        lambda: site.admin.get(site.cluster_path(f"config_option?at={now()}")).status_code == 200
    )
    # What other tests have just changed is recorded within seconds
    site.wait_for(lambda: state(f"?at={now()}") == state(), A_MINUTE, 2)
    before, then = now(), state()
    request.getfixturevalue("risky")
    changed = {"osd:1:flags", "config_option:mds:debug_mds", "config_option:osd:no_such_option"}
    site.wait_for(lambda: changed <= rows(site, f"difference?since={before}").keys(), A_MINUTE, 2)
    site.restart("cthulhu")
    assert state(f"?at={before}") == then


def first_reading(site, check):
    """Scrubs and disks are read rarely, but at once after a start."""
    site.restart("cthulhu")
    site.wait_for(lambda: rows(site, "checkup")[check]["state"] != "not_checked", A_MINUTE, 2)
    return [it for it in rows(site, "finding").values() if it["check"] == check]


def test_deep_scrubs_that_are_long_overdue_are_found(site):
    ceph = site.cluster

    def is_reported():
        pgs = ceph.command("pg ls-by-osd", osd=0)["pg_stats"]
        return any(it["stat_sum"]["num_bytes"] for it in pgs)

    with ExitStack() as stack:
        client = stack.enter_context(rados.Rados(conffile=str(ceph.conf)))
        objects = stack.enter_context(client.open_ioctx("data"))
        objects.write_full("unscrubbed", bytes(4096))
        stack.callback(objects.remove_object, "unscrubbed")
        site.wait_for(is_reported, A_MINUTE, 1)
        assert first_reading(site, "scrubs_too_slow") == []
        for flag in ("noscrub", "nodeep-scrub"):
            site.ceph("osd", "set", flag)
            stack.callback(site.ceph, "osd", "unset", flag)
        site.ceph("config", "set", "osd", "osd_deep_scrub_interval", "1")
        stack.callback(site.ceph, "config", "rm", "osd", "osd_deep_scrub_interval")
        (finding,) = first_reading(site, "scrubs_too_slow")
    assert "100% is long overdue" in finding["evidence"]


@pytest.mark.rotating
def test_smart_data_is_read_from_the_manager(site):
    """No test may read a real disk, so a client reports one, and its readings are made up. Only the
    manager of Ceph 16 keeps them where a test can write them."""
    ceph, disk, pool = site.cluster, "MADE_UP_1", "device_health_metrics"
    with ExitStack() as stack:
        client = stack.enter_context(rados.Rados(conffile=str(ceph.conf)))
        if ceph_release() == 16:  # its manager fails without it, and here does not create it
            site.ceph("osd", "pool", "create", pool, "1")
            stack.callback(client.delete_pool, pool)
        client.service_daemon_register("test", "a", {"device_ids": f"sdz={disk}"})
        site.wait_for(lambda: disk in site.ceph("device", "ls"), A_MINUTE, 1)
        assert first_reading(site, "smart_data_stopped") == []
        assert "no SMART data of 1 of" in rows(site, "checkup")["smart_data_stopped"]["note"]
        if ceph_release() > 16:
            return
        with client.open_ioctx(pool) as objects, rados.WriteOpCtx() as write:
            for days, sectors in ((9, 8), (5, 24)):
                stamp = f"{datetime.now(UTC) - timedelta(days=days):%Y%m%d-%H%M%S}"
                objects.set_omap(write, (stamp,), (json.dumps(ata(sectors)).encode(),))
            objects.operate_write_op(write, disk)
        (stopped,) = first_reading(site, "smart_data_stopped")
        assert f"for over 3 days of {disk}" in stopped["evidence"]
        worse = rows(site, "finding")[f"disk_getting_worse:{disk}"]
        assert "reallocated sectors rose from 8 to 24" in worse["evidence"]
