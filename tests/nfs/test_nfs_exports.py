"""NFS exports of directories, subvolumes and buckets, as a real gateway and client see them."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import partial
from typing import Any

import pytest

from calamari_agent.nfs.pool import CAP
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from calamari_demo.storage import Gateway
from tests.fixtures import nfs
from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephx import words_of
from tests.fixtures.changes import accepted, carried_out
from tests.fixtures.refusals import refused_until_accepted, risk_codes
from tests.fixtures.release import ceph_release
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.stack import Calamari
from tests.fixtures.storage import s3_client

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]

OTHERS = ["192.0.2.0/24", "198.51.100.7", "2001:db8::/64", "2001:db8:1::5"]
PATIENCE = 120
ANY_ACCESS = {"accept_risks": ["wider_access", "in_use"]}


@pytest.fixture(scope="module")
def cluster(calamari: Calamari, cephfs: str) -> Iterator[None]:
    with nfs.nfs_cluster(calamari):
        yield


@pytest.fixture(scope="module")
def server(calamari: Calamari, cluster: None) -> Iterator[nfs.Ganesha]:
    with nfs.ganesha(calamari) as made:
        yield made


@pytest.fixture(autouse=True)
def _no_exports_left(calamari: Calamari, cluster: None) -> Iterator[None]:
    yield
    for row in rows(calamari):
        carried_out(calamari, calamari.admin.request("DELETE", path_of(calamari, row), ANY_ACCESS))


def rows(calamari: Calamari) -> Any:
    reply = calamari.admin.get(calamari.cluster_path("nfs_export"))
    assert reply.status_code == 200, reply
    return reply.json()


def path_of(calamari: Calamari, row: Any) -> str:
    return calamari.cluster_path(f"nfs_export/{row['id']}")


def post(calamari: Calamari, pseudo_path: str, **body: Any) -> Any:
    path = calamari.cluster_path("nfs_export")
    return calamari.admin.post(path, {"pseudo_path": pseudo_path, "clients": ["127.0.0.1"], **body})


def create(calamari: Calamari, pseudo_path: str, **body: Any) -> Any:
    carried_out(calamari, post(calamari, pseudo_path, **body), PATIENCE)
    return next(row for row in rows(calamari) if row["pseudo_path"] == pseudo_path)


def change(calamari: Calamari, row: Any, **body: Any) -> None:
    carried_out(calamari, calamari.admin.patch(path_of(calamari, row), body | ANY_ACCESS))
    assert calamari.admin.get(path_of(calamari, row)).json().items() >= body.items()


def failure(calamari: Calamari, reply: Any) -> str:
    ended = calamari.wait_for_request(accepted(reply), PATIENCE)
    assert ended["error"], ended
    return str(ended["error_message"])


def until_read(calamari: Calamari, server: nfs.Ganesha, path: str, text: str | None) -> None:
    calamari.wait_for(lambda: server.read(path) == text, 60, interval=0.5, why=f"{path}: {text}")


@pytest.mark.smoke
def test_only_the_named_clients_get_the_access_that_is_set(
    calamari: Calamari, server: nfs.Ganesha
) -> None:
    clients = [*OTHERS, "127.0.0.1/32"]
    row = create(
        calamari, "/files", filesystem="shared", clients=clients, squash="none", **ANY_ACCESS
    )
    assert (row["clients"], row["path"]) == ([*OTHERS, "127.0.0.1"], "/")
    assert row["mount"] == "mount -t nfs -o nfsvers=4.1 GATEWAY:/files /mnt"
    if ceph_release() >= 20:
        pytest.xfail("Exports of Ceph 20 have cmount_path, which this machine's Ganesha lacks")
    calamari.wait_for(lambda: server.write("/files/a", "hello"), PATIENCE, interval=1)
    assert server.read("/files/a") == "hello"

    change(calamari, row, clients=OTHERS)
    until_read(calamari, server, "/files/a", None)
    change(calamari, row, clients=["127.0.0.0/8"], read_only=True)
    until_read(calamari, server, "/files/a", "hello")
    assert not server.write("/files/b", "x")
    change(calamari, row, clients=OTHERS)
    until_read(calamari, server, "/files/a", None)
    change(calamari, row, clients=[], read_only=False, squash="root")
    calamari.wait_for(lambda: server.read("/files/a") is None and server.lists("/files"))
    assert not server.write("/files/b", "x")
    assert calamari.admin.patch(path_of(calamari, row), {"squash": "root"}).status_code == 304

    carried_out(calamari, calamari.admin.request("DELETE", path_of(calamari, row), ANY_ACCESS))
    calamari.wait_for(lambda: not server.lists("/files"))


@pytest.mark.refuses("nfs_export create", "nfs_export update", "nfs_export delete")
def test_an_export_is_opened_or_closed_only_on_purpose(
    calamari: Calamari, server: nfs.Ganesha
) -> None:
    admin, source = calamari.admin, {"pseudo_path": "/safe", "filesystem": "shared"}
    assert list(admin.post(calamari.cluster_path("nfs_export"), source).json()["errors"]) == [
        "clients"
    ]
    for body in ({"clients": ["*"]}, {"squash": "none"}):
        assert risk_codes(post(calamari, **source, **body)) == {"wider_access"}
    assert rows(calamari) == []
    row = create(calamari, **source)
    path = path_of(calamari, row)
    assert (row["squash"], row["public"]) == ("root", False)
    if ceph_release() < 20:  # this machine's Ganesha lacks cmount_path
        calamari.wait_for(lambda: server.lists("/safe"), PATIENCE, interval=1)
        assert not server.write("/safe/by-root", "x")

    def dump() -> Any:
        return calamari.ceph("nfs", "export", "info", "share", "/safe")

    def send(call: Any, code: str, **body: Any) -> None:
        reply = refused_until_accepted(lambda **it: call(path, it), dump, code, **body)
        carried_out(calamari, reply)

    send(admin.patch, "in_use", read_only=True)
    send(admin.patch, "wider_access", clients=["*"])
    assert (admin.get(path).json()["clients"], admin.get(path).json()["public"]) == ([], True)
    assert admin.patch(path, {"clients": ["*"]}).status_code == 304
    send(partial(admin.request, "DELETE"), "in_use")
    assert rows(calamari) == []


@pytest.mark.refuses("s3_user remove_key", "s3_user remove_subuser")
def test_a_bucket_is_served_and_the_secret_of_its_owner_is_stored_nowhere(
    calamari: Calamari, server: nfs.Ganesha, radosgw: Gateway, secret_search: SecretSearch
) -> None:
    radosgw.admin("user", "create", "--uid=anna", "--display-name=Anna")
    # Ceph gives an export the first key, and this one sorts before all that it generates
    subuser = "--uid=anna", "--subuser=nfs", "--access=full", "--key-type=s3", "--access-key=0"
    user = json.loads(radosgw.admin("subuser", "create", *subuser, "--gen-secret"))
    key = user["keys"][0]
    secret_search.add(key["secret_key"], "anna")
    client = s3_client(radosgw.url, key["access_key"], key["secret_key"])
    client.create_bucket(Bucket="photos")
    client.put_object(Bucket="photos", Key="a", Body=b"picture")
    assert "There is no bucket none" in failure(calamari, post(calamari, "/no", bucket="none"))

    row = create(calamari, "/photos", bucket="photos", read_only=True)
    assert (row["bucket"], row["s3_user"], row["path"]) == ("photos", "anna", None)
    assert key["secret_key"] not in str(row)
    removals = {"remove_key": {"access_key": "0"}, "remove_subuser": {"subuser": "nfs"}}
    for verb, body in removals.items():
        reply = calamari.admin.post(calamari.cluster_path(f"s3_user/anna/command/{verb}"), body)
        assert risk_codes(reply) == {"in_use"}
    assert json.loads(radosgw.admin("user", "info", "--uid=anna"))["keys"] == user["keys"]
    if serves := ceph_release() == 16:  # this machine's librgw
        until_read(calamari, server, "/photos/a", "picture")
    change(calamari, row, clients=OTHERS)
    if serves:
        until_read(calamari, server, "/photos/a", None)


@pytest.mark.refuses("subvolume delete")
def test_an_exported_subvolume_is_not_deleted_without_a_confirmation(calamari: Calamari) -> None:
    body = {"filesystem": "shared", "name": "projects"}
    carried_out(calamari, calamari.admin.post(calamari.cluster_path("subvolume"), body))
    name = "shared/_nogroup/projects"
    row = create(calamari, "/projects", subvolume=name, squash="root_id")
    assert (row["subvolume"], row["squash"]) == (name, "root_id")
    assert row["path"] == calamari.ceph("fs", "subvolume", "getpath", "shared", "projects").strip()
    refused = calamari.admin.delete(calamari.cluster_path(f"subvolume/{name}"))
    assert refused.json()["code"] == "confirmation_required"
    assert "NFS export /projects of share" in refused.json()["detail"]
    assert "/projects" in calamari.server.ctl("nfs", "list").stdout
    accepting = "--accept-risk=wider_access", "--accept-risk=in_use"
    calamari.server.ctl(
        "nfs", "update", row["id"], "--clients", "10.0.0.0/8", "--read-only", *accepting
    )
    assert [(it["clients"], it["read_only"]) for it in rows(calamari)] == [(["10.0.0.0/8"], True)]


@pytest.mark.refuses("subvolume_group delete", "subvolume_group remove")
def test_an_exported_group_is_not_deleted(calamari: Calamari) -> None:
    calamari.ceph("fs", "subvolumegroup", "create", "shared", "team")
    create(calamari, "/team", filesystem="shared", path="/volumes/team")
    path = calamari.cluster_path("subvolume_group/shared/team")
    for reply in (calamari.admin.delete(path), calamari.admin.post(f"{path}/command/remove", {})):
        assert risk_codes(reply) == {"in_use"}
    assert "team" in calamari.ceph("fs", "subvolumegroup", "ls", "shared")


def test_bad_input_is_refused_with_its_field(calamari: Calamari) -> None:
    create(calamari, "/taken/here", filesystem="shared")
    texts = ['/a"b', "/a;b", "/a}b", "/a b", "/é", "/a,b", "/a\nb", "a", "/a/../b"]
    bad: dict[str, list[Any]] = {
        "pseudo_path": [*texts, "/", "/taken", "/taken//here/", "/taken/here/below"],
        "path": texts,
        "filesystem": ["none", "a b"],
        "nfs_cluster": ["none"],
        "bucket": ["photos"],
        "squash": ["some"],
        "clients": [[], ["*", "10.0.0.1"]]
        + [[it] for it in ("a;b", "10.0.0.5/24", "0.0.0.0/0", "fe80::1%a", "::2/127")],
    }
    for field, values in bad.items():
        for value in values:
            reply = post(calamari, **{"pseudo_path": "/new", "filesystem": "shared", field: value})
            assert reply.status_code in (400, 409), (value, reply)
            assert field in reply.json()["errors"], (value, reply)
    for source in ({"subvolume": "shared/_nogroup/none"}, {"subvolume": "x"}, {"bucket": "t/b"}):
        assert post(calamari, "/new", **source).json()["errors"].keys() == source.keys()
    missing = post(calamari, "/new", filesystem="shared", path="/missing")
    assert "does not exist" in failure(calamari, missing)
    assert len(rows(calamari)) == 1


def test_a_repeated_change_has_no_second_effect_and_spares_a_later_export(
    calamari: Calamari, load_agent: LoadAgent
) -> None:
    agent = load_agent()
    export = {"nfs_cluster": "share", "pseudo_path": "/a", "filesystem": "shared", "path": "/"}
    access = {"read_only": False, "squash": "all", "clients": OTHERS, "custom": False}

    def run(verb: str, **arguments: Any) -> Any:
        commands = [[f"calamari nfs {verb}", arguments]]
        return agent.rados_commands(calamari.fsid, "ceph", commands)

    def listed() -> Any:
        return run("ls")["results"][0]["exports"]

    tighter = {**access, "read_only": True}
    for _ in range(2):
        assert not run("create", export=export, access=access)["error"]
    assert run("create", export=export, access=tighter)["error"]
    (first,) = listed()
    del first["access"], first["rules"]
    for _ in range(2):
        assert not run("update", export=first, before=access, access=tighter)["error"]
    assert run("update", export=first, before=access, access={**access, "clients": []})["error"]
    assert not run("rm", export=first)["error"]

    later = create(calamari, "/b", filesystem="shared")
    assert later["id"] == f"share/{first['export_id']}"
    assert not run("rm", export=first)["error"]
    assert run("update", export=first, before=access, access=tighter)["error"]
    assert [(it["pseudo_path"], it["access"]["read_only"]) for it in listed()] == [("/b", False)]


def test_without_osd_caps_the_exports_are_listed_or_the_fix_is_named(
    calamari: Calamari, load_agent: LoadAgent
) -> None:
    create(calamari, "/a", filesystem="shared")
    agent = load_agent()

    def listed(osd: str) -> Any:
        caps = {**AGENT_CAPS, "osd": osd}
        calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(caps))
        return agent.rados_commands(calamari.fsid, "ceph", [["calamari nfs ls", {}]])

    try:
        without = listed("allow r pool=rbd")
        assert CAP in without["error_status"] if ceph_release() == 16 else not without["error"]
        assert len(listed(CAP)["results"][0]["exports"]) == 1
    finally:
        listed(AGENT_CAPS["osd"])
