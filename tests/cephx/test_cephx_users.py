"""cephx users on a real cluster: created, shown, changed, rotated and deleted, and no key is stored."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
import rados

from calamari_api.resources.cephx_user import TEMPLATES, CephxUserCreate
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from cthulhu.storage.cephx.templates import plain_caps
from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephx import connected, user_in_ceph, words_of
from tests.fixtures.changes import carried_out, wait_until_it_knows_enough
from tests.fixtures.release import ceph_release
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.stack import Calamari

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(400),
]


def path_of(calamari: Calamari, name: str, command: str = "") -> str:
    return calamari.cluster_path(f"cephx_user/{name}" + (f"/command/{command}" if command else ""))


def key_of(calamari: Calamari, name: str, search: SecretSearch) -> Any:
    reply = calamari.admin.post(calamari.cluster_path("cephx_key"), {"user": name})
    assert (reply.status_code, reply.headers["Cache-Control"]) == (200, "no-store"), reply
    search.add_key(reply.json()["key"], name)
    return reply.json()


def refusal(reply: Any) -> tuple[int, str]:
    return reply.status_code, reply.json().get("code")


@pytest.mark.smoke
def test_a_user_is_created_used_changed_rotated_and_deleted_and_no_key_is_stored(
    calamari: Calamari, cephx_user: str, secret_search: SecretSearch, tmp_path: Path
) -> None:
    admin, name, path = calamari.admin, cephx_user, path_of(calamari, cephx_user)
    wait_until_it_knows_enough(calamari)
    body = {"name": name, "template": "rbd", "pool": "rbd"}
    carried_out(calamari, admin.post(calamari.cluster_path("cephx_user"), body))
    first = key_of(calamari, name, secret_search)
    conf, keyring = tmp_path / "ceph.conf", tmp_path / "keyring"
    conf.write_text(first["conf"])
    keyring.write_text(first["keyring"])

    with connected(conf, name, keyring=str(keyring)) as client:
        with client.open_ioctx("rbd") as pool:
            pool.write_full(name, b"x")
            pool.remove_object(name)
        refused = admin.delete(path)
        assert refusal(refused) == (409, "in_use")
        assert client.get_addrs() in refused.json()["detail"]
        rotating = admin.post(path_of(calamari, name, "rotate"), {"immediately": True})
        assert refusal(rotating) == (409, "in_use")
        # Quotes and comment characters must survive the keyring of a rotation on Ceph 16.
        osd = 'profile rbd-read-only pool=rbd; allow r pool="a #b"'
        change = {"caps": {"osd": osd, "mgr": ""}, "previous_caps": {"mon": "allow r"}}
        assert refusal(admin.patch(path, change)) == (409, "caps_changed")
        carried_out(calamari, admin.patch(path, {"caps": change["caps"]}))
        row = admin.get(path).json()
        assert row["caps"] == {"mon": "profile rbd", "osd": osd}
        assert [session["address"] for session in row["sessions"]] == [client.get_addrs()]

    body = {"immediately": True, "force": True}
    carried_out(calamari, admin.post(path_of(calamari, name, "rotate"), body))
    second = key_of(calamari, name, secret_search)["key"]
    assert second != first["key"]
    assert user_in_ceph(calamari.cluster, name) == {
        "entity": name,
        "key": second,
        "caps": row["caps"],
    }
    with (
        connected(conf, name, key=second) as client,
        client.open_ioctx("rbd") as pool,
        pytest.raises(rados.PermissionError),
    ):
        pool.write_full(name, b"x")

    shown = admin.post(calamari.cluster_path("cli"), {"command": f"auth get {name}"}).json()
    assert (shown.keys(), f"key = {second}" in shown["out"]) == ({"out", "err", "status"}, True)
    carried_out(calamari, admin.post(path_of(calamari, name, "remove"), {"force": True}))
    assert user_in_ceph(calamari.cluster, name) is None
    audited = [row for row in admin.get("audit?limit=20").json()["results"] if name in str(row)]
    assert sum(row["path"].endswith("/cephx_key") for row in audited) == 2


def test_a_pending_key_leaves_the_old_one_valid(
    calamari: Calamari, cephx_user: str, secret_search: SecretSearch
) -> None:
    ceph, admin, name = calamari.cluster, calamari.admin, cephx_user
    ceph.command("auth add", entity=name, caps=["mon", "allow r"])
    old = key_of(calamari, name, secret_search)["key"]
    reply = admin.post(path_of(calamari, name, "rotate"), {})
    if ceph_release() < 18:
        assert (reply.status_code, list(reply.json()["errors"])) == (409, ["immediately"])
        return
    carried_out(calamari, reply)
    assert admin.post(path_of(calamari, name, "rotate"), {}).status_code == 304
    assert key_of(calamari, name, secret_search)["pending"]
    carried_out(calamari, admin.post(path_of(calamari, name, "discard_key")))
    assert key_of(calamari, name, secret_search)["key"] == old
    carried_out(calamari, admin.post(path_of(calamari, name, "rotate"), {}))
    new = key_of(calamari, name, secret_search)["key"]
    with connected(ceph.conf, name, key=old):
        reply = admin.post(path_of(calamari, name, "commit_key"), {})
        assert refusal(reply) == (409, "in_use")
    carried_out(calamari, admin.post(path_of(calamari, name, "commit_key"), {"force": True}))
    assert user_in_ceph(ceph, name) == {"entity": name, "key": new, "caps": {"mon": "allow r"}}


def test_an_agent_without_the_cap_gives_the_command_that_adds_it(
    calamari: Calamari, cephx_user: str
) -> None:
    ceph = calamari.cluster
    ceph.command("auth caps", entity=AGENT, caps=words_of(AGENT_CAPS))
    before, path = user_in_ceph(ceph, AGENT), calamari.cluster_path("cephx_user")
    calamari.wait_for(lambda: calamari.admin.get(path).status_code == 409, interval=1)
    problem = calamari.admin.get(path).json()
    assert problem["code"] == "missing_cap"
    environment = {**os.environ, "CEPH_CONF": str(ceph.conf)}
    subprocess.run(["sh", "-c", *problem["errors"]["command"]], env=environment, check=True)
    caps = AGENT_CAPS | {"mon": "allow rw, allow service auth rwx"}
    assert user_in_ceph(ceph, AGENT) == {**(before or {}), "caps": caps}
    protected = {row["id"]: row["protected"] for row in calamari.admin.get(path).json()}
    assert (protected[AGENT], protected["osd.0"]) == ("calamari", "daemon")
    # A preview is not audited, so it must not get a key.
    call = {"method": "POST", "path": calamari.cluster_path("cephx_key"), "body": {"user": "a"}}
    assert calamari.admin.post("preview/commands", {"changes": [call]}).status_code == 405
    for name in (AGENT, "client.admin", "osd.0"):
        showing = calamari.admin.post(calamari.cluster_path("cephx_key"), {"user": name})
        assert refusal(showing) == (403, "protected")


def test_a_managed_host_uses_its_deploy_key(calamari: Calamari, load_agent: LoadAgent) -> None:
    ceph, host = calamari.cluster, calamari.cluster.hosts[0]
    name = f"client.calamari-host.{host.name}"
    keyring = host.conf.with_name(f"{name}.keyring")
    keyring.write_text(ceph.ceph("auth", "get-or-create", name, "mon", "allow *"))
    try:
        for manage in (True, False):
            agent = load_agent(manage=manage)
            reply = agent.rados_commands(ceph.fsid, "ceph", [["calamari cephx ls", {}]])
            assert reply["error"] is not manage, reply
    finally:
        keyring.unlink()
        ceph.command("auth rm", entity=name)


def test_the_monitors_accept_the_caps_of_every_template(
    calamari: Calamari, cephx_user: str
) -> None:
    with calamari.cluster.commands() as command:
        command("auth add", entity=cephx_user)
        for template, fields in TEMPLATES.items():
            for value in ("plain", "a b é"):
                values = {it: {"fs": "home", "path": f"/{value}"}.get(it, value) for it in fields}
                caps = plain_caps(CephxUserCreate(cephx_user, template=template, **values))
                command("auth caps", entity=cephx_user, caps=words_of(caps))


def test_calamari_ctl_manages_a_user(
    calamari: Calamari, cephx_user: str, secret_search: SecretSearch, tmp_path: Path
) -> None:
    def ctl(*words: str) -> str:
        return calamari.server.ctl("cephx", *words).stdout

    name, directory = cephx_user, tmp_path / "client"
    ctl("create", name, "--template", "read_only")
    assert "- mgr allow r\n+ osd allow r\n" in ctl("caps", name, "--mgr", "", "--osd", "allow r")
    ctl("rotate", name, "--immediately")
    ctl("key", name, "--directory", str(directory))
    keyring = directory / f"ceph.{name}.keyring"
    assert keyring.stat().st_mode & 0o077 == 0
    secret_search.add_key(keyring.read_text().split()[-1], name)
    with connected(directory / "ceph.conf", name, keyring=str(keyring)) as client:
        assert "in use" in calamari.server.ctl("cephx", "remove", name, check=False).stderr
        calamari.wait_for(lambda: client.get_addrs() in ctl("sessions", name))
    assert name in ctl("list")
    body = {"command": f"auth get {name}"}
    request = carried_out(
        calamari, calamari.admin.post(calamari.cluster_path("async_command"), body)
    )
    assert "key = (hidden)" in calamari.admin.get(f"request/{request['id']}/output").json()["text"]
    ctl("remove", name, "--force")
    assert user_in_ceph(calamari.cluster, name) is None
