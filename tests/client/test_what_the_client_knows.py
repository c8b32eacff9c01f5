"""The client cannot import the server, so these compare what it knows with the server's code."""

from __future__ import annotations

from argparse import ArgumentTypeError

import pytest

import calamari_client
import cthulhu
from calamari_agent.protocol.rbd import SECRET
from calamari_client import account, connection
from calamari_client.commands import cephx, rbd_arguments
from calamari_client.commands.files import name_in
from calamari_rest.models import KEY_LENGTH
from cthulhu import wire
from cthulhu.errors import NotFound
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.orchestrator.specs.record import named
from cthulhu.storage.cephx import caps
from cthulhu.storage.rbd.specs import parse_image, parse_snapshot

pytestmark = pytest.mark.usefixtures("web_in_process")


def test_its_constants_are_the_servers():
    assert calamari_client.__version__ == cthulhu.__version__
    assert caps.SERVICES == cephx.SERVICES
    assert (rbd_arguments.SECRET, account.TOKEN_ID) == (SECRET, KEY_LENGTH)
    assert (connection.AGE, connection.STALE) == (wire.AGE, wire.STALE)


@pytest.mark.parametrize(
    "text",
    ["p/a", "p/n/a", "p/v%41", "p/100%", "p/a@s", "p/a@s/t@u", "p//a", "a", "p/a@", "@s"],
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
