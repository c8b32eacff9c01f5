"""Who may do what with an export, read from and written to the JSON of the mgr module `nfs`.

Ganesha takes the first client block that names a client, and otherwise the export's own values,
which also fill in what a block leaves out.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

Export = dict[str, Any]
OTHERS = "*"
LEVELS = {"access": ("none", "ro", "rw"), "squash": ("all", "root", "root_id", "none")}
"""The values of each member of a rule, the most restrictive first."""
_SQUASH = {
    "root": ("root", "root_squash", "rootsquash"),
    "root_id": ("rootid", "root_id_squash", "rootidsquash"),
    "all": ("all", "all_squash", "allsquash", "all_anonymous", "allanonymous"),
}
"""Ganesha's synonyms. All other values mean `none`."""


def rules_of(export: Export) -> list[dict[str, Any]]:
    """One for each client block, and a last one for all others."""
    return [_rule(block, export) for block in (*export["clients"], export)]


def security_of(export: Export) -> list[str]:
    """Ceph 16 and 18 return a single type as a string, which they refuse as input."""
    types = export.get("sectype") or []
    return [types] if isinstance(types, str) else list(types)


def access_of(export: Export) -> dict[str, Any]:
    """`custom`: the other members cannot express its rules, and describe the widest access."""
    rules = rules_of(export)
    granting, is_open = list(filter(grants, rules)), grants(rules[-1])
    squashes = (rule["squash"] for rule in granting)
    return {
        "read_only": all(rule["access"] != "rw" for rule in granting),
        "squash": max(squashes, key=LEVELS["squash"].index, default="all"),
        "clients": [] if is_open else [it for rule in granting for it in rule["clients"]],
        "custom": len(rules) != (1 if is_open else 2) or not granting,
    }


def grants(rule: Mapping[str, Any]) -> bool:
    return bool(rule["clients"]) and rule["access"] != "none"


def levels_of(access: Mapping[str, Any]) -> dict[str, str]:
    return {"access": "ro" if access["read_only"] else "rw", "squash": access["squash"]}


def adjusted(
    rule: Mapping[str, Any], before: Mapping[str, Any], access: Mapping[str, Any]
) -> dict[str, Any]:
    """The rule once the widest access has gone from `before` to `access`. A value that is narrower
    than both stays."""
    old, new, result = levels_of(before), levels_of(access), dict(rule)
    for name, levels in LEVELS.items() if grants(rule) else ():
        if rule[name] == old[name] or levels.index(rule[name]) > levels.index(new[name]):
            result[name] = new[name]
    return result


def with_access(export: Export, access: Mapping[str, Any]) -> Export:
    """Only what has to differ is written. Custom rules are replaced unless `access` is custom."""
    before = access_of(export)
    result = {**export, "clients": [dict(block) for block in export["clients"]]}
    if access["custom"]:
        rules = [adjusted(rule, before, access) for rule in rules_of(export)]
    elif access["clients"]:
        kept = result["clients"][0] if result["clients"] else {"access_type": None, "squash": None}
        result["clients"] = [{**kept, "addresses": access["clients"]}]
        rules = [levels_of(access), {**_rule(export, export), "access": "none"}]
    else:
        result["clients"], rules = [], [levels_of(access)]
    # The export's own values come first, because the blocks inherit them
    for block, rule in reversed(list(zip([*result["clients"], result], rules))):
        held = _rule(block, result)
        if held["access"] != rule["access"]:
            block["access_type"] = "none" if rule["access"] == "none" else rule["access"].upper()
        if held["squash"] != rule["squash"]:
            block["squash"] = squash_word(rule)
    return result


def squash_word(access: Mapping[str, Any]) -> str:
    return str(access["squash"]).replace("_", "")


def _rule(block: Mapping[str, Any], export: Export) -> dict[str, Any]:
    access, squash = ((block.get(it) or export[it]).lower() for it in ("access_type", "squash"))
    return {
        # After its restart, a manager reads an empty list as one empty address
        "clients": [str(it) for it in block.get("addresses", [OTHERS]) if it != ""],
        "access": access if access in LEVELS["access"] else "rw",
        "squash": next((name for name, words in _SQUASH.items() if squash in words), "none"),
    }
