"""A demonstration of some release, used for a few minutes as people use a server.

Everything here goes through the front door: the API, `calamari-ctl` and the shells of its hosts. What
the server then holds is what later releases must still open (database_text.py writes it down).
"""

from __future__ import annotations

import json
import signal
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TypeVar

from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient, ApiResponse
from calamari_demo.keyring import write_private

from .opened_server import CARBON_PORT, LONGEST_REPLY, QUERY_PORT, WEB_PORT, answers

T = TypeVar("T")

PASSWORD = "correct horse 7 battery"
SECRET_KEY = "made-up-key-of-a-server-that-only-tests-have-ever-seen"
PEOPLE = {
    "otto": "read/write",
    "rita": "readonly",
    "susan": "superuser",
    "pavel": "pool-keeper",
    "nobody": None,
    "dora": "read/write",
}
"""Users to their roles; dora is disabled in the end."""
HOOK = "http://127.0.0.1:9/hooks/made-up"
LONGEST_WAIT = 600


def done(reply: ApiResponse) -> Any:
    assert reply.status_code < 300, reply
    return reply.json()


def wait(what: str, condition: Callable[[], T], patience: float = LONGEST_WAIT) -> T:
    deadline = time.monotonic() + patience
    print(time.strftime("%H:%M:%S"), what, flush=True)
    while not (value := condition()):
        assert time.monotonic() < deadline, f"not within {patience:g} s: {what}"
        time.sleep(1)
    return value


def answered(call: Callable[[], ApiResponse]) -> Any:
    """Repeat a call while it gets 503: on a busy machine, its query of the cluster can time out."""
    deadline = time.monotonic() + LONGEST_WAIT
    while (reply := call()).status_code == 503 and time.monotonic() < deadline:
        time.sleep(1)
    return done(reply)


