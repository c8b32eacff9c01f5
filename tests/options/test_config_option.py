"""The configuration database through the REST API, read back with the `ceph` tool."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import carried_out
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

OPTION = "osd_recovery_sleep"


@pytest.fixture(autouse=True)
def as_it_was(calamari: Calamari) -> Iterator[None]:
    before = dump(calamari)
    yield
    for who, name in dump(calamari).keys() - before.keys():
        calamari.ceph("config", "rm", who, name)


def dump(calamari: Calamari) -> dict[tuple[str, str], str]:
    """(who, name) to value, as the `ceph` tool tells."""
    entries = json.loads(calamari.ceph("config", "dump", "-f", "json"))
    return {
        ("/".join(filter(None, (e["section"], e.get("mask")))), e["name"]): e["value"]
        for e in entries
    }


def rows(calamari: Calamari, query: str = "") -> list[dict[str, Any]]:
    reply = calamari.admin.get(calamari.cluster_path(f"config_option{query}"))
    assert reply.status_code == 200, reply
    found: list[dict[str, Any]] = reply.json()
    return found


@pytest.mark.smoke
def test_an_option_is_set_changed_and_removed(calamari: Calamari) -> None:
    path = calamari.cluster_path("config_option")
    body = {"who": "osd/class:ssd", "name": OPTION, "value": "0.25"}
    carried_out(calamari, calamari.admin.post(path, body))
    assert float(dump(calamari)["osd/class:ssd", OPTION]) == 0.25
    row = next(row for row in rows(calamari) if row["name"] == OPTION)
    assert (row["section"], row["mask"], row["source"]) == ("osd", "class:ssd", "database")
    assert row["id"] == f"osd~class:ssd:{OPTION}"
    assert row["type"] == "float"
    assert row["needs_restart"] is not row["can_update_at_runtime"]
    assert row["description"]

    one = f"{path}/{row['id']}"
    assert calamari.admin.get(one).json()["value"] == row["value"]
    carried_out(calamari, calamari.admin.patch(one, {"value": "0.5"}))
    assert float(dump(calamari)["osd/class:ssd", OPTION]) == 0.5
    assert float(calamari.admin.get(one).json()["value"]) == 0.5

    carried_out(calamari, calamari.admin.delete(one))
    assert ("osd/class:ssd", OPTION) not in dump(calamari)
    assert calamari.admin.get(one).status_code == 404


def test_an_option_is_declared_whether_or_not_it_is_set(calamari: Calamari) -> None:
    one = calamari.cluster_path(f"config_option/osd.0:{OPTION}")
    for value in ("0.25", "0.5"):
        carried_out(calamari, calamari.admin.put(one, {"value": value}))
        assert float(dump(calamari)["osd.0", OPTION]) == float(value)
        assert calamari.admin.put(one, {"value": value}).status_code == 304
    refused = calamari.admin.put(calamari.cluster_path("config_option/nobody"), {"value": "1"})
    assert (refused.status_code, refused.json()["field"]) == (400, "who")


def test_an_option_of_a_manager_module_has_slashes_in_its_name(calamari: Calamari) -> None:
    row = next(r for r in rows(calamari) if r["name"] == "mgr/devicehealth/enable_monitoring")
    assert row["id"] == "mgr:mgr~devicehealth~enable_monitoring"
    reply = calamari.admin.get(calamari.cluster_path(f"config_option/{row['id']}"))
    assert reply.json() == row


def test_setting_what_is_set_already_changes_nothing(calamari: Calamari) -> None:
    body = {"who": "osd", "name": "osd max scrubs", "value": "2"}
    path = calamari.cluster_path("config_option")
    carried_out(calamari, calamari.admin.post(path, body))
    assert calamari.admin.post(path, body).status_code == 304
    with_spaces = body | {"name": "osd max scrubs"}  # as many a ceph.conf writes it
    assert calamari.admin.post(path, with_spaces).status_code == 304
    calamari.ceph("config", "set", "mgr", "mgr/elsewhere/level", "3", "--force")
    forced = {"who": "mgr", "name": "mgr/elsewhere/level", "value": "3"}
    assert calamari.admin.post(path, forced).status_code == 304


@pytest.mark.parametrize(
    ("change", "field", "words"),
    [
        ({"name": "osd_max_backfillz"}, "name", "unrecognized config option"),
        ({"name": "mon_host"}, "name", "cannot be stored by the mon"),
        ({"who": "everybody"}, "who", "unrecognized config target"),
        ({"value": "many"}, "value", "whole number"),
        ({"value": "-3"}, "value", "negative"),
        ({"name": "osd_op_queue"}, "value", "not one of the permitted values"),
        ({"name": "osd_memory_target"}, "value", "below minimum"),
    ],
)
def test_what_makes_no_sense_is_refused_with_its_field(
    calamari: Calamari, change: dict[str, str], field: str, words: str
) -> None:
    body = {"who": "osd", "name": "osd_max_backfills", "value": "2"} | change
    reply = calamari.admin.post(calamari.cluster_path("config_option"), body)
    assert reply.status_code == 400, reply
    assert words in reply.json()["errors"][field][0]


def test_options_are_found_by_a_part_of_their_name_set_or_not(calamari: Calamari) -> None:
    found = {row["name"]: row for row in rows(calamari, "?match=backfill")}
    assert found["osd_max_backfills"]["source"] in ("default", "database")
    assert found["osd_max_backfills"]["default"] == "1"
    assert found["osd_max_backfills"]["description"]
    assert all("backfill" in name for name in found)


def test_a_daemon_says_what_it_uses_and_where_it_has_it_from(calamari: Calamari) -> None:
    found = {row["name"]: row for row in rows(calamari, "?daemon=osd.0")}
    assert found["osd_objectstore"]["source"] == "file"
    assert found["osd_objectstore"]["value"] == "memstore"
    reply = calamari.admin.get(calamari.cluster_path("config_option?daemon=nothing"))
    assert reply.status_code == 400


@pytest.mark.smoke
def test_a_secret_is_never_shown(calamari: Calamari) -> None:
    body = {"who": "client.rgw", "name": "rgw_ldap_secret", "value": "/etc/very-private"}
    reply = calamari.admin.post(calamari.cluster_path("config_option"), body)
    request = carried_out(calamari, reply)
    assert "very-private" not in json.dumps(request)
    assert dump(calamari)["client.rgw", "rgw_ldap_secret"] == "/etc/very-private"
    text = calamari.admin.get(calamari.cluster_path("config_option")).text
    assert "very-private" not in text
    row = next(row for row in json.loads(text) if row["name"] == "rgw_ldap_secret")
    assert (row["secret"], row["value"]) == (True, None)
    events = calamari.admin.get("event?page_size=20").text
    assert "very-private" not in events


def test_all_options_can_be_browsed_set_or_not(calamari: Calamari) -> None:
    found = {row["name"]: row for row in rows(calamari, "?all=true")}
    assert len(found) > 1000
    assert found["osd_pool_default_size"]["services"] == ["mon"]
    assert found["mon_host"]["settable"] is False
    # An option of a manager's module, which no daemon is compiled with.
    assert found["mgr/balancer/active"]["default"]
    calamari.ceph("config", "set", "osd", "osd_max_scrubs", "3")

    def told() -> list[tuple[Any, ...]]:
        found = rows(calamari, "?all=true&name=osd_max_scrubs")
        return [(row["section"], row["value"], row["source"]) for row in found]

    # The agent reports the database's new version; until then the rows are those of the old one.
    calamari.wait_for(lambda: told() == [("osd", "3", "database")], 30, why="only what is set")


def test_options_are_found_by_words_of_what_is_said_of_them(calamari: Calamari) -> None:
    found = rows(calamari, "?all=true&find=erasure%20profile%20DEFAULT")
    assert "osd_pool_default_erasure_code_profile" in {row["name"] for row in found}
    assert all("erasure" in f"{row['name']} {row['description']}".lower() for row in found)
    page = calamari.admin.get(
        calamari.cluster_path("config_option?all=true&service=osd&level__in=basic&limit=2")
    ).json()
    assert page["count"] >= len(page["results"]) == 2
    # What does not say for which daemons it is, its name tells.
    everything = {row["name"]: row for row in rows(calamari, "?all=true&service=osd")}
    assert "bluestore_cache_size" in everything
    assert "mon_osd_down_out_interval" not in everything


def test_what_is_typed_in_a_shell_makes_the_rows_new(calamari: Calamari) -> None:
    def version() -> str:
        reply = calamari.admin.get(calamari.cluster_path("config_option"))
        return str(reply.headers["X-Calamari-Version"])

    before = version()
    # No monitor uses it: only the database itself tells.
    calamari.ceph("config", "set", "osd.1", "osd_max_scrubs", "2")
    try:
        calamari.wait_for(lambda: version() != before, 90, why="another version of the database")
        assert any(row["section"] == "osd.1" for row in rows(calamari))
    finally:
        calamari.ceph("config", "rm", "osd.1", "osd_max_scrubs")


def test_a_limit_of_recovery_stays_or_is_refused_with_the_cure(calamari: Calamari) -> None:
    def put(name, value):
        return calamari.admin.put(
            calamari.cluster_path(f"config_option/osd:{name}"), {"value": value}
        )

    def used(name):
        return json.loads(calamari.ceph("tell", "osd.0", "config", "get", name))[name]

    if used("osd_op_queue") == "mclock_scheduler":
        refused = put("osd_max_backfills", "5")
        assert refused.status_code == 409, refused
        assert "osd_mclock_override_recovery_settings" in refused.text
        carried_out(calamari, put("osd_mclock_override_recovery_settings", "true"))
    carried_out(calamari, put("osd_max_backfills", "5"))
    calamari.wait_for(lambda: used("osd_max_backfills") == "5", 30)
    assert dump(calamari)["osd", "osd_max_backfills"] == "5"


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("osd_scrub_auto_repair", "true or false"),
        ("osd_memory_target", "a size"),
        ("mgr_tick_period", "a time"),
        ("osd_recovery_sleep", "a number"),
    ],
)
def test_a_value_of_another_type_is_refused_with_the_type(
    calamari: Calamari, name: str, expected: str
) -> None:
    reply = calamari.admin.put(
        calamari.cluster_path(f"config_option/global:{name}"), {"value": "much"}
    )
    assert reply.status_code == 400
    assert f"Expected {expected}" in reply.text
