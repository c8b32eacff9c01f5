"""The client cannot import the server, so these compare what it knows with the server's code."""

from __future__ import annotations

import json
from argparse import ArgumentTypeError

import pytest

import calamari_client
import cthulhu
from calamari_agent.protocol.rbd import SECRET
from calamari_client import account, connection, repeating
from calamari_client.commands import cephx, rbd_arguments
from calamari_client.commands.files import name_in
from calamari_rest.faces import all_endpoints
from calamari_rest.models import KEY_LENGTH
from cthulhu import wire
from cthulhu.errors import NotFound
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.orchestrator.specs.record import named
from cthulhu.resource import Caller, ClusterResource
from cthulhu.rpc_server.cluster_calls import ClusterCalls
from cthulhu.rpc_server.service_calls import ServiceCalls
from cthulhu.storage.cephx import caps, templates
from cthulhu.storage.rbd.specs import parse_image, parse_snapshot
from tests.unit.cthulhu.rpc_calls import Service
from tests.unit.cthulhu.three_osds import a_map
from tests.unit.cthulhu.world import FSID


def test_its_constants_are_the_servers():
    assert calamari_client.__version__ == cthulhu.__version__
    assert (caps.SERVICES, tuple(templates.TEMPLATES)) == (cephx.SERVICES, cephx.TEMPLATES)
    assert set(cephx.FIELDS) == templates.FIELDS
    assert (rbd_arguments.SECRET, account.TOKEN_ID) == (SECRET, KEY_LENGTH)
    assert (connection.AGE, connection.STALE) == (wire.AGE, wire.STALE)


@pytest.fixture
def service(tmp_path, transactional_db):
    service = Service(tmp_path)
    yield service
    service.manager.eventer.flush(5)
    service.manager.store.close()


def test_it_repeats_only_writes_that_look_up_their_key(service):
    """Each is sent with the key of an earlier request. Its object does not exist and its body is
    empty, so any other answer than that request would be an error."""
    service.cluster_says("node1", osd_map=a_map(1))
    manager, caller, repeated = service.manager, Caller("ann", idempotency_key="again"), set()
    manager.requests.known = lambda asking: "the first" if asking.idempotency_key else None
    for face in all_endpoints():
        resource = manager.resources.get(face.name)
        calls = (ClusterCalls if isinstance(resource, ClusterResource) else ServiceCalls)(manager)
        for method, action, command in face.calls():
            path = f"cluster/f/{face.name}" if face.in_cluster else face.name
            if method == "GET" or not repeating.is_deduplicated(method, path):
                continue
            repeated.add(face.name)
            if action.startswith("bulk"):  # it is made of single calls
                continue
            rest = {"create": [], "apply": ["x", "command", command or "restart"]}.get(
                action, ["x"]
            )
            answer = calls.write(
                resource, FSID if face.in_cluster else None, method, rest, {}, caller
            )
            assert (answer.status, json.loads(answer.body)) == (202, {"request_id": "the first"})
    assert repeated == {*repeating.DEDUPLICATED, "cluster", "disk"}


@pytest.mark.parametrize(
    "text",
    ["p/a", "p/n/a", "p/a%2Fb%40", "p/100%", "p/a@s", "p/a@s/t@u", "p//a", "a", "p/a@", "@s"],
)
def test_it_reads_an_image_as_the_server_does(text):
    pairs = (rbd_arguments.image, parse_image), (rbd_arguments.snapshot, parse_snapshot)
    for ours, theirs in pairs:
        try:
            expected = str(theirs(text))
        except NotFound:
            with pytest.raises(ArgumentTypeError):
                ours(text)
        else:
            assert ours(text) == expected


@pytest.mark.parametrize(
    "text",
    ["Name: lab", "name: 007", "---\nname:\tlab # a\n---\n", '{\n\t"name": "lab"}', "hosts: [a]"],
)
def test_it_finds_the_name_of_a_spec_as_the_server_does(text):
    assert name_in(text) == named(read_document(text)).get("name", "")
