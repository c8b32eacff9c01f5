"""A change with Ceph's own command becomes a finding and a part of the history, on the real cluster."""

from __future__ import annotations

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.smoke]


def test_a_forgotten_flag_is_found_and_its_fix_unsets_it(calamari, time_before_noout):
    def findings():
        rows = calamari.admin.rows(calamari.cluster_path("finding"))
        return [row for row in rows if row["id"] == "flag_left_on:noout.osd.1"]

    def new_values():
        path = calamari.cluster_path(f"difference?since={time_before_noout}")
        return [row["after"] for row in calamari.admin.rows(path)]

    (finding,) = calamari.wait_for(findings, interval=0.5)
    calamari.wait_for(lambda: '["noout"]' in new_values(), interval=0.5)

    assert finding["fix"]["method"] == "DELETE"
    reply = calamari.admin.delete(calamari.cluster_path(finding["fix"]["path"]))
    calamari.wait_for_request(reply.json()["request_id"])

    assert "noout" not in calamari.cluster.command("osd dump")["osds"][1]["state"]
    calamari.wait_for(lambda: not findings(), interval=0.5)
