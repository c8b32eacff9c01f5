"""Every operation of the schema on a connected cluster without agents, with each profile of caps:
it works, or names the cap or the agent that it needs."""

from __future__ import annotations

import re
import time
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any
from urllib.parse import quote

import pytest
import rados
import urllib3

from calamari_agent.protocol.caps import PROFILES
from calamari_demo.api_client import ApiClient

from .calls import NO_OBJECTS, OF_HOSTS, SPEC, Arguments, Call, calls_of
from .furnished import FILESYSTEM, Furnished, furnished

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(1800),
]

WORKS, CAP, AGENT, ABSENT = "works", "needs a cap", "needs an agent", "has no object"
NO_ORCHESTRATOR = "needs an orchestrator"
NO_SECOND_CLUSTER = "needs a second cluster"
NOT_FULL = "needs a full OSD"
CREATE_MOVEMENT = "POST cluster/{fsid}/movement"
LIMIT = 60
"""Seconds for a reply, and for a request."""

STORAGE = (
    *("bucket", "cephx_", "filesystem", "fs_", "nfs_", "pool", "rbd_", "s3_", "subvolume"),
    *("quota", "used_by", "owner_usage", "orphan_search", "garbage_collection"),
)
"""Beginnings of the names of the resources for which `manage` is not always enough."""
NEED_MORE = ("osd/{id}/counters", "pg/{id}/query", "mon/{id}/status", "cache_tier")
"""For these, no profile is always enough."""
HARMLESS = (
    *("async_command", "cli", "cephx_key", "s3_key", "preview", "request"),
    *("service_plan", "movement_plan", "finding", "incident", "orphan_search", "measurement"),
)
"""Writes below a cluster that a read-only key need not prevent."""
ALONE = (
    *(
        "movement",
        "host_reservation",
        "crush_map",
        "crush_tunables",
        "filesystem",
        "cluster_spec",
        *OF_HOSTS,
        "mgr_module",
        "server",
        "cluster",
    ),
    "connection",
)
"""Their writes would disturb other calls, so they come last, in this order."""


@pytest.fixture(scope="module")
def world(new_path: Any) -> Iterator[Furnished]:
    with furnished(new_path("f")) as made:
        yield made


