"""Changes values in calamari.conf, and keeps the operator's comments and order."""

from __future__ import annotations

import os
import pwd
import re
from collections.abc import Mapping
from dataclasses import replace

from cthulhu.base.private_file import write_private
from cthulhu.config import Config

Values = Mapping[str, Mapping[str, str]]
"""Section to key to value."""

_SECTION = re.compile(r"\s*\[(.+?)\]")
_KEY = re.compile(r"(\s*)([\w.-]+)\s*[=:]")


def with_values(text: str, values: Values) -> str:
    lines = text.splitlines()
    for section, wanted in values.items():
        for key, value in wanted.items():
            _set(lines, section, key, f"{key} = {value}")
    return "\n".join(lines) + "\n"


def _set(lines: list[str], section: str, key: str, new: str) -> None:
    """With the indentation of its neighbours: a deeper line would continue the value above it."""
    inside, place, indent, found = False, None, "", False
    for number, line in enumerate(lines):
        if match := _SECTION.match(line):
            if inside := match[1] == section:
                place, indent = number + 1, ""
        elif inside and (match := _KEY.match(line)):
            indent = max(indent, match[1], key=len)
            if match[2].lower() == key:
                lines[number], found = match[1] + new, True
    if place is None:
        lines += ["", f"[{section}]", new]
    elif not found:
        lines.insert(place, indent + new)


def text_of(config: Config) -> str:
    return config.path.read_text(encoding="utf-8-sig")


def replace_file(config: Config, text: str) -> Config:
    """Replace the file at once, and only with a valid one. It holds the database's password, so
    only root and Calamari's user may read it. Raises ConfigError, OSError."""
    path = config.path.resolve()
    new = config.path.with_name(f"{path.name}.tmp")
    try:
        write_private(new, text)
        changed = Config.load(new)
        if changed.user_id is not None and os.geteuid() == 0:
            os.chown(new, -1, pwd.getpwuid(changed.user_id).pw_gid)
            new.chmod(0o640)
        new.replace(path)
    finally:
        new.unlink(missing_ok=True)
    return replace(changed, path=config.path)
