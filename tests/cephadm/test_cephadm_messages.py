"""On the real cephadm 20, planned work sends no message, and a gateway that dies meanwhile does.

The server has only the monitors' addresses and a key. The tests build on each other, and print their
messages and delays.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.connected import Bare, bare_server
from tests.fixtures.playbooks import environment_for
from tests.fixtures.receivers import WebServer, listening
from tests.fixtures.systemd.cephadm import MARKS, cephadm_shell, three_cephadm_hosts
from tests.fixtures.systemd.guest import Guest

from .by_key import Cluster, in_network_of

pytestmark = [*MARKS, pytest.mark.rotating]

LONGEST_DELAY_SECONDS = 120
DOWNTIME_SECONDS = 45
"""A problem is sent when it has lasted for 20 s."""
LATE_MESSAGE_SECONDS = 40
WARNINGS_OF_THE_LAB = (
    # Debian's manager cannot load some modules, and the guests share this machine's disk
    "RECENT_MGR_MODULE_CRASH",
    "MON_DISK_LOW",
    # This machine's librados needs an `aes` key
    "AUTH_INSECURE_KEYS_ALLOWED",
    "AUTH_INSECURE_KEYS_CREATABLE",
    "AUTH_INSECURE_CLIENT_KEY_TYPE",
)
REBOOT = 'touch "$0"; while [ -e "$0" ]; do sleep 1; done'
"""It stands for the command of `host with`, and runs until its file is removed."""

Meanwhile = Callable[[], None]


class Lab(Cluster):
    """The gateway is on ceph1, and all work is on the other hosts."""

    def __init__(self, server: Bare, hosts: list[Guest], web: WebServer, directory: Path) -> None:
        mutes = [f"ceph health mute {code} --sticky" for code in WARNINGS_OF_THE_LAB]
        # cephadm may have looked for stray daemons while it was deploying the first ones
        stray_check = "ceph config set mgr mgr/cephadm/stray_daemon_check_interval 60"
        cephadm_shell(hosts[0], "\n".join([*mutes, stray_check]))
        super().__init__(server, hosts[0], daemons=12, hosts=3)
        self.hosts = hosts
        self.web = web
        self.directory = directory
        (self.gateway,) = self.get("service/rgw.s3")["daemons"]
        self.killed_at = 0.0

    def messages(self) -> list[dict[str, Any]]:
        return [json.loads(body) for _, _, body in list(self.web.posts)]

    def await_health(self) -> None:
        self.settle()
        self.wait_for("sync_object/health", lambda health: health["status"] == "HEALTH_OK")

    def kill_gateway(self) -> None:
        """Kill the gateway for good, as when systemd has reached its limit of restarts."""
        self.first.shell(f"""
            mkdir -p {self._overrides}
            printf '[Service]\\nRestart=no\\n' >{self._overrides}/test.conf
            systemctl daemon-reload
            systemctl kill --signal=KILL {self._unit}""")
        self.killed_at = time.monotonic()

    def revive_gateway(self) -> None:
        self.first.shell(f"""
            rm -r {self._overrides}
            systemctl daemon-reload
            systemctl reset-failed {self._unit}
            systemctl start {self._unit}""")

    @property
    def _unit(self) -> str:
        return f"ceph-{self.fsid}@{self.gateway}.service"

    @property
    def _overrides(self) -> str:
        return f"/run/systemd/system/{self._unit}.d"


@pytest.fixture(scope="module")
def hosts(new_path: NewPath) -> Iterator[list[Guest]]:
    with three_cephadm_hosts(new_path("hosts")) as guests:
        yield guests


@pytest.fixture(scope="module")
def lab(hosts: list[Guest], new_path: NewPath) -> Iterator[Lab]:
    directory = new_path("server")
    with in_network_of(hosts[0]), bare_server(directory) as server, listening(WebServer()) as web:
        lab = Lab(server, hosts, web, directory)
        lab.await_health()
        target = {"name": "night", "kind": "webhook", "webhook_url": web.url}
        lab.change("post", "/notification_target", **target, skip_expected=True)
        yield lab


def maintenance(lab: Lab, meanwhile: Meanwhile) -> None:
    lab.finish(lab.change("post", "/host/ceph2/enter_maintenance"))
    try:
        meanwhile()
    finally:
        lab.finish(lab.change("post", "/host/ceph2/exit_maintenance"))


def maintenance_by_hand(lab: Lab, meanwhile: Meanwhile) -> None:
    cephadm_shell(lab.first, "ceph orch host maintenance enter ceph3")
    try:
        meanwhile()
    finally:
        cephadm_shell(lab.first, "ceph orch host maintenance exit ceph3")


def host_with(lab: Lab, meanwhile: Meanwhile) -> None:
    marker = lab.directory / "rebooting"
    words = [sys.executable, "-m", "calamari_client", "host", "with", "ceph2", "--finished"]
    words += ["--", "sh", "-c", REBOOT, str(marker)]
    with subprocess.Popen(words, env=environment_for(lab.server)) as script:
        try:
            lab.server.wait_for(marker.exists, 600, 1, why="the grant")
            meanwhile()
            marker.unlink()
            assert script.wait(600) == 0
        finally:
            script.kill()


def restart(lab: Lab, meanwhile: Meanwhile) -> None:
    request = lab.change("post", "daemon/osd.1/restart")
    lab.wait_for("osd/1", lambda osd: not osd["up"], every=0.2)
    meanwhile()
    lab.finish(request)


def change_of_monitors(lab: Lab, meanwhile: Meanwhile) -> None:
    """Remove the monitor of ceph3 through Calamari, and add it again with `ceph orch`."""
    first_boots = _prepare_osd_restarts(lab)
    spec = {"service_type": "mon", "placement": {"hosts": ["ceph1", "ceph2"]}}
    (plan,) = lab.change("post", "service_plan", specs=[spec])
    assert "without a safety check" in " ".join(plan["notes"])
    (applied,) = lab.change(
        "post", "service_file", text=json.dumps(spec), accept_risks=["few_monitors", "io_blocked"]
    )
    meanwhile()
    lab.finish(applied)
    _await_osd_restarts(lab, first_boots)
    first_boots = _prepare_osd_restarts(lab)
    cephadm_shell(lab.first, "ceph orch apply mon --placement=ceph1,ceph2,ceph3")
    _await_osd_restarts(lab, first_boots)


def _prepare_osd_restarts(lab: Lab) -> dict[int, int]:
    """Make each OSD's keyring differ from cephadm's text, as that of a new OSD does: only then does
    cephadm restart it. Return the epoch of each OSD's last start."""
    for host in lab.hosts:
        host.shell(f"echo | tee -a /var/lib/ceph/{lab.fsid}/osd.*/keyring")
    return {osd["osd"]: osd["up_from"] for osd in lab.get("sync_object/osd_map")["osds"]}


