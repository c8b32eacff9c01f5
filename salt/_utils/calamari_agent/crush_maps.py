"""Changes of the CRUSH map that Ceph has no command for: rules by their steps, bucket types,
tunables, and a whole map from its text.

Each is a read, an edit and an `osd setcrushmap` with the prior version, so that no concurrent
change is overwritten. Edits are idempotent.
"""

from __future__ import annotations

import errno
import hashlib
import json
import os
import re
import struct
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from . import crush_codec
from .containers import OF_HOST, Tools
from .crush_codec import CrushMap, NotACrushMap, Rule
from .mon_client import MonClient, Reply
from .programs import crush_text, run
from .protocol.problems import CommandError
from .reply_shapes import read

TRIES = 8
"""How often an edit is retried after a concurrent change."""
TAKE = 1

_LINE = re.compile(r":(\d+) error: (.*)")
_DEVICE = re.compile(r"^(device (\d+) \S+)(?: class \S+)?$", re.MULTILINE)
_WEIGHT = re.compile(r"^\s*item \S+ weight \d+\.(\d+)", re.MULTILINE)


class BadText(Exception):
    """crushtool cannot compile the text; `line` is None when it names no line."""

    def __init__(self, message: str, line: int | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.line = line


# -- the text of a whole map -------------------------------------------------------------------


def check_text(client: MonClient, text: str) -> dict[str, Any]:
    """Compile the text against the current map, without changing it.

    `{"ok": true, "version": of the current map, "digest": MD5 of the text that Ceph will show,
    "rules": [ids], "crush": as `osd crush dump`}`, or
    `{"ok": false, "message", "line"}` with crushtool's error.
    """
    version, present = _present(client)
    try:
        compiled = compile_text(text, present, client.tools)
    except BadText as error:
        return {"ok": False, "message": error.message, "line": error.line}
    rules = crush_codec.decode(compiled).rules
    return {
        "ok": True,
        "version": version,
        "digest": text_digest(crush_text(compiled, client.tools)),
        "rules": [number for number, rule in enumerate(rules) if rule is not None],
        "crush": _dumped(compiled, client.tools),
    }


def _dumped(compiled: bytes, tools: Tools) -> Any:
    """Return a compiled map in the form of `osd crush dump`; None if crushtool fails."""
    with tempfile.NamedTemporaryFile(prefix="calamari-crush-") as source:
        source.write(compiled)
        source.flush()
        done = run(tools.command(["crushtool", "-i", Path(source.name), "--dump"]))
    return None if done["status"] else json.loads(done["out"])


def text_digest(text: str | None) -> str:
    return hashlib.md5((text or "").encode(), usedforsecurity=False).hexdigest()


def compile_text(text: str, present: bytes, tools: Tools = OF_HOST) -> bytes:
    """Compile a map. Raises BadText.

    The text has rounded weights. A weight that equals the rounded one of the current map keeps its
    exact value, so that what was not edited does not change.
    """
    with tempfile.TemporaryDirectory(prefix="calamari-crush-") as directory:
        source, target = Path(directory, "map.txt"), Path(directory, "map")
        source.write_text(text)
        done = run(tools.command(["crushtool", "-c", source, "-o", target], writes=target))
        message = (done["err"] + done["out"]).replace(f"{source}:", "line:").strip()
        if done["status"] == errno.ENOENT and not target.exists() and "not installed" in message:
            raise CommandError(errno.ENOENT, message)
        if done["status"] or not target.exists():
            where = _LINE.search(message)
            if where is not None:
                raise BadText(f"line {where[1]}: {where[2]}", int(where[1]))
            raise BadText(message or "crushtool cannot compile this")
        compiled = target.read_bytes()
    shown = _WEIGHT.search(crush_text(present, tools) or "")
    try:
        edited = crush_codec.decode(compiled)
        if shown is not None:
            _keep_exact_weights(edited, crush_codec.decode(present), len(shown[1]))
    except NotACrushMap as error:
        raise BadText(f"The CRUSH map cannot be replaced: {error}") from error
    if not edited.names:
        raise BadText("The text describes no bucket and no device")
    return crush_codec.encode(edited)


def with_classes(compiled: bytes, classes: Mapping[int, str], tools: Tools) -> bytes:
    """The map with new device classes for these OSDs (empty: none). crushtool rebuilds the shadow
    buckets as Ceph would. Raises BadText, CommandError."""

    def changed(line: re.Match[str]) -> str:
        name = classes.get(int(line[2]))
        return line[0] if name is None else f"{line[1]} class {name}" if name else line[1]

    text = crush_text(compiled, tools)
    if text is None:
        raise BadText("crushtool cannot read the CRUSH map")
    return compile_text(_DEVICE.sub(changed, text), compiled, tools)


def _keep_exact_weights(edited: CrushMap, present: CrushMap, decimals: int) -> None:
    def exact(
        items: Sequence[int], weights: Sequence[int], had: Sequence[int], known: Sequence[int]
    ) -> list[int]:
        held = dict(zip(had, known))
        return [
            held[item] if item in held and reads(held[item]) == reads(weight) else weight
            for item, weight in zip(items, weights)
        ]

    def reads(weight: int) -> str:
        return f"{weight / 0x10000:.{decimals}f}"

    pairs = [(bucket, present.bucket(bucket.id)) for bucket in edited.buckets if bucket is not None]
    for bucket, before in pairs:
        if before is None or before.alg != bucket.alg:
            continue
        weights = exact(bucket.items, bucket.item_weights, before.items, before.item_weights)
        if bucket.alg == crush_codec.STRAW2:
            bucket.item_weights = weights
            bucket.weight = sum(weights)
            if bucket.weight > crush_codec.MAX_WEIGHT:
                raise NotACrushMap(f"the weights in bucket {bucket.id} add up to 65536 or more")
        elif bucket.items == before.items and weights == before.item_weights:
            # Older algorithms store more than weights: keep all of it or nothing.
            bucket.rest, bucket.weight = before.rest, before.weight
    _keep_exact_weight_sets(edited, present, exact)


def _keep_exact_weight_sets(
    edited: CrushMap, present: CrushMap, exact: Callable[..., list[int]]
) -> None:
    before, rest = crush_codec.weight_sets(present), bytearray(edited.rest)
    for key, at in crush_codec.weight_sets(edited).items():
        bucket, old = edited.bucket(key[1]), present.bucket(key[1])
        if key not in before or bucket is None or old is None:
            continue
        layout, had = f"<{len(bucket.items)}I", f"<{len(old.items)}I"
        weights = struct.unpack_from(layout, rest, at)
        known = struct.unpack_from(had, present.rest, before[key])
        struct.pack_into(layout, rest, at, *exact(bucket.items, weights, old.items, known))
    edited.rest = bytes(rest)


def set_text(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
    """`{"text", "prior_version"}`: set the map, if that version is still current."""
    version, present = _present(client)
    try:
        compiled = compile_text(str(arguments["text"]), present, client.tools)
    except BadText as error:
        return -errno.EINVAL, b"", error.message
    if compiled == present:
        return 0, json.dumps({"crush_version": version}).encode(), "unchanged"
    desired = int(arguments["prior_version"])
    if desired != version:
        return (
            -errno.ESTALE,
            b"",
            f"The CRUSH map has changed meanwhile (it has version {version}, not {desired})",
        )
    return _set(client, compiled, version)


# -- edits ------------------------------------------------------------------------------------


def edit(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
    """Apply these edits in order:

    - `rule`: `{"id", "name", "type", "min_size", "max_size", "steps": [[opcode, arg, arg]]}`. A
      null `id` adds a rule, at `place` or in a free slot. Omitted fields keep their values.
    - `bucket_type`: `{"id": bucket, "type": type id}`; its shadows follow.
    - `tunables`: `{name: value}`.
    """
    reply: Reply = (-errno.EAGAIN, b"", "the CRUSH map keeps being changed concurrently")
    for _ in range(TRIES):
        version, present = _present(client)
        try:
            crush = crush_codec.decode(present)
            result = apply(crush, arguments)
        except NotACrushMap as error:
            return -errno.EOPNOTSUPP, b"", f"The CRUSH map cannot be edited: {error}"
        edited = crush_codec.encode(crush)
        if edited == present:
            return 0, json.dumps({**result, "crush_version": version}).encode(), "unchanged"
        reply = _set(client, edited, version)
        if reply[0] == 0:
            return 0, json.dumps({**result, "crush_version": version + 1}).encode(), reply[2]
        if reply[0] != -errno.EPERM or "prior_version" not in reply[2]:
            return reply
    return reply


def apply(crush: CrushMap, arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Apply the edits to a decoded map. Raises CommandError."""
    result: dict[str, Any] = {}
    for name, value in dict(arguments).items():
        if name == "rule":
            result["rule_id"] = _put_rule(crush, value)
        elif name == "bucket_type":
            _set_bucket_type(crush, int(value["id"]), int(value["type"]))
        elif name == "tunables":
            _set_tunables(crush, value)
        else:
            raise CommandError(errno.EINVAL, f"Unknown edit of the CRUSH map: {name}")
    return result


def _put_rule(crush: CrushMap, desired: Mapping[str, Any]) -> int:
    ids = {name: number for number, name in crush.rule_names.items()}
    name, number = desired.get("name"), desired.get("id")
    if number is None:
        if not name:
            raise CommandError(errno.EINVAL, "A new rule needs a name")
        rule = _rule_of(crush, Rule(0, 1, 1, 10, []), desired)
        if name in ids:
            number = ids[name]
            there = crush.rule(number)
            if there is None or there.steps != rule.steps or there.type != rule.type:
                raise CommandError(errno.EEXIST, f"Rule {name} already exists")
            return number
        free = (place for place, there in enumerate(crush.rules) if there is None)
        number = int(desired.get("place", next(free, len(crush.rules))))
        if number < len(crush.rules) and crush.rules[number] is not None:
            raise CommandError(errno.EEXIST, f"Rule {number} already exists")
    else:
        number = int(number)
        there = crush.rule(number)
        if there is None:
            raise CommandError(errno.ENOENT, f"Rule {number} no longer exists")
        rule = _rule_of(crush, there, desired)
        if name and ids.get(name, number) != number:
            raise CommandError(errno.EEXIST, f"Rule {name} already exists")
    if number >= crush_codec.MAX_RULES:
        raise CommandError(errno.ENOSPC, f"A CRUSH map has {crush_codec.MAX_RULES} rules at most")
    while len(crush.rules) <= number:
        crush.rules.append(None)
    if desired.get("id") is None:
        # Since Luminous a rule set is nothing but its rule.
        rule.ruleset = number
    crush.rules[number] = rule
    if name:
        crush.rule_names[number] = str(name)
    return number


def _rule_of(crush: CrushMap, old: Rule, desired: Mapping[str, Any]) -> Rule:
    steps = old.steps
    if desired.get("steps") is not None:
        steps = [(int(op), int(first), int(second)) for op, first, second in desired["steps"]]
    for op, first, _ in steps:
        if op == TAKE and first < 0 and crush.bucket(first) is None:
            raise CommandError(errno.ENOENT, f"Bucket {first} no longer exists")
    return Rule(
        old.ruleset,
        int(desired.get("type", old.type)),
        int(desired.get("min_size", old.min_size)),
        int(desired.get("max_size", old.max_size)),
        steps,
    )


def _set_bucket_type(crush: CrushMap, identifier: int, kind: int) -> None:
    bucket = crush.bucket(identifier)
    if bucket is None or identifier not in crush.names:
        raise CommandError(errno.ENOENT, f"Bucket {identifier} no longer exists")
    if kind not in crush.types:
        raise CommandError(errno.ENOENT, f"Bucket type {kind} no longer exists")
    shadow = f"{crush.names[identifier]}~"
    for number, name in crush.names.items():
        found = crush.bucket(number) if number < 0 else None
        if found is not None and (number == identifier or name.startswith(shadow)):
            found.type = kind


def _set_tunables(crush: CrushMap, desired: Mapping[str, Any]) -> None:
    for name, value in desired.items():
        if name not in crush.tunables:
            raise CommandError(errno.EOPNOTSUPP, f"The CRUSH map of this release has no {name}")
        crush.tunables[name] = int(value)


# -- what goes over the wire -------------------------------------------------------------------


def _present(client: MonClient) -> tuple[int, bytes]:
    """The CRUSH version and map. If they do not match, the map is the newer one, and `osd
    setcrushmap` then correctly refuses."""
    code, out, message = client.raw({"prefix": "osd getcrushmap"})
    if code:
        raise CommandError(abs(code), message or os.strerror(abs(code)))
    if message.strip().isdigit():
        return int(message.strip()), out
    version = read(client.json, "osd dump", {"crush_version": int})["crush_version"]
    return int(version), client.bytes("osd getcrushmap")


def _set(client: MonClient, compiled: bytes, version: int) -> Reply:
    request = {"prefix": "osd setcrushmap", "prior_version": version, "format": "json"}
    return client.raw(request, compiled)


def _errors_as_reply(function: Callable[[MonClient, Mapping[str, Any]], Reply]) -> Any:
    def run_it(client: MonClient, arguments: Mapping[str, Any]) -> Reply:
        try:
            return function(client, arguments)
        except CommandError as error:
            return -error.code, b"", error.message

    return run_it


COMMANDS: dict[str, Callable[[MonClient, Mapping[str, Any]], Reply]] = {
    "calamari crush edit": _errors_as_reply(edit),
    "calamari crush text": _errors_as_reply(set_text),
}
"""Prefixes that `rados_commands` runs locally instead of sending them to the monitors."""
