"""A Manager whose clock the test sets, and an agent whose images are in memory."""

from __future__ import annotations

import errno
import itertools
import json
import zlib
from datetime import UTC, datetime, timedelta

import gevent

from calamari_agent.protocol.problems import CommandError
from calamari_agent.protocol.rbd import COPIES, TRY, WATCHERS
from calamari_agent.rbd import commands, program
from calamari_agent.rbd.scheduled import attempt
from calamari_ctl import stored_work
from cthulhu.resource import Caller
from cthulhu.resources import rbd_schedule
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from cthulhu.storage.rbd import schedule_input, schedule_runs, schedules
from tests.fixtures.service.rpc_calls import Service
from tests.fixtures.service.world import FSID, osd_map

MINION = "node1"


class Scheduled:
    def __init__(self, directory, monkeypatch):
        self.directory, self.monkeypatch = directory, monkeypatch
        self.time = datetime(2030, 1, 31, 1, 0, tzinfo=UTC)
        self.images, self.ids = {}, itertools.count(1)
        self.pools = {1: "rbd"}
        self.jobs, self.executed = [], []
        self.refused = set()
        """Verbs of `rbd snap`, each with the name of an image."""
        self.unread, self.is_silent, self.cannot_list = [], False, False
        self.before_change = lambda: None
        self.watchers = {}
        """The addresses of the clients, by the image's id."""
        self.room, self.mirroring = 1 << 40, "disabled"
        for module in (schedule_input, schedule_runs, schedules, rbd_schedule):
            monkeypatch.setattr(module, "now", lambda: self.time)
        monkeypatch.setattr(schedule_runs, "POLL", 0.001)
        monkeypatch.setattr(schedules, "RETRY", 0)
        monkeypatch.setattr(commands, "state", self._state)
        monkeypatch.setattr(program, "change", self._rbd)
        self._boot()

    def _boot(self):
        self.service = Service(self.directory)
        self.manager = manager = self.service.manager
        manager.gateway._error, manager.gateway.publish = None, self._publish
        manager.gateway.job = lambda jid: {}
        self.greenlets = []
        self.report()
        manager.rbd_schedules._restore()

    def report(self):
        found = osd_map({MINION: [0]}, pools=self.pools, epoch=next(self.ids))
        for pool in found["pools"]:
            pool |= {"type": 1, "tier_of": -1, "application_metadata": {"rbd": {}}}
        summary = {"by_osd": {}, "by_pool": {}, "all": {}}
        self.service.cluster_says(MINION, osd_map=found, pg_summary=summary)
        gevent.sleep(0.005)

    def stop(self):
        """As by kill -9, but for what is queued for the database."""
        gevent.killall(self.greenlets)
        gevent.killall([each.greenlet for each in self.manager.requests._active.values()])
        self.manager.eventer.flush(5)
        self.manager.store.close()

    def restart(self):
        self.stop()
        self._boot()
        self.manager.requests.resume()

    def restore(self):
        """Do what `calamari-ctl restore` does with a backup of the present database."""
        stored_work._pause(self.manager, stored_work.Unfinished())

    def add(self, name, namespace="", **more):
        row = {"pool": 1, "namespace": namespace, "id": f"id{next(self.ids):05}", "name": name}
        row |= {"features": ["layering"], "snapshots": [], "trash": None, "error": None} | more
        self.images[row["id"]] = row
        return row

    def snapshot(self, image, name):
        row = {"id": next(self.ids), "name": name, "size": 1, "protected": False, "kind": "user"}
        image["snapshots"].append(row)
        return row

    def create(self, interval=3600, keep=2, **body):
        reply = self.service.write(
            "POST", "rbd_schedule", FSID, interval=interval, keep=keep, **body
        )
        self.path = f"rbd_schedule/{json.loads(reply.body)['id']}"
        return json.loads(reply.body)

    def patch(self, **body):
        return json.loads(self.service.write("PATCH", self.path, FSID, **body).body)

    def call(self, method, resource, identifier=None, command="", *, dry_run=False, **body):
        """Send a change that becomes a request."""
        rest = [identifier, "command", command] if command else [identifier] if identifier else []
        for cluster in self.manager.clusters():
            cluster.view.changes += 1
        caller, backend = Caller("admin", dry_run=dry_run), self.manager.resources[resource]
        return ClusterCalls(self.manager).write(backend, FSID, method, rest, body, caller)

    def row(self):
        return self.service.get(self.path, FSID)

    def tick(self, wait=True, **later):
        """Lets time pass, in which the cached list expires, and waits for the runs that begin."""
        self.time += timedelta(**later)
        for cluster in self.manager.clusters():
            cluster.view.changes += 1
        with self.monkeypatch.context() as patch:
            spawn = gevent.spawn
            patch.setattr(gevent, "spawn", lambda *call: self.greenlets.append(spawn(*call)))
            self.manager.rbd_schedules._tick()
        if wait:
            with gevent.Timeout(20):
                gevent.joinall(self.greenlets, raise_error=True)

    def events(self, severity="WARNING"):
        self.manager.eventer.flush(5)
        rows = self.service.get("event", page_size=1000)["results"]
        return [each["message"] for each in rows if each["severity"] == severity]

    def _publish(self, minion_id, function, arguments, jid, keywords=None):
        self.jobs.append(function)
        gevent.spawn(self._answer, function, json.loads(json.dumps(arguments)), jid)

    def _answer(self, function, arguments, jid):
        if function == "ceph.rbd_images":
            value = "broken" if self.cannot_list else self._listing()
        elif function == "ceph.request_outcome":
            value = {"state": "started", "lost": True}
        elif function == "ceph.rados_commands" and arguments[2][0][0] == COPIES:
            value = {"error": False, "results": [{"images": [], "unread": []}]}
        elif function == "ceph.rados_commands":
            changes = arguments[2][0][0] == TRY
            if changes:
                self.before_change()
            results = [
                attempt(None, given) if changes else self._query(name, given)
                for name, given in arguments[2]
            ]
            if changes and self.is_silent:
                return
            value = {"error": False, "results": results, "versions": {}}
        else:
            value = {}
        data = {"id": MINION, "return": value, "success": True, "retcode": 0}
        self.manager.jobs.on_return(jid, data)

    def _listing(self):
        images = [each for each in self.images.values() if each["pool"] in self.pools]
        return {
            "token": "t",
            "since": None,
            "namespaces": [
                {"pool": pool, "name": name, "mirroring": self.mirroring}
                for pool in self.pools
                for name in ("", "ns")
            ],
            "changed": zlib.compress(json.dumps(images).encode()),
            "removed": [],
            "unread": self.unread,
        }

    def _query(self, name, given):
        if name == WATCHERS:
            return [
                {"address": it, "client": "client.7"} for it in self.watchers.get(given["id"], ())
            ]
        if name == "df":
            stats = {"stored": 0, "objects": 0, "bytes_used": 0, "max_avail": self.room}
            totals = dict.fromkeys(
                ("total_bytes", "total_avail_bytes", "total_used_bytes", "total_used_raw_bytes"), 0
            )
            return {"stats": totals, "pools": [{"id": 1, "name": "rbd", "stats": stats}]}
        return self._state(None, given) if "id" in given else None

    def _state(self, _, wanted):
        if wanted["id"]:
            return self.images.get(wanted["id"])
        place = wanted["namespace"], wanted["name"]
        found = (it for it in self.images.values() if (it["namespace"], it["name"]) == place)
        return next((it for it in found if not it["trash"]), None)

    def _rbd(self, _, words, *__):
        given = dict(word[2:].split("=", 1) for word in words[2:])
        named = {"id": given.get("image-id", ""), "name": given.get("image")}
        image = self._state(None, {"namespace": "", **given, **named})
        if (words[1], image["name"]) in self.refused:
            raise CommandError(errno.EROFS, "Read-only file system")
        self.executed.append((words[1], image["name"], given["snap"]))
        if words[1] == "create":
            self.snapshot(image, given["snap"])
        else:
            image["snapshots"] = [it for it in image["snapshots"] if it["name"] != given["snap"]]


def times(image):
    """Day, hour and minute of its scheduled snapshots; of others, the name."""
    return [
        it["name"][-10:-3] if it["name"].endswith("00Z") else it["name"]
        for it in image["snapshots"]
    ]
