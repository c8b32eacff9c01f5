"""Calls every operation whose reply has a verdict, with the objects and bodies of `connections`."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from calamari_demo.api_client import ApiClient
from tests.connections.calls import SPEC, Arguments, Call, calls_of
from tests.connections.furnished import Furnished

from .schema import Found, Schema

LIMIT = 120
"""Seconds for a reply."""
DEVICE = "Made_Up_1"
BODIES = {"movement_plan": {"kind": "change", "weights": [{"osd": 0, "weight": 0.004}]}}
"""Where the usual body gives no verdict."""


@dataclass
class Reply:
    status: int
    is_stale: bool
    verdicts: dict[str, Found]
    """By their place."""
    text: str


def calls_with_verdicts(schema: Schema) -> list[Call]:
    """All such reads, and the writes with a verdict that no read has, such as previews."""
    # A plan needs two clusters, so work/test_recovery_operations.py loses those
    own = [call for call in calls_of(schema.document) if call.resource != "recovery_plan"]
    calls = [(call, _fields(schema, call)) for call in own]
    read = set().union(*(fields for call, fields in calls if call.method == "GET"))
    return [call for call, fields in calls if (fields if call.method == "GET" else fields - read)]


def _fields(schema: Schema, call: Call) -> set[str]:
    return schema.fields(schema.reply(call.method, call.template))


class Routes:
    def __init__(self, world: Furnished) -> None:
        self._world = world
        self.schema = Schema(self._client().get("schema?format=json").json())
        self.calls = calls_with_verdicts(self.schema)
        self.fields = set().union(*(_fields(self.schema, call) for call in self.calls))
        self._furnish()
        arguments = Arguments(world, changes_cluster=False)
        for call in self.calls:
            arguments.prepare(call)
            call.target = {"alert": None, "device": DEVICE}.get(call.resource, call.target)
            call.body = BODIES.get(call.resource, call.body)
        self._paths = {str(call): arguments.path(call) for call in self.calls}

    def _furnish(self) -> None:
        """Objects that a healthy cluster lacks, and problems that a loss must not hide."""
        world, api = self._world, self._world.api
        world.ceph("device set-life-expectancy", devid=DEVICE, **{"from": "2099-01-01"})
        world.new_rbd_image_to_demote()
        size = {"sub_name": world.subvolume.rpartition("/")[2], "new_size": str(1 << 30)}
        world.ceph("fs subvolume resize", vol_name=world.subvolume.partition("/")[0], **size)
        spec = {"document": {"fsid": world.fsid, "external": True}}
        assert (made := api.put(f"cluster_spec/{SPEC}", spec)).status_code == 201, made
        for scope, measure in (("cluster", "used_bytes"), ("pool", "objects")):
            rule = {"name": measure, "scope": scope, "measure": measure, "threshold": 0}
            assert (made := api.post("alert_rule", rule | {"lasting": 0})).status_code == 201, made
        for rule in api.rows("alert_rule"):
            if rule["scope"] == "rbd_image":
                api.patch(f"alert_rule/{rule['id']}", {"lasting": 0, "threshold": 0})
        world.site.wait_for(lambda: api.rows("alert?name__eq=used_bytes"), 180, 1, "an alert")

    def read(self) -> dict[str, Reply]:
        """By operation. Side by side, because many wait for a time-out while knowledge is lost."""
        with ThreadPoolExecutor(4) as threads:
            return dict(zip(map(str, self.calls), threads.map(self._read, self.calls), strict=True))

    def _client(self) -> ApiClient:
        """A client has one connection."""
        api = ApiClient(self._world.site.url, LIMIT)
        api.cookies = dict(self._world.api.cookies)
        return api

    def _read(self, call: Call) -> Reply:
        reply = self._client().request(call.method, self._paths[str(call)], call.body)
        found = ()
        if reply.status_code < 300:
            node = self.schema.reply(call.method, call.template)
            found = self.schema.verdicts(node, reply.json())
        is_stale = reply.headers.get("X-Calamari-Stale") == "true"
        by_place = {each.place: each for each in found}
        return Reply(reply.status_code, is_stale, by_place, reply.text)
