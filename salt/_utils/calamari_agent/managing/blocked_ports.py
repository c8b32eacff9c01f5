"""Which ports of our daemons the host's firewall blocks: ufw, or nftables (firewalld's rules too).

Ports are written `3300/tcp` or `6800-7568/tcp`. They count as blocked only if no rule can let a
connection from another host pass, so a rule that is not understood never causes a warning.
"""

from __future__ import annotations

import json
import re
import shutil
import time
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from .. import programs
from . import files
from .host import Host

MAX_AGE = 60.0
"""Seconds for which the result is cached."""
Rule = list[dict[str, Any]]


def find(host: Host, needed: Iterable[str]) -> dict[str, str]:
    """Map each of these ports that is blocked to the firewall's name."""
    ports = sorted(set(needed))
    if not ports:
        return {}
    try:
        kept = json.loads(_place(host).read_text())
        if kept["ports"] == ports and 0 <= time.time() - kept["at"] < MAX_AGE:
            return dict(kept["blocked"])
    except (OSError, ValueError, KeyError):
        pass
    ufw, nft = _output("ufw", "status", "verbose"), _output("nft", "--json", "list", "ruleset")
    blocked = {each: name for each in ports if (name := by_ufw(ufw, each) or by_nft(nft, each))}
    kept = {"ports": ports, "at": time.time(), "blocked": blocked}
    programs.replace(_place(host), json.dumps(kept))
    return blocked


def describe(blocked: dict[str, str], ports: Iterable[str]) -> str:
    """Empty when none of these ports is blocked."""
    its = [each for each in ports if each in blocked]
    return f"The host's firewall ({blocked[its[0]]}) blocks {', '.join(its)}" if its else ""


def outdate(host: Host) -> None:
    files.remove(_place(host))


def covers(rule: str, ports: str) -> bool:
    (protocol, first, last), (needed, low, high) = _parse(rule), _parse(ports)
    return protocol == needed and first <= low and high <= last


def overlaps(rule: str, ports: str) -> bool:
    (protocol, first, last), (needed, low, high) = _parse(rule), _parse(ports)
    return protocol == needed and first <= high and low <= last


def _parse(ports: str) -> tuple[str, int, int]:
    numbers, _, protocol = ports.partition("/")
    first, _, last = numbers.partition("-")
    return protocol, int(first), int(last or first)


def _place(host: Host) -> Path:
    return host.settings.make_state_dir() / "blocked_ports.json"


def _output(*args: str) -> str:
    if not shutil.which(args[0]):
        return ""
    done = programs.run(args, limit=10, more={"LC_ALL": "C"})
    return "" if done["status"] else str(done["out"])


def by_ufw(status: str, ports: str) -> str | None:
    """`ufw` if it blocks them, by what `ufw status verbose` prints."""
    if not re.search(r"^Default: (deny|reject) \(incoming\)", status, re.MULTILINE):
        return None
    for target in re.findall(r"^(.+?) +(?:ALLOW|LIMIT) IN ", status, re.MULTILINE):
        named = re.search(r"(?:^| )(\d+(?:[,:]\d+)*)(?:/(tcp|udp))?(?: |$)", target)
        if named is None:
            return None  # all ports, for some hosts
        protocol = named[2] or _parse(ports)[0]
        if any(
            overlaps(f"{part.replace(':', '-')}/{protocol}", ports) for part in named[1].split(",")
        ):
            return None
    return "ufw"


def by_nft(ruleset: str, ports: str) -> str | None:
    """`nftables` or `firewalld` if it blocks them, by what `nft --json list ruleset` prints."""
    try:
        items = json.loads(ruleset)["nftables"]
    except (ValueError, KeyError):
        return None
    for chain in (item["chain"] for item in items if "chain" in item):
        # A table for IPv4 or IPv6 alone may be meant to block the family that Ceph does not use
        if chain.get("hook") != "input" or chain["family"] != "inet":
            continue
        table: dict[str, list[Rule]] = {}
        for rule in (item["rule"] for item in items if "rule" in item):
            if (rule["family"], rule["table"]) == (chain["family"], chain["table"]):
                table.setdefault(rule["chain"], []).append(rule["expr"])
        passes = _passes(table, chain["name"], ports)
        if passes is False or (passes is None and chain.get("policy") == "drop"):
            return "firewalld" if chain["table"] == "firewalld" else "nftables"
    return None


def _passes(table: dict[str, list[Rule]], chain: str, ports: str) -> bool | None:
    """True: may accept a new connection. False: drops all. None: the chain does not decide."""
    for rule in table.get(chain, []):
        found = {_matches(part["match"], ports) for part in rule if "match" in part}
        if False in found:
            continue
        is_sure = None not in found and not any("xt" in part or "limit" in part for part in rule)
        verdict = rule[-1] if rule else {}
        if "accept" in verdict or ("vmap" in verdict and "ct" not in verdict["vmap"]["key"]):
            return True
        inner = verdict.get("jump") or verdict.get("goto")
        passes = _passes(table, inner["target"], ports) if inner else None
        if passes:
            return True
        if is_sure and (passes is False or "drop" in verdict or "reject" in verdict):
            return False
        if is_sure and ("goto" in verdict or "return" in verdict):
            return None
    return None


def _matches(match: dict[str, Any], ports: str) -> bool | None:
    """Whether a new connection from another host meets this condition; None: it may."""
    protocol, left, right = _parse(ports)[0], match["left"], match["right"]
    values = right.get("set", [right]) if isinstance(right, dict) else right
    values = values if isinstance(values, list) else [values]
    if match["op"] not in ("==", "in") or str(right).startswith("@") or not isinstance(left, dict):
        return None
    what = next(iter(left.values()))
    key = (what.get("key") or what.get("field")) if isinstance(what, dict) else None
    if key in ("state", "status"):
        return "new" in values
    if key in ("l4proto", "protocol", "nexthdr"):
        return protocol in values
    if key in ("iif", "iifname") and values == ["lo"]:
        return False
    if "payload" in left and what.get("protocol") not in (protocol, "th", "ip", "ip6", None):
        return False
    if key == "dport":
        ranges: list[Any] = [v.get("range") if isinstance(v, dict) else [v, v] for v in values]
        if all(each and isinstance(each[0], int) for each in ranges):
            return any(overlaps(f"{low}-{high}/{protocol}", ports) for low, high in ranges)
    return None
