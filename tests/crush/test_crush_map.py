"""The CRUSH map as a whole: its text, its JSON, its tunables and its device classes."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest

from tests.fixtures.changes import ceph_json
from tests.fixtures.crush import PATIENCE, carried_out, ceph_rules, put_back, weights
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

RULE = """\
rule by-hand {
    id 1
    type replicated
    min_size 1
    max_size 10
    step take default
    step chooseleaf firstn 0 type osd
    step emit
}
# end crush map
"""


@pytest.fixture(autouse=True)
def _as_it_was(calamari: Calamari) -> Iterator[None]:
    with put_back(calamari):
        yield


def post(
    calamari: Calamari, text: str | bytes, query: str = "", content_type: str = "text/plain"
) -> Any:
    return calamari.admin.request(
        "POST",
        calamari.cluster_path(f"crush_map{query}"),
        body=text.encode() if isinstance(text, str) else text,
        headers={"Content-Type": content_type},
    )


def replaced(calamari: Calamari, reply: Any) -> None:
    assert reply.status_code == 200, reply
    row = calamari.wait_for_request(reply.json()["request_id"], PATIENCE)
    assert (row["phase"], row["error"]) == ("complete", False), row
    assert row["headline"] == "Replacing CRUSH map in ceph"


def test_the_text_is_read_edited_and_put_back(calamari: Calamari) -> None:
    compiled = calamari.cluster.directory / "crush-now"
    calamari.ceph("osd", "getcrushmap", "-o", str(compiled))
    told = subprocess.run(["crushtool", "-d", compiled], check=True, capture_output=True, text=True)
    text = calamari.admin.get(calamari.cluster_path("crush_map")).json()
    assert text == told.stdout
    dump = calamari.admin.get(calamari.cluster_path("crush_dump")).json()
    del dump["version"]
    assert dump == ceph_json(calamari, "osd", "crush", "dump")
    before = weights(calamari)
    replaced(calamari, post(calamari, text))
    version = calamari.admin.get(calamari.cluster_path("crush_dump")).json()["version"]
    # As long as the map of ten thousand OSDs.
    edited = text.replace("# end crush map", RULE) + "# a remark\n" * 60_000
    replaced(calamari, post(calamari, edited, f"?prior_version={version}"))
    assert "by-hand" in ceph_rules(calamari)
    # The text rounds weights; what was not edited has not moved by a bit.
    assert weights(calamari) == before
    reply = post(calamari, text, f"?prior_version={version}")
    assert (reply.status_code, reply.json()["field"]) == (409, "prior_version")
    assert "by-hand" in ceph_rules(calamari)


def test_a_text_that_does_not_compile_is_refused_in_crushtools_words(calamari: Calamari) -> None:
    text = calamari.admin.get(calamari.cluster_path("crush_map")).json()
    for broken, words in (
        ("hello", "line 1: parse error at 'hello'"),
        (text.replace("take default", "take nosuch"), "item 'nosuch' not defined"),
        (text.partition("# rules")[0], "lacks rule 0"),
        ("", "blank"),
        (b"\xff", "UTF-8"),
    ):
        reply = post(calamari, broken)
        assert reply.status_code == 400
        assert words in reply.json()["detail"]
    assert post(calamari, "{}", content_type="application/json").status_code == 415
    assert post(calamari, text, "?prior_version=x").status_code == 400


def test_tunables_are_set_by_value_and_by_profile(calamari: Calamari) -> None:
    path = calamari.cluster_path("crush_tunables")
    before = weights(calamari)
    assert calamari.admin.patch(path, {"choose_total_tries": 50}).status_code == 304
    assert calamari.admin.patch(path, {"profile": "optimal"}).status_code == 304
    change = {"choose_total_tries": 60, "chooseleaf_vary_r": 1}
    carried_out(calamari, calamari.admin.patch(path, change))
    assert ceph_json(calamari, "osd", "crush", "show-tunables")["choose_total_tries"] == 60
    assert calamari.admin.get(path).json()["profile"] == "unknown"
    assert calamari.admin.patch(path, {"profile": "unknown", **change}).status_code == 304
    carried_out(calamari, calamari.admin.patch(path, {"profile": "optimal"}))
    assert ceph_json(calamari, "osd", "crush", "show-tunables")["profile"] == "jewel"
    assert weights(calamari) == before
    for wrong in ({"profile": "hammer", "choose_total_tries": 50}, {"profile": "unknown"}):
        reply = calamari.admin.patch(path, wrong)
        assert (reply.status_code, reply.json()["field"]) == (400, "profile")


def test_a_device_class_lives_and_dies(calamari: Calamari) -> None:
    path = calamari.cluster_path("device_class")
    try:
        carried_out(calamari, calamari.admin.post(path, {"name": "t-fast"}))
        assert calamari.admin.post(path, {"name": "t-fast"}).status_code == 409
        row = {"id": "t-fast", "name": "t-fast", "osds": [], "crush_rules": []}
        assert row in calamari.admin.get(path).json()
        carried_out(calamari, calamari.admin.delete(f"{path}/t-fast"))
        assert "t-fast" not in ceph_json(calamari, "osd", "crush", "class", "ls")
        assert row not in calamari.admin.get(path).json()
        calamari.ceph("osd", "crush", "rm-device-class", "osd.0")
        calamari.ceph("osd", "crush", "set-device-class", "t-fast", "osd.0")
        shown = f"{path}/t-fast"
        calamari.wait_for(lambda: calamari.admin.get(shown).json().get("osds") == [0], 60)
        body = {"name": "t", "root": "default", "failure_domain": "osd", "device_class": "t-fast"}
        carried_out(calamari, calamari.admin.post(calamari.cluster_path("crush_rule"), body))
        rule = ceph_rules(calamari)["t"]["rule_id"]
        assert calamari.admin.get(shown).json()["crush_rules"] == [rule]
        reply = calamari.admin.delete(shown)
        assert (reply.status_code, reply.json()["code"]) == (409, "conflict")
        carried_out(calamari, calamari.admin.patch(shown, {"name": "t-faster"}))
        assert ceph_json(calamari, "osd", "crush", "class", "ls-osd", "t-faster") == [0]
        carried_out(calamari, calamari.admin.delete(calamari.cluster_path(f"crush_rule/{rule}")))
        assert calamari.admin.delete(f"{path}/t-faster").status_code == 409
        # A class goes with the last OSD that had it.
        calamari.ceph("osd", "crush", "rm-device-class", "osd.0")
        gone = f"{path}/t-faster"
        calamari.wait_for(lambda: calamari.admin.get(gone).status_code == 404, 60)
    finally:
        calamari.ceph("osd", "crush", "class", "rm", "t-fast")
        calamari.ceph("osd", "crush", "class", "rm", "t-faster")


def test_types_and_rule_sets_are_those_of_the_map(calamari: Calamari) -> None:
    types = calamari.admin.get(calamari.cluster_path("crush_type")).json()
    dump = ceph_json(calamari, "osd", "crush", "dump")
    assert types == [{"id": t["type_id"], "name": t["name"]} for t in dump["types"]]
    assert calamari.admin.get(calamari.cluster_path("crush_type/1")).json() == types[1]
    assert calamari.admin.get(calamari.cluster_path("crush_type/99")).status_code == 404
    rules = calamari.admin.get(calamari.cluster_path("crush_rule")).json()
    sets = calamari.admin.get(calamari.cluster_path("crush_rule_set")).json()
    assert sets == [{"id": rule["ruleset"], "rules": [rule]} for rule in rules]
