"""A secondary zone of a real realm."""

from __future__ import annotations

import pytest

from calamari_demo.storage import Gateway
from tests.fixtures.s3 import S3, foreign_user, refusal, restrictions
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.stack import Calamari

from .realm import follow_advice, realm

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20"), pytest.mark.timeout(600)]


def test_everything_is_shown_and_changes_are_referred_to_the_master_zone(
    calamari: Calamari, radosgw: Gateway, secret_search: SecretSearch
) -> None:
    with realm(radosgw, master="far") as far:
        foreign_user(far, "ann")
        follow_advice(calamari, far)
        s3 = S3(calamari, radosgw, secret_search)
        calamari.wait_for(lambda: s3.api.get(s3.path("s3_user", "ann")).status_code == 200, 90, 1)
        s3.client("ann").create_bucket(Bucket="here")
        for row in (s3.row("s3_user", "ann"), s3.row("bucket", "here")):
            assert restrictions(row) == ["secondary_zone"]
        for reply in (
            s3.api.post(s3.path("s3_user"), {"name": "bob"}),
            s3.patch("s3_user", "ann", quota_objects=9),
            s3.command("s3_user", "ann", "add_key"),
            s3.api.delete(s3.path("s3_user", "ann")),
            s3.api.post(s3.path("bucket"), {"name": "new", "owner": "ann"}),
            s3.patch("bucket", "here", quota_objects=9),
            s3.api.delete(s3.path("bucket", "here")),
        ):
            assert refusal(reply)[:2] == (409, "restricted")
            assert "master zone, far" in reply.json()["detail"]
