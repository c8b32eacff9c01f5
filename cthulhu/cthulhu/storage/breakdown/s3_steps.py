"""How the space of the gateway's rows is freed: their steps, and the calls that do them."""

from __future__ import annotations

import shlex
import time
from collections.abc import Mapping
from datetime import datetime
from typing import Any
from urllib.parse import quote

from calamari_api.breakdown import LargeObject
from calamari_api.resources.bucket import IDLE_SECONDS, BucketRow
from calamari_api.unclean_pgs import StepFix

from ...cluster.confirmation import rounded_size
from ..s3.amounts import Amounts
from ..s3.garbage import EARLY_RISK

RULES_MAX_AGE = 300.0
"""A lifecycle replaces all rules, so none is offered that rests on an older reading."""
RULE_ID = "expire-old-versions"
LIVE = (
    "Delete objects with an S3 client, or a whole bucket with `calamari s3 bucket remove`. Most of "
    "their space first becomes garbage."
)
UPLOADS = (
    "Abort the uploads of each bucket. Those that have got a part within a day are kept by default. "
    "Aborted parts become garbage, so run the garbage collection afterwards. In a full cluster, "
    "Ceph 20 deletes them at once instead."
)
VERSIONS = (
    "Give each bucket a lifecycle rule that deletes a version one day after it was replaced. This "
    "cannot be undone. The gateway applies rules once a day, by default between midnight and 6:00. "
    "Most of the space then becomes garbage."
)
VERSIONS_WHILE_FULL = (
    "Delete them with an S3 client. A lifecycle rule would take at least a day, so it is offered "
    "only when the cluster is no longer full."
)


def for_garbage(is_due: bool, blocked: str | None) -> tuple[str, StepFix | None]:
    if blocked:
        return f"{blocked}.", None
    if is_due:
        step, summary = "Run the garbage collection now.", "Run the garbage collection"
    else:
        step = f"Wait until it is due, or run the garbage collection early. {EARLY_RISK}."
        summary = "Run the garbage collection, also for what is not due"
    fix = StepFix(summary, "POST", "garbage_collection", {"include_all": not is_due})
    return f"{step} By default, the gateway collects what is due every hour.", fix


def named(
    row: BucketRow, size: int | None, message: str | None = None, fix: StepFix | None = None
) -> LargeObject:
    """Return the bucket as a row's object, with no fix if Calamari would refuse that."""
    if fix and (refusal := next((it for it in row.restrictions if "update" in it.refuses), None)):
        message, fix = refusal.reason, None
    return LargeObject(
        resource="bucket",
        id=row.id,
        name=row.id,
        bytes=size,
        owner=row.owner,
        message=message,
        fix=fix,
    )


def with_uploads(row: BucketRow, size: int | None, amounts: Amounts | None) -> LargeObject:
    fix = StepFix(
        f"Abort the uploads of {row.id} that have got no part for a day",
        "POST",
        f"{_path(row)}/command/abort_uploads",
        {"older_than": IDLE_SECONDS},
    )
    line = f"calamari s3 bucket abort-uploads {shlex.quote(row.id)} --older-than 0"
    if size is None or amounts is None:
        unknown = f"Uploads that have got a part within a day are kept. `{line}` aborts them too"
        return named(row, size, (amounts and amounts.error) or unknown, fix)
    is_recent = time.time() - amounts.when < IDLE_SECONDS
    young = amounts.uploads.total() - amounts.idle_bytes
    if not young or not is_recent:
        return named(row, size, None, fix)
    message = (
        f"Uploads of {rounded_size(young)} have got a part within a day, and may be in progress. "
        f"`{line}` aborts them too"
    )
    return named(row, size, message, fix if amounts.idle_bytes else None)


def with_versions(row: BucketRow, size: int | None, amounts: Amounts | None) -> LargeObject:
    if size is None:
        return named(row, size, amounts.error if amounts else None)
    rules = list((row.lifecycle or {}).get("Rules", ()))
    if days := min(filter(None, map(_days_of_all_versions, rules)), default=None):
        wait = "1 day" if days == 1 else f"{days} days"
        return named(row, size, f"Its lifecycle deletes a version {wait} after it was replaced")
    if time.time() - datetime.fromisoformat(row.measured_at or "").timestamp() > RULES_MAX_AGE:
        return named(row, size, "Its lifecycle rules are being read again")
    taken = {rule.get("ID") for rule in rules}
    names = (RULE_ID, *(f"{RULE_ID}-{number + 2}" for number in range(len(rules))))
    rule = {
        "ID": next(name for name in names if name not in taken),
        "Status": "Enabled",
        "Filter": {"Prefix": ""},
        "NoncurrentVersionExpiration": {"NoncurrentDays": 1},
    }
    summary = f"Let the bucket {row.id} delete each version one day after it was replaced"
    fix = StepFix(summary, "PATCH", _path(row), {"lifecycle": {"Rules": [*rules, rule]}})
    locked = "It has object lock: a locked version stays until its lock ends"
    return named(row, size, locked if row.object_lock else None, fix)


def _days_of_all_versions(rule: Mapping[str, Any]) -> int | None:
    """Return after how many days a rule deletes old versions, if it applies to all of them."""
    expiration = rule.get("NoncurrentVersionExpiration") or {}
    conditions = rule.get("Prefix"), *(rule.get("Filter") or {}).values()
    if any(conditions) or expiration.get("NewerNoncurrentVersions"):
        return None
    return expiration.get("NoncurrentDays") if rule.get("Status") == "Enabled" else None


def _path(row: BucketRow) -> str:
    return f"bucket/{quote(row.id, safe='')}"
