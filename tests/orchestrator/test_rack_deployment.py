"""Four hosts with nothing on them become a cluster that people can work with."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import SERVICES, Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating("installed", "ceph20")]

WRITE_A_FILE = """
import cephfs
fs = cephfs.LibCephFS(conffile="/etc/ceph/ceph.conf", auth_id="admin")
fs.mount()
handle = fs.open(b"/hello", "w", 0o644)
fs.write(handle, b"from a user", 0)
fs.close(handle)
handle = fs.open(b"/hello", "r")
print(fs.read(handle, 0, 100).decode())
"""
PUT_AN_OBJECT = """
import base64, hashlib, hmac, sys, urllib.request
from email.utils import formatdate
address, key, secret = sys.argv[1:]
def call(method, path, body=None):
    date = formatdate(usegmt=True)
    kind = "text/plain" if body else ""
    text = f"{method}\\n\\n{kind}\\n{date}\\n{path}".encode()
    signed = base64.b64encode(hmac.new(secret.encode(), text, hashlib.sha1).digest()).decode()
    headers = {"Date": date, "Authorization": f"AWS {key}:{signed}"}
    if body:
        headers["Content-Type"] = kind
    request = urllib.request.Request(address + path, data=body, headers=headers, method=method)
    return urllib.request.urlopen(request, timeout=60).read()
call("PUT", "/bucket")
call("PUT", "/bucket/object", b"from a user")
print(call("GET", "/bucket/object").decode())
"""


@pytest.mark.smoke
def test_ceph_itself_sees_what_was_wanted(deployed: Deployed) -> None:
    deployed.until(lambda: deployed.ceph("status")["health"]["status"] == "HEALTH_OK")
    quorum = deployed.ceph("quorum_status")
    assert len(quorum["quorum_names"]) == len(quorum["monmap"]["mons"]) == 3
    tree = {node["name"]: node for node in deployed.ceph("osd", "tree")["nodes"]}
    assert {"n1", "n2", "n3", "n4"} <= tree.keys()
    assert all(len(tree[host]["children"]) == 1 for host in deployed.hosts)


@pytest.mark.blocking
def test_a_file_is_written_to_cephfs(deployed: Deployed) -> None:
    if not deployed.ceph("fs", "ls"):
        host = deployed.hosts["n1"]
        host.run("ceph", "osd", "pool", "create", "home-meta", "8")
        host.run("ceph", "osd", "pool", "create", "home-data", "8")
        host.run("ceph", "fs", "new", "home", "home-meta", "home-data")
    deployed.managed.wait_for(
        lambda: "up:active" in str(deployed.ceph("fs", "dump")), 120, 1, "an active metadata server"
    )
    done = deployed.hosts["n1"].run("python3", "-c", WRITE_A_FILE, timeout=120)
    assert done.stdout.strip() == "from a user"


@pytest.mark.blocking
def test_an_object_is_put_into_the_gateway(deployed: Deployed) -> None:
    (gateway,) = [row for row in deployed.get("daemon") if row["type"] == "rgw"]
    user = ("--uid=u", "--display-name=u", "--access-key=key", "--secret-key=secret")
    deployed.hosts["n1"].run("radosgw-admin", "user", "create", *user, check=False)
    address = f"http://{deployed.hosts[gateway['host']].address}:{gateway['ports'][0]}"
    done = deployed.hosts["n1"].run(
        "python3", "-c", PUT_AN_OBJECT, address, "key", "secret", timeout=120
    )
    assert done.stdout.strip() == "from a user"


@pytest.mark.smoke
def test_the_same_once_more_changes_nothing(deployed: Deployed) -> None:
    deployed.wait_until_settled()
    before = deployed.headlines()
    for spec in SERVICES:
        assert deployed.admin.post(deployed.path("service"), {"spec": spec}).status_code == 304
    plan = deployed.admin.post(deployed.path("service_plan"), {"specs": list(SERVICES)}).json()
    assert [(row["adds"], row["removes"], row["osds"]) for row in plan] == [([], [], [])] * 3
    assert deployed.headlines() == before


def test_a_daemon_is_restarted(deployed: Deployed) -> None:
    before = deployed.ceph("mgr", "dump")["active_name"]
    standby = next(
        row for row in deployed.get("daemon") if row["type"] == "mgr" and row["daemon_id"] != before
    )
    path = deployed.path(f"daemon/{standby['id']}/restart")
    deployed.wait_for_request(deployed.admin.post(path))
    after = deployed.managed.wait_for(
        lambda: (row := deployed.daemon(standby["id"]))["state"] == "running" and row, 60
    )
    assert after["since"] != standby["since"]


def test_a_standby_takes_over_from_a_manager_that_is_stopped(deployed: Deployed) -> None:
    before = deployed.ceph("mgr", "dump")["active_name"]
    deployed.wait_for_request(deployed.admin.post(deployed.path(f"daemon/mgr.{before}/stop")))
    after = deployed.ceph("mgr", "dump")["active_name"]
    deployed.wait_for_request(deployed.admin.post(deployed.path(f"daemon/mgr.{before}/start")))
    deployed.until(lambda: deployed.ceph("mgr", "dump")["available"])
    assert after not in ("", before)


@pytest.mark.smoke
def test_what_would_stop_the_cluster_is_refused(deployed: Deployed) -> None:
    reply = deployed.admin.delete("host/n1")
    assert reply.status_code == 409
    assert "drain it first" in reply.json()["detail"]
    reply = deployed.admin.delete(deployed.path("service/mon"))
    assert reply.status_code == 409


def test_hosts_do_not_leave_a_root_that_needs_them(deployed: Deployed) -> None:
    moved = "service_type: host\nhostname: {}\nlocation: {{root: ssd}}\n"
    text = "---\n".join(map(moved.format, ("n3", "n4")))
    reply = deployed.admin.post(deployed.path("service_file"), {"text": text})
    assert reply.status_code == 409, reply.text
    assert "never_clean" in {risk["code"] for risk in reply.json()["risks"]}
    assert deployed.admin.get("host/n4").json()["location"] == {}


def test_a_host_that_nobody_knows_is_refused_with_what_to_do(deployed: Deployed) -> None:
    reply = deployed.admin.post("host", {"name": "n9"})
    assert reply.status_code == 400
    assert reply.json()["field"] == "name"
    assert "bootstrap" in reply.json()["detail"]
