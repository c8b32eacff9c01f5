"""A read-only token shows the plans that its user could apply, and applies none."""

from __future__ import annotations

import pytest
from django.test import Client

from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from tests.fixtures.service.lab import HEAD, MDS, declare, versions
from tests.fixtures.web.in_process import make_user
from tests.orchestrator.test_entry_points_agree import entries  # noqa: F401

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("entries")]

URL = "/api/v2/cluster_spec/lab"


def test_it_plans_and_changes_nothing(there):
    declare(there, HEAD)
    before = versions(there)

    def status(role, method, path, **body):
        user = make_user(f"user{ApiToken.objects.count()}", role)
        token = ApiToken.issue(user, read_only=True)[1]
        send = getattr(Client(headers={"Authorization": f"Token {token}"}), method)
        return send(URL + path, body, content_type="application/json").status_code

    document = HEAD | {"services": [MDS]}
    assert status(Role.READ_WRITE, "post", "/plan", document=document) == 200
    assert status(Role.READONLY, "post", "/plan", document=document) == 403
    assert status(Role.READ_WRITE, "put", "", document=document) == 403
    for command in ("revert", "release", "purge", "adopt"):
        assert status(Role.SUPERUSER, "post", f"/{command}") == 403
    assert versions(there) == before
