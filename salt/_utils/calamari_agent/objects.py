"""Reading RADOS objects, with the host's librados or that of a monitor's container."""

from __future__ import annotations

import contextlib
import errno
import json
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from .connections import tell
from .containers import object_reader
from .containers.object_reader import Found, NotConnected, ObjectReader, Read
from .mon_client import MonClient, connect_problem, connection_options
from .programs import die_with_parent
from .protocol.problems import AgentError, error_text

TIMEOUT = 3
"""Seconds for one object. A reader that waits for an inactive PG would wait for ever."""

ReadObjects = Callable[[Sequence[Read]], "list[Found]"]


@contextlib.contextmanager
def reader_of(client: MonClient) -> Iterator[ReadObjects]:
    """Opens a connection of its own; `client` need not be open. Raises AgentError."""
    options = {**connection_options(client), "rados_osd_op_timeout": str(TIMEOUT)}
    who = client.conf.stem, client.credentials.client
    try:
        if tell.is_turned_away(client, "osd"):
            yield lambda reads: [Found(errno.EPERM) for _ in reads]
        elif client.tools.python() != sys.executable:
            yield from _in_other_python(client, [*who, options])
        else:
            with contextlib.closing(ObjectReader(str(client.conf.path), *who, options)) as reader:
                yield reader.read
    except NotConnected as error:
        code = error.errno or errno.EIO
        raise AgentError(connect_problem(client, code, error_text(code, "")), code) from error


def _in_other_python(client: MonClient, arguments: list[object]) -> Iterator[ReadObjects]:
    files = Path(object_reader.__file__), client.conf.path, client.credentials.keyring
    process = subprocess.Popen(
        client.tools.command([client.tools.python(), "-I", *files]),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        preexec_fn=die_with_parent,
    )

    def send(value: object) -> None:
        assert process.stdin
        with contextlib.suppress(BrokenPipeError):  # its exit status has the cause
            process.stdin.write(json.dumps(value).encode() + b"\n")
            process.stdin.flush()

    def read(reads: Sequence[Read]) -> list[Found]:
        assert process.stdout
        send(reads)
        line = process.stdout.readline()
        if not line.endswith(b"\n"):
            raise NotConnected(max(process.wait(), 0), "")
        return [object_reader.from_json(each) for each in json.loads(line)]

    try:
        send(arguments)
        yield read
    finally:
        process.terminate()
        with contextlib.suppress(BrokenPipeError):
            process.communicate()
