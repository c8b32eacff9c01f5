"""`calamari api METHOD PATH`: any call of the REST API."""

from __future__ import annotations

import argparse
import json
from typing import Any

from .client import Client
from .commands.arguments import local, switch
from .commands.calls import Calls
from .commands.command import TIMEOUT, Command
from .commands.files import read_text
from .commands.output import print_json
from .commands.subjects import Subject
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
    if options.data is not None and options.file is not None:
        raise CommandError("Give the body with --data or with --file, not both", code="invalid")
    text = options.data if options.file is None else read_text(options.file)
    if text is None:
        return None
    if options.method == "GET":
        raise CommandError("GET takes no body: put parameters into the path", code="invalid")
    try:
        return text.encode() if options.text else json.loads(text)
    except (ValueError, RecursionError) as error:
        raise CommandError(f"The body is not JSON: {error}", code="invalid_json") from None


ARGUMENTS = (
    local("METHOD", "The HTTP method", str.upper, choices=METHODS),
    local("PATH", "The path below /api/v2/, such as 'cluster/{fsid}/osd?up=false'", offers="api"),
    local("-d --data", "The body", metavar="JSON"),
    local("-f --file", "Read the body from this file, or from standard input with -"),
    switch("--text", "Send the body as plain text, not as JSON"),
    switch("--all", "Print the rows of all pages as one list"),
    switch("--no-wait", "Do not wait for the request"),
    switch("--etag", "Print only the ETag of the reply to a GET"),
    local("--if-match", "Change the object only if it still has this ETag", metavar="ETAG"),
    local("--idempotency-key", "Send this key, not a random one", metavar="KEY"),
    TIMEOUT,
)
TEXT = "Make any call of the REST API, and print JSON"
SUBJECT = Subject("api", "", [Command("", arguments=ARGUMENTS, help=TEXT, run=call)])