class Sweep:
    def __init__(self, world: Furnished, profile: str, calls: list[Call]) -> None:
        self.world, self.profile, self.calls = world, profile, calls
        self.faults: list[str] = []
        world.use("storage")
        self._arguments = Arguments(world, changes_cluster=profile != "read_only")
        for call in calls:
            if not call.is_late:
                self._arguments.prepare(call)
        self._provide_spec()  # now, because it would change the key under concurrent calls
        world.use(profile)
        world.site.restart("cthulhu")  # so that nothing is served that the other key has read
        world.wait_until_connected()

    @property
    def _api(self) -> ApiClient:
        """A client has one connection."""
        api = ApiClient(self.world.site.url, LIMIT)
        api.cookies = dict(self.world.api.cookies)
        return api

    def run(self) -> None:
        self._side_by_side([it for it in self.calls if it.method == "GET"])
        writes = [it for it in self.calls if it.method != "GET"]
        alone = [it for it in writes if it.resource in ALONE or it.is_late]
        before = self._traces()
        self._side_by_side([it for it in writes if it not in alone])
        if self.profile == "read_only" and (after := self._traces()) != before:
            self.faults.append(f"Refused calls have left something behind: {before} became {after}")
        # The connection can only be created once it has been deleted
        order = ("subvolume", "device_class", *ALONE)
        last = {"DELETE connection/{id}": 1, "POST connection": 2}
        last |= {"POST cluster/{fsid}/movement/{id}/cancel": 1, CREATE_MOVEMENT: 2}
        alone.sort(key=lambda it: (order.index(it.resource), last.get(str(it), 0)))
        self._in_turn(alone)
        self.world.remove_new_filesystems()

    def _traces(self) -> tuple[Any, ...]:
        """The last request that is no typed command, and the flags that Calamari holds."""
        requests = self._api.get("request?page_size=50").json()["results"]
        flags = self._api.get(self.world.site.cluster_path("flag")).json()
        changes = [it["headline"] for it in requests if not it["headline"].startswith("Running")]
        return changes[:1], [it["id"] for it in flags if it["set_by"]]

    def _side_by_side(self, calls: list[Call]) -> None:
        by_resource = defaultdict(list)
        for call in calls:
            by_resource[call.resource].append(call)
        with ThreadPoolExecutor(4) as threads:
            list(threads.map(self._in_turn, by_resource.values()))

    def _in_turn(self, calls: list[Call]) -> None:
        for call in calls:
            began = time.monotonic()
            try:
                with self._reservation_for(call):
                    outcome = self._outcome(call)
            except (Exception, pytest.fail.Exception) as error:  # the other calls are still made
                outcome = repr(error)
            line = f"{self.profile}: {call}: {outcome:.500}"
            is_fault = outcome not in self._allowed(call)
            print(f"{'FAULT' * is_fault:5} {time.monotonic() - began:4.1f} s {line}")
            self.faults += [line] * is_fault

    @contextmanager
    def _reservation_for(self, call: Call) -> Iterator[None]:
        """A command needs one that has not ended, and none may be left for later calls."""
        is_needed = (call.method, call.resource) == ("POST", "host_reservation")
        if is_needed and call.action:
            self.world.use("storage")
            call.target = self.world.reserve()
            self.world.use(self.profile)
        yield
        if is_needed:
            self.world.use("storage")
            self.world.end_reservations()
            self.world.use(self.profile)

    def _allowed(self, call: Call) -> set[str]:
        is_write, allowed = call.method != "GET", {WORKS}
        changes = "{fsid}" in call.template and call.resource not in HARMLESS
        if call.resource == "cluster_spec":
            changes = call.method == "PUT" or call.action in ("adopt", "revert")
        if call.resource == "movement":  # its pace and its end are Calamari's own data
            changes = str(call) == CREATE_MOVEMENT
        if call.resource == "host_reservation":
            changes = not call.action
        if call.resource in NO_OBJECTS:
            allowed |= {ABSENT}
        if str(call) == "POST recovery_plan":  # tests/recovery has two connections
            return {NO_SECOND_CLUSTER}
        if call.runs_daemons:
            return allowed | {ABSENT, AGENT, CAP, NO_ORCHESTRATOR}
        if self.profile == "read_only" and is_write and changes:
            return {WORKS if (call.method, call.resource) == ("DELETE", "rbd_schedule") else CAP}
        if (call.method, call.resource) == ("POST", "raised_ratio"):  # see tests/problems
            return {NOT_FULL}
        if call.resource == "server":
            return allowed | {AGENT}
        is_storage = call.resource.startswith(STORAGE)
        if (is_storage and self.profile != "storage") or any(it in str(call) for it in NEED_MORE):
            allowed |= {CAP}
        return allowed

    def _outcome(self, call: Call) -> str:
        """An object that Ceph's tools have made, or a cluster that was forgotten, may be unknown for
        a moment. On a busy machine, a daemon may also miss the time limit of a read."""
        if call.is_late:
            self._arguments.prepare(call)
        if call.resource == "cluster_spec":
            self._provide_spec(call.action)
        if str(call) == CREATE_MOVEMENT and self.profile != "read_only":
            self.world.end_movement()
        if call.resource == "log_entry":  # the monitors of Ceph 16 keep only 50 lines
            self.world.ceph("log", logtext=["a line to read"])
        path, began = self._arguments.path(call), time.monotonic()
        while True:
            status, body = self._send(call, path)
            outcome = self._judge(status, body)
            if call.runs_daemons and re.match("40[09] ", outcome):
                return NO_ORCHESTRATOR
            if status == 400 and body.get("field") == "secondary":
                return NO_SECOND_CLUSTER
            if status == 409 and body["detail"].startswith("No OSD is full"):
                return NOT_FULL
            may_appear = outcome == ABSENT and call.resource not in NO_OBJECTS
            is_late = call.method == "GET" and outcome.startswith("503 ")
            patience = LIMIT if is_late else 15 * (may_appear and not call.runs_daemons)
            if time.monotonic() >= began + patience:
                return outcome
            time.sleep(1)

    def _provide_spec(self, action: str = "") -> None:
        """A cluster has one spec, which several operations need, and others end."""
        world, spec = self.world, f"cluster_spec/{SPEC}"
        is_external = world.api.get(spec).json().get("document", {}).get("external")
        if action == "adopt" or not is_external:
            world.api.post(f"{spec}/release")
        if action != "adopt" and not is_external:
            world.use("storage")
            document = {"fsid": world.fsid, "external": True}
            assert (made := world.api.put(spec, {"document": document})).status_code == 201, made
            world.use(self.profile)

    def _send(self, call: Call, path: str) -> tuple[int, Any]:
        api, body = self._api, call.body
        if call.resource in ("login", "logout"):
            api = self.world.site.server.admin()
        if call.resource == "stream":
            return self._open_stream(path), None
        if str(call) == "POST connection":
            body = self.world.access
        deletes = call.action == "remove" or (call.method == "DELETE" and not call.is_bulk)
        if deletes and call.resource == "filesystem" and self.profile != "read_only":
            # Its size is not known until the PGs of its new pools have reported
            deletion = f"{path.removesuffix('/command/remove')}/deletion"
            self.world.site.wait_for(lambda: api.get(deletion).json().get("used_bytes") == 0, 60, 1)
        if call.action == "remove" and self.profile != "read_only":
            loss = api.get(path.removesuffix("command/remove") + "deletion")
            if loss.status_code == 200 and loss.json().get("confirm"):
                assert self.profile != "storage", f"Its clients are not known: {loss}"
                body = {"confirm": loss.json()["confirm"]}
        if (call.method, call.resource) == ("POST", "crush_map"):
            text = api.get(path).json().encode()
            reply = api.request("POST", path, None, {"Content-Type": "text/plain"}, text)
        else:
            reply = api.request(call.method, path, body)
            # This test is about the key's caps, not about the gate
            if accepted := _risks_in(reply):
                more = {"accept_risks": accepted}
                body = [it | more for it in body] if call.is_bulk else (body or {}) | more
                reply = api.request(call.method, path, body)
        if str(call) == CREATE_MOVEMENT and reply.status_code == 201:
            self.world.end_movement()
        if str(call) == "POST connection":
            self.world.wait_until_connected()
        is_json = "json" in reply.headers.get("Content-Type", "") and reply.content
        return reply.status_code, reply.json() if is_json else reply.text

    def _open_stream(self, path: str) -> int:
        headers = self._api.session_headers() | {"Accept": "text/event-stream"}
        url = self._api.address(path)
        reply = urllib3.request("GET", url, headers=headers, preload_content=False, timeout=LIMIT)
        reply.close()
        return reply.status

    def _judge(self, status: int, body: Any) -> str:
        fields = body if isinstance(body, dict) else {}
        if status == 202 and "results" in fields:
            (one,) = fields["results"]
            return self._judge(one["status"], one.get("error", one))
        if status < 300 and fields.keys() == {"request_id"}:
            request = self.world.site.wait_for_request(fields["request_id"], LIMIT)
            is_done = request["phase"] == "complete"
            return WORKS if is_done else _need_in(request["error_message"]) or str(request)
        if status < 400:
            return WORKS if not fields.get("status") or "err" not in fields else str(body)
        by_code = {"needs_agent": AGENT, "not_found": ABSENT}
        named = by_code.get(fields.get("code", "")) or _need_in(fields.get("detail", ""))
        return named if named and status != 500 else f"{status} {body}"


