"""A whole cthulhu in this process, in front of the simulator's hosts but without Salt.

Everything of the other cluster, and the host of no cluster, has MARK in its name.
"""

from __future__ import annotations

import time
from pathlib import Path
from typing import Any
from unittest.mock import patch

import gevent
from django.test import Client

from calamari_rest.roles import Role
from calamari_sim.cluster import SimulatedCluster
from calamari_sim.host import AgentRaised, SimulatedHost
from calamari_sim.objects import Objects
from cthulhu.base.clock import now
from cthulhu.events.event import Severity
from cthulhu.persistence.alerts import Alert
from cthulhu.persistence.connections import Findings
from cthulhu.rpc_server.server import RpcServer
from tests.api.conftest import client_of
from tests.fixtures.writes import KEY
from tests.unit.cthulhu.fake_hosts import wait_for
from tests.unit.cthulhu.rpc_calls import Service

MARK = "zebra"
OUR_HOST, THEIR_HOST, IDLE_HOST, SHARED_HOST = "own-1", "zebra-3", "zebra-9", "both-5"


def fqdn(host: str) -> str:
    return f"{host}.sim"


def _cluster(name: str, *hosts: str) -> SimulatedCluster:
    cluster = SimulatedCluster(name, {host: fqdn(host) for host in hosts}, 1, 1, pools=1)
    cluster.create_pool(f"{name}-pool", 8)
    return cluster


OURS, THEIRS = _cluster("own", "x-1").fsid, _cluster(MARK, "x-1").fsid


def call(client: Client, method: str, path: str, body: Any = None, **headers: str) -> Any:
    """`path` is below /api/v2/ unless it begins with a slash."""
    url = path if path.startswith("/") else f"/api/v2/{path}"
    if method == "GET":
        return client.get(url, headers=headers)
    send = getattr(client, method.lower())
    return send(url, {} if body is None else body, "application/json", headers=headers)


def get(client: Client, path: str) -> Any:
    reply = call(client, "GET", path)
    assert reply.status_code == 200, (path, reply.content)
    return reply.json()


