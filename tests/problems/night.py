"""A real Alertmanager, small clusters, and what receivers on loopback have got."""

from __future__ import annotations

import json
import signal
import subprocess
import urllib.request
from collections import defaultdict
from contextlib import contextmanager, suppress

from calamari_demo import ports
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.cluster_spec import ClusterSpec, PoolSpec
from tests.fixtures.connected import access_to
from tests.fixtures.receivers import WebServer, listening


class Alertmanager:
    """It passes each alert on to a webhook by itself."""

    def __init__(self, url: str, hook: WebServer) -> None:
        self.url = url
        self._hook = hook

    def alerts(self) -> list[dict]:
        with urllib.request.urlopen(f"{self.url}/api/v2/alerts", timeout=10) as reply:
            return json.load(reply)

    def is_ready(self) -> bool:
        with suppress(OSError):
            return self.alerts() is not None
        return False

    def named(self, name: str) -> list[dict]:
        return [alert for alert in self.alerts() if alert["labels"]["alertname"] == name]

    def histories(self, fsid: str) -> dict[str, list[str]]:
        """Return the states that it has passed on for each alert of a cluster."""
        found = defaultdict(list)
        for _, _, body in [*self._hook.posts]:
            for alert in json.loads(body)["alerts"]:
                if alert["labels"].get("fsid") == fsid:
                    found["{problem} {severity}".format(**alert["labels"])].append(alert["status"])
        return dict(found)


@contextmanager
def alertmanager(directory, server):
    band = ports.claim_band(1)
    directory.mkdir(exist_ok=True)
    with listening(WebServer()) as hook:
        route = {
            "receiver": "hook",
            "group_by": ["..."],
            "group_wait": "0s",
            "group_interval": "2s",
        }
        receiver = {"name": "hook", "webhook_configs": [{"url": hook.url}]}
        config = directory / "alertmanager.yml"
        config.write_text(json.dumps({"route": route, "receivers": [receiver]}))
        words = [f"--config.file={config}", f"--storage.path={directory / 'alerts'}"]
        words += [f"--web.listen-address=127.0.0.1:{band.start}", "--cluster.listen-address="]
        process = subprocess.Popen(["prometheus-alertmanager", *words], stderr=subprocess.DEVNULL)
        try:
            started = Alertmanager(f"http://127.0.0.1:{band.start}", hook)
            server.wait_for(started.is_ready, 60)
            yield started
        finally:
            process.kill()
            process.wait()
            band.release()


@contextmanager
def target(server, name: str, kind: str, url: str, **more):
    body = {"name": name, "kind": kind, "webhook_url": url, **more}
    reply = server.admin.post("notification_target", body)
    assert reply.status_code == 201, reply
    try:
        yield reply.json()
    finally:
        with suppress(OSError):
            server.admin.delete(f"notification_target/{reply.json()['id']}")


@contextmanager
def small_cluster(server, directory, name: str, *, mons=1, osds=1, hosts=1, profile="manage"):
    """Yield a cluster that the server reaches by a key. Its OSDs survive a kill."""
    band = ports.claim_band(600)
    pools = (PoolSpec("data", 8, "test"),)
    spec = ClusterSpec(
        band.start, mons, osds, hosts, "bluestore", domain=f"{name}.demo", pools=pools
    )
    ceph = CephCluster.create(directory / name, spec)
    try:
        ceph.wait_for_health()
        reply = server.admin.post("connection", {**access_to(ceph, profile), "name": name})
        assert reply.status_code == 201, reply
        server.wait_for(lambda: is_in_contact(server, ceph), 120, 1)
        yield ceph
    finally:
        ceph.stop(signal.SIGKILL)
        ceph.destroy()
        band.release()


def is_in_contact(server, ceph) -> bool:
    return server.admin.get(f"cluster/{ceph.fsid}").json().get("health") is not None


def bodies(web: WebServer, path: str) -> list[dict]:
    return [json.loads(body) for at, _, body in [*web.posts] if at == path]


def subjects(web: WebServer, path: str) -> list[str]:
    return [body["subject"].removeprefix("[Calamari] ") for body in bodies(web, path)]
