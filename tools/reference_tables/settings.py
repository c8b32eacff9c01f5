"""The page of settings, from the code that reads calamari.conf and the minion's configuration."""

from __future__ import annotations

import ast
import tempfile
from collections.abc import Iterator
from configparser import ConfigParser
from pathlib import Path
from typing import Any
from unittest import mock

from calamari_agent.settings import Settings
from cthulhu.config import DEFAULT_PATH, Config

from . import ROOT, explanations, require_same, table

Defaults = dict[str, str]
"""By `section.key`. A default is empty if there is none, or if the code computes it."""

SIGN_ON = {"Options": ("ldap", "oidc"), "LdapOptions": ("ldap",), "OidcOptions": ("oidc",)}
"""The classes of calamari_rest/sso/options.py, and the sections that each reads."""


def page() -> str:
    texts = explanations("settings.toml")
    parts = [texts.pop("introduction").strip()]
    defaults = _of_the_server() | dict(_of_sign_on()) | _of_the_agent()
    explained = (f"{name}.{key}" for name, section in texts.items() for key in section["keys"])
    require_same(defaults, explained, "settings.toml")
    for name, section in texts.items():
        rows = [
            (f"`{key}`", f"`{default}`" if (default := defaults[f"{name}.{key}"]) else "", meaning)
            for key, meaning in section["keys"].items()
        ]
        parts += [f"## {section.get('title', f'[{name}]')}", section.get("text", "").strip()]
        parts.append(table(("Key", "Default", "Meaning"), rows))
    return "\n\n".join(filter(None, parts)) + "\n"


def _of_the_server() -> Defaults:
    """Loads a configuration, and notes each key that is asked for."""
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "calamari.conf")
        path.write_text("[calamari]\nstate_dir = {state_dir}\nrun_dir = {run_dir}\n")
        with mock.patch.object(
            ConfigParser, "get", autospec=True, side_effect=ConfigParser.get
        ) as get:
            Config.load(path)
    installed = str(Path(DEFAULT_PATH).parent)
    return {
        ".".join(call.args[1:]): call.kwargs["fallback"].replace(directory, installed)
        for call in get.call_args_list
    }


def _of_sign_on() -> Iterator[tuple[str, str]]:
    """Finds calls such as `section.seconds("grace_seconds", 3600)`."""
    module = ast.parse((ROOT / "rest-api/calamari_rest/sso/options.py").read_text())
    for kind in module.body:
        if not isinstance(kind, ast.ClassDef) or kind.name not in SIGN_ON:
            continue
        for node in ast.walk(kind):
            for key, default in _read_by(node).items():
                yield from ((f"{section}.{key}", default) for section in SIGN_ON[kind.name])


def _read_by(node: ast.AST) -> dict[str, str]:
    match node:
        case ast.Call(ast.Attribute(ast.Name("section"), method), arguments):
            values = [each.value if isinstance(each, ast.Constant) else "" for each in arguments]
        case _:
            return {}
    key, default, *_ = (*map(str, values), "", "")
    return {
        "complain": {},
        "finish": {},
        "roles": {"roles": ""},
        "boolean": {key: "false"},
        "secret": {key: "", f"{key}_file": ""},
    }.get(method, {key: default})


def _of_the_agent() -> Defaults:
    section = mock.Mock(**{"get.return_value": None})
    settings = Settings.from_salt({"calamari": section}, {"fqdn": "host", "host": "host"})
    keys = (call.args[0] for call in section.get.call_args_list)
    defaults = {f"agent.{key}": _as_yaml(getattr(settings, key)) for key in keys}
    # Without it, log_tail.py serves less than the directory in which `Settings` looks for OSDs' logs
    return defaults | {"agent.log_root": ""}


def _as_yaml(value: Any) -> str:
    match value:
        case None:
            return ""
        case bool():
            return str(value).lower()
        case float():
            return f"{value:g}"
        case tuple():
            return f"[{', '.join(value)}]"
    return str(value)
