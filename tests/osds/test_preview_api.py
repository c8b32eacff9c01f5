"""A preview takes the calls it is about, each checked as the call itself would be."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from calamari_rest.metrics.computed import computed
from calamari_rest.models import AuditRecord
from tests.fixtures.web.fake_cthulhu import FSID, FakeCthulhu
from tests.fixtures.web.in_process import CLUSTER
from tests.fixtures.web.metrics_world import STEP, C, now, write

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

URL = f"{CLUSTER}/preview"


def ask(client: Client, *changes: dict[str, Any]) -> Any:
    return client.post(URL, {"changes": list(changes)}, content_type="application/json")


def test_calls_are_passed_on_and_leave_no_trace_in_the_audit_trail(
    operator: Client, cthulhu: FakeCthulhu
) -> None:
    cthulhu.script("POST", f"/v1/cluster/{FSID}/preview", {"bytes_to_move": 0})
    before = AuditRecord.objects.count()
    out = {"method": "PATCH", "path": "osd/3", "body": {"in": False}}
    purge = {"method": "POST", "path": "osd/4/command/purge"}
    assert ask(operator, out, purge).status_code == 200
    assert cthulhu.calls[-1].body == {"changes": [out, purge]}
    assert AuditRecord.objects.count() == before


@pytest.mark.parametrize(
    ("change", "field"),
    [
        ({"method": "PATCH", "path": "osd/3", "body": {"reweight": 2}}, "changes.0.body.reweight"),
        ({"method": "PATCH", "path": "osd/3", "body": [1]}, "changes.0.body"),
        ({"method": "POST", "path": "osd/3"}, "changes.0.method"),
        ({"method": "PATCH", "path": "server/3"}, "changes.0.path"),
        ({"method": "PATCH", "path": "pool"}, "changes.0.method"),
        ({"method": "POST", "path": "pool", "body": {"pg_num": 3}}, "changes.0.body.name"),
        ({"path": "osd/3"}, "changes.0.method"),
    ],
)
def test_what_is_wrong_is_named_with_its_place(
    operator: Client, cthulhu: FakeCthulhu, change: dict[str, Any], field: str
) -> None:
    reply = ask(operator, change)
    assert reply.status_code == 400
    assert list(reply.json()["errors"]) == [field]
    assert cthulhu.calls == []


def test_a_preview_of_nothing_is_refused(operator: Client, cthulhu: FakeCthulhu) -> None:
    assert ask(operator).status_code == 400


@pytest.mark.parametrize(
    ("recovered", "to_move", "expected"),
    [
        ([0, 0, 300, 500, 0], 4_250_000, (10_000, 425)),
        # The last one was too small to tell of this one, the one of yesterday was not.
        ([0, 0, 0, 0, 1], 4_000_000, (4_000, 1000)),
        ([0, 0, 0, 0, 1], 40_000_000_000, None),
        ([0, 300, 500, 0], 0, None),
    ],
)
def test_the_time_is_estimated_by_the_latest_recovery_that_was_big_enough(
    operator: Client,
    cthulhu: FakeCthulhu,
    settings: Any,
    tmp_path: Path,
    recovered: list[float],
    to_move: int,
    expected: tuple[int, int] | None,
) -> None:
    settings.CALAMARI_WHISPER_PATH = tmp_path
    settings.CALAMARI_METRICS_INTERVAL = STEP
    computed.clear()
    cthulhu.script("POST", f"/v1/cluster/{FSID}/preview", {"bytes_to_move": to_move})
    if expected != (10_000, 425):
        write(tmp_path, f"{C}.recovery.bytes_sec", [1000] * 60, until=now() - 7200)
    write(tmp_path, f"{C}.recovery.bytes_sec", recovered)
    told = ask(operator, {"method": "PATCH", "path": "osd/3", "body": {"in": False}}).json()
    found = told["estimate"]
    assert (found and (found["seconds"], found["bytes_per_second"])) == expected


def test_without_a_metrics_store_the_time_is_not_known(
    operator: Client, cthulhu: FakeCthulhu, settings: Any, tmp_path: Path
) -> None:
    settings.CALAMARI_WHISPER_PATH = tmp_path / "nowhere"
    computed.clear()
    cthulhu.script("POST", f"/v1/cluster/{FSID}/preview", {"bytes_to_move": 5})
    told = ask(operator, {"method": "PATCH", "path": "osd/3", "body": {"in": False}}).json()
    assert told["estimate"] is None