def _await_osd_restarts(lab: Lab, boots: dict[int, int]) -> None:
    def have_restarted(osd_map: dict[str, Any]) -> bool:
        return all(osd["up"] and osd["up_from"] > boots[osd["osd"]] for osd in osd_map["osds"])

    lab.wait_for("sync_object/osd_map", have_restarted)
    lab.settle()


WORK = [restart, maintenance, maintenance_by_hand, host_with, change_of_monitors]


def _messages_after_work(lab: Lab) -> list[dict[str, Any]]:
    lab.await_health()
    messages = lab.messages()
    for message in messages:
        print(message["text"])
    return messages


@pytest.mark.parametrize("work", WORK)
def test_only_a_gateway_that_dies_elsewhere_is_sent(
    lab: Lab, work: Callable[[Lab, Meanwhile], None]
) -> None:
    def lose_gateway() -> None:
        lab.kill_gateway()
        try:
            lab.server.wait_for(lab.messages, LONGEST_DELAY_SECONDS, 0.5, why="a message")
            print(f"The message took {time.monotonic() - lab.killed_at:.0f} s")
            lab.wait_for(f"daemon/{lab.gateway}", lambda daemon: daemon["state"] == "error")
        finally:
            lab.revive_gateway()

    lab.web.posts.clear()
    work(lab, lose_gateway)
    lab.server.wait_for(lambda: "RESOLVED" in lab.messages()[-1]["subject"], 600, 1)
    subjects = [message["subject"] for message in _messages_after_work(lab)]
    assert all(lab.gateway in subject for subject in subjects), subjects
    # It is the only gateway, so the warning becomes critical if it stays down for a minute
    levels = "".join(subject.split()[1] for subject in subjects)
    assert re.fullmatch("(WARNING:)?(CRITICAL:)?RESOLVED:", levels), subjects
    assert len(subjects) > 1, subjects


@pytest.mark.parametrize("work", WORK)
def test_planned_work_sends_nothing(lab: Lab, work: Callable[[Lab, Meanwhile], None]) -> None:
    lab.web.posts.clear()
    work(lab, lambda: time.sleep(DOWNTIME_SECONDS))
    lab.await_health()
    time.sleep(LATE_MESSAGE_SECONDS)
    assert _messages_after_work(lab) == []


def test_the_incident_of_a_restart_names_the_request(lab: Lab) -> None:
    for incident in lab.get("incident"):
        if not incident["ended_at"]:
            lab.change("post", f"incident/{incident['id']}/close")
    restart(lab, lambda: None)

    def names_the_request(incidents: list[dict[str, Any]]) -> bool:
        is_open = bool(incidents) and not incidents[0]["ended_at"]
        return is_open and "Restarting osd.1 on ceph2" in incidents[0]["conclusion"]

    print(lab.wait_for("incident", names_the_request)[0]["conclusion"])
    lab.await_health()
