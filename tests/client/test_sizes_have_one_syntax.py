"""webapp/ui/tests/sizes.test.ts gives the same cases to the web UI."""

import json
from argparse import ArgumentTypeError
from pathlib import Path

import pytest
from hypothesis import given, strategies

from calamari_client import sizes
from calamari_client.commands import arguments
from cthulhu.declared.document import Document
from cthulhu.errors import Invalid

pytestmark = pytest.mark.usefixtures("web_in_process")

CASES = json.loads(Path(__file__).with_name("sizes.json").read_text())


def in_a_spec(quota):
    storage = {"subvolumes": [{"filesystem": "home", "name": "a", "quota": quota}]}
    (entry,) = Document({"hosts": ["n1"], "mon": {"count": 1}, "storage": storage}).storage.values()
    return entry.settings["quota_bytes"]


def test_a_spec_still_takes_a_large_number_as_bytes():
    assert in_a_spec(2**20) == in_a_spec("1048576") == 2**20


@pytest.mark.parametrize(("text", "size"), [*CASES["read"].items(), *CASES["written"].items()])
def test_commands_and_specs_read_a_size(text, size):
    assert arguments.size(text) == arguments.quota(text) == in_a_spec(text) == size


@pytest.mark.parametrize(("text", "fault"), CASES["refused"].items())
def test_commands_and_specs_refuse_what_could_be_misread(text, fault):
    with pytest.raises(ArgumentTypeError) as refusal:
        arguments.quota(text)
    assert str(refusal.value) == str(sizes.NotASize(fault))
    with pytest.raises(Invalid, match=sizes.NotASize(fault).cause):
        in_a_spec(text)


@pytest.mark.parametrize(("text", "size"), CASES["written"].items())
def test_a_size_has_one_spelling(text, size):
    assert sizes.exact(size) == text


@given(strategies.integers(0, 2**63))
def test_what_is_printed_is_valid_input(size):
    assert sizes.parse(sizes.exact(size)) == size
    assert sizes.parse(sizes.rounded(size)) == pytest.approx(size, rel=0.05)
