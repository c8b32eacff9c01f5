"""Gives stored specs the `clients` and `squash` that their NFS exports really have.

An earlier release left these fields alone if a spec omitted them. The migration that writes them in
cannot read the cluster, and so assumes that release's defaults. Until they are corrected here, drift
repair changes nothing either: those defaults are the widest access, so it would be a risk.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace

from calamari_agent.protocol.nfs_rules import OTHERS

from ...orchestrator.specs.record import named
from ...persistence.orchestrator import Declaration
from .kinds import Found, Reading
from .spec import Export

ANNOTATION = "assumed exports"
"""In JSON, the assumed fields by the version of the spec and the index of the export."""


def corrected(rows: Sequence[Declaration], assumed: str, exports: Reading) -> Iterator[Declaration]:
    """Yield the versions that change. An export that does not exist keeps the assumed values."""
    by_version = json.loads(assumed)
    for row in (row for row in rows if str(row.version) in by_version):
        document = json.loads(row.document)
        declared = named(named(document)["storage"])["nfs_exports"]
        for index, fields in by_version[str(row.version)].items():
            export = declared[int(index)]
            (entry,) = Export.from_json(export).entries()
            if isinstance(found := exports.get(entry.id), Found):
                _write_in(export, fields, found)
        if document != json.loads(row.document):
            yield replace(row, document=json.dumps(document))


def _write_in(export: dict[str, object], fields: Sequence[str], found: Found) -> None:
    for key in [key for key in export if key.lower() in fields]:
        if found.settings["custom_rules"]:  # no value describes them
            del export[key]
        else:
            export[key] = found.settings[key.lower()] or [OTHERS]
