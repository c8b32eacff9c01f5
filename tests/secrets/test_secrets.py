"""Marked secrets go in by every way that takes one, and come out only to those who may see them."""

from __future__ import annotations

import json
from contextlib import ExitStack, contextmanager
from uuid import uuid4

import pytest

from calamari_agent.protocol.secret_rule import IDENTIFIERS, hidden_words, names_a_secret
from calamari_demo.ceph_bootstrap import AGENT, AGENT_CAPS
from tests.fixtures.cephx import words_of
from tests.fixtures.changes import accepted, carried_out, wait_until_it_knows_enough
from tests.fixtures.listening import heard
from tests.fixtures.receivers import MailServer, WebServer, listening

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]

PASSWORD = "a long enough pass phrase"
TOKEN, KEYS = "rgw_keystone_admin_token", "rgw_crypt_s3_kms_encryption_keys"
DASHBOARD = "mgr/dashboard/RGW_API_SECRET_KEY"


@contextmanager
def user(calamari, role, password=PASSWORD):
    name = f"u{uuid4().hex[:8]}"
    body = {"username": name, "password": password, "email": "", "role": role}
    assert calamari.admin.post("user", body).status_code == 201
    client = calamari.client()
    client.login(name, password)
    try:
        yield client
    finally:
        calamari.remove("user", name, "username")


@pytest.fixture
def mark(calamari, secret_search):
    """The beginning of each secret. No file of the server or of Salt may have it afterwards."""
    wait_until_it_knows_enough(calamari)
    text = f"Mk{uuid4().hex[:12]}"
    secret_search.add(text, "mark")
    yield text
    for entry in calamari.cluster.command("config dump"):
        if text in entry["value"]:
            calamari.cluster.command("config rm", who=entry["section"], name=entry["name"])


def post(calamari, path, **body):
    return calamari.admin.post(calamari.cluster_path(path), body)


def run(calamari, command):
    return calamari.wait_for_request(accepted(post(calamari, "async_command", command=command)))


def output(client, request):
    return client.get(f"request/{request['id']}/output").json()


def showing(client, paths, mark):
    texts = {path: client.get(path).text for path in paths}
    return {
        path: text[max(0, text.find(mark) - 200) :][:250]
        for path, text in texts.items()
        if mark in text
    }


@pytest.mark.smoke
def test_a_password_reaches_ceph_and_only_those_who_may_see_it(calamari, mark):
    made = post(calamari, "config_option", who="global", name=KEYS, value=mark)
    request = carried_out(calamari, made)
    assert post(calamari, "config_option", who="global", name=KEYS, value=mark).status_code == 304
    read = run(calamari, f"config get mon {KEYS}")
    assert mark in output(calamari.admin, read)["text"]
    with user(calamari, "readonly") as reader:
        shown = output(reader, read)
        assert (shown["withheld"], shown["text"], shown["exit_status"]) == (True, "", 0)
        paths = map(calamari.cluster_path, ("config", "config_option", f"request/{request['id']}"))
        assert showing(reader, paths, mark) == {}


def test_a_secret_in_the_metadata_of_an_image_is_not_shown_with_its_command(calamari, images, mark):
    metadata = {"api_token": f"{mark}1", "backup": f"s3://me:{mark}2@example.com/a", "team": "web"}
    made = post(calamari, "rbd_image", pool=images.pool, name="a", size=1 << 20, metadata=metadata)
    path = calamari.cluster_path(f"rbd_image/{images.create('b')}")
    requests = [carried_out(calamari, made)]
    requests.append(carried_out(calamari, calamari.admin.patch(path, {"metadata": metadata})))
    for name in "ab":
        stored = images.rbd("image-meta", "list", f"{images.pool}/{name}", "--format=json")
        assert metadata.items() <= stored.items()
    paths = [f"request/{each['id']}" for each in requests]
    assert "-- team web" in str(calamari.admin.get(paths[1]).json()["commands"])
    assert showing(calamari.admin, [*paths, path, "audit?limit=10"], mark) == {}


@pytest.mark.smoke
def test_each_command_of_this_ceph_that_takes_a_password_by_position_is_known(calamari):
    """Generated from Ceph's signatures, so that a new release's commands are covered."""
    lines = []
    for command in calamari.cluster.command("get_command_descriptions").values():
        words = []
        for part in command["sig"]:
            if isinstance(part, str):
                words.append(part)
            elif part.get("positional") in (False, "false"):
                break
            elif part["type"] == "CephString" and part["name"] not in IDENTIFIERS:
                words.append("MARK" if names_a_secret(part["name"]) else "value")
            else:
                words.append("value")
        if "MARK" in words:
            lines.append(words)
    assert any(words[:3] == ["orch", "apply", "iscsi"] for words in lines)
    assert [" ".join(words) for words in lines if "MARK" in hidden_words(words)] == []


@pytest.fixture
def agent_with_all_caps(calamari):
    caps = AGENT_CAPS | {"mon": "allow *"}
    calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(caps))
    yield
    calamari.cluster.command("auth caps", entity=AGENT, caps=words_of(AGENT_CAPS))
    calamari.cluster.command("config-key rm", key="app/db")


