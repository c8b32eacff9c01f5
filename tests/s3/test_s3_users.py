"""S3 users, keys and subusers on a real gateway, tried with boto3. No secret is stored."""

from __future__ import annotations

import configparser
import json
import os
import signal
import stat
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from tests.fixtures.agent import LoadAgent
from tests.fixtures.cephx import words_of
from tests.fixtures.release import ceph_release
from tests.fixtures.s3 import S3, error_of, refusal
from tests.fixtures.secret_search import SecretSearch

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]

USER = "s3_user"


def run(agent: Any, s3: S3, words: str, **arguments: Any) -> Any:
    return agent.rados_commands(s3.calamari.fsid, "ceph", [[f"calamari s3 {words}", arguments]])


@pytest.mark.parametrize("uid", ["plain", "-Zoë 'a' \"b\" +&%2F?#", "acme$bob"])
@pytest.mark.refuses("s3_user update", "s3_user delete")
def test_a_user_is_created_changed_suspended_and_deleted(s3: S3, uid: str) -> None:
    s3.create(USER, uid, display_name='Ann & "Ü"', email="Ann@example.com", max_buckets=3)
    (row,) = (each for each in s3.row(USER) if each["id"] == uid)
    assert (row["display_name"], row["email"]) == ('Ann & "Ü"', "ann@example.com")
    assert (row["max_buckets"], row["buckets"], len(row["keys"])) == (3, 0, 1)
    assert refusal(s3.api.post(s3.path(USER), {"name": uid})) == (409, "conflict", "name")
    client, keys = s3.client(uid), s3.in_ceph(uid)["keys"]
    client.create_bucket(Bucket="mine")
    assert refusal(s3.api.delete(s3.path(USER, uid)))[:2] == (409, "in_use")

    s3.change_despite(
        USER, uid, "in_use", suspended=True, display_name="Ann", email="", max_buckets=0
    )
    assert error_of(client.list_buckets) == "UserSuspended"
    s3.change(USER, uid, max_buckets=1000)
    assert s3.row(USER, uid)["suspended"]
    s3.change_despite(USER, uid, "wider_access", suspended=False)
    assert s3.in_ceph(uid)["keys"] == keys
    client.delete_bucket(Bucket="mine")
    s3.done(s3.api.delete(s3.path(USER, uid)))
    assert uid not in [each["id"] for each in s3.row(USER)]
    assert error_of(client.list_buckets) == "InvalidAccessKeyId"


def test_quotas_stop_uploads_and_change_one_at_a_time(s3: S3) -> None:
    s3.create(USER, "quota", quota_bytes=10**6 + 1, bucket_quota_objects=2)
    client = s3.client("quota")
    client.create_bucket(Bucket="quota")
    for name in "ab":
        client.put_object(Bucket="quota", Key=name, Body=b"x")
    assert error_of(client.put_object, Bucket="quota", Key="c", Body=b"x") == "QuotaExceeded"
    s3.change(USER, "quota", quota_objects=7, bucket_quota_objects=0)
    client.put_object(Bucket="quota", Key="c", Body=b"x")
    assert (
        error_of(client.put_object, Bucket="quota", Key="d", Body=bytes(10**6)) == "QuotaExceeded"
    )
    row = s3.row(USER, "quota")
    limits = [row[f"{scope}quota_{it}"] for scope in ("", "bucket_") for it in ("bytes", "objects")]
    assert (limits, row["used_bytes"], row["objects"]) == ([10**6 + 1, 7, None, None], 3, 3)


def test_a_rate_limit_slows_a_client_down_or_the_release_is_named(s3: S3) -> None:
    s3.create(USER, "rate")
    if ceph_release() < 17:
        assert s3.row(USER, "rate")["rate_limit"] is None
        refused = s3.patch(USER, "rate", rate_limit={"read_ops": 2})
        assert refusal(refused) == (409, "not_supported", "rate_limit")
        return
    s3.change(USER, "rate", rate_limit={"read_ops": 1})
    s3.change(USER, "rate", rate_limit={"write_bytes": 2**33})
    limits = {"read_ops": 1, "write_ops": 0, "read_bytes": 0, "write_bytes": 2**33}
    assert s3.row(USER, "rate")["rate_limit"] == limits
    client = s3.client("rate")
    assert error_of(lambda: [client.list_buckets() for _ in range(5)]) in ("SlowDown", "503")
    s3.change(USER, "rate", rate_limit={"read_ops": 0, "write_bytes": None})
    client.list_buckets()


