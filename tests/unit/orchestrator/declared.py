"""A document for the model of hosts."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.clock import now
from cthulhu.declared import validation
from cthulhu.declared.desired_state import wished
from cthulhu.declared.document import Document
from cthulhu.orchestrator.pending_changes import pending_changes
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.persistence.orchestrator import Declaration

from .model import FSID, Model


def declared_model(given: Any, model: Model | None = None) -> Model:
    """With the rows that the document writes. Raises Invalid."""
    model = model or Model()
    document = Document(given if isinstance(given, dict) else read_document(given))
    row = Declaration("lab", 1, FSID, "", [], now(), "me")
    then = wished(model.snapshot(), row, document, {}, {})
    validation.check(model.snapshot(), then, document, {})
    row.plan = msgspec.to_builtins(pending_changes(then))
    then = wished(model.snapshot(), row, document, {}, {})
    model.cluster, model.services = (
        then.cluster,
        {wish.name: wish.service for wish in then.services},
    )
    for name, host in then.hosts.items():
        model.hosts[name].desired = host.desired
    return model


def shape(model: Model) -> list[tuple[str, str]]:
    return sorted(
        (name, d.type) for name, host in model.hosts.items() for d in host.daemons.values()
    )
