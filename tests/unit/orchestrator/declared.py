"""Applies a cluster spec to the model of hosts."""

from __future__ import annotations

from typing import Any

import msgspec

from cthulhu.base.clock import now
from cthulhu.declared import validation
from cthulhu.declared.desired_state import desired_snapshot
from cthulhu.declared.document import Document
from cthulhu.orchestrator.pending_changes import pending_changes
from cthulhu.orchestrator.specs.files import read_document
from cthulhu.persistence.orchestrator import Declaration

from .model import FSID, Model


def declared_model(given: Any, model: Model | None = None) -> Model:
    """With the desired state that the spec sets. Raises Invalid."""
    model = model or Model()
    document = Document(given if isinstance(given, dict) else read_document(given))
    row = Declaration("lab", 1, FSID, "", [], now(), "me")
    target = desired_snapshot(model.snapshot(), row, document, {}, {})
    validation.check(model.snapshot(), target, document, {})
    row.plan = msgspec.to_builtins(pending_changes(target))
    target = desired_snapshot(model.snapshot(), row, document, {}, {})
    model.cluster, model.services = (
        target.cluster,
        {each.name: each.service for each in target.services},
    )
    for name, host in target.hosts.items():
        model.hosts[name].desired = host.desired
    return model


def shape(model: Model) -> list[tuple[str, str]]:
    return sorted(
        (name, d.type) for name, host in model.hosts.items() for d in host.daemons.values()
    )
