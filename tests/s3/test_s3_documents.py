"""A lifecycle has one form, and nothing that the gateway would ignore."""

from __future__ import annotations

from typing import Any

import pytest

from calamari_agent.s3.s3_xml import from_xml, to_xml
from cthulhu.errors import Invalid
from cthulhu.storage.s3.documents import lifecycle_of, policy_of, same_lifecycle

RULE = {"Status": "Enabled", "Expiration": {"Days": 1}}


@pytest.mark.parametrize(
    "more",
    [
        {"Filter": {"prefix": "logs/"}},
        {"Filter": {"ObjectSizeGreaterThan": 5}},
        {"Filter": {"Prefix": "a"}, "Prefix": "b"},
        {"Filter": {"Prefix": "a\r"}},
        {"NoncurrentVersionExpiration": {"NoncurrentDays": 1, "NewerNoncurrentVersions": 3}},
        {"Expiration": {"Days": 0}},
        {"Expiration": None},
        {"Status": "enabled"},
    ],
)
def test_a_rule_that_would_not_mean_what_it_says_is_refused(more: dict[str, Any]) -> None:
    with pytest.raises(Invalid) as raised:
        lifecycle_of({"Rules": [RULE | more]})
    assert raised.value.field == "lifecycle"


def test_the_forms_of_a_prefix_are_the_same_also_after_xml() -> None:
    wanted = lifecycle_of({"Rules": [RULE | {"Prefix": " <ü> "}]})
    assert wanted
    assert same_lifecycle(wanted, {"Rules": [RULE | {"Filter": {"And": {"Prefix": " <ü> "}}}]})
    assert same_lifecycle(wanted, from_xml(to_xml("LifecycleConfiguration", wanted)))
    assert not same_lifecycle(wanted, {"Rules": [RULE]})


@pytest.mark.parametrize("nothing", [None, "", {}, {"Rules": []}])
def test_no_rules_are_no_lifecycle(nothing: object) -> None:
    assert lifecycle_of(nothing) is None


@pytest.mark.parametrize(
    ("given", "cause"),
    [
        ({"Rules": [RULE | {"Expiration": {}}]}, "exactly one of Days"),
        ({"Rules": [RULE | {"Transitions": [{"StorageClass": "COLD"}]}]}, "either Days or Date"),
        ("<LifecycleConfiguration/>", "is XML"),
        ({"Rules": [RULE], "TransitionDefaultMinimumObjectSize": ""}, "Ceph does not have"),
    ],
)
def test_a_refusal_names_its_cause(given: object, cause: str) -> None:
    with pytest.raises(Invalid, match=cause):
        lifecycle_of(given)


def test_a_policy_loses_its_byte_order_mark_and_keeps_its_comments() -> None:
    text = '{"Statement": {"Resource": ["a/*", "*/b//c"]} // a "comment\n}'
    assert policy_of("\ufeff" + text) == text
