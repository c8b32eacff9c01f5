"""Checks a bucket's policy and lifecycle, which are JSON as `aws s3api` takes it."""

from __future__ import annotations

import json
from typing import Annotated, Any

import msgspec

from calamari_agent.protocol.s3_policies import without_comments

from ...base.nesting import TOO_DEEP, is_too_deep
from ...errors import Invalid

MAX_TEXT = 20 * 1024
"""The most characters that S3 allows in a policy."""
_BOM = "\ufeff"
_ONLY_IN_AWS = "TransitionDefaultMinimumObjectSize"
_OF_LATER_RELEASES = "ObjectSizeGreaterThan", "ObjectSizeLessThan", "NewerNoncurrentVersions"
Days = Annotated[int, msgspec.Meta(ge=1, le=36500)]
DaysOrNow = Annotated[int, msgspec.Meta(ge=0, le=36500)]
Text = Annotated[str, msgspec.Meta(max_length=1024, pattern=r"\A[^\x00-\x1f\ud800-\udfff]*\Z")]


class _Part(msgspec.Struct, rename="pascal", omit_defaults=True, forbid_unknown_fields=True):
    """The gateway ignores what it does not know: a misspelt filter, or one of a later release,
    would expire every object."""


class _Tag(_Part):
    key: Text
    value: Text


class _And(_Part):
    prefix: Text = ""
    tags: list[_Tag] = []


class _Filter(_Part):
    prefix: Text = ""
    tag: _Tag | None = None
    both: _And | None = msgspec.field(default=None, name="And")


class _Expiration(_Part):
    days: Days | None = None
    date: Text | None = None
    expired_object_delete_marker: bool = False


class _Transition(_Part):
    storage_class: Text
    days: DaysOrNow | None = None
    date: Text | None = None


class _NoncurrentExpiration(_Part):
    noncurrent_days: Days


class _NoncurrentTransition(_Part):
    storage_class: Text
    noncurrent_days: DaysOrNow


class _Abort(_Part):
    days_after_initiation: Days


class _Rule(_Part):
    status: Annotated[str, msgspec.Meta(pattern=r"\A(Enabled|Disabled)\Z")]
    id: Text = msgspec.field(default="", name="ID")
    prefix: Text = ""
    filter: _Filter | None = None
    expiration: _Expiration | None = None
    transitions: list[_Transition] = []
    noncurrent_version_expiration: _NoncurrentExpiration | None = None
    noncurrent_version_transitions: list[_NoncurrentTransition] = []
    abort_incomplete_multipart_upload: _Abort | None = None


class _Lifecycle(_Part):
    rules: Annotated[list[Any], msgspec.Meta(max_length=1000)]


def policy_of(given: object) -> str | None:
    """The policy as text, or None if it is empty. The gateway checks its statements."""
    document = _document(given, "policy")
    if document is None:
        return None
    if not document.get("Statement"):
        raise Invalid("A policy needs a Statement", field="policy")
    text = (
        given.removeprefix(_BOM)
        if isinstance(given, str)
        else json.dumps(document, ensure_ascii=False)
    )
    if len(text) > MAX_TEXT:
        raise Invalid(f"A policy can have at most {MAX_TEXT} characters", field="policy")
    return text


def lifecycle_of(given: object, present: dict[str, Any] | None = None) -> dict[str, Any] | None:
    """The rules in a normal form, or None if there are none. An S3 client can set rules that
    Calamari cannot check: such a rule is accepted if it is unchanged from `present`."""
    document = _document(given, "lifecycle")
    if not document:
        return None
    if _ONLY_IN_AWS in document:
        raise Invalid(f"Remove {_ONLY_IN_AWS}: Ceph does not have this setting", field="lifecycle")
    rules = []
    for index, each in enumerate(_converted(document, _Lifecycle, "the lifecycle").rules):
        try:
            rule = _converted(each, _Rule, f"Rules[{index}]")
            rule.id = rule.id or f"rule-{index + 1}"
            _normalize(rule)
            rules.append(msgspec.to_builtins(rule))
        except Invalid:
            if not present or each not in present["Rules"]:
                raise
            rules.append(each)
    if len({rule["ID"] for rule in rules}) < len(rules):
        raise Invalid("Two rules have the same ID", field="lifecycle")
    return {"Rules": sorted(rules, key=lambda rule: rule["ID"])} if rules else None


