"""A 403 says which role was refused, and what it would need."""

import pytest

from tests.fixtures.web.fake_cthulhu import FSID

pytestmark = pytest.mark.usefixtures("web_in_process")


def test_the_role_and_the_missing_grant_are_named(reader):
    problem = reader.post(f"/api/v2/cluster/{FSID}/rbd_image").json()
    assert problem["code"] == "permission_denied"
    assert (
        problem["detail"] == "The role readonly may not do this: it needs the grant `rbd: create`"
    )


def test_what_no_grant_gives_is_said_to_need_a_superuser(operator):
    assert "needs a superuser" in operator.post("/api/v2/notification_target").json()["detail"]
