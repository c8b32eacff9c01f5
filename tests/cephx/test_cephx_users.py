"""cephx users on a real cluster: created, shown, changed, rotated and deleted, and no key is stored."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import rados

from calamari_agent.protocol.cephx import KEY_TYPES
from calamari_agent.protocol.conf_files import key_type
from calamari_api.resources.cephx_user import TEMPLATES, CephxUserCreate
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from cthulhu.storage.cephx.templates import plain_caps
from tests.agent.test_agent_objects import no_containers
from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephx import connected, user_in_ceph, words_of
from tests.fixtures.changes import carried_out, wait_until_it_knows_enough
from tests.fixtures.refusals import risk_codes
from tests.fixtures.release import ceph_release
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.stack import Calamari

pytestmark = [
    pytest.mark.slow,
    pytest.mark.blocking("ceph20"),
    pytest.mark.rotating("ceph18"),
    pytest.mark.timeout(400),
]


IN_USE = {"accept_risks": ["in_use", "cannot_check"]}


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
@pytest.mark.refuses(
    "cephx_user create",
    "cephx_user update",
    "cephx_user delete",
    "cephx_user remove",
    "cephx_user rotate",
)
def test_a_user_is_created_used_changed_rotated_and_deleted_and_no_key_is_stored(
    calamari: Calamari, cephx_user: str, secret_search: SecretSearch, tmp_path: Path
) -> None:
    admin, name, path = calamari.admin, cephx_user, path_of(calamari, cephx_user)
    wait_until_it_knows_enough(calamari)
    mighty = {"name": name, "caps": {"mon": "allow *"}}
    assert risk_codes(admin.post(calamari.cluster_path("cephx_user"), mighty)) == {"wider_access"}
    assert user_in_ceph(calamari.cluster, name) is None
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
        before, refused = user_in_ceph(calamari.cluster, name), admin.delete(path)
        assert risk_codes(refused) == {"in_use"}
        assert risk_codes(admin.post(path_of(calamari, name, "remove"), {})) == {"in_use"}
        assert client.get_addrs() in refused.json()["detail"]
        rotating = admin.post(path_of(calamari, name, "rotate"), {"immediately": True})
        assert risk_codes(rotating) == {"in_use"}
        # Quotes and comment characters must survive the keyring of a rotation on Ceph 16.
        osd = 'profile rbd-read-only pool=rbd; allow r pool="a #b"'
        change = {"caps": {"osd": osd, "mgr": ""}, "previous_caps": {"mon": "allow r"}}
        assert refusal(admin.patch(path, change)) == (409, "caps_changed")
        assert risk_codes(admin.patch(path, {"caps": {"osd": ""}})) == {"in_use"}
        change = {"caps": change["caps"]}
        assert risk_codes(admin.patch(path, change)) == {"in_use", "wider_access"}
        assert user_in_ceph(calamari.cluster, name) == before
        accepting = {"accept_risks": ["in_use", "wider_access"]}
        carried_out(calamari, admin.patch(path, change | accepting))
        row = admin.get(path).json()
        assert row["caps"] == {"mon": "profile rbd", "osd": osd}
        assert [session["address"] for session in row["sessions"]] == [client.get_addrs()]

    body = {"immediately": True} | IN_USE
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
    carried_out(calamari, admin.post(path_of(calamari, name, "remove"), IN_USE))
    assert user_in_ceph(calamari.cluster, name) is None
    audited = [row for row in admin.get("audit?limit=20").json()["results"] if name in str(row)]
    assert sum(row["path"].endswith("/cephx_key") for row in audited) == 2


@pytest.mark.refuses("cephx_user commit_key")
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
        assert risk_codes(reply) == {"in_use"}
        assert (user_in_ceph(ceph, name) or {})["key"] == old
    carried_out(calamari, admin.post(path_of(calamari, name, "commit_key"), IN_USE))
    assert user_in_ceph(ceph, name) == {"entity": name, "key": new, "caps": {"mon": "allow r"}}


def test_keys_have_the_type_that_their_clients_can_read_whatever_the_cluster_prefers(
    calamari: Calamari, cephx_user: str, load_agent: LoadAgent, monkeypatch: pytest.MonkeyPatch
) -> None:
    ceph, admin, name = calamari.cluster, calamari.admin, cephx_user
    if "auth_allowed_ciphers" not in ceph.command("mon dump"):
        pytest.skip("This Ceph has only one type of key")

    def held(member: str = "key") -> str:
        return KEY_TYPES[key_type((user_in_ceph(ceph, name) or {})[member])]

    def rotate(**body: Any) -> None:
        carried_out(calamari, admin.post(path_of(calamari, name, "rotate"), body))

    def create() -> None:
        body = {"name": name, "template": "proxmox", "pool": "rbd"}
        carried_out(calamari, admin.post(calamari.cluster_path("cephx_user"), body))

    ceph.command("mon set", name="auth_preferred_cipher", value="aes256k")
    try:
        wait_until_it_knows_enough(calamari)
        create()
        assert held() == admin.get(path_of(calamari, name)).json()["key_type"] == "aes"
        rotate()
        assert held("pending_key") == "aes"
        rotate(immediately=True)
        assert held() == "aes"

        agent = load_agent()
        monkeypatch.setattr(sys.modules["calamari_agent.mon_client"], "HAS_RADOS", False)
        no_containers(monkeypatch)
        listing = agent.rados_commands(ceph.fsid, "ceph", [["calamari cephx ls", {"entity": name}]])
        (user,) = listing["results"][0]["users"]
        command = ["calamari cephx rotate", user | {"immediately": False}]
        assert agent.rados_commands(ceph.fsid, "ceph", [command])["error_status"] == ""
        assert held("pending_key") == "aes"

        rotate(immediately=True, key_type="aes256k")
        assert held() == admin.get(path_of(calamari, name)).json()["key_type"] == "aes256k"
        carried_out(calamari, admin.delete(path_of(calamari, name)))
        ceph.command("config set", who="mon", name="mon_auth_allow_insecure_key", value="false")
        create()
        assert held() == "aes256k"
    finally:
        ceph.command("config rm", who="mon", name="mon_auth_allow_insecure_key")
        ceph.command("mon set", name="auth_preferred_cipher", value="aes")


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
    changed = ctl("caps", name, "--mgr", "", "--osd", "allow r", "--accept-risk=wider_access")
    assert "- mgr allow r\n+ osd allow r\n" in changed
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
    ctl("remove", name, "--accept-risk=in_use")
    assert user_in_ceph(calamari.cluster, name) is None