def test_keys_and_subusers_come_and_go_without_touching_the_others(s3: S3) -> None:
    s3.create(USER, "keys")
    first = s3.key("keys")
    owner = s3.client("keys")
    owner.create_bucket(Bucket="keys")
    for text, prefix in ((first["aws"], "aws_secret_access"), (first["s3cmd"], "secret")):
        settings = configparser.RawConfigParser()
        settings.read_string(text)
        assert settings["default"][f"{prefix}_key"] == first["secret_key"]
    s3.done(s3.command(USER, "keys", "add_subuser", subuser="reader"))
    again = s3.command(USER, "keys", "add_subuser", subuser="reader", access="full")
    assert refusal(again) == (409, "conflict", "subuser")
    s3.done(s3.command(USER, "keys", "add_key", subuser="reader"))
    s3.done(s3.command(USER, "keys", "add_key"))
    row = s3.row(USER, "keys")
    assert row["subusers"] == [{"name": "reader", "access": "read"}]
    readers = [key["access_key"] for key in row["keys"] if key["subuser"] == "reader"]
    assert (len(row["keys"]), len(readers), s3.in_ceph("keys")["swift_keys"]) == (4, 2, [])
    reader = s3.client("keys", access_key=readers[0])
    reader.list_objects(Bucket="keys")
    assert error_of(reader.put_object, Bucket="keys", Key="a") == "AccessDenied"

    s3.done(s3.command(USER, "keys", "remove_subuser", subuser="reader"))
    assert error_of(reader.list_buckets) == "InvalidAccessKeyId"
    owner.list_buckets()
    s3.done(s3.command(USER, "keys", "remove_key", access_key=first["access_key"]))
    assert error_of(owner.list_buckets) == "InvalidAccessKeyId"
    assert len(s3.in_ceph("keys")["keys"]) == 1
    gone = s3.api.post(s3.path("s3_key"), {"user": "keys", "access_key": first["access_key"]})
    assert refusal(gone) == (404, "not_found", "access_key")


def test_users_that_administer_the_gateway_are_neither_changed_nor_shown(s3: S3) -> None:
    for uid, option in (("sys", "--system"), ("adm", "--admin"), ("ops", "--caps=users=read")):
        s3.gateway.admin("user", "create", f"--uid={uid}", "--display-name=x", option)
    for uid in ("calamari-agent", "sys", "adm", "ops"):
        for reply in (
            s3.api.post(s3.path("s3_key"), {"user": uid}),
            s3.patch(USER, uid, suspended=True),
            s3.command(USER, uid, "add_key"),
            s3.api.delete(s3.path(USER, uid)),
        ):
            assert refusal(reply)[:2] == (403, "protected")
    for other in ("$calamari-agent", "$$calamari-agent", "calamari-agent:x", "Calamari-Agent"):
        assert s3.api.post(s3.path("s3_key"), {"user": other}).status_code == 404


def test_the_agents_secret_is_only_in_its_own_private_file(s3: S3) -> None:
    (key,) = json.loads(s3.gateway.admin("user", "info", "--uid=calamari-agent"))["keys"]
    search = SecretSearch(s3.calamari.server.directory, s3.calamari.salt.directory)
    search.add(key["secret_key"], "agent")
    found = {(path.name, stat.S_IMODE(path.stat().st_mode)) for _, path in search.found()}
    assert found == {(f"s3-{s3.calamari.fsid}.json", 0o600)}


