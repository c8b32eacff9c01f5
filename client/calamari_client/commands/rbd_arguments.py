"""The arguments of `rbd`. This only parses: cthulhu checks the values.

They have Ceph's names, as `rbd` takes them. The API's ids have `%`, `/` and `@` percent-encoded.
"""

from __future__ import annotations

import re
from argparse import ArgumentTypeError

from .arguments import number, size, text

SECRET = re.compile(r"/dek$|passphrase|password|secret", re.IGNORECASE)
ESCAPES = str.maketrans({"%": "%25", "/": "%2F", "@": "%40"})


def metadata(given: str) -> tuple[str, str | None]:
    """A secret is refused here, before the command line is written to the audit trail."""
    key, equals, value = text(given).partition("=")
    if not equals:
        raise ArgumentTypeError("write KEY=VALUE, or KEY= to remove a key")
    if SECRET.search(key):
        raise ArgumentTypeError("this looks like a secret, which Calamari would store: use `rbd`")
    return key, value or None


def limit(given: str) -> tuple[str, int | None]:
    key, value = metadata(given)
    is_size = "bps" in key and value != "0"
    return key, None if value is None else size(value) if is_size else number(value)


def _parts(given: str, what: str, forms: str, *counts: int) -> list[str]:
    parts = text(given).split("/")
    if len(parts) not in counts or not all(parts) or (what == "an image" and "@" in given):
        raise ArgumentTypeError(f"`{given}` is not {what}: write {forms}")
    return parts


def new_image(given: str) -> dict[str, str]:
    pool, *namespace, name = _parts(given, "an image", "pool/image or pool/namespace/image", 2, 3)
    return {"pool": pool, "namespace": "".join(namespace), "name": name}


def image(given: str) -> str:
    return "/".join(part.translate(ESCAPES) for part in new_image(given).values() if part)


def new_snapshot(given: str) -> dict[str, str]:
    of, _, name = text(given).partition("@")
    if not (of and name):
        raise ArgumentTypeError(f"`{given}` is not a snapshot: write pool/image@snapshot")
    return {"image": image(of), "name": name}


def snapshot(given: str) -> str:
    parts = new_snapshot(given)
    return f"{parts['image']}@{parts['name'].translate(ESCAPES)}"


def image_or_snapshot(given: str) -> str:
    return snapshot(given) if "@" in given else image(given)


def new_namespace(given: str) -> dict[str, str]:
    pool, *name = _parts(given, "a namespace", "pool or pool/namespace", 1, 2)
    return {"pool": pool, "name": "".join(name)}


def namespace(given: str) -> str:
    return "/".join(part.translate(ESCAPES) for part in new_namespace(given).values() if part)


def namespaces(given: str) -> list[str]:
    return [namespace(each) for each in given.split(",")] if given else []


def typed(id: str) -> str:
    """Return an id as a command takes it. Like `rbd`, none takes an image with `/` in its name."""
    return id.replace("%25", "%")
