"""A declared cluster has the name of its spec; its hosts keep the name of its ceph.conf."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from cthulhu.persistence import clusters
from cthulhu.rados.flags.scopes import ScopedFlag
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import FakeHosts, wait_for
from tests.fixtures.service.rpc_calls import Service


def declare(there: FakeHosts) -> None:
    there.service.write("PUT", "cluster_spec/lab", document={"fsid": FSID, "external": True})


def test_lists_and_events_use_the_name_of_the_spec(there: FakeHosts, tmp_path: Path) -> None:
    declare(there)
    (row,) = there.service.get("cluster")
    assert (row["display_name"], row["name"]) == ("lab", "ceph")
    there.model.osds[0] = {"uuid": "u", "up": True, "in": True, "state": (), "host": "n1"}
    there.send_maps()
    there.manager.eventer.flush(5)
    assert "OSD lab.0" in str(there.service.get("event"))
    restarted = Service(tmp_path).manager
    restarted.cluster_table.add(FSID, "ceph")
    restarted.declared.restore()
    restarted.store.close()
    assert restarted.cluster(FSID).name == "lab"
    there.service.write("POST", "cluster_spec/lab/command/release")
    assert there.service.get("cluster")[0]["display_name"] == "ceph"


def test_agents_and_the_database_keep_the_name_of_the_conf(there: FakeHosts) -> None:
    declare(there)
    gateway: Any = there.manager.gateway
    sent: list[Any] = []
    gateway.publish = lambda _minion, _function, arguments, *_, **__: sent.append(arguments)
    there.manager.holds.set_flag(
        FSID, ScopedFlag("noout", "host", "n1"), "", None, there.orchestrator.caller
    )
    wait_for(lambda: any(FSID in arguments for arguments in sent))
    assert next(arguments for arguments in sent if FSID in arguments)[:2] == [FSID, "ceph"]
    assert [stored.name for stored in there.manager.store.run(clusters.load)] == ["ceph"]
