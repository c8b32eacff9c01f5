"""The fleet, the search and a host's metadata on the shared cluster."""

from __future__ import annotations

import platform

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.smoke]


def test_the_row_has_the_version_and_the_size_that_ceph_reports(calamari):
    def row():
        (found,) = calamari.admin.rows(f"fleet?id={calamari.fsid}")
        return found if found["versions"] and found["raw_bytes"] and found["analysed_at"] else None

    calamari.admin.rows(calamari.cluster_path("finding"))
    found = calamari.wait_for(row, 120, 1)
    assert found["versions"][0] in calamari.ceph("version")
    calamari.wait_for(
        lambda: (
            (row() or {}).get("raw_bytes") == calamari.cluster.command("df")["stats"]["total_bytes"]
        ),
        60,
        1,
    )


@pytest.mark.parametrize(
    ("text", "resource"),
    [("noout", "flag"), ("osd_max_backfills", "config_option"), ("OSD.1", "osd")],
)
def test_the_best_hit_is_what_was_typed(calamari, text, resource):
    hits = calamari.wait_for(
        lambda: calamari.admin.get(f"search?text={text}&storage=false").json()["hits"], 90, 1
    )
    assert (hits[0]["resource"], hits[0]["name"]) == (resource, text.lower())


def test_ceph_knows_the_kernel_of_each_host(calamari):
    for host in calamari.cluster.hosts:
        known = calamari.admin.get(calamari.cluster_path(f"server/{host.fqdn}/metadata")).json()
        assert known["kernel"] == platform.release()
