"""The checkup and the history of a real cluster, with only a read-only key, follow Ceph's own tools."""

from __future__ import annotations

import json
import subprocess
from datetime import UTC, datetime
from urllib.parse import quote

import pytest

from calamari_ctl.main import main
from tests.fixtures.connected import connected

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.timeout(600)]

A_MINUTE = 60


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


def test_changes_are_found_within_a_minute_and_in_a_saved_report(site, risky, tmp_path, capsys):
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


def test_the_state_before_a_change_outlasts_a_restart(site, request):
    def now():
        return quote(datetime.now(UTC).isoformat())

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
