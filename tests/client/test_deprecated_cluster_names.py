"""A name that selected one cluster in 2.2.0 still does, with a warning."""

from __future__ import annotations

import pytest

from calamari_rest.roles import Role
from tests.fixtures.web.two_clusters import OURS, THEIRS

PROD = {"id": OURS, "name": "ceph", "display_name": "prod"}


@pytest.mark.thorough
@pytest.mark.usefixtures("web_in_process")
def test_ceph_selects_the_only_cluster_in_both_programs(two, act_as, typed, monkeypatch):
    monkeypatch.setenv("CALAMARI_CONFIG", str(two.manager.config.path))
    two.manager.cluster(OURS).view.conf_name = "ceph"
    two.do("POST", "cluster_spec/prod/adopt", {"fsid": OURS})
    two.do("DELETE", f"cluster/{THEIRS}")
    act_as(Role.SUPERUSER)
    monkeypatch.setenv("CALAMARI_CLUSTER", "ceph")
    warning = (
        f"warning: the name ceph is deprecated for the cluster prod ({OURS}). Use prod instead"
    )
    for program in ("calamari", "calamari-ctl"):
        for words in ("pool list --cluster ceph", "pool list", "cluster show ceph"):
            ran = typed(f"{program} {words} --json")
            assert (ran.status, ran.said) == (0, [warning])
            assert ran.json
        assert typed(f"{program} pool list --cluster prod").said == []
        assert "There is no cluster ceph" in typed(f"{program} connection delete ceph").err


@pytest.mark.parametrize(
    ("other", "specs", "given", "selected", "advice"),
    [
        ({"name": "backup", "display_name": "backup"}, [], "ceph", OURS, "prod instead\n"),
        ({"name": "ceph", "display_name": "ceph"}, [], "ceph", THEIRS, ""),
        (PROD, [{"id": "prod", "fsid": OURS}], "prod", OURS, f"{OURS} instead\n"),
    ],
)
def test_a_name_selects_one_of_two_clusters(scripted, typed, other, specs, given, selected, advice):
    scripted.listen((200, [PROD, other | {"id": THEIRS}]), (200, specs))
    ran = typed(f"calamari cluster use {given} --json")
    assert ran.json["fsid"] == selected
    assert ran.err.rpartition("Use ")[2] == advice
