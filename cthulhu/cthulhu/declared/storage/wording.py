"""How a setting changes, in words. Of one with many parts it names those that differ, in full."""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Any

from calamari_agent.protocol.nfs_rules import OTHERS
from calamari_client import sizes

from ...errors import Invalid
from ...storage.cephx import caps
from ...storage.s3 import documents


def change_of(name: str, held: Any, wanted: Any) -> str:
    old, new = _parts(name, held), _parts(name, wanted)
    differing = {
        "removes": [part for part in old if part not in new],
        "adds": [part for part in new if part not in old],
    }
    if told := [f"{verb} {', '.join(parts)}" for verb, parts in differing.items() if parts]:
        return f"{name}: {', and '.join(told)}"
    return f"{name} from {_shown(name, held)} to {_shown(name, wanted)}"


def _parts(name: str, value: Any) -> list[str]:
    if name == "clients":
        return ["everybody" if each == OTHERS else each for each in value or [OTHERS]]
    if name == "caps":
        return [f"{service} {_json(cap)}" for service, cap in caps.present(value).items()]
    if name == "lifecycle" and value:
        return [f"the rule {_json(_normalized(rule))}" for rule in value.get("Rules", ())]
    if name == "policy" and value:
        try:
            document = json.loads(value)
            found = document.pop("Statement")
        except (ValueError, KeyError):  # the gateway accepts comments
            return [_json(value)]
        statements = found if isinstance(found, list) else [found]
        others = [f"{key} {_json(each)}" for key, each in document.items()]
        return [f"the statement {_json(each)}" for each in statements] + others
    return []


def _normalized(rule: Any) -> Any:
    with suppress(Invalid):  # an S3 client has set more than Calamari can
        if lifecycle := documents.lifecycle_of({"Rules": [rule]}):
            return lifecycle["Rules"][0]
    return rule


def _shown(name: str, value: Any) -> str:
    if name.endswith("_bytes"):
        return sizes.exact(value) if value else "none"
    return _json(value)


def _json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, sort_keys=True)