def test_a_repeated_command_changes_no_secret_and_takes_over_no_user(
    s3: S3, load_agent: LoadAgent
) -> None:
    agent, uid = load_agent(), "twice"
    commands: dict[str, dict[str, Any]] = {
        "user create": {"access_key": "A" * 20, "settings": {"display_name": "x"}},
        "key create": {"access_key": "B" * 20, "subuser": None},
        "subuser create": {"access_key": "C" * 20, "subuser": "s", "access": "read"},
    }
    for words, arguments in commands.items():
        assert not run(agent, s3, words, uid=uid, **arguments)["error"]
    before = s3.in_ceph(uid)
    for words, arguments in commands.items():
        assert not run(agent, s3, words, uid=uid, **arguments)["error"]
    for words in ("user create", "subuser create"):
        other = run(agent, s3, words, uid=uid, **commands[words] | {"access_key": "D" * 20})
        assert "Somebody else" in other["error_status"]
    assert "new key" in run(agent, s3, "user rm", uid=uid, access_keys=["D" * 20])["error_status"]
    assert (s3.in_ceph(uid), len(before["keys"])) == (before, 3)


def test_hosts_that_create_the_agents_user_together_agree_on_one_key(
    s3: S3, load_agent: LoadAgent, tmp_path: Path
) -> None:
    s3.gateway.admin("user", "rm", "--uid=calamari-agent")
    agents = [load_agent(number) for number in range(3)]
    for number, agent in enumerate(agents):
        agent.__opts__["cachedir"] = str(tmp_path / str(number))
    with ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda agent: run(agent, s3, "user ls"), agents))
    assert [result["error_status"] for result in results] == [""] * 3
    assert len(s3.row(USER, "calamari-agent")["keys"]) == 1


def test_the_agent_recovers_from_an_interrupted_creation_of_its_user(
    s3: S3, load_agent: LoadAgent
) -> None:
    (key,) = json.loads(s3.gateway.admin("user", "info", "--uid=calamari-agent"))["keys"]
    index = "--pool=default.rgw.meta", "--namespace=users.keys"
    processes.run(["rados", "-c", str(s3.gateway.ceph.conf), *index, "rm", key["access_key"]])
    s3.gateway.kill()  # This empties its cache, and makes radosgw-admin slow for 30 s
    s3.gateway.start()
    agent = load_agent()
    # A background job may be repairing it at the same time
    s3.calamari.wait_for(lambda: not run(agent, s3, "user ls")["error"], 90)
    s3.calamari.wait_for(lambda: s3.api.get(s3.path(USER, "nobody")).status_code == 404, 60)


@pytest.mark.parametrize("osd", ["", "allow rx"])
def test_a_missing_cap_is_named_and_the_named_one_is_enough(
    s3: S3, load_agent: LoadAgent, osd: str
) -> None:
    agent, ceph, cap = load_agent(), s3.calamari.cluster, "allow rwx tag rgw *=*"

    def listing(given: str) -> Any:
        caps = {name: it for name, it in (AGENT_CAPS | {"osd": given}).items() if it}
        ceph.command("auth caps", entity=AGENT, caps=words_of(caps))
        return run(agent, s3, "user ls")

    try:
        assert f"osd '{cap}'" in listing(osd)["error_status"]
        assert not listing(cap)["error"]
    finally:
        ceph.command("auth caps", entity=AGENT, caps=words_of(AGENT_CAPS))


@pytest.mark.parametrize("how", ["frozen", "down"])
def test_without_an_answer_from_the_gateway_lists_are_stale_and_changes_refused(
    s3: S3, how: str
) -> None:
    known, pid = [each["id"] for each in s3.row(USER)], s3.gateway.pid
    assert pid
    if how == "frozen":
        os.kill(pid, signal.SIGSTOP)
    else:
        s3.gateway.kill()

    def listed(stale: str) -> Any:
        began, reply = time.monotonic(), s3.api.get(s3.path(USER))
        assert (reply.status_code, time.monotonic() - began < 15) == (200, True), reply
        return reply.headers["X-Calamari-Stale"] == stale and reply.json()

    try:
        refused = s3.api.post(s3.path(USER), {"name": "never"})
        assert refusal(refused)[:2] == (503, "s3_unavailable")
        assert s3.gateway.url in refused.json()["detail"]
        assert [each["id"] for each in s3.calamari.wait_for(lambda: listed("true"), 60)] == known
        assert s3.api.get(s3.path("bucket", "any", "deletion")).status_code == 503
    finally:
        if how == "frozen":
            os.kill(pid, signal.SIGCONT)
        s3.gateway.start()
    s3.calamari.wait_for(lambda: listed("false"), 60)
