"""The database has no secret in clear text, not even in rows that 2.1.0 wrote."""

import dataclasses
import json
import zlib
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.utils import timezone

from cthulhu.errors import GatewayError
from cthulhu.persistence import models
from cthulhu.remote.jobs import NoAnswer
from cthulhu.remote.sealed_arguments import sealed
from cthulhu.requests.output import output_of

pytestmark = pytest.mark.usefixtures("web_in_process")

NOW = timezone.now()
TYPED = "config set globl rgw_keystone_admin_token MARK"
OPTIONS = {"rgw_crypt_s3_kms_encryption_keys": "MARK", "rgw_dns_name": "s3.example.com"}
SPEC = {"config": OPTIONS, "spec": {"rgw_frontend_ssl_certificate": "a PRIVATE KEY-----MARK"}}


@pytest.fixture(autouse=True)
def key(db, settings, tmp_path):
    path = tmp_path / "secret.key"
    path.write_text("one key\n")
    settings.CONFIG = dataclasses.replace(settings.CONFIG, secret_key_path=path)
    return path


def stored():
    """Every value as the database has it."""
    with connection.cursor() as cursor:
        rows = []
        for table in connection.introspection.table_names():
            rows += cursor.execute(f'SELECT * FROM "{table}"').fetchall()
    return [str(zlib.decompress(it) if isinstance(it, bytes) else it) for row in rows for it in row]


def store_specs(table):
    table("WantedService").create(spec=SPEC, leaving=False, created_at=NOW, changed_at=NOW)
    table("WantedCluster").create(mons_made=0, policy={"config": {"mgr": OPTIONS}})
    table("Declaration").create(version=1, document=json.dumps(SPEC), plan=[], changed_at=NOW)
    target = {"enabled": True, "severity": 3, "clusters": [], "settings": {}, "told_until": 0}
    table("NotificationTarget").create(secrets={"password": "MARK"}, **target)


def today(name):
    return getattr(models, f"{name}Record").objects


def assert_encrypted_and_whole():
    assert [value for value in stored() if "MARK" in value] == []
    assert today("WantedService").get().spec == SPEC
    assert today("WantedCluster").get().policy == {"config": {"mgr": OPTIONS}}
    assert today("Declaration").get().document == json.dumps(SPEC)
    assert today("NotificationTarget").get().secrets == {"password": "MARK"}


def test_specs_and_targets_are_stored_with_their_secrets_encrypted():
    store_specs(today)
    today("WantedService").update(spec=SPEC)
    assert_encrypted_and_whole()


def test_another_key_costs_only_the_secrets_and_they_are_not_sent(key):
    store_specs(today)
    key.write_text("another key\n")
    service = today("WantedService").get()
    assert service.spec["config"]["rgw_dns_name"] == "s3.example.com"
    with pytest.raises(GatewayError, match="enter it again"):
        sealed("ceph_daemon.create", service.spec, str)
    service.save()
    key.write_text("one key\n")
    assert_encrypted_and_whole()


def test_the_migration_hides_what_an_earlier_release_stored():
    apps = MigrationLoader(None).project_state().apps

    def then(name):
        return apps.get_model("cthulhu", f"{name}Record").objects

    def no_answer(*_, **__):
        raise NoAnswer

    store_specs(then)
    headline, error = f"Running ceph {TYPED}", "Exit status 22: unused arguments: ['MARK']"
    commands = [["ceph", {"args": TYPED.split(), "limit": 60}]]
    then("UserRequest").create(
        id="1",
        state="failed",
        minion_id="n1",
        headline=headline,
        status=f"Failed: {error}",
        error_message=error,
        call={"method": "POST", "path": "x", "body": {"command": TYPED}, "complete": True},
        params={"kind": "async", "headline": headline, "commands": commands},
        progress={"output": {"offset": 0, "text": "MARK", "next": 4, "total": 4}},
        requested_at=NOW,
    )
    words = ["image-meta", "set", "--pool=rbd", "--image=a", "--", "api_token", "MARK"]
    change = ["calamari rbd change", {"args": words, "__words__": ["rbd", *words]}]
    params = {"kind": "rbd_image", "headline": "", "commands": [change]}
    then("UserRequest").create(id="2", state="complete", params=params, requested_at=NOW)
    then("Event").create(when=NOW, severity=3, message=f"Failed: {headline} ({error})")
    config = zlib.compress(json.dumps(OPTIONS).encode())
    then("SyncObject").create(sync_type="config", when=NOW, data=config)
    audit = apps.get_model("calamari_rest", "AuditRecord").objects
    audit.create(when=NOW, body=json.dumps({"command": TYPED}))
    audit.create(when=NOW, body=json.dumps(OPTIONS)[:-5])
    assert sum("MARK" in value for value in stored()) == 15

    editor = SimpleNamespace(connection=connection, execute=connection.cursor().execute)
    import_module("calamari_rest.migrations.0008_hide_secrets").hide_secrets(apps, editor)

    assert_encrypted_and_whole()
    assert today("UserRequest").get(id="2").params["commands"][0][1]["args"] == words
    request = today("UserRequest").get(id="1")
    assert (request.params["commands"], request.call["complete"]) == (commands, False)
    shown = output_of(request, SimpleNamespace(run=no_answer), 0)
    assert (shown.text, shown.secret_scope) == ("MARK", "command")