def _risks_in(reply: Any) -> list[str]:
    """List the codes of a refusal. A check that the key does not allow is never accepted."""
    is_json = "json" in reply.headers.get("Content-Type", "") and reply.content
    fields = reply.json() if is_json else None
    if not isinstance(fields, dict):
        return []
    parts = fields.get("results", ()) if reply.status_code == 202 else ()
    refusals = [fields] if reply.status_code >= 400 else [it.get("error") or {} for it in parts]
    codes = [risk["code"] for refusal in refusals for risk in refusal.get("risks") or ()]
    return [] if "cannot_check" in codes else codes


def _need_in(message: str) -> str | None:
    """A message that names a cap has the command that adds it."""
    return CAP if "auth import" in message else None


@pytest.mark.parametrize("profile", ["storage", "manage"])
def test_what_a_client_uses_is_not_deleted_whether_or_not_the_key_can_see_the_client(
    world: Furnished, profile: str
) -> None:
    site, user = world.site, world.new_cephx_user()
    key = site.cluster.command("auth get", entity=user)[0]["key"]
    image = world.new_rbd_image_to_blocklist()
    world.use(profile)
    with rados.Rados(name=user, conffile=str(site.cluster.conf), conf={"key": key}):
        for resource, target, code, client in (
            ("subvolume", world.subvolume, "confirmation_required", "Clients: "),
            ("filesystem", FILESYSTEM, "confirmation_required", "Clients: "),
            ("cephx_user", user, "in_use", "127.0.0.1"),
            ("rbd_image", image, "in_use", "127.0.0.1"),
        ):
            reply = world.api.delete(site.cluster_path(f"{resource}/{quote(target, safe='')}"))
            if profile == "storage":
                assert (reply.json()["code"], client in reply.json()["detail"]) == (code, True), (
                    reply
                )
            else:
                assert _need_in(reply.json()["detail"]), reply


@pytest.mark.parametrize("profile", PROFILES)
def test_each_operation_works_or_says_what_it_needs(world: Furnished, profile: str) -> None:
    sweep = Sweep(world, profile, list(calls_of(world.api.get("schema").json())))
    sweep.run()
    assert not sweep.faults, "\n".join(sweep.faults)
