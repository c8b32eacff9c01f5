"""`calamari incident show` prints each step as a command that sends exactly that step."""

from __future__ import annotations

import json

import pytest

from .scripted_server import request

pytestmark = pytest.mark.usefixtures("web_in_process")

FSID = "4448817f-0000-4000-8000-000000000000"
OURS = f"cluster/{FSID}"
CLUSTERS = 200, [{"id": FSID, "name": "ceph", "display_name": "ceph"}]


def incident(method, path, body):
    step = {"summary": "Do it", "method": method, "path": path, "body": body}
    suspect = {"name": "a disk", "confidence": "strong", "reasons": [], "advice": "", "step": step}
    row = {"id": 1, "opened_at": "2020-01-31T02:00:00Z", "ended_at": None, "conclusion": ""}
    return 200, row | {"signs": [], "suspects": [suspect], "damaged": [], "notes": []}


@pytest.mark.parametrize(
    ("command", "method", "path", "body"),
    [
        ("osd out 3", "PATCH", f"{OURS}/osd/3", {"in": False}),
        ("osd in 3", "PATCH", f"{OURS}/osd/3", {"in": True}),
        ("daemon stop osd.3", "POST", f"{OURS}/daemon/osd.3/stop", {}),
        ("daemon start osd.3", "POST", f"{OURS}/daemon/osd.3/start", {}),
        ("pg repair 2.1f", "POST", f"{OURS}/pg/2.1f/command/repair", {}),
        ("host enter-maintenance n1", "POST", "host/n1/enter_maintenance", {}),
        ("host exit-maintenance n1", "POST", "host/n1/exit_maintenance", {}),
        ("api PATCH", "PATCH", f"{OURS}/rbd_image/vms/a%20b", {"qos": {"iops_limit": None}}),
        ("api DELETE", "DELETE", f"{OURS}/config_option/osd/osd_max_scrubs", None),
    ],
)
def test_the_printed_command_sends_the_step(scripted, typed, command, method, path, body):
    scripted.listen(CLUSTERS, incident(method, path, body))
    *_, summary, line = typed("calamari incident show 1").out.splitlines()
    assert summary == "  Next step: Do it"
    assert line.startswith(f"    calamari {command}")

    if command.startswith("host"):
        scripted.listen((200, {"name": "n1", "status": "online"}))
    else:
        lookup = [] if command.startswith("api") else [CLUSTERS]
        scripted.listen(*lookup, (202, {"request_id": "r1"}), request())
    typed(line)
    (sent,) = scripted.sent(method)
    assert (sent.path, json.loads(sent.body or "null")) == (f"/api/v2/{path}", body)