@pytest.fixture
def notified(calamari, mark):
    """Returns all that mail and webhook have received, once both know of a failed command."""
    with listening(MailServer()) as mail, listening(WebServer()) as web:
        server = {"host": "127.0.0.1", "port": mail.port, "security": "none"}
        people = {"sender": "calamari@example.com", "recipients": ["ops@example.com"]}
        hook = {"webhook_url": f"{web.url}/{mark}", "webhook_secret": mark}
        for kind, body in {"email": server | people, "webhook": hook}.items():
            made = calamari.admin.post("notification_target", {"name": kind, "kind": kind} | body)
            assert made.status_code == 201, made.text

        def received():
            texts = str([it.get_content() for it in mail.mails]), str([it[2] for it in web.posts])
            return all("globl" in text for text in texts) and "".join(texts)

        yield lambda: calamari.wait_for(received, 90)
        for kind in ("email", "webhook"):
            calamari.remove("notification_target", kind)


def every_readable_path(calamari):
    """The schema's paths without an id, and the objects that can carry a secret."""
    admin = calamari.admin
    for path, methods in admin.get("schema").json()["paths"].items():
        filled = path.removeprefix("/api/v2/").replace("{fsid}", calamari.fsid)
        if "get" in methods and "{" not in filled and not filled.endswith(("stream", "logout")):
            yield filled
    yield from ("event?limit=200", "request?limit=50")
    for row in admin.get("request?limit=20").json()["results"]:
        yield from (f"request/{row['id']}", f"request/{row['id']}/output")
    more = "sync_object/config", "config_option?daemon=osd.0", "log_entry?channel=audit&limit=1000"
    yield from map(calamari.cluster_path, more)
    for server in admin.get("server").json():
        logs = f"server/{server['fqdn']}/log"
        if server["managed"]:
            yield from (f"{logs}/{name}?lines=5000" for name in admin.get(logs).json())


@pytest.mark.usefixtures("agent_with_all_caps")
def test_no_reply_message_or_file_has_a_secret(calamari, radosgw, mark, notified):
    admin = calamari.admin
    with ExitStack() as stack:
        kinds = "event", "request", "output", "log", "map"
        stream = [stack.enter_context(heard(calamari, kind)) for kind in kinds]
        reader = stack.enter_context(user(calamari, "readonly", f"{mark} of a user"))

        calamari.cluster.ceph("config", "set", "mgr", DASHBOARD, f"{mark}1", "--force")
        calamari.cluster.ceph("config", "set", "global", "rgw_keystone_admin_password", f"{mark}2")
        refused = "tell", "mon.*", "config", "set", "rgw_opa_token", f"{mark}3"  # but logged
        calamari.cluster.ceph(*refused, check=False)
        calamari.cluster.ceph("config-key", "set", "app/db", f"{mark}4")

        assert run(calamari, f"config set globl {TOKEN} {mark}5")["error"]
        assert run(calamari, f"config set global {TOKEN} two {mark}6 {mark}7")["error"]
        assert run(calamari, f"orch apply iscsi rbd admin {mark}c")["error"]
        assert run(calamari, f"cephadm registry-login localhost me {mark}d")["error"]
        assert not run(calamari, f"config-key set app/db {mark}8")["error"]
        assert f"{mark}8" in output(admin, run(calamari, "config-key get app/db"))["text"]
        assert (
            post(calamari, "cli", command=f"config set mon {TOKEN} {mark}9").json()["status"] == 0
        )
        assert f"{mark}9" in post(calamari, "cli", command="config dump").json()["out"]
        path = calamari.cluster_path(f"config_option/mon:{TOKEN}")
        calamari.wait_for(lambda: admin.get(path).status_code == 200, 60, 1)
        call = {"method": "PATCH", "path": path, "body": {"value": f"{mark}a"}}
        preview = admin.post("preview/commands", {"changes": [call]})
        assert "(hidden)" in preview.text
        carried_out(calamari, admin.patch(path, call["body"]))

        words = f"user create --uid marked --display-name m --access-key AK --secret-key {mark}b"
        assert f"{mark}b" in output(admin, run(calamari, f"radosgw-admin {words}"))["text"]
        stack.callback(radosgw.admin, "user", "rm", "--uid=marked")
        info = {"command": "radosgw-admin user info --uid marked"}
        assert f"{mark}b" in post(calamari, "cli", **info).json()["out"]
        assert post(calamari, "s3_key", user="marked").json()["secret_key"] == f"{mark}b"
        role = {"name": "runner", "grants": {"command": ["update"], "task": ["read"]}}
        assert admin.post("role", role).status_code == 201
        stack.callback(admin.delete, "role/runner")
        with user(calamari, "runner") as runner:
            shown = json.loads(runner.post(calamari.cluster_path("cli"), info).json()["out"])
            assert shown["keys"][0]["secret_key"] == "(hidden)"
            assert output(runner, run(calamari, info["command"]))["withheld"]

        assert showing(reader, every_readable_path(calamari), mark) == {}
        assert showing(admin, ["audit?limit=100"], mark) == {}
        assert mark not in notified()
        assert all(stream)
        assert mark not in str(stream)
