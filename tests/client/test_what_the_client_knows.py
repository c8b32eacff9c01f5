"""The client cannot import the server, so these compare what it knows with the server's code."""

from __future__ import annotations

import inspect
from argparse import ArgumentTypeError
from importlib import import_module

import pytest

import calamari_client
import cthulhu
from calamari_agent.rbd.formats import SECRET
from calamari_client import account, connection, repeating
from calamari_client.commands import cephx, rbd_arguments
from calamari_client.commands.files import name_in
from calamari_rest.faces import all_endpoints
from calamari_rest.models import KEY_LENGTH
from cthulhu import wire
from cthulhu.cephx import caps, templates
from cthulhu.errors import NotFound
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.orchestrator.specs.making import named
from cthulhu.rbd.specs import parse_image, parse_snapshot
from cthulhu.resource import ClusterResource


def test_its_constants_are_the_servers():
    assert calamari_client.__version__ == cthulhu.__version__
    assert (caps.SERVICES, tuple(templates.TEMPLATES)) == (cephx.SERVICES, cephx.TEMPLATES)
    assert set(cephx.FIELDS) == templates.FIELDS
    assert (rbd_arguments.SECRET, account.TOKEN_ID) == (SECRET, KEY_LENGTH)
    assert (connection.AGE, connection.STALE) == (wire.AGE, wire.STALE)


def test_it_repeats_only_writes_that_look_up_their_key():
    repeated = set()
    handlers = {"partial_update": "update", "destroy": "delete"}
    for face in all_endpoints():
        for method, action, _ in face.calls():
            path = f"cluster/f/{face.name}" if face.in_cluster else face.name
            if method == "GET" or not repeating.is_deduplicated(method, path):
                continue
            repeated.add(face.name)
            resource = import_module(f"cthulhu.resources.{face.name}").RESOURCE
            # ClusterCalls.write does it for all of those, and a bulk call is made of single ones
            if not isinstance(resource, ClusterResource) and not action.startswith("bulk"):
                handler = getattr(resource, handlers.get(action, action))
                assert "requests.known(caller)" in inspect.getsource(handler)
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
