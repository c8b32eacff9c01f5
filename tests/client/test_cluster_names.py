"""Only its name in Calamari selects a cluster, and only if no other cluster has that name."""

from __future__ import annotations

import pytest

from calamari_rest.roles import Role
from tests.fixtures.web.two_clusters import OURS, THEIRS

PROD = {"id": OURS, "name": "ceph", "display_name": "prod"}


@pytest.mark.thorough
@pytest.mark.usefixtures("web_in_process")
def test_ceph_selects_no_renamed_cluster_in_either_program(two, act_as, typed, monkeypatch):
    monkeypatch.setenv("CALAMARI_CONFIG", str(two.manager.config.path))
    two.manager.cluster(OURS).view.conf_name = "ceph"
    two.do("POST", "cluster_spec/prod/adopt", {"fsid": OURS})
    two.do("DELETE", f"cluster/{THEIRS}")
    act_as(Role.SUPERUSER)
    monkeypatch.setenv("CALAMARI_CLUSTER", "ceph")
    for program in ("calamari", "calamari-ctl"):
        for words in ("osd out 0 --cluster ceph", "pool list", "cluster show ceph"):
            ran = typed(f"{program} {words}")
            assert ran.status == 1
            assert "There is no cluster ceph" in ran.err
            assert f"The clusters are: prod ({OURS})" in ran.err
        assert typed(f"{program} pool list --cluster prod").status == 0


@pytest.mark.parametrize(
    ("other", "specs", "given", "refusal"),
    [
        ({"name": "backup", "display_name": "backup"}, [], "ceph", "There is no cluster ceph"),
        ({"name": "backup", "display_name": "far"}, [], "backup", "There is no cluster backup"),
        (PROD, [{"id": "prod", "fsid": OURS}], "prod", "The name prod is ambiguous"),
    ],
)
def test_no_cluster_is_guessed(scripted, typed, other, specs, given, refusal):
    scripted.listen((200, [PROD, other | {"id": THEIRS}]), (200, specs))
    ran = typed(f"calamari cluster use {given}")
    assert (ran.status, refusal in ran.err) == (1, True)


def test_ceph_selects_the_cluster_that_has_no_other_name(scripted, typed):
    scripted.listen(
        (200, [PROD, {"id": THEIRS, "name": "ceph", "display_name": "ceph"}]), (200, [])
    )
    assert typed("calamari cluster use ceph --json").json["fsid"] == THEIRS