def declared_lifecycle(text: str) -> dict[str, Any] | None:
    """For a spec, which is read without the cluster. A rule with a member of later releases passes
    here; the plan and the request accept it only if the bucket has it already."""
    given = (_document(text, "lifecycle") or {}).get("Rules")
    later = [
        rule
        for rule in (given if isinstance(given, list) else ())
        if isinstance(rule, dict) and isinstance(rule.get("ID"), str)
        if any(member in str(rule) for member in _OF_LATER_RELEASES)
    ]
    return lifecycle_of(text, {"Rules": later})


def same_policy(wanted: str | None, present: str | None) -> bool:
    try:
        return _document(wanted, "policy") == _document(present, "policy")
    except Invalid:  # the gateway has accepted a policy that is not JSON
        return False


def same_lifecycle(wanted: dict[str, Any] | None, present: dict[str, Any] | None) -> bool:
    try:
        return wanted == lifecycle_of(present, present)
    except Invalid:  # an S3 client has set more rules than Calamari can
        return False


def _converted(given: object, part: type[_Part], place: str) -> Any:
    try:
        return msgspec.convert(given, part)
    except msgspec.ValidationError as error:
        raise Invalid(f"{error} in {place}", field="lifecycle") from None


def _normalize(rule: _Rule) -> None:
    given = rule.filter or _Filter()
    if sum(map(bool, (rule.prefix, given.prefix, given.tag, given.both))) > 1:
        raise Invalid(f"{rule.id}: put several conditions into Filter.And", field="lifecycle")
    both = given.both or _And(rule.prefix or given.prefix, [given.tag] if given.tag else [])
    both.tags.sort(key=lambda tag: (tag.key, tag.value))
    if len(both.tags) + bool(both.prefix) > 1:
        rule.filter = _Filter(both=both)
    else:
        rule.filter = _Filter(both.prefix, next(iter(both.tags), None))
    rule.prefix = ""
    rule.transitions.sort(key=lambda each: each.storage_class)
    rule.noncurrent_version_transitions.sort(key=lambda each: each.storage_class)
    if rule.expiration and len(msgspec.to_builtins(rule.expiration)) != 1:
        members = "Days, Date and ExpiredObjectDeleteMarker"
        raise Invalid(f"{rule.id}: Expiration needs exactly one of {members}", field="lifecycle")
    if any((each.days is None) == (each.date is None) for each in rule.transitions):
        raise Invalid(f"{rule.id}: a transition needs either Days or Date", field="lifecycle")
    if msgspec.to_builtins(rule).keys() <= {"ID", "Status", "Filter"}:
        raise Invalid(f"{rule.id} has no action, such as Expiration", field="lifecycle")


def _document(given: object, field: str) -> dict[str, Any] | None:
    if isinstance(given, str) and given.strip():
        text = given.removeprefix(_BOM)
        if text.lstrip().startswith("<"):
            message = f"The {field} is XML. Calamari takes only JSON, as `aws s3api` prints it"
            raise Invalid(message, field=field)
        try:
            given = json.loads(without_comments(text) if field == "policy" else text)
        except (ValueError, RecursionError) as error:
            raise Invalid(f"The {field} is not JSON: {error}", field=field) from None
    elif given is None or isinstance(given, str):
        return None
    if not isinstance(given, dict):
        raise Invalid(f"The {field} must be a JSON object", field=field)
    if is_too_deep(given):
        raise Invalid(f"The {field} cannot be read. {TOO_DEEP}", field=field)
    return given or None
