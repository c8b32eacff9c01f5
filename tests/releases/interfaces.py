"""What programs rely on, read from the code that this Python finds: prints it as JSON.

It is run by the interpreter of the release that is looked at, so it imports nothing of the tests.
"""

from __future__ import annotations

import argparse
import ast
import configparser
import json
import os
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock


def api() -> dict[str, Any]:
    """The API's OpenAPI document."""
    import django

    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "calamari_web.settings")
    django.setup()
    from calamari_rest.views.schema import openapi_document

    document: dict[str, Any] = openapi_document()
    return document


def command_lines() -> Iterator[str]:
    """Of each command of calamari-ctl the shortest line, and one with everything that it takes."""
    from calamari_ctl import main as ctl

    def caught(parser: argparse.ArgumentParser, *_: Any, **__: Any) -> None:
        raise _Caught(parser)

    with mock.patch.object(argparse.ArgumentParser, "parse_args", caught):
        try:
            ctl.main([])
        except _Caught as found:
            parser = found.parser
    yield from _lines(parser, "calamari-ctl")


class _Caught(Exception):
    def __init__(self, parser: argparse.ArgumentParser) -> None:
        self.parser = parser


def _lines(parser: argparse.ArgumentParser, words: str) -> Iterator[str]:
    whole, shortest, other_spellings = words, words, []
    getattr(parser, "filled", lambda: None)()  # a LazyParser; earlier releases have none
    for action in parser._actions:
        if isinstance(action, argparse._HelpAction):
            continue
        if isinstance(action, argparse._SubParsersAction):
            for name, command in action.choices.items():
                yield from _lines(command, f"{whole} {name}")
            return
        value = "" if action.nargs == 0 else "7" if action.type else str(action.dest).upper()
        value = str(next(iter(action.choices))) if action.choices else value
        said = " ".join(part for part in (*action.option_strings[:1], value) if part)
        whole += f" {said}"
        if action.required:
            shortest += f" {said}"
        other_spellings += [f"{option} {value}".strip() for option in action.option_strings[1:]]
    yield from dict.fromkeys((shortest, whole, " ".join([shortest, *other_spellings])))


def settings() -> Iterator[str]:
    """A calamari.conf with every key that is read, as it is by default."""
    from cthulhu.config import Config

    parser = configparser.ConfigParser(interpolation=None)
    asked: list[tuple[str, str, str]] = []

    def get(_: Any, section: str, key: str, *, fallback: str = "", **__: Any) -> str:
        asked.append((section, key, fallback))
        return fallback

    with (
        tempfile.NamedTemporaryFile(suffix=".conf") as empty,
        mock.patch.object(configparser.ConfigParser, "get", get),
    ):
        Config.load(empty.name)
        here = str(Path(empty.name).parent)
    for section, key, value in asked:
        if not parser.has_section(section):
            parser.add_section(section)
        parser[section][key] = value.replace(here, "/etc/calamari")
    for section in parser.sections():
        yield f"[{section}]"
        yield from (f"{key} = {value}" for key, value in parser[section].items())


def agent_functions(salt: Path) -> Iterator[str]:
    """As `ceph.pg_query(fsid, pgid, osd_id)`, of everything in `salt/_modules` and `_engines`."""
    for path in sorted([*salt.glob("_modules/*.py"), *salt.glob("_engines/*.py")]):
        tree = ast.parse(path.read_text())
        name = path.stem
        for node in tree.body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__virtualname__":
                name = ast.literal_eval(node.value)
        for node in tree.body:
            if isinstance(node, ast.FunctionDef) and not node.name.startswith("_"):
                for argument in ast.walk(node.args):
                    if isinstance(argument, ast.arg):
                        argument.annotation = None
                yield f"{name}.{node.name}({ast.unparse(node.args)})"


def main() -> None:
    import orchestrator_calls  # beside this file, which is run by its path
    import python_names

    import cthulhu

    document = api()  # which sets Django up
    tree = Path(cthulhu.__file__).resolve().parents[2]
    lines = {
        "calamari-ctl.txt": list(command_lines()),
        "every-key.conf": list(settings()),
        "agent.txt": list(agent_functions(tree / "salt")),
        "ceph_daemon.txt": list(orchestrator_calls.host_calls()),
        "ceph.txt": list(orchestrator_calls.of_the_module(tree)),
        "imports.txt": list(python_names.documented(tree)),
    }
    json.dump({"api": document, "lines": lines}, sys.stdout)


if __name__ == "__main__":
    main()
