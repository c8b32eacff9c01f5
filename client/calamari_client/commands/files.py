"""Reads specs and secrets. cthulhu parses and checks the specs."""

from __future__ import annotations

import json
import sys
from getpass import getpass
from pathlib import Path

from ..errors import BadSettings, CommandError


def read_text(name: str) -> str:
    """However it was saved. Raises CommandError."""
    try:
        data = sys.stdin.buffer.read() if name == "-" else Path(name).read_bytes()
    except OSError as error:
        raise CommandError(f"{name}: {error.strerror}") from error
    encoding = json.detect_encoding(data)
    try:
        return data.decode(encoding)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        detail = f"Line {line} is not {encoding}. Save the file as UTF-8"
        raise CommandError(detail, code="spec_unreadable") from None


def read_secret(what: str, file: str = "-") -> str:
    """From a file, from the terminal, or else as one line of standard input. Raises ClientError."""
    try:
        if file != "-":
            typed = read_text(file)
        else:
            typed = getpass(f"{what}: ") if sys.stdin.isatty() else sys.stdin.readline()
    except EOFError:
        typed = ""
    if not typed.strip():
        raise BadSettings(f"The {what.lower()} is empty", field=what.lower().replace(" ", "_"))
    return typed.rstrip("\r\n")


def name_in(text: str) -> str | None:
    """The `name` of a cluster spec; None if the text is not one mapping."""
    import yaml

    try:
        # Unlike libyaml, this parser cannot overflow the stack, but it takes no tabs
        found = list(yaml.load_all(text.replace("\t", " "), yaml.BaseLoader))
    except (yaml.YAMLError, RecursionError):
        return None
    documents = [each for each in found if each]
    if len(documents) != 1 or not isinstance(documents[0], dict):
        return None
    name = {key.lower(): value for key, value in documents[0].items()}.get("name", "")
    return name if isinstance(name, str) else ""