class TwoClusters:
    """`shared`: one more host has an OSD of each."""

    def __init__(self, directory: Path, shared: bool = False) -> None:
        both = [SHARED_HOST] if shared else []
        self.service = Service(directory)
        self.manager = self.service.manager
        self.ours = _cluster("own", OUR_HOST, "own-2", *both)
        self.theirs = _cluster(MARK, THEIR_HOST, "zebra-4", *both)
        idle = SimulatedCluster("idle", {IDLE_HOST: fqdn(IDLE_HOST)}, 0, 0, pools=0)
        self.agents: dict[str, list[SimulatedHost]] = {}
        for cluster in (self.ours, self.theirs, idle):
            objects = Objects(cluster)
            for name in cluster.hosts:
                host = SimulatedHost(cluster, objects, name, directory)
                host.enable_management()
                host.managed.empty = 1
                self.agents.setdefault(host.fqdn, []).append(host)
        self.jobs: list[tuple[str, str]] = []
        """Minion and function of all that was published."""
        self.key_changes: list[str] = []
        gateway: Any = self.manager.gateway
        gateway._error, gateway.publish, gateway._call = None, self._publish, self._gateway_call
        self.manager.modules.listen = lambda: False  # there is no salt-master to listen beside
        self.server = RpcServer(self.manager.config, self.manager)
        self.server.start()
        self.report()
        self.report()
        self.admin = client_of(Role.SUPERUSER)
        self.ids: dict[str, dict[str, Any]] = {OURS: {}, THEIRS: {}}
        """For each cluster, the id of an object of each resource."""

    def stop(self) -> None:
        self.server.stop()
        for fsid in (OURS, THEIRS):
            self.manager.declared.release(fsid)
            self.manager.orchestrator.forget_cluster(fsid)
            for request in self.manager.requests.under_way(fsid):
                self.manager.requests.cancel(request.id)
        for cluster in self.manager.clusters():
            self.manager.forget_cluster(cluster.fsid)
        self.manager.eventer.flush(5)
        self.manager.store.close()

    def report(self) -> None:
        for minion_id, (first, *more) in self.agents.items():
            report, server = self._host_report(minion_id), first.server()
            for other in more:
                server["services"] |= {f"2{k}": it for k, it in other.server()["services"].items()}
            self._event("ceph/server", minion_id, server | {"host_digest": report["digest"]})
            self._event("ceph/host", minion_id, report)
            if first.watches:
                self._event(f"ceph/cluster/{first.cluster.fsid}", minion_id, first.report(True))

    def do(self, method: str, path: str, body: Any = None, **headers: str) -> Any:
        """As the administrator."""
        reply = call(self.admin, method, path, body, **headers)
        assert reply.status_code < 300, (path, reply.content)
        return reply.json() if reply.content else None

    def fail_osd(self, fsid: str, osd: int, up: bool = False) -> None:
        cluster = self.ours if fsid == OURS else self.theirs
        cluster.set_osds_running([osd], up)
        self.report()
        held = self.manager.cluster(fsid).view
        wait_for(lambda: held.osd_map.osd_by_id[osd].up == up)

    def open_incident(self, fsid: str) -> int:
        """Its id, once it has evidence."""
        self.fail_osd(fsid, 0)
        path = f"cluster/{fsid}/incident"
        wait_for(lambda: any(it["collected_at"] for it in get(self.admin, path)))
        return int(get(self.admin, path)[0]["id"])

    def fill(self) -> None:
        """Give each cluster an object of every global resource."""
        for cluster in (self.ours, self.theirs):
            self._fill(cluster.name, cluster.fsid, next(iter(cluster.hosts)))
        self.manager.eventer.flush(5)
        for fsid, ids in self.ids.items():
            ids["event"] = get(self.admin, f"cluster/{fsid}/event")["results"][0]["id"]

    def _fill(self, name: str, fsid: str, host: str) -> None:
        ids = self.ids[fsid]
        ids |= {"cluster": fsid, "orchestrator": fsid, "cluster_spec": f"{name}-spec"}
        ids |= {"server": fqdn(host), "key": fqdn(host), "host": host, "disk": f"{host}:sim1"}
        self.do("POST", f"cluster_spec/{name}-spec/adopt", {"fsid": fsid})
        self.do("PATCH", f"orchestrator/{fsid}", {"paused": True})
        ids["request"] = self.do("PATCH", f"cluster/{fsid}/pool/2", {"size": 2})["request_id"]
        wait_for(lambda: not self.manager.requests.under_way(fsid))
        rule = {"name": name, "scope": "osd", "measure": "fill", "threshold": 0.5, "fsid": fsid}
        ids["alert_rule"] = number = self.do("POST", "alert_rule", rule)["id"]
        self._fire(number, fsid)
        ids["alert"] = ids["alert_mute"] = f"{number}.{fsid}.0"
        self.do("POST", "alert_mute", {"id": ids["alert"], "reason": name})
        target = {"name": name, "kind": "webhook", "enabled": False, "clusters": [fsid]}
        target["webhook_url"] = "http://127.0.0.1/never-called"
        ids["notification_target"] = self.do("POST", "notification_target", target)["id"]
        ids["connection"] = self._connect(name, fsid)
        graphs = [{"graph": "osd_ops", "fsid": fsid, "object": "0"}]
        board = {"name": name, "shared": True, "graphs": graphs}
        ids["metrics"] = self.do("POST", "metrics/board", board)["id"]
        role = {"name": f"{name}-team", "grants": {}, "clusters": [fsid]}
        ids["role"] = self.do("POST", "role", role)["name"]
        user = {"username": f"{name}-user", "password": "a long phrase 7", "role": ids["role"]}
        ids["user"] = self.do("POST", "user", user)["id"]
        self.manager.eventer.emit(Severity.WARNING, f"{host} is hot", fqdn=fqdn(host))

    def _connect(self, name: str, fsid: str) -> str:
        """Simulated clusters have no monitor to try, and the server has no salt-master."""
        found = Findings(fsid, "127.0.0.1:1", "manage", None, {}, [])
        keeper = self.manager.connections
        keeper.minion.set_up = lambda: None
        given = {"name": name, "mon_host": "127.0.0.1:1", "user": name, "key": KEY}
        with patch("cthulhu.connections.keeper.check", return_value=found):
            return str(self.do("POST", "connection", given)["id"])

    def _fire(self, rule: int, fsid: str) -> None:
        alert = Alert(rule=rule, fsid=fsid, object="0", value=0.9, since=now(), seen=now())
        self.manager.alerts._evaluator.firing[alert.key] = alert

    def _host_report(self, minion_id: str) -> dict[str, Any]:
        report, *more = (agent.managed.report() for agent in self.agents[minion_id])
        for other in more:
            report["daemons"] += other["daemons"]
            report["clusters"] |= other["clusters"]
            report["disks"].append({**other["disks"][0], "path": f"/dev/{MARK}", "device_id": ""})
        return {**report, "sent_at": time.time()}

    def _event(self, tag: str, minion_id: str, data: Any) -> None:
        self.manager.hooks.dispatch(tag, {"id": minion_id, "data": data})

    def _gateway_call(self, operation: str, arguments: dict[str, Any], _timeout: float) -> Any:
        if operation == "keys":
            keys = {**dict.fromkeys(self.agents, "accepted"), f"{MARK}-new.sim": "pre"}
            return [
                {"id": minion_id, "status": status, "fingerprint": "00"}
                for minion_id, status in keys.items()
                if arguments.get("id") in (None, minion_id)
            ]
        if operation.startswith("key_"):
            self.key_changes.append(arguments["id"])
        return {}

    def _publish(
        self, minion_id: str, function: str, arguments: list[Any], jid: str, keywords: Any = None
    ) -> None:
        self.jobs.append((minion_id, function))
        gevent.spawn(self._run, minion_id, function, arguments, jid, keywords or {})

    def _run(
        self, minion_id: str, function: str, arguments: list[Any], jid: str, keywords: Any
    ) -> None:
        action, success = self.agents[minion_id][0].function(function), False
        try:
            if function == "ceph_daemon.report":
                value, success = self._host_report(minion_id), True
            elif function.startswith("log_tail."):
                value, success = [] if "list" in function else {"lines": minion_id}, True
            elif action is None:
                value = f"'{function}' is not available."
            else:
                value, success = action(*arguments, **keywords), True
        except (AgentRaised, TypeError, ValueError) as error:
            value = f"ERROR: {error}"
        data = {"id": minion_id, "jid": jid, "return": value, "success": success}
        self.manager.jobs.on_return(jid, {**data, "retcode": int(not success)})
        if function == "ceph.rados_commands" and success and "versions" in value:
            self.report()