class UsedServer:
    """`tree` is a clone of the release with its `.venv`. DemoError, CommandFailed, AssertionError."""

    def __init__(self, tree: Path, directory: Path) -> None:
        self.tree = tree
        self.directory = directory
        self.python = tree / ".venv/bin/python"
        self.secrets: dict[str, Any] = {"password": PASSWORD, "tokens": {}, "session": {}}
        """What people still have in their hands when the next release is started."""

    @contextmanager
    def running(self) -> Iterator[None]:
        band = ports.claim_band(600)
        web, carbon = band.start + 510, band.start + 560
        self.ports = {web: WEB_PORT, carbon: CARBON_PORT, carbon + 2: QUERY_PORT}
        (self.directory / "state").mkdir(parents=True)
        # Without its lock, the demo takes the two secrets for somebody else's files
        (self.directory / "run").mkdir()
        (self.directory / "run/demo.lock").touch()
        write_private(self.directory / "state/secret.key", f"{SECRET_KEY}\n")
        write_private(self.directory / "admin-password", f"{PASSWORD}\n")
        first = band.start
        options = ["--port", web, "--ceph-port", first, "--salt-port", first + 500]
        options += ["--carbon-port", carbon, "--mons", 1, "--store", "memstore"]
        try:
            self._demo("start", *options)
            self._told = json.loads((self.directory / "demo.json").read_text())
            self.fsid = self._told["fsids"][0]
            self.admin = self._client("admin")
            try:
                yield
            finally:  # `break_off` suspends the supervisor, which has to end the demo
                processes.send(self._told["pids"]["demo"], signal.SIGTERM)
                processes.send(self._told["pids"]["demo"], signal.SIGCONT)
        finally:
            self._demo("stop", *options)
            band.release()

    def use(self) -> None:
        """Everything that leaves something behind, except requests that do not end."""
        writing = self._write_to_an_image()
        self._change_the_cluster()
        self._watch()
        self._fail()
        wait("an alert fires", lambda: self.admin.get("alert").json())
        done(self.otto.post(f"request/{writing}/cancel"))
        self._completed(writing)
        self._ctl("disable_user", "dora")

    def break_off(self) -> str:
        """Kill cthulhu while a minion creates an image for it; returns the request's id.

        From here on nothing writes to the database any more.
        """
        cthulhu = processes.pid_of(self.directory, "cthulhu")
        assert cthulhu
        processes.send(self._told["pids"]["demo"], signal.SIGSTOP)
        image = {"pool": "rbd", "name": "unfinished", "size": 8 << 20}
        identifier: str = done(self.admin.post(self.path("rbd_image"), image))["request_id"]
        assert processes.wait_until(lambda: self._journalled(identifier), LONGEST_WAIT, 0.02)
        processes.send(cthulhu, signal.SIGKILL)
        assert self._journalled(identifier) == ["started"], "cthulhu may have got the result"
        wait("the minion has carried it out", lambda: "finished" in self._journalled(identifier))
        processes.end(self.directory, ["web"])
        return identifier

    def restart_web(self) -> None:
        """The supervisor starts it again."""
        processes.end(self.directory, ["web"])
        wait("the web process answers", lambda: answers(self._told["url"]))

    def journals(self) -> list[Path]:
        """The directories of the minions' journals."""
        return sorted((self.directory / "salt").rglob("calamari/requests"))

    # -- what people do --------------------------------------------------------------------------

    def add_people(self) -> None:
        grants = {"pool": ["read", "create", "update"], "cluster": ["read"], "task": ["read"]}
        role = {"name": "pool-keeper", "description": "Looks after pools", "grants": grants}
        done(self.admin.post("role", role))
        for name, role_name in PEOPLE.items():
            person = {"username": name, "email": f"{name}@example.com", "password": PASSWORD}
            if role_name is not None:
                person["role"] = role_name
            done(self.admin.post("user", person))
        self._ctl("add_user", "carla", "--email", "carla@example.com")
        self._ctl("assign_role", "carla", "--role", "readonly")
        tokens = {
            "otto": {"name": "nightly backup"},
            "rita": {"name": "wall display", "read_only": True, "expiry_hours": 24},
            "pavel": {"name": "pools", "expiry_hours": 8000},
        }
        for name, wanted in tokens.items():
            asked = {"username": name, "password": PASSWORD, **wanted}
            self.secrets["tokens"][name] = done(self.admin.post("auth/token", asked))["token"]
        self.otto = self._client("otto")
        self.secrets["session"] = dict(self.otto.cookies)

    def _change_the_cluster(self) -> None:
        """Requests of many kinds, each to its end."""
        pool = {"name": "documents", "pg_num": 8}
        self.carried_out(self.otto.post(self.path("pool"), pool))
        pools = {row["name"]: row["id"] for row in self.otto.get(self.path("pool")).json()}
        documents = self.path(f"pool/{pools['documents']}")
        self.carried_out(self.otto.patch(documents, {"quota_max_objects": 1000}))
        self.carried_out(self.otto.post(f"{documents}/snapshot", {"name": "monday"}))
        self.carried_out(self.otto.patch(self.path("osd/2"), {"reweight": 0.9}))
        rack = {"name": "rack-a", "bucket_type": "rack", "items": []}
        self.carried_out(self.otto.post(self.path("crush_node"), rack))
        option = {"who": "osd", "name": "osd_max_backfills", "value": "2"}
        self.carried_out(self.admin.post(self.path("config_option"), option))
        self.carried_out(self.otto.post(self.path("osd/1/command/scrub")))
        flags = (
            {"flag": "noout", "reason": "Moving a rack", "expires_in": 7 * 86400},
            {"flag": "noup", "scope": "osd", "target": "osd.1", "reason": "Its disk is replaced"},
        )
        for flag in flags:
            self.carried_out(self.otto.post(self.path("flag"), flag))
        wait(
            "the flag is a health check",
            lambda: (
                "OSDMAP_FLAGS"
                in [row["id"] for row in self.otto.get(self.path("health_check")).json()]
            ),
        )
        mute = {"id": "OSDMAP_FLAGS", "ttl": 86400, "sticky": True, "reason": "We know"}
        self.carried_out(self.otto.post(self.path("health_check"), mute))

    def _watch(self) -> None:
        """Boards, thresholds, and who is told."""
        graphs = [
            {"graph": "cluster_client_ops", "fsid": self.fsid},
            {"graph": "osd_latency", "fsid": self.fsid, "object": "0"},
        ]
        board = {"name": "Morning", "graphs": graphs, "from": "-1h", "shared": True}
        done(self.otto.post("metrics/board", board))
        rules = (
            {"name": "Any load", "scope": "host", "measure": "load", "threshold": 0, "lasting": 0},
            {"name": "Slow disk", "scope": "osd", "measure": "latency", "threshold": 0.5},
        )
        made = [done(self.otto.post("alert_rule", rule))["id"] for rule in rules]
        mute = {"id": str(made[1]), "ttl": 7 * 86400, "reason": "New disks are coming"}
        done(self.otto.post("alert_mute", mute))
        done(self.admin.patch(f"cluster/{self.fsid}", {"labels": {"site": "berlin"}}))
        targets = (
            {
                "name": "Chat",
                "kind": "webhook",
                "webhook_url": HOOK,
                "webhook_secret": "made-up-hook-secret",
            },
            {
                "name": "On call",
                "kind": "email",
                "host": "mail.example.com",
                "username": "calamari",
                "password": "made-up-mail-password",
                "sender": "calamari@example.com",
                "recipients": ["oncall@example.com"],
                "severity": "ERROR",
                "labels": {"site": "berlin"},
            },
        )
        for target in targets:
            # Off: nothing is sent anywhere, neither now nor when a test opens this.
            done(self.admin.post("notification_target", {**target, "enabled": False}))

    def _write_to_an_image(self) -> str:
        """A program that writes slowly and for ever, so that the graphs have something to show."""
        image = "rbd/made-up"
        for words in (
            ["rbd", "create", image, "-s8M"],
            ["rbd", "config", "image", "set", image, "rbd_qos_iops_limit", "10"],
        ):
            assert done(self.admin.post(self.path("cli"), {"command": words}))["status"] == 0
        words = [
            "rbd",
            "bench",
            "--io-type",
            "write",
            "--io-size",
            "512",
            "--io-total",
            "100G",
            image,
        ]
        asked = self.otto.post(self.path("async_command"), {"command": words})
        identifier: str = done(asked)["request_id"]
        return identifier

    def _fail(self) -> None:
        words = ["ceph", "osd", "no-such-thing"]
        asked = done(self.otto.post(self.path("async_command"), {"command": words}))
        assert self._completed(asked["request_id"])["error"]

    # -- ways to say it --------------------------------------------------------------------------

    def visitor(self) -> ApiClient:
        return ApiClient(self._told["url"], LONGEST_REPLY)

    def _client(self, name: str) -> ApiClient:
        client = self.visitor()
        client.login(name, PASSWORD)
        return client

    def path(self, path: str) -> str:
        return f"cluster/{self.fsid}/{path}"

    def carried_out(self, reply: ApiResponse) -> None:
        request = self._completed(done(reply)["request_id"])
        assert not request["error"], request

    def _completed(self, identifier: str) -> dict[str, Any]:
        def completed() -> dict[str, Any] | None:
            row: dict[str, Any] = self.admin.get(f"request/{identifier}").json()
            return row if row["state"] == "complete" else None

        found = wait(f"request {identifier} ends", completed)
        assert found is not None
        return found

    def _journalled(self, identifier: str) -> list[str]:
        """The states of its attempts."""
        files = [
            file
            for journal in self.journals()
            for file in journal.glob("*.json")
            if identifier in file.name
        ]
        return [json.loads(file.read_text())["state"] for file in files]

    def _demo(self, command: str, *options: Any) -> None:
        argv = [self.python, "-m", "calamari_demo", command, "--dir", self.directory, *options]
        subprocess.run([str(word) for word in argv], check=True, cwd=self.tree)

    def _ctl(self, *words: str) -> None:
        argv = [self.python, "-m", "calamari_web.ctl", *words]
        secret = {"CALAMARI_CONFIG": self._told["calamari_config"], "CALAMARI_PASSWORD": PASSWORD}
        processes.run(argv, environment=secret)
