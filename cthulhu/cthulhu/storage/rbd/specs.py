"""Parsing the ids of the API (`calamari_agent.protocol.rbd_spec`)."""

from __future__ import annotations

from calamari_agent.protocol.rbd_spec import Spec as Spec
from calamari_agent.protocol.rbd_spec import reader_of

from ...errors import NotFound


def parse_namespace(text: str) -> Spec:
    """`pool` is its default namespace. Raises NotFound."""
    parts = [*map(reader_of(text), text.split("/"))]
    if len(parts) > 2 or not all(parts):
        raise NotFound(f"`{text}` is not a namespace: write pool or pool/namespace")
    return Spec(*parts)


def parse_image(text: str, field: str | None = None) -> Spec:
    """Raises NotFound."""
    try:
        return Spec.of_image(text)
    except ValueError as error:
        raise NotFound(str(error), field=field) from None


def parse_snapshot(text: str, field: str | None = None) -> Spec:
    """Raises NotFound."""
    image, _, snapshot = text.partition("@")
    if not snapshot:
        raise NotFound(f"`{text}` is not a snapshot: write pool/image@snapshot", field=field)
    try:
        return Spec.of_image(image, within=text)._replace(snapshot=reader_of(text)(snapshot))
    except ValueError as error:
        raise NotFound(str(error), field=field) from None
