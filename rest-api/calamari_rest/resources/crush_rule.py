from __future__ import annotations

from typing import Any

from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.fields import CRUSH_NAME
from calamari_rest.inputs import InputSerializer, WholeNumber
from cthulhu.resources.crush_rule import CrushRuleRow

MAX_INT32 = 2**31 - 1
TYPES = ("replicated", "erasure")
OPS = (
    "noop",
    "take",
    "choose_firstn",
    "choose_indep",
    "emit",
    "chooseleaf_firstn",
    "chooseleaf_indep",
    "set_choose_tries",
    "set_chooseleaf_tries",
    "set_choose_local_tries",
    "set_choose_local_fallback_tries",
    "set_chooseleaf_vary_r",
    "set_chooseleaf_stable",
)


class StepInput(InputSerializer):
    op = serializers.ChoiceField(OPS)
    item = WholeNumber(
        min_value=-MAX_INT32,
        max_value=MAX_INT32,
        required=False,
        help_text="take: id of the bucket",
    )
    item_name = serializers.CharField(
        max_length=255,
        required=False,
        allow_blank=True,
        help_text="take: the bucket's name; `default~ssd` limits it to a device class",
    )
    num = WholeNumber(
        min_value=-MAX_INT32,
        max_value=MAX_INT32,
        required=False,
        help_text="choose: how many, 0 for the pool's size, -1 for one less; set: the value",
    )
    type = serializers.CharField(
        max_length=255, required=False, allow_blank=True, help_text="choose: the type of bucket"
    )


class CrushRuleUpdate(InputSerializer):
    name = serializers.RegexField(CRUSH_NAME, max_length=255, required=False)
    ruleset = WholeNumber(
        max_value=255, required=False, help_text="The rule's id: cannot be changed"
    )
    min_size = WholeNumber(max_value=255, required=False, help_text="Ignored since Quincy")
    max_size = WholeNumber(max_value=255, required=False, help_text="Ignored since Quincy")
    steps = StepInput(many=True, required=False, allow_empty=False)


class CrushRuleCreate(CrushRuleUpdate):
    """Defined by steps, by root and failure domain, or by an erasure code profile."""

    name = serializers.RegexField(CRUSH_NAME, max_length=255)
    type = serializers.ChoiceField(TYPES, required=False)
    ruleset = WholeNumber(
        max_value=255,
        required=False,
        help_text="The rule's id; 409 if it is in use",
    )
    root = serializers.CharField(  # type: ignore[assignment]
        max_length=255,
        required=False,
        help_text="Instead of steps: place replicas below this bucket",
    )
    failure_domain = serializers.CharField(
        max_length=255,
        required=False,
        help_text="Failure domain: the bucket type across which replicas are separated",
    )
    device_class = serializers.CharField(
        max_length=255, required=False, help_text="Only on OSDs of this class"
    )
    erasure_code_profile = serializers.CharField(
        max_length=255,
        required=False,
        help_text="Instead of steps: place chunks according to this profile",
    )

    def validate(self, attrs: dict[str, Any]) -> dict[str, Any]:
        needed, refused = _form_of(attrs)
        errors = {
            name: [ErrorDetail("Required during POST", "required")]
            for name in needed
            if name not in attrs
        } | {
            name: ["Cannot be combined with the other fields"] for name in refused if name in attrs
        }
        if errors:
            raise serializers.ValidationError(errors)
        return attrs


_BY_STEPS = ("steps", "min_size", "max_size", "ruleset")
_BY_ROOT = ("root", "failure_domain", "device_class")


def _form_of(attrs: dict[str, Any]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """The fields that this form of a new rule needs, and those that belong to the others."""
    if "erasure_code_profile" in attrs:
        return (), (*_BY_ROOT, *_BY_STEPS)
    if any(name in attrs for name in _BY_ROOT):
        return ("root", "failure_domain"), _BY_STEPS
    return ("type", "steps"), ()


FACE = ResourceFace(
    name="crush_rule",
    scope=Scope.CRUSH,
    help="CRUSH rules. Create one from `steps`, from `root` and `failure_domain` (optionally with "
    "a `device_class`), or from an `erasure_code_profile`. A rule that a pool uses cannot be "
    "deleted.",
    row=CrushRuleRow,
    in_cluster=True,
    create=CrushRuleCreate,
    update=CrushRuleUpdate,
    delete=True,
)
