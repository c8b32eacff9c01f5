"""Writes into stored cluster specs what their NFS exports had by default, and gives the steps of
their plans the API's codes of risks."""

import json
from typing import Any

from django.db import migrations

DEFAULTS = {"clients": ["*"], "squash": "none"}
ASSUMED = "assumed exports"
"""`declared/storage/present_values.py` reads this annotation, and compares with the cluster."""
CODES = {
    "deletes_data": "data_lost",
    "formats_disk": "formats_disks",
    "opens_access": "wider_access",
    "reduces_redundancy": "redundancy_lost",
}


def _key(mapping: dict[str, Any], field: str) -> str:
    """Return the field as the spec spells it."""
    return next((key for key in mapping if key.lower().replace("-", "_") == field), field)


def _fill_in(document: dict[str, Any]) -> dict[int, list[str]]:
    """Return the fields that were left out, by the index of their export."""
    storage = document.get(_key(document, "storage")) or {}
    left_out: dict[int, list[str]] = {}
    for index, export in enumerate(storage.get(_key(storage, "nfs_exports")) or ()):
        for field, value in DEFAULTS.items():
            key = _key(export, field)
            if export.get(key) is None:
                left_out.setdefault(index, []).append(field)
            export[key] = export.get(key) or value
    return left_out


def convert(apps: Any, schema_editor: Any) -> None:
    assumed: dict[str, dict[int, Any]] = {}
    for row in list(apps.get_model("cthulhu", "DeclarationRecord").objects.all()):
        document = json.loads(row.document)
        if left_out := _fill_in(document):
            assumed.setdefault(row.fsid, {})[row.version] = left_out
        if document != json.loads(row.document):
            row.document = json.dumps(document)
        for step in (step for step in row.plan if step.get("risks")):
            interruption = "in_use" if step.get("storage") else "clients_disconnected"
            codes = CODES | {"interrupts_service": interruption}
            step["risks"] = [codes.get(risk, risk) for risk in step["risks"]]
        row.save()
    clusters = apps.get_model("cthulhu", "WantedClusterRecord").objects
    for cluster in list(clusters.filter(fsid__in=assumed)):
        cluster.noted = {**cluster.noted, ASSUMED: json.dumps(assumed[cluster.fsid])}
        cluster.save()


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0033_no_protected_clusters")]

    operations = [migrations.RunPython(convert, migrations.RunPython.noop)]
