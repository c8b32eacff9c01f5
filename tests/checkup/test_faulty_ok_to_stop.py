"""The finding about managers whose `osd ok-to-stop` overlooks PGs."""

from __future__ import annotations

import pytest

from cthulhu.checkup.facts import Managers, Versions
from cthulhu.cluster import advisories

from .generated import cluster, outcomes

CHECK = "release_allows_unsafe_stops"
MANAGERS = Managers(standbys=1)


@pytest.mark.parametrize("version", ["18.2.7", "19.2.6", "20.2.1"])
def test_earlier_managers_pass_whatever_the_osds_run(tmp_path, version):
    versions = Versions({"mgr": {version: 2}, "osd": {"20.2.4": 8}})
    assert outcomes(tmp_path, cluster(), versions, MANAGERS)[CHECK].row.state == "passed"


@pytest.mark.parametrize("version", ["20.2.2", "20.2.4"])
def test_one_faulty_manager_is_found(found, version):
    finding = found(None, Versions({"mgr": {"19.2.6": 1, version: 1}}), MANAGERS)[CHECK]
    assert finding.evidence.startswith(f"A manager runs Ceph {version}.")
    assert "not verified" not in finding.evidence
    assert "host maintenance enter" in finding.consequence
    assert "calamari osd ok-to-stop" in finding.advice


@pytest.mark.parametrize("version", ["20.2.5", "20.2.10", "21.2.0"])
def test_a_later_version_is_found_as_not_verified(found, version):
    finding = found(None, Versions({"mgr": {version: 2}}), MANAGERS)[CHECK]
    assert f"not verified for {version}" in finding.evidence


def test_the_check_does_not_pass_without_the_version_of_a_manager(tmp_path):
    assert outcomes(tmp_path, cluster())[CHECK].row.state == "not_checked"
    versions = Versions({"osd": {"20.2.4": 8}})
    assert outcomes(tmp_path, cluster(), versions, MANAGERS)[CHECK].row.verdict.is_unknown


def test_the_fault_is_not_among_the_advisories_that_refuse_an_upgrade():
    assert not advisories.against("20.2.4", {"mon", "mgr", "osd"})
