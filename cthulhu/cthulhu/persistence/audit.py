"""The audit trail's table. Its migrations are calamari_rest's; cthulhu adds `ceph orch` calls."""

from __future__ import annotations

from django.db import models

from .row_counts import RowCounts

API = "api"
CTL = "calamari-ctl"
ORCH = "ceph orch"
MAX_BODY = 4096
MAX_SUMMARY = 500


class AuditRecord(models.Model):
    """One call that could change something, allowed or not.

    It is written before the call is carried out, and completed afterwards: without a `status` the
    call still runs, or the process ended in the middle of it, and its outcome is not known here.
    """

    when = models.DateTimeField(db_index=True)
    source = models.CharField(max_length=16, default=API)
    """`api`, `calamari-ctl` or `ceph orch`. For the last two `method` is CTL or ORCH, `path` the
    command's name, and `status` its exit status."""
    user = models.CharField(max_length=150, default="")
    """Empty for whoever is not logged in. A login has the name that was claimed."""
    token = models.CharField(max_length=25, default="")
    """The id of the API token that the call came with; empty for a session."""
    remote_address = models.CharField(max_length=64, default="")
    method = models.CharField(max_length=16)
    path = models.CharField(max_length=1024)
    body = models.TextField(default="")
    """Without secrets, and cut after some thousand characters."""
    status = models.IntegerField(null=True)
    code = models.CharField(max_length=64, default="")
    """Why it was refused: the `code` of the problem that was answered."""
    request_id = models.CharField(max_length=36, default="", db_index=True)
    summary = models.TextField(default="")
    """What else the reply said in short: the counts of a bulk call, the reason of a refusal."""
    duration = models.FloatField(null=True)
    """Seconds."""

    class Meta:
        app_label = "calamari_rest"
        db_table = "calamari_audit"
        indexes = [
            models.Index(fields=["user", "when"], name="audit_by_user"),
        ]


COUNTS = RowCounts(AuditRecord, ("status",))


def summary_limit(code: str) -> int:
    """The operator needs all groups of a refused login, to find the one that `roles` should name."""
    return 100_000 if code == "no_role" else MAX_SUMMARY


def clean(text: str, length: int) -> str:
    """Cut, and without the NULs that PostgreSQL does not take."""
    text = text.replace("\x00", "\ufffd").encode(errors="replace").decode()
    return text if len(text) <= length else text[: length - 1] + "\u2026"
