"""What monitors and managers say of themselves, beside what the `ceph` tool tells."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.changes import carried_out, ceph_json
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def get(calamari: Calamari, path: str) -> Any:
    reply = calamari.admin.get(calamari.cluster_path(path))
    assert reply.status_code == 200, reply
    return reply.json()


def test_monitors_tell_their_versions_and_how_far_their_clocks_are_apart(
    calamari: Calamari,
) -> None:
    told = {one["name"]: one for one in ceph_json(calamari, "mon", "metadata")}
    rows = get(calamari, "mon_metadata")
    assert {row["name"] for row in rows} == set(told)
    for row in rows:
        mine = told[row["name"]]
        assert row["version"] == mine["ceph_version_short"]
        assert row["hostname"] == mine["hostname"]
        assert row["memory"] == int(mine["mem_total_kb"]) * 1024
        # All of them are on one machine, and share its clock.
        assert abs(row["skew"]) < 0.05
        assert row["clock"] == "HEALTH_OK"

    def all_counted() -> bool:
        return all(row["sessions"] for row in get(calamari, "mon_metadata"))

    # The other monitors at least. A host that is busy answers later, and nobody guesses meanwhile.
    assert calamari.wait_for(all_counted, 60)
    assert get(calamari, "mon_metadata/b")["name"] == "b"
    assert calamari.admin.get(calamari.cluster_path("mon_metadata/none")).status_code == 404


def test_a_manager_that_is_added_is_a_standby_on_its_host(calamari: Calamari) -> None:
    (active,) = (row for row in get(calamari, "mgr") if row["active"])
    assert active["name"] == ceph_json(calamari, "mgr", "dump")["active_name"]
    assert active["available"] is True
    assert active["addr"] is not None
    daemon = calamari.cluster.add_mgr()
    name = daemon.removeprefix("mgr.")
    try:

        def standby() -> dict[str, Any] | None:
            rows = get(calamari, "mgr")
            return next((row for row in rows if row["name"] == name and row["server"]), None)

        row = calamari.wait_for(standby, 60)
        assert row is not None
        assert (row["active"], row["available"], row["addr"]) == (False, False, None)
        assert row["server"] in [host.fqdn for host in calamari.cluster.hosts]
    finally:
        calamari.cluster.remove_daemon(daemon)


def test_a_module_is_enabled_and_disabled_and_told_with_its_options(calamari: Calamari) -> None:
    told = ceph_json(calamari, "mgr", "module", "ls")
    rows = {row["id"]: row for row in get(calamari, "mgr_module")}
    assert {name for name, row in rows.items() if row["always_on"]} == set(
        told["always_on_modules"]
    )
    monitoring = next(
        option
        for option in rows["devicehealth"]["options"]
        if option["name"] == "enable_monitoring"
    )
    held = calamari.ceph("config", "get", "mgr", monitoring["id"]).strip()
    assert (monitoring["value"], monitoring["is_set"]) == (held, True)

    path = calamari.cluster_path("mgr_module/iostat")
    assert rows["iostat"]["enabled"] is False
    try:
        done = carried_out(calamari, calamari.admin.patch(path, {"enabled": True}))
        assert done["headline"] == "Enabling the manager module iostat in ceph"
        assert ceph_json(calamari, "mgr", "module", "ls")["enabled_modules"] == ["iostat"]
        assert get(calamari, "mgr_module/iostat")["enabled"] is True
        assert calamari.admin.patch(path, {"enabled": True}).status_code == 304
    finally:
        carried_out(calamari, calamari.admin.patch(path, {"enabled": False}))
    assert ceph_json(calamari, "mgr", "module", "ls")["enabled_modules"] == []

    reply = calamari.admin.patch(calamari.cluster_path("mgr_module/status"), {"enabled": False})
    assert (reply.status_code, reply.json()["field"]) == (409, "enabled")
