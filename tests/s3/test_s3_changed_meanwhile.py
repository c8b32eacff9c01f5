"""The agent runs a step only on the user or document that it was planned for."""

from __future__ import annotations

from typing import Any

import pytest

from cthulhu.storage.s3.documents import lifecycle_of
from tests.fixtures.agent import LoadAgent
from tests.fixtures.s3 import S3, foreign_user

from .test_s3_buckets import RULES
from .test_s3_public_buckets import policy

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]


def test_a_step_can_be_repeated_but_overwrites_nobody(s3: S3, load_agent: LoadAgent) -> None:
    def error(words: str, **arguments: Any) -> str:
        step = [f"calamari s3 {words}", arguments]
        return str(load_agent().rados_commands(s3.calamari.fsid, "ceph", [step])["error_status"])

    foreign_user(s3.gateway, "ann").create_bucket(Bucket="site")
    target = {"bucket": "site", "instance": s3.row("bucket", "site")["instance"], "before": None}
    for field, value in (("policy", policy("site")), ("lifecycle", lifecycle_of({"Rules": RULES}))):
        assert [error(f"bucket {field}", **target, value=value) for _ in range(2)] == ["", ""]
        assert "was changed after" in error(f"bucket {field}", **target, value=None)
    change = {"uid": "ann", "settings": {"max_buckets": 5}}
    assert "created again" in error("user modify", **change, access_keys=["former"])
    assert error("user modify", **change, access_keys=["former", "ann"]) == ""
