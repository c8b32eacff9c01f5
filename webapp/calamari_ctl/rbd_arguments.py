"""The arguments of `calamari-ctl rbd`. This only parses: cthulhu checks the values."""

from __future__ import annotations

from argparse import ArgumentTypeError
from collections.abc import Callable

from calamari_agent.rbd.formats import SECRET
from cthulhu.errors import NotFound
from cthulhu.rbd.specs import Spec, parse_image, parse_namespace, parse_snapshot

from .arguments import number, size, text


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


def _spec(parse: Callable[[str], Spec], given: str) -> Spec:
    try:
        return parse(text(given))
    except NotFound as error:
        raise ArgumentTypeError(error.detail) from None


def image(given: str) -> str:
    return str(_spec(parse_image, given))


def snapshot(given: str) -> str:
    return str(_spec(parse_snapshot, given))


def new_image(given: str) -> dict[str, str]:
    spec = _spec(parse_image, given)
    return {"pool": spec.pool, "namespace": spec.namespace, "name": spec.name}


def new_snapshot(given: str) -> dict[str, str]:
    spec = _spec(parse_snapshot, given)
    return {"image": str(spec._replace(snapshot="")), "name": spec.snapshot}


def new_namespace(given: str) -> dict[str, str]:
    spec = _spec(parse_namespace, given)
    return {"pool": spec.pool, "name": spec.namespace}
