"""The syntax of ceph.conf and of keyrings."""

from __future__ import annotations

import base64
import re

AES = 1
"""The cephx key type that every release can read."""


def parse(text: str) -> dict[str, dict[str, str]]:
    """Sections of a ceph.conf. Spaces, dashes and underscores are the same in keys.

    As in Ceph, an unescaped `#` or `;` starts a comment anywhere in a line.
    """
    sections: dict[str, dict[str, str]] = {}
    current = sections.setdefault("global", {})
    for line in re.sub(r"\\\r?\n", "", text).splitlines():
        line = re.sub(r"(?<!\\)[#;].*$", "", line).strip()
        if line.startswith("[") and line.endswith("]"):
            current = sections.setdefault(line[1:-1].strip(), {})
        elif "=" in line:
            key, _, value = line.partition("=")
            value = re.sub(r"\\(.)", r"\1", value.strip().strip("\"'"))
            current[re.sub(r"[\s_-]+", "_", key.strip())] = value
    return sections


def key_type(key: str) -> int:
    """The type of a cephx key. Raises ValueError if the key is not base64."""
    return int.from_bytes(base64.b64decode(key)[:2], "little")
