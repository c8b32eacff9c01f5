"""One bad field at a time in a valid body, through the API into a real cthulhu.

The hosts are simulated and have no storage, so a call that passes all checks of its input may end
with a 503.
"""

from __future__ import annotations

from typing import Any

import pytest

from tests.fixtures.web.two_clusters import OURS, TwoClusters, call

from .input_fields import fields_of

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

VALID: dict[str, dict[str, Any]] = {
    "rbd_image": {"pool": "own-pool", "name": "disk", "size": 1 << 20},
    "rbd_schedule": {"pool": "own-pool", "interval": 3600, "keep": 1},
    "cephx_user": {"name": "client.a", "caps": {"mon": "allow r"}},
    "filesystem": {"name": "shared"},
    "fs_schedule": {"filesystem": "shared", "path": "/", "every": 1, "unit": "days"},
    "subvolume": {"filesystem": "shared", "name": "web"},
    "nfs_export": {"pseudo_path": "/web", "filesystem": "shared", "clients": ["192.0.2.0/24"]},
    "s3_user": {"name": "anna"},
    "bucket": {"name": "photos", "owner": "anna"},
}
WRONG: list[Any] = [None, "", "a/\x00", 2**63, [[]], {"a": []}]
NO_FIELD_TAKES = [[]]


def test_a_bad_field_is_named_and_breaks_nothing(two: TwoClusters) -> None:
    for resource, valid in VALID.items():
        fields = fields_of("POST", f"/api/v2/cluster/{{fsid}}/{resource}")
        assert valid.keys() <= set(fields)
        for field in fields:
            for value in WRONG:
                reply = call(
                    two.admin, "POST", f"cluster/{OURS}/{resource}", valid | {field: value}
                )
                case = resource, field, value, reply.content
                assert reply.status_code in (201, 202, 400, 404, 409, 503), case
                if value == NO_FIELD_TAKES:
                    assert reply.status_code == 400, case
                    assert reply.json()["field"].partition(".")[0] == field, case
