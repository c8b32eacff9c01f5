"""What programs rely on, read from the code that this Python finds: prints it as JSON.

It is run by the interpreter of the release that is looked at, so it imports nothing of the tests.
"""

from __future__ import annotations

import argparse
import ast
import configparser
import contextlib
import json
import os
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

TYPED_VALUES = (
    *("7", "7G", "7h", "on", "day", "none", "192.0.2.7", "2030-01-31T02:00:00Z"),
    *("a=7", "7=7", "a/b", "a/b@c", "a/b/c", "a/b/c@d", "a/b/c/d", "/dev/null"),
)
"""For arguments that the parser checks."""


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


def client_lines() -> Iterator[str]:
    """The same for `calamari`, without `demo` and `serve`, which have their own parsers."""
    from calamari_client.main import make_parser

    return (
        line
        for line in _lines(make_parser(), "calamari")
        if line.split()[1] not in ("demo", "serve")
    )


def _lines(parser: argparse.ArgumentParser, words: str) -> Iterator[str]:
    whole, shortest, other_spellings, alternatives = words, words, [], []
    getattr(parser, "filled", lambda: None)()  # a LazyParser; earlier releases have none
    groups = parser._mutually_exclusive_groups
    excluded = [action for group in groups for action in group._group_actions[1:]]
    for action in parser._actions:
        if isinstance(action, argparse._HelpAction | argparse._VersionAction):
            continue
        if isinstance(action, argparse._SubParsersAction):
            for name, command in action.choices.items():
                yield from _lines(command, f"{whole} {name}")
            return
        value = _value_for(action)
        said = " ".join(part for part in (*action.option_strings[:1], value) if part)
        spellings = [f"{option} {value}".strip() for option in action.option_strings[1:]]
        if action in excluded:
            alternatives += [said, *spellings]
            continue
        whole += f" {said}"
        if action.required:
            shortest += f" {said}"
        other_spellings += spellings
    yield from dict.fromkeys((shortest, whole, " ".join([shortest, *other_spellings])))
    yield from (f"{shortest} {each}" for each in alternatives)


def _value_for(action: argparse.Action) -> str:
    """One that it accepts."""
    if action.nargs == 0:
        return ""
    if action.choices:
        return str(next(iter(action.choices)))
    if not callable(action.type):
        return str(action.dest).upper()
    for value in TYPED_VALUES:
        with contextlib.suppress(ValueError, argparse.ArgumentTypeError):
            action.type(value)
            return value
    raise ValueError(f"TYPED_VALUES has no value for {action.dest}")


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


def sign_on_keys() -> Iterator[str]:
    """As `[ldap] url`. These sections refuse a key that they do not know."""
    from calamari_rest.sso import options

    asked: list[str] = []

    def verbatim(section: Any, key: str, required: bool = False) -> str:
        asked.append(f"[{section._name}] {key}")
        return ""

    with mock.patch.multiple(options.Section, verbatim=verbatim, finish=lambda _: None):
        options.LdapOptions()
        options.OidcOptions()
    yield from sorted(set(asked))


def agent_commands() -> list[str]:
    """Those that the agent executes itself. Stored requests name them."""
    from calamari_agent.cephfs.commands import LOCAL_COMMANDS
    from calamari_agent.commands import COMMANDS

    return sorted({*COMMANDS, *LOCAL_COMMANDS})


def agent_functions(salt: Path) -> Iterator[str]:
    """As `ceph.pg_query(fsid, pgid, osd_id)`, of everything in `salt/_modules` and `_engines`."""
    for path in sorted([*salt.glob("_modules/*.py"), *salt.glob("_engines/*.py")]):
        tree = ast.parse(path.read_text())
        name = path.stem
        for node in tree.body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__virtualname__":
                name = ast.literal_eval(node.value)
        for function, node in _functions_of(tree).items():
            if not function.startswith("_"):
                for argument in ast.walk(node.args):
                    if isinstance(argument, ast.arg):
                        argument.annotation = None
                yield f"{name}.{function}({ast.unparse(node.args)})"


def _functions_of(module: ast.Module) -> dict[str, ast.FunctionDef]:
    """Those that it defines, and those that one of them makes: `stop = _journalled(...)`."""
    found = {node.name: node for node in module.body if isinstance(node, ast.FunctionDef)}
    for node in module.body:
        if isinstance(node, ast.Assign) and isinstance(node.value, ast.Call):
            maker = found.get(ast.unparse(node.value.func))
            for made in maker.body if maker else ():
                if isinstance(made, ast.FunctionDef):
                    found[ast.unparse(node.targets[0])] = made
    return found


def main() -> None:
    import orchestrator_calls  # beside this file, which is run by its path
    import python_names

    import cthulhu

    document = api()  # which sets Django up
    tree = Path(cthulhu.__file__).resolve().parents[2]
    lines = {
        "calamari-ctl.txt": list(command_lines()),
        "calamari.txt": list(client_lines()),
        "sign-on.txt": list(sign_on_keys()),
        "agent-commands.txt": agent_commands(),
        "every-key.conf": list(settings()),
        "agent.txt": list(agent_functions(tree / "salt")),
        "ceph_daemon.txt": list(orchestrator_calls.host_calls()),
        "ceph.txt": list(orchestrator_calls.of_the_module(tree)),
        "imports.txt": list(python_names.documented(tree)),
    }
    json.dump({"api": document, "lines": lines}, sys.stdout)


if __name__ == "__main__":
    main()
