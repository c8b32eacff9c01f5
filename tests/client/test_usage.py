"""`calamari usage`: where the space has gone, and the commands that free it."""

from __future__ import annotations

import json
import shlex
from types import SimpleNamespace
from urllib.parse import unquote

import pytest

from calamari_client.commands import breakdown, running
from calamari_client.commands.fix_lines import fix_line
from calamari_client.commands.subjects import all_commands

from .scripted_server import request

pytestmark = pytest.mark.usefixtures("web_in_process")

MIB = 1 << 20
FSID = "4448817f-0000-4000-8000-000000000000"
CLUSTERS = 200, [{"id": FSID, "name": "ceph", "display_name": "ceph"}]
POOLS = 200, [{"id": 1, "name": "vms"}]


def fix(path, body=None, method="POST"):
    return {"summary": "", "method": method, "path": path, "body": body}


def row(kind, size, accuracy="exact", **more):
    empty = dict.fromkeys(("message", "due_at", "step", "fix"))
    known = {"kind": kind, "bytes": size, "accuracy": accuracy, "largest": []}
    return empty | known | {"measured_at": "2020-01-31T02:00:00Z"} | more


def measurement(state, progress=0.0, message=None):
    return {"id": 1, "state": state, "progress": progress, "message": message}


PURGE = fix("rbd_trash/vms/10ab/command/purge", {"snapshots": True})
OLD = {"name": "old\x1b[2J", "bytes": 120 * MIB, "owner": "VM 101", "message": None, "fix": PURGE}
ROWS = [
    row("rbd", 280 * MIB, "at_most", message="An image has no object map."),
    row("trash", 120 * MIB, largest=[OLD], step="Purge the images."),
    row("uploads", 0, "at_least"),
]
RAW = [
    {"kind": kind, "bytes": size * MIB, "message": None}
    for kind, size in (("stored", 400), ("redundancy", 800), ("saved", -200))
]
POOL = {"id": 1, "name": "vms", "stored_bytes": 400 * MIB, "breakdown": ROWS, "raw": RAW}
PART = {"kind": "rbd_image", "name": "vms", "role": "data", "count": 2}
CONTENTS = POOL | {"parts": [PART], "message": None}


def lines_of(ran):
    return [" ".join(line.split()) for line in ran.out.splitlines()]


def test_the_cluster_is_printed_from_raw_space_down_to_its_pools(scripted, typed):
    scripted.listen(CLUSTERS, (200, POOL | {"pools": [POOL]}))
    lines = lines_of(typed("calamari usage"))
    wanted = [
        "Raw space: 1000MiB",
        "saved -200MiB -20.0%",
        "Stored, before replication: 400MiB",
        "vms 400MiB 100.0% 1000MiB rbd at most 280MiB, trash 120MiB",
    ]
    assert [line for line in lines if line in wanted] == wanted


def test_a_pool_has_its_largest_objects_their_commands_and_still_its_parts(scripted, typed):
    scripted.listen(CLUSTERS, POOLS, (200, CONTENTS))
    lines = lines_of(typed("calamari usage pool vms"))
    at = lines.index("trash: 120MiB")
    assert lines[at + 1 : at + 4] == [
        "Purge the images.",
        r"120MiB old\x1b[2J (VM 101)",
        "$ calamari rbd trash purge vms/10ab --snapshots",
    ]
    assert lines[-1] == "rbd_image vms data 2"


def test_a_server_without_a_breakdown_gives_only_the_parts(scripted, typed):
    scripted.listen(CLUSTERS, POOLS, (200, {"parts": [PART]}))
    assert lines_of(typed("calamari usage pool vms"))[1:] == ["rbd_image vms data 2"]


@pytest.mark.parametrize(
    "offered",
    [
        PURGE,
        fix("rbd_snapshot/vms/command/a%20b%40old/command/remove", {}),
        fix("subvolume_snapshot/shared/csi/home/old/command/remove", {}),
        fix("bucket/acme/photos/command/abort_uploads", {"older_than": 3600}),
        fix("garbage_collection", {"include_all": True}),
    ],
    ids=lambda offered: offered["path"].partition("/")[0],
)
def test_the_printed_command_sends_the_fix(scripted, typed, offered):
    line = fix_line(offered, all_commands(running.SUBJECTS), "calamari", None)
    assert shlex.split(line)[1] != "api"
    scripted.listen(CLUSTERS, (202, {"request_id": "r1"}), request())
    assert typed(line).status == 0
    (sent,) = scripted.sent("POST")
    assert unquote(sent.path) == unquote(f"/api/v2/cluster/{FSID}/{offered['path']}")
    assert json.loads(sent.body) == offered["body"]


def test_a_command_that_needs_a_further_word_is_not_printed_without_it():
    offered = fix("config_option/osd:debug_osd", method="DELETE")
    line = fix_line(offered, all_commands(running.SUBJECTS), "calamari", None)
    assert line == "calamari api DELETE 'cluster/{fsid}/config_option/osd:debug_osd'"


def test_the_deletion_of_a_pools_snapshot_is_not_worded_as_that_of_the_pool():
    offered = fix("pool/1/snapshot/old", method="DELETE")
    line = fix_line(offered, all_commands(running.SUBJECTS), "calamari", "lab")
    assert line == "calamari api DELETE 'cluster/{fsid}/pool/1/snapshot/old' --cluster lab"


def test_a_measurement_shows_its_progress_and_then_the_pool(scripted, typed, monkeypatch):
    monkeypatch.setattr(breakdown, "PAUSE", 0)
    halfway = 200, measurement("running", 0.5, "Listing")
    ended = 200, measurement("out_of_time")
    scripted.listen(
        CLUSTERS, (201, measurement("running")), halfway, halfway, ended, (200, CONTENTS)
    )
    ran = typed("calamari usage measure vms --seconds 5 --detailed-exitcode")
    assert ran.status == 0
    assert json.loads(scripted.sent("POST")[0].body) == {"pool": "vms", "seconds": 5}
    assert lines_of(ran)[:2] == ["0% Starting", "50% Listing"]
    assert "used up its time" in lines_of(ran)[2]
    assert "trash: 120MiB" in lines_of(ran)


def test_ctrl_c_cancels_a_measurement(scripted, typed, monkeypatch):
    def interrupt(_seconds):
        raise KeyboardInterrupt

    monkeypatch.setattr(breakdown.time, "sleep", interrupt)
    scripted.listen(CLUSTERS, (201, measurement("running")), (204, ""), (200, CONTENTS))
    ran = typed("calamari usage measure vms")
    assert ran.status == 130
    assert scripted.sent("DELETE")[0].path.endswith("/measurement/1")
    assert "The measurement was cancelled." in ran.out


def test_a_failed_measurement_fails_the_command(scripted, typed):
    scripted.listen(CLUSTERS, (201, measurement("failed", message="The key may not list")))
    ran = typed("calamari usage measure vms")
    assert (ran.status, "The key may not list" in ran.err) == (1, True)


@pytest.mark.parametrize(("patience", "age"), [(60, "new"), (-1, "old")])
def test_old_figures_are_read_again_until_the_patience_ends(monkeypatch, patience, age):
    monkeypatch.setattr(breakdown, "PAUSE", 0)
    monkeypatch.setattr(breakdown, "PATIENCE", patience)
    replies = iter([{"is_reading": True, "age": "old"}, {"is_reading": False, "age": "new"}])
    calls = SimpleNamespace(send=lambda *_: SimpleNamespace(data=next(replies)))
    assert breakdown.current_contents(calls, "1")["age"] == age
