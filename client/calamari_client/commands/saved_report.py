"""The option `--from` of `status` and `checkup`, which judges a saved `ceph report`."""

from __future__ import annotations

import argparse
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from ..errors import CommandError
from ..server import SERVER
from .arguments import local


class _From(argparse.Action):
    def __call__(self, _: Any, options: argparse.Namespace, value: Any, *__: Any) -> None:
        options.saved_report = Path(value)


FROM = local(
    "--from",
    "Judge the output of `ceph report` in this file, which may be compressed, without a server. "
    "- is the standard input",
    action=_From,
    metavar="FILE",
)


def is_given(options: argparse.Namespace) -> bool:
    return "saved_report" in options


def judge(command: str, options: argparse.Namespace) -> Any:
    """Return what the server's rules say of the report, for `status` or `checkup`."""
    if not find_spec(SERVER):
        raise CommandError(
            "Only the client is installed. --from needs the server's package, although no server "
            "has to run: docs/serve.md"
        )
    return getattr(import_module(f"{SERVER}.saved_report"), command)(options.saved_report)
