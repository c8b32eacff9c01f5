"""`calamari api METHOD PATH`: any call of the REST API."""

from __future__ import annotations

import argparse
import json
from typing import Any

from .client import Client
from .commands.calls import Calls
from .commands.files import read_text
from .commands.output import print_json
from .commands.parsers import Group, add_command
from .errors import CommandError, OutcomeUnknown
from .rest_transport import tell

METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE")
LONGEST_CALL = 340.0
"""Seconds: `cli` may take 330."""


def call(options: argparse.Namespace, calls: Calls) -> Any:
    client, path = Client(progress=tell, timeout=LONGEST_CALL), options.path
    body = _body(options)
    if "{fsid}" in path:
        path = path.replace("{fsid}", calls.cluster())
    if options.method == "GET" and options.all:
        document: Any = list(client.rows(path))
    elif options.method == "GET":
        reply = client.send("GET", path)
        calls.warn_if_stale(reply)
        document = f"{reply.etag or ''}\n" if options.etag else reply.data
    else:
        try:
            result = client.write(
                options.method,
                path,
                body,
                wait=not options.no_wait,
                wait_timeout=calls.timeout,
                idempotency_key=options.idempotency_key,
                if_match=options.if_match,
            )
        except KeyboardInterrupt:
            detail = "Interrupted. An accepted request goes on: see `calamari request list`"
            raise OutcomeUnknown(detail, code="interrupted") from None
        calls.changed = result.changed
        replies = [] if result.data is None else [result.data]
        document = {"changed": result.changed, "results": result.requests or replies}
    print(document, end="") if isinstance(document, str) else print_json(document)
    return document


def _body(options: argparse.Namespace) -> Any:
    text = options.data if options.file is None else read_text(options.file)
    if text is None:
        return None
    if options.method == "GET":
        raise CommandError("GET takes no body: put parameters into the path", code="invalid")
    try:
        return text.encode() if options.text else json.loads(text)
    except (ValueError, RecursionError) as error:
        raise CommandError(f"The body is not JSON: {error}", code="invalid_json") from None


def add_commands(group: Group) -> None:
    made = add_command(group, "api", call, "Make any call of the REST API, and print JSON")
    made.add_argument("method", type=str.upper, choices=METHODS)
    made.add_argument("path", help="below /api/v2/, such as 'cluster/{fsid}/osd?up=false'")
    made.add_argument(
        "--cluster", help="fsid or name for {fsid}; not needed where there is only one"
    )
    body = made.add_mutually_exclusive_group()
    body.add_argument("-d", "--data", metavar="JSON", help="the body")
    body.add_argument("-f", "--file", help="with the body; - for standard input")
    made.add_argument("--text", action="store_true", help="the body is plain text, not JSON")
    made.add_argument("--all", action="store_true", help="the rows of all pages, as one list")
    made.add_argument("--no-wait", action="store_true", help="do not wait for the request")
    made.add_argument("--etag", action="store_true", help="of a GET, print only the ETag")
    made.add_argument("--if-match", metavar="ETAG", help="only if the object still has this ETag")
    made.add_argument("--idempotency-key", metavar="KEY", help="by default a random one")
