"""What could make a snapshot schedule lose snapshots, or stop, without anybody having asked."""

from __future__ import annotations

import pytest

from calamari_api.scopes import Permission, Scope
from calamari_ctl import main as ctl
from cthulhu.base.clock import now
from cthulhu.persistence import rbd_schedules as table
from tests.fixtures.web.fake_cthulhu import FSID
from tests.fixtures.web.in_process import client_of, make_role

pytestmark = pytest.mark.usefixtures("web_in_process")


def test_only_a_role_that_may_delete_can_allow_a_lower_keep(db, cthulhu):
    def status(name, permissions, **body):
        client = client_of(make_role(name, {Scope.RBD: frozenset(permissions)}))
        url = f"/api/v2/cluster/{FSID}/rbd_schedule/3f9a1c0b77de"
        return client.patch(url, body, content_type="application/json").status_code

    others = set(Permission) - {Permission.DELETE}
    assert status("a", others, keep=1, allow_deletion=True) == 403
    assert not cthulhu.calls
    assert status("b", others, keep=9) != 403
    assert status("c", Permission, keep=1, allow_deletion=True) != 403
    assert cthulhu.calls[-1].body == {"keep": 1, "allow_deletion": True}


def test_clear_leaves_the_schedules(db, tmp_path, monkeypatch):
    config = tmp_path / "calamari.conf"
    config.write_text(f"[calamari]\nstate_dir = {tmp_path}\nrun_dir = {tmp_path}\n")
    monkeypatch.setenv("CALAMARI_CONFIG", str(config))
    place = {"fsid": FSID, "pool_id": 1, "pool": "rbd", "namespace": None}
    times = {"start": now(), "done_until": now(), "last_run": table.Run(now(), error="ä")}
    schedule = table.Schedule(id="1", interval=300, keep=1, created_by="ada", **place, **times)
    table.insert(schedule)
    assert ctl.main(["clear", "--yes-i-am-sure"]) == 0
    assert table.load() == [schedule]
