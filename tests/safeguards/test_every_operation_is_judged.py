"""Each declared operation is harmless for a stated reason, or a test shows it refused."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import pytest

from calamari_api.fields import fields_of
from calamari_api.inputs import InvalidInput
from calamari_api.risks import CODES, accepted_in
from calamari_api.validation import decoded
from tests.fixtures.declared_inputs import operations, valid_body

ROOT = Path(__file__).resolve().parents[2]
ALL = {f"{resource.name} {name}": (resource, name, it) for resource, name, it in operations()}
REFUSABLE = [key for key, (_, _, operation) in ALL.items() if not operation.harmless]
FORCEABLE = [
    key
    for key, (_, _, operation) in ALL.items()
    if operation.input and "force" in {each.name for each in fields_of(operation.input)}
]


@cache
def shown_refused():
    """Return the operations that a mark `refuses` names."""
    texts = (path.read_text() for path in ROOT.glob("tests/*/test_*.py"))
    marks = (it for text in texts for it in re.findall(r"pytest\.mark\.refuses\(([^)]*)\)", text))
    return {name for mark in marks for name in re.findall(r'"([^"]+)"', mark)}


def test_each_operation_is_declared_harmless_or_shown_refused():
    assert len(ALL) > 200
    assert sorted(set(REFUSABLE) - shown_refused()) == []


def test_each_mark_names_an_operation_that_is_not_declared_harmless():
    assert sorted(shown_refused() - set(REFUSABLE)) == []


def test_each_reason_is_a_sentence():
    reasons = {it.harmless for _, _, it in ALL.values()} - {""}
    assert [it for it in reasons if len(it.split()) < 3 or not it.endswith(".")] == []


@pytest.mark.parametrize("key", REFUSABLE)
def test_what_can_be_refused_takes_accept_risks_and_refuses_a_mistyped_code(key):
    resource, name, operation = ALL[key]
    body, accepted = valid_body(resource, name), ["in_use", "cannot_check:osd.1"]
    given = decoded(operation.input, body | {"accept_risks": accepted})
    assert accepted_in(given).accepted == tuple(accepted)
    with pytest.raises(
        InvalidInput, match=r'^accept_risks: There is no risk "inuse". Did you mean in_use'
    ):
        decoded(operation.input, body | {"accept_risks": ["inuse"]})


@pytest.mark.parametrize("key", FORCEABLE)
def test_force_accepts_only_some_risks(key):
    resource, name, operation = ALL[key]
    override = accepted_in(decoded(operation.input, valid_body(resource, name) | {"force": True}))
    assert 0 < sum(map(override.accepts_kind, CODES)) < len(CODES) / 2


def test_no_page_sends_force():
    sending = re.compile(r"""\bforce: true|name: "force\"""")
    sources = [it for it in ROOT.glob("webapp/ui/src/**/*.ts*") if not it.name.startswith("schema")]
    assert len(sources) > 100
    assert [path.name for path in sources if sending.search(path.read_text())] == []
