"""`key`: minion keys."""

from __future__ import annotations

import argparse
from functools import partial
from typing import Any

from .calls import Calls
from .parsers import AddCommand, Group


def key_list(options: argparse.Namespace, calls: Calls) -> Any:
    rows = calls.list("key").data
    for row in sorted(rows, key=lambda row: (row["status"], row["id"])):
        print(f"{row['status']:<9} {row['id']:<32} {row['fingerprint']}")
    return rows


def set_key(state: str, options: argparse.Namespace, calls: Calls) -> None:
    for minion in options.minion:
        key = calls.get("key", minion).data
        # The fingerprint that was shown is the one that is acted on, even if the key changes now.
        body = {"status": state, "fingerprint": options.fingerprint or key["fingerprint"]}
        calls.update("key", minion, body)
        calls.results.append({"id": minion, **body})
        print(f"{state} {minion} {body['fingerprint']}")


def add_commands(group: Group, command: AddCommand) -> None:
    text = "List, accept or reject minion keys"
    parser = group.add_parser("key", help=text, description=text)
    inner = parser.add_subparsers(required=True, metavar="command")
    command(inner, "list", key_list, "List minion keys and their fingerprints", False)
    for verb in ("accept", "reject"):
        made = command(inner, verb, partial(set_key, f"{verb}ed"), f"{verb.title()} minion keys")
        made.set_defaults(command=f"key {verb}")
        made.add_argument("minion", nargs="+")
        made.add_argument("--fingerprint", help="Refuse a key that has another fingerprint")
