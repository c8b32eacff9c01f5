"""Hides or encrypts the secrets that earlier releases stored (docs/security.md)."""

import copy
import json
import zlib
from collections.abc import Callable
from typing import Any

from django.db import migrations
from django.db.models import Q

from calamari_agent.protocol.secret_rule import (
    hidden_config,
    hidden_text,
    hidden_words,
    scope_of_output,
    without_typed,
)
from cthulhu.base.redaction import redacted, redacted_call, with_secrets_replaced
from cthulhu.persistence.encryption import decrypted, encrypted

BATCH = 500


def _rewrite(rows: Any, **changes: Callable[[Any], Any]) -> None:
    """Each function returns the new value of its column for a row."""
    ids = list(rows.values_list("pk", flat=True))
    for start in range(0, len(ids), BATCH):
        for row in rows.filter(pk__in=ids[start : start + BATCH]):
            new = {name: change(row) for name, change in changes.items()}
            if any(value != getattr(row, name) for name, value in new.items()):
                rows.filter(pk=row.pk).update(**new)


def _encrypt(value: Any) -> Any:
    return with_secrets_replaced(value, encrypted)


def _typed(request: Any) -> list[str]:
    """The command line of a request, if a user has typed a part of it."""
    for prefix, given in decrypted(request.params).get("commands", [])[:1]:
        if prefix == "config set":
            return ["ceph", "config", "set", str(given["name"]), str(given["value"])]
        if prefix in ("ceph", "rbd", "radosgw-admin"):
            return [prefix, *given["args"]]
    return []


def _message(column: str) -> Callable[[Any], str]:
    def change(request: Any) -> str:
        text, words = str(getattr(request, column)), _typed(request)
        return without_typed(text, words) if words else text

    return change


def _params(request: Any) -> Any:
    """The `rbd` command that is shown for a change of metadata had its value."""
    params = copy.deepcopy(request.params)
    for _, given in params.get("commands", []):
        if given.get("__words__", [])[:2] == ["rbd", "image-meta"]:
            given["__words__"] = hidden_words(given["__words__"])
    return _encrypt(params | {"headline": _message("headline")(request)})


def _progress(request: Any) -> Any:
    output, words = request.progress.get("output") or {}, _typed(request)
    if not (output.get("text") and words and scope_of_output(words[0], words[1:])):
        return request.progress
    return request.progress | {"output": output | {"text": encrypted(output["text"])}}


def _call(request: Any) -> Any:
    shown = redacted(request.call)
    return shown if shown == request.call else shown | {"complete": False}


def _json_text(text: str, change: Callable[[Any], Any]) -> str:
    value = json.loads(text)
    new = change(value)
    return text if new == value else json.dumps(new)


def _audited(row: Any) -> str:
    if row.source == "calamari-ctl":  # its passwords have always been hidden
        return str(row.body)
    try:
        return _json_text(row.body, lambda body: redacted_call(row.path, body))
    except (ValueError, RecursionError):  # it was cut, or is no JSON
        return hidden_text(row.body)


def _config(row: Any) -> bytes:
    return zlib.compress(_json_text(zlib.decompress(row.data).decode(), hidden_config).encode())


def hide_secrets(apps: Any, schema_editor: Any) -> None:
    def rows(name: str) -> Any:
        return apps.get_model("cthulhu", f"{name}Record").objects.all()

    if schema_editor.connection.vendor == "sqlite":
        schema_editor.execute("PRAGMA secure_delete = ON")
    _rewrite(
        rows("UserRequest"),
        params=_params,
        progress=_progress,
        **{column: _message(column) for column in ("headline", "status", "error_message")},
    )
    _rewrite(rows("UserRequest").filter(call__isnull=False), call=_call)
    typed = Q(message__contains=": Running ") | Q(message__contains=": Setting the option ")
    _rewrite(rows("Event").filter(typed), message=lambda row: hidden_text(row.message))
    _rewrite(rows("SyncObject").filter(sync_type="config"), data=_config)
    _rewrite(rows("NotificationTarget"), secrets=lambda row: _encrypt(row.secrets))
    _rewrite(rows("WantedService"), spec=lambda row: _encrypt(row.spec))
    _rewrite(rows("WantedCluster"), policy=lambda row: _encrypt(row.policy))
    _rewrite(rows("Declaration"), document=lambda row: _json_text(row.document, _encrypt))
    _rewrite(apps.get_model("calamari_rest", "AuditRecord").objects.exclude(body=""), body=_audited)


class Migration(migrations.Migration):
    dependencies = [("calamari_rest", "0007_external_account"), ("cthulhu", "0015_wait_alert")]

    operations = [migrations.RunPython(hide_secrets)]
