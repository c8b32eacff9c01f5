"""cthulhu or the agent is killed at a random moment of a change of object storage: the request
completes, with no second key and no changed secret."""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.changes import accepted
from tests.fixtures.freezing import SALT_IN_TIME, completes_despite_kill
from tests.fixtures.s3 import S3
from tests.fixtures.seeds import seeded

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(900)]


@pytest.mark.parametrize("victim", ["agent", "cthulhu"])
def test_each_change_is_made_once(s3: S3, victim: str) -> None:
    moments, calamari, api, name = seeded(victim), s3.calamari, s3.api, f"kill-{victim}"

    def survives(reply: Any) -> None:
        completes_despite_kill(calamari, accepted(reply), victim, moments)
        calamari.wait_for(
            lambda: api.get(s3.path("s3_user")).headers.get("X-Calamari-Stale") == "false",
            SALT_IN_TIME,
            1,
        )

    survives(api.post(s3.path("s3_user"), {"name": name, "quota_objects": 1000}))
    keys, client = s3.in_ceph(name)["keys"], s3.client(name)
    assert (len(keys), s3.row("s3_user", name)["quota_objects"]) == (1, 1000)
    for command, arguments in (("add_key", {}), ("add_subuser", {"subuser": "s"})):
        survives(s3.command("s3_user", name, command, **arguments))
        before, keys = keys, s3.in_ceph(name)["keys"]
        assert (len(keys), all(key in keys for key in before)) == (len(before) + 1, True)
    survives(api.post(s3.path("bucket"), {"name": name, "owner": name, "versioning": True}))
    assert client.get_bucket_versioning(Bucket=name)["Status"] == "Enabled"
    for number in range(200):
        client.put_object(Bucket=name, Key=str(number), Body=b"x")
    confirm = f"delete {name} with 200 bytes and 0 clients"
    survives(s3.command("bucket", name, "remove", confirm=confirm))
    assert client.list_buckets()["Buckets"] == []
    survives(api.delete(s3.path("s3_user", name)))
    assert name not in s3.gateway.admin("user", "list")
