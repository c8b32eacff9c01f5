"""A PATCH that deletes data needs the permission to delete."""

from __future__ import annotations

import pytest

from calamari_rest.grants import parse_grants
from tests.fixtures.web.in_process import CLUSTER, client_of, make_role

pytestmark = pytest.mark.usefixtures("web_in_process")


@pytest.mark.parametrize(
    ("path", "harmless", "deleting"),
    [
        ("rbd_image/rbd/a", {"size": 1024}, {"allow_shrink": True}),
        ("rbd_image/rbd/a", {"size": 1024}, {"accept_risks": ["deletes_copy"]}),
        ("rbd_namespace/rbd", {"mirroring": "disabled"}, {"accept_risks": ["deletes_copy"]}),
    ],
)
def test_a_role_that_may_only_update_cannot_set_the_field(operator, path, harmless, deleting):
    updater = client_of(make_role("updater", parse_grants({"rbd": ["read", "update"]})))

    def status(client, **more):
        body = harmless | more
        return client.patch(f"{CLUSTER}/{path}", body, content_type="application/json").status_code

    assert status(updater) == status(operator, **deleting) == 202
    assert status(updater, **deleting) == 403
