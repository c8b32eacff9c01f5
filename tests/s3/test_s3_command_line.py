"""`calamari s3` on a real gateway."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import pytest

from tests.fixtures.s3 import S3

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


def test_a_user_and_its_bucket_are_created_changed_and_deleted(
    s3: S3, command_line, tmp_path: Path
) -> None:
    ctl = partial(command_line, "s3")
    ctl("user", "create", "acme$ann", "--quota=1G")
    ctl("subuser", "add", "acme$ann", "app", "--access=full")
    assert "acme$ann no - 0 0B 1GiB" in " ".join(ctl("user", "list").split())
    assert ctl("key", "show", "acme$ann", "--format=aws") == s3.key("acme$ann")["aws"]
    ctl(
        "bucket",
        "create",
        "vault",
        "--owner=acme$ann",
        "--object-lock",
        "--retention=governance:1d",
    )
    assert "Nothing" in ctl("bucket", "enable-versioning", "acme/vault")
    ctl("bucket", "update", "acme/vault", "--retention=none", "--policy=none")
    assert "retention: -" in ctl("bucket", "show", "acme/vault")
    ctl("bucket", "remove", "acme/vault")

    ctl("bucket", "create", "data", "--owner=acme$ann")
    s3.client("acme$ann").put_object(Bucket="data", Key="a", Body=b"x")
    (tmp_path / "policy").write_text("{")
    refused = ctl("bucket", "update", "acme/data", f"--policy={tmp_path}/policy", status=1)
    assert "--policy: The policy is not JSON" in refused
    assert "acme/data" in ctl("bucket", "list", "--owner=acme$ann")
    assert "owns 1 bucket" in ctl("user", "remove", "acme$ann", status=1)
    confirm = ctl("bucket", "remove", "acme/data", status=1).rpartition("confirm with: ")[2]
    ctl("bucket", "remove", "acme/data", "--confirm", confirm)
    ctl("user", "remove", "acme$ann")
