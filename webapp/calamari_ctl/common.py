"""What the server's own commands use, and the RPC as the transport of the shared ones."""

from __future__ import annotations

import argparse
from collections.abc import Callable
from dataclasses import replace
from functools import cached_property
from typing import Any

import msgspec

from calamari_client.commands import calls
from calamari_client.commands.parsers import Parser
from calamari_client.commands.transport import Call
from calamari_client.connection import Reply
from calamari_client.errors import OutcomeUnknown, Unreachable, error_of
from cthulhu.config import Config
from cthulhu.rpc import cephx_keys, s3_keys
from cthulhu.rpc import client as rpc

from .errors import PROGRAM
from .failures import real_user

SURE: dict[str, Any] = {"action": "store_true", "help": "Confirm that data may be deleted"}
Run = Callable[[argparse.Namespace, Config], int | None]
"""It may return the exit status."""


def add_command(parent: Parser, word: str, run: Run, text: str, audited: bool = True) -> Parser:
    """`audited`: it is written to the audit trail."""
    added = parent.add_command(word, text)
    added.set_defaults(run=run, audited=audited, command=added.prog.removeprefix(f"{PROGRAM} "))
    return added


class Calls(calls.Calls):
    """Calls to cthulhu, as the calling user."""

    def __init__(self, options: argparse.Namespace, config: Config) -> None:
        super().__init__(options, self._over_rpc, PROGRAM, server_url=lambda: config.public_url)
        self.client = rpc.RpcClient(config.rpc_socket)
        self._socket = config.rpc_socket
        self.caller = rpc.Sender(user=real_user(), remote=PROGRAM)

    @cached_property
    def _tagging(self) -> rpc.RpcClient:
        """Only for calls whose ETag matters: importing every endpoint doubles a command's time."""
        from calamari_rest.etags import coverage_of

        return rpc.RpcClient(self._socket, coverage=coverage_of)

    def _over_rpc(self, call: Call) -> Reply:
        try:
            reply = self._dispatch(call)
        except rpc.RpcError as error:
            raise error_of(error.problem.status, msgspec.to_builtins(error.problem)) from error
        except rpc.LostRemote as error:
            # Of a refused connection, the cause of the cause is the socket's error
            cause = error.__cause__ and error.__cause__.__cause__
            unsent = isinstance(cause, FileNotFoundError | ConnectionRefusedError)
            kind = Unreachable if unsent or call.only_reads else OutcomeUnknown
            raise kind(f"{error}. Is cthulhu running?") from error
        return Reply(reply.status, reply.decode() if reply.body else None, reply.headers)

    def _dispatch(self, call: Call) -> rpc.Reply:
        client, resource, id, body = self.client, call.resource, call.id or "", call.body or {}
        if call.if_match or (call.method == "GET" and id and resource != "request"):
            client = self._tagging
        caller = replace(self.caller, if_match=call.if_match, dry_run=call.dry_run)
        options = rpc.Options(
            fsid=call.fsid, query=[*call.query.items()], caller=caller, timeout=call.timeout
        )
        match call.method:
            case "GET" if id:
                detail = None if call.operation == "get" else call.name
                return client.get(resource, id, detail=detail, **options)
            case "GET":
                return client.list(resource, **options)
            case "PATCH":
                return client.update(resource, call.id, body, **options)
            case "PUT":
                return client.replace(resource, id, body, **options)
            case "DELETE":
                return client.delete(resource, id, call.body, **options)
        if call.operation != "create":
            return client.apply(resource, id, call.name, body, **options)
        # cthulhu gets these sealed; they are opened here, as the web process does
        key: msgspec.Struct
        if resource == "cephx_key":
            key = cephx_keys.fetch_key(client, body["user"], **options)
        elif resource == "s3_key":
            key = s3_keys.fetch_key(client, body["user"], body.get("access_key"), **options)
        else:
            return client.create(resource, body, **options)
        return rpc.Reply(200, msgspec.json.encode(key))
