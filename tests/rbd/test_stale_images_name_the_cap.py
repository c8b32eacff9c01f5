"""Images that the agent may no longer read stay listed, and the command line says why."""

from __future__ import annotations

import pytest

from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from tests.fixtures.cephx import words_of
from tests.fixtures.pasting import paste

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]

WARNING = "lacks the OSD caps to list images"


def test_the_warning_leads_to_the_fix_and_a_change_asks_for_its_own_cap(calamari, ceph, images):
    def ctl(*words):
        return calamari.server.ctl("rbd", *words, check=False)

    spec = images.create("kept")
    images.shown(spec)
    ceph.command("auth caps", entity=AGENT, caps=words_of({"mon": "allow rw", "mgr": "allow rw"}))
    try:
        stale = calamari.wait_for(lambda: WARNING in (it := ctl("list")).stderr and it, 90, 1)
        assert spec in stale.stdout
        assert "| sed" not in stale.stderr
        assert "rbd namespace list` shows how to fix this" in stale.stderr
        assert "auth import -i -" in ctl("namespace", "list").stdout
        create = "create", f"{images.pool}/new", "--size", "1M"
        refusal = ctl(*create).stderr
        assert "profile rbd" in refusal
        paste(ceph, refusal)
        assert ctl(*create).returncode == 0
        calamari.wait_for(lambda: WARNING not in ctl("list").stderr, 60, 1)
    finally:
        ceph.command("auth caps", entity=AGENT, caps=words_of(AGENT_CAPS))
