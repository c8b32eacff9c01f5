"""Rules of the inputs of S3 users, buckets and subvolumes, and plans from them."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest

from calamari_api.resources.bucket import BucketRetention, BucketRow
from calamari_api.resources.s3_user import S3AccessKey, S3Subuser, S3UserRow
from cthulhu.cluster import dependents
from cthulhu.errors import Invalid
from cthulhu.requests.factory import input_of
from cthulhu.storage.s3 import buckets, users
from cthulhu.storage.s3.bucket_changes import BucketRequestFactory
from cthulhu.storage.s3.user_changes import S3UserRequestFactory
from tests.fixtures.service.checked_factory import Checked

NO_VIEW: Any = None
CLONE = {"filesystem": "fs", "name": "copy", "clone_of": "fs/_nogroup/web/monday"}
RETENTION = {"mode": "governance", "days": 3}


@pytest.fixture
def bucket(monkeypatch: pytest.MonkeyPatch) -> Checked:
    row = BucketRow(
        *("b", "b", "", "ann", "1"),
        versioning=True,
        object_lock=True,
        retention=BucketRetention("governance", 3),
        quota_bytes=5,
        policy='{"Statement": [{}]}',
    )
    monkeypatch.setattr(buckets, "inventory", lambda view: SimpleNamespace(get=lambda _: row))
    monkeypatch.setattr(users, "inventory", lambda view: SimpleNamespace(find=lambda _: None))
    return Checked("bucket", BucketRequestFactory(NO_VIEW))


@pytest.mark.parametrize(
    ("resource", "command", "body", "field"),
    [
        ("subvolume", "", CLONE | {"name": "_copy"}, "name"),
        ("subvolume", "", CLONE | {"uid": 0}, "uid"),
        ("subvolume", "", CLONE | {"namespace_isolated": False}, "namespace_isolated"),
        ("subvolume", "", {"filesystem": "fs", "name": "web", "mode": "888"}, "mode"),
        ("subvolume_group", "", {"filesystem": "fs", "name": "a b"}, "name"),
        ("subvolume_snapshot", "", {"subvolume": "fs/_nogroup/web", "name": ".."}, "name"),
        ("s3_user", "add_subuser", {"subuser": "a:b"}, "subuser"),
    ],
)
def test_the_declaration_names_the_bad_field(resource, command, body, field) -> None:
    with pytest.raises(Invalid) as refused:
        input_of(resource, "POST", command, body)
    assert refused.value.field == field


def test_a_clone_may_be_sent_with_null_settings() -> None:
    body = CLONE | dict.fromkeys(("group", "quota_bytes", "data_pool"))
    assert input_of("subvolume", "POST", "", body).given() == CLONE


def test_a_bucket_setting_that_is_left_out_or_unchanged_plans_nothing(bucket: Checked) -> None:
    assert bucket.update("b", {}) is None
    same = {"owner": "ann", "retention": RETENTION, "policy": {"Statement": [{}]}}
    assert bucket.update("b", same | {"quota_objects": 0, "lifecycle": None}) is None


@pytest.mark.parametrize(
    ("field", "verb", "value"),
    [
        ("policy", "policy", None),
        ("retention", "lock", {"ObjectLockEnabled": "Enabled"}),
        ("quota_bytes", "quota", {"quota_bytes": None}),
    ],
)
def test_null_removes_only_that_setting_of_a_bucket(bucket: Checked, field, verb, value) -> None:
    ((words, arguments),) = bucket.update("b", {field: None}).commands
    assert (words, arguments["value"]) == (f"calamari s3 bucket {verb}", value)


@pytest.mark.parametrize(
    ("command", "body"), [("remove_key", {"access_key": "K"}), ("remove_subuser", {"subuser": "s"})]
)
def test_deleting_a_key_is_a_risk_if_nobody_has_registered_who_may_use_it(
    monkeypatch: pytest.MonkeyPatch, command, body
) -> None:
    row = S3UserRow("ann", "ann", "", keys=[S3AccessKey("K", "s")], subusers=[S3Subuser("s", "")])
    monkeypatch.setattr(users, "inventory", lambda view: SimpleNamespace(get=lambda _: row))
    monkeypatch.setattr(dependents, "FINDERS", {})
    factory = Checked("s3_user", S3UserRequestFactory(NO_VIEW))
    assert [risk.code for risk in factory.apply("ann", command, body).risks] == ["cannot_check"]
