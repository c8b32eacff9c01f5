"""The `config` of a spec is checked against the cluster's own list of options."""

from __future__ import annotations

import errno

import pytest

from cthulhu.errors import Invalid
from cthulhu.rados.configuration import library
from tests.fixtures.service.lab import HEAD, MDS, declare, plan, put, versions

pytestmark = pytest.mark.thorough

TYPO = {"config": {"osd": {"osd_max_scrubz": 2}}}


def test_an_unknown_option_or_invalid_value_refuses_the_spec(there):
    for change, field, words in (
        (TYPO, "config.osd.osd_max_scrubz", "Did you mean `osd_max_scrubs`"),
        (
            {"config": {"osd": {"osd memory target": "lots"}}},
            "config.osd.osd_memory_target",
            "size",
        ),
        ({"config": {"global": {"mon_host": "a"}}}, "config.global.mon_host", "cannot be stored"),
        (
            {"services": [MDS | {"config": {"mds_cache_memory_limit": "big"}}]},
            "mds.home.config.mds_cache_memory_limit",
            "Expected a size",
        ),
    ):
        for call in (plan, put):
            with pytest.raises(Invalid, match=words) as caught:
                call(there, HEAD | change)
            assert caught.value.field == field
    assert versions(there) == {}
    assert plan(there, HEAD | {"config": {"osd": {"osd_memory_target": "4G"}}})["notes"] == []


def test_a_service_spec_is_checked_by_the_same_rule(there):
    with pytest.raises(Invalid, match="unrecognized config option"):
        there.service.write("POST", "service", HEAD["fsid"], spec=MDS | {"config": {"mds_x": 1}})
    assert not there.manager.orchestrator.services(HEAD["fsid"])


def test_an_option_is_accepted_as_soon_as_the_cluster_knows_it(there, monkeypatch):
    with pytest.raises(Invalid):
        plan(there, HEAD | TYPO)
    there.options["osd_max_scrubz"] = {"type": "int"}
    declare(there, HEAD | TYPO)
    there.options.clear()
    monkeypatch.setattr(library, "MAX_AGE", 0)
    assert put(there, HEAD | TYPO | {"drift": "report"}) == 200, "Ceph has stored it"


def test_before_the_cluster_exists_the_plan_names_what_is_not_checked(there):
    (note,) = plan(there, {"hosts": HEAD["hosts"]} | TYPO, "new")["notes"]
    assert note.startswith("Not checked: osd_max_scrubz. The cluster does not exist yet")


def test_a_monitor_that_fails_does_not_make_options_unknown(there, monkeypatch):
    failure = {"error": True, "error_code": errno.ETIMEDOUT, "error_status": "timed out"}
    monkeypatch.setattr(there, "_about_options", lambda _: failure)
    (note,) = plan(there, HEAD | TYPO)["notes"]
    assert "osd_max_scrubz. The cluster's list of options cannot be read (timed out)" in note


def test_an_upgrade_may_bring_an_unknown_option(there):
    there.offers = {name: ["18.2.7"] for name in there.offers}
    (note,) = plan(there, HEAD | TYPO | {"ceph_version": "18.2.7"})["notes"]
    assert "osd_max_scrubz. Unknown to the version that runs before the upgrade" in note
