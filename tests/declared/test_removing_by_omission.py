"""A role that may not delete cannot remove anything by leaving it out of a cluster spec."""

from __future__ import annotations

import pytest

from calamari_api.resources.cluster_spec import RESOURCE, Application, CallerRights
from calamari_api.scopes import Permission, Scope
from tests.fixtures.declared import accepting
from tests.fixtures.service.lab import HEAD, MDS, declare, versions
from tests.fixtures.web.in_process import client_of, make_role
from tests.orchestrator.test_entry_points_agree import entries  # noqa: F401

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("entries")]

URL = "/api/v2/cluster_spec/lab"
FULL = HEAD | {"services": [MDS], "config": {"osd": {"osd_max_scrubs": 2}}}


def test_each_way_to_remove_needs_the_permission(there):
    declare(there, HEAD)
    declare(there, FULL)
    editor, remover = (
        client_of(make_role(name, {Scope.ORCHESTRATOR: frozenset(permissions)}))
        for name, permissions in (
            ("editor", {*Permission} - {Permission.DELETE}),
            ("remover", Permission),
        )
    )

    def refused(send, url, **body):
        reply = send(url, body, content_type="application/json")
        assert (reply.status_code, reply.json()["code"]) == (403, "may_not_delete")
        return reply.json()["detail"]

    for change, words in (
        ({"services": []}, "service mds.home"),
        ({"services": [MDS | {"service_id": "hmoe"}]}, "service mds.home"),
        ({"hosts": ["n1", "n2"]}, "host n3"),
        ({"config": {}}, "option osd_max_scrubs of osd"),
    ):
        assert words in refused(editor.put, URL, document=FULL | change)
        assert words in refused(editor.post, f"{URL}/plan", document=FULL | change)
    refused(editor.post, f"{URL}/plan_revert", version=1)
    refused(editor.post, f"{URL}/revert", version=1)
    for command, operation in RESOURCE.operations.items():
        if operation.input:
            assert issubclass(operation.input, CallerRights | Application)
            send, url = (
                (remover.put, URL) if command == "replace" else (remover.post, f"{URL}/{command}")
            )
            reply = send(url, {"may_delete": True, "lacking": []}, content_type="application/json")
            assert reply.status_code == 400
            assert {"may_delete", "lacking"} <= reply.json()["errors"].keys()
    for send, url, body, status in (
        (editor.put, URL, {"document": HEAD, "may_delete": True}, (400,)),
        (editor.post, f"{URL}/purge", {"confirm": "lab"}, (403,)),
        (editor.delete, URL, {}, (403,)),
        (editor.post, f"/api/v2/orchestrator/{HEAD['fsid']}/give_up", {"force": True}, (403,)),
    ):
        assert send(url, body, content_type="application/json").status_code in status
    assert versions(there) == {"lab": 2}
    for client, document in ((editor, FULL | {"mgr": {"count": 2}}), (remover, HEAD)):
        reply = client.put(URL, accepting(document), content_type="application/json")
        assert reply.status_code == 200
