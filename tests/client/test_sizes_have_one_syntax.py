"""webapp/ui/tests/sizes.test.ts gives the same cases to the web UI."""

import json
from argparse import ArgumentTypeError
from pathlib import Path

import pytest
from hypothesis import given, strategies

from calamari_client import sizes
from calamari_client.commands import arguments

CASES = json.loads(Path(__file__).with_name("sizes.json").read_text())


@pytest.mark.parametrize(("text", "size"), [*CASES["read"].items(), *CASES["written"].items()])
def test_a_command_reads_a_size(text, size):
    assert arguments.size(text) == arguments.quota(text) == size


@pytest.mark.parametrize(("text", "fault"), CASES["refused"].items())
def test_a_command_refuses_what_could_be_misread(text, fault):
    with pytest.raises(ArgumentTypeError) as refusal:
        arguments.quota(text)
    assert str(refusal.value) == str(sizes.NotASize(fault))


@pytest.mark.parametrize(("text", "size"), CASES["written"].items())
def test_a_size_has_one_spelling(text, size):
    assert sizes.exact(size) == text


@given(strategies.integers(0, 2**63))
def test_what_is_printed_is_valid_input(size):
    assert sizes.parse(sizes.exact(size)) == size
    assert sizes.parse(sizes.rounded(size)) == pytest.approx(size, rel=0.05)
