"""A promise is only worth what its comparison notices."""

from __future__ import annotations

import re
import shutil
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest

from calamari_agent.managing import api
from calamari_agent.managing.inputs import Device, Uuid
from cthulhu.orchestrator import specs
from cthulhu.orchestrator.calamari import CalamariOrchestrator
from cthulhu.orchestrator.interface import Orchestrator

from .api_losses import losses
from .api_shape import shapes_of
from .orchestrator_calls import lost_of_the_module, refused_host_calls
from .released import HERE, REPOSITORY, json_of, lines_of
from .replies import lost
from .report_losses import lost_of_report
from .signatures import lost_functions, lost_imports

ROW = {
    "type": "object",
    "required": ["id"],
    "properties": {
        "id": {"type": "integer"},
        "state": {"enum": ["up", "down"]},
        "parts": {"type": "array", "items": {"$ref": "#/components/schemas/Row"}},
    },
}
CHANGE = {
    "type": "object",
    "properties": {
        "state": {"enum": ["up", "down"]},
        "weight": {"type": "number", "minimum": 0, "maximum": 1},
        "note": {"type": "string", "nullable": True},
    },
}


def document() -> dict[str, Any]:
    def body(schema: Any) -> dict[str, Any]:
        return {"content": {"application/json": {"schema": schema}}}

    row = {"$ref": "#/components/schemas/Row"}
    pool = {"in": "query", "name": "pool", "schema": {"type": "integer"}}
    listed = body({"type": "array", "items": row})
    rows = {"get": {"parameters": [pool], "responses": {"200": listed}}}
    change = {"requestBody": body(deepcopy(CHANGE)), "responses": {"200": body(row), "304": {}}}
    return {
        "paths": {"/row": rows, "/row/{id}": {"patch": change}},
        "components": {"schemas": {"Row": deepcopy(ROW)}},
    }


def changed(path: str, value: Any) -> dict[str, Any]:
    return with_value(document(), path, value)


def with_value(original: Any, path: str, value: Any) -> Any:
    """A copy with another value at `a b c`; None removes it."""
    made = deepcopy(original)
    *way, last = path.split()
    place: Any = made
    for step in way:
        place = place[int(step) if step.isdigit() and isinstance(place, list) else step]
    key = int(last) if isinstance(place, list) else last
    if value is None:
        del place[key]
    else:
        place[key] = value
    return made


MEMBERS = "components schemas Row properties"
BODY = "paths /row/{id} patch requestBody content application/json schema"


@pytest.mark.parametrize(
    ("path", "value", "told"),
    [
        ("paths /row", None, "GET /row is gone"),
        ("paths /row get parameters", [], "GET /row: query.pool is gone"),
        ("paths /row/{id} patch responses 304", None, "PATCH /row/{id} never answers 304"),
        (f"{MEMBERS} state", None, "GET /row: 200[].state is gone"),
        (f"{MEMBERS} id", {"type": "string"}, "GET /row: 200[].id can be string, and was integer"),
        (
            f"{MEMBERS} id",
            {"type": "integer", "nullable": True},
            "GET /row: 200[].id can be null, and was integer",
        ),
        (f"{BODY} properties note", None, "PATCH /row/{id}: body.note is gone"),
        (
            f"{BODY} properties note",
            {"type": "string"},
            "PATCH /row/{id}: body.note cannot be null any more",
        ),
        (
            f"{BODY} properties state enum",
            ["up"],
            "PATCH /row/{id}: body.state cannot be 'down' any more",
        ),
        (
            f"{BODY} properties weight minimum",
            0.5,
            "PATCH /row/{id}: body.weight has to be within 0.5 and 1",
        ),
        (f"{BODY} required", ["note"], "PATCH /row/{id}: body needs note"),
    ],
)
def test_what_is_lost_is_named(path: str, value: Any, told: str) -> None:
    assert told in list(losses(shapes_of(document()), shapes_of(changed(path, value))))


@pytest.mark.parametrize(
    ("path", "value"),
    [
        (f"{MEMBERS} more", {"type": "string"}),
        (f"{MEMBERS} state enum", ["up", "down", "out"]),
        (f"{BODY} properties more", {"type": "string"}),
        (f"{BODY} properties state", {"type": "string"}),
        ("paths /row/{id} patch responses 202", {}),
        # the same in the words of another generator
        (f"{MEMBERS} id", {"type": ["integer"]}),
        (f"{MEMBERS} parts items", {"allOf": [{"$ref": "#/components/schemas/Row"}]}),
        ("paths /row get responses 200 content application/json schema items", ROW),
    ],
)
def test_more_is_no_loss_and_neither_are_other_words(path: str, value: Any) -> None:
    assert list(losses(shapes_of(document()), shapes_of(changed(path, value)))) == []


@pytest.mark.parametrize(
    "now",
    [
        "f",
        "f(b, a=..., *, c=...)",
        "f(a, b, *, c=...)",
        "f(a, new=..., b=..., *, c=...)",
        "f(a, *, b=..., c=...)",
        "f(a, b=...)",
        "f(a, b=..., *, c=..., new)",
    ],
)
def test_a_function_that_refuses_a_call_of_then_is_named(now: str) -> None:
    then = "f(a, b=..., *, c=...)"
    assert list(lost_functions([then], [now])) == [f"{then} is now {now}"]


@pytest.mark.parametrize(
    "now", ["f(a=..., b=..., c=...)", "f(a, b=..., new=..., *more, c=...)", "f(a, b=..., **rest)"]
)
def test_a_function_that_takes_more_is_no_loss(now: str) -> None:
    assert list(lost_functions(["f(a, b=..., *, c=...)"], [now])) == []


@pytest.mark.thorough
def test_a_documented_name_that_is_gone_or_takes_less_is_named(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delattr(specs, "read_specs")
    monkeypatch.setattr(specs.PlacementSpec, "with_count", lambda self: self)
    first, second = lost_imports(lines_of(HERE / "9941781/imports.txt"))
    method = "cthulhu.orchestrator.specs.PlacementSpec.with_count"
    assert first == f"{method}(self, count) is now {method}(self)"
    assert re.fullmatch(r"cthulhu.orchestrator.specs.read_specs\(.*\) is gone", second)


def test_a_call_that_a_managed_host_would_refuse_is_named(monkeypatch: pytest.MonkeyPatch) -> None:
    def zap(host: Any, path: Device, uuid: Uuid) -> None: ...
    def stop(host: Any, fsid: Uuid) -> None: ...

    monkeypatch.delitem(api.FUNCTIONS, "rescan")
    monkeypatch.setitem(api.FUNCTIONS, "zap", zap)
    monkeypatch.setitem(api.FUNCTIONS, "stop", stop)
    stopping, wiping, looking = refused_host_calls(lines_of(HERE / "9941781/ceph_daemon.txt"))
    assert re.match(r"ceph_daemon.stop: .*name.* is not known", stopping)
    assert re.match(r"ceph_daemon.zap: .*uuid.* is missing", wiping)
    assert looking == "ceph_daemon.rescan is gone"


def test_a_command_or_method_that_ceph_has_lost_is_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """One is taken out of the commands, one is not handed on, and one is not answered."""
    module = Path(shutil.copytree(REPOSITORY / "minion/mgr", tmp_path / "minion/mgr"), "calamari")
    for name, old in (("commands.py", " hosts"), ("backend.py", "zap_device")):
        (module / name).write_text((module / name).read_text().replace(old, f"{old}_2"))
    monkeypatch.setattr(CalamariOrchestrator, "drain_host", Orchestrator.drain_host)
    assert list(lost_of_the_module(lines_of(HERE / "9941781/ceph.txt"), tmp_path)) == [
        "ceph calamari hosts (needs r) is gone",
        "method drain_host is gone",
        "method zap_device is gone",
    ]


@pytest.mark.parametrize(
    ("path", "value", "told"),
    [
        ("disks_error", None, "report.disks_error is gone"),
        ("facts cpu_cores", "2", "report.facts.cpu_cores as number is gone"),
        ("disks 0 sys_api rotational", None, "report.disks[].sys_api.rotational is gone"),
        ("disks 0 sys_api rotational", False, "report.disks[].sys_api.rotational as str is gone"),
        ("disks 0 device_id", None, "report.disks[].device_id is gone"),
        ("disks 0 sys_api size", 6.0, "report.disks.osd.2.size is 6.0 and was 6442450944.0"),
        ("disks 0 available", True, "report.disks.osd.2.available is True and was False"),
        ("daemons 4 ours", False, "report.daemons.osd.3.ours is False and was True"),
        ("daemons 4", None, "report.daemons.osd.3 is gone"),
    ],
)
def test_what_a_hosts_report_has_lost_is_named(path: str, value: Any, told: str) -> None:
    then = json_of(HERE / "9941781/managed/host.json")["report"]
    then["disks"] = [disk for disk in then["disks"] if disk["osd"] and disk["osd"]["id"] == 2]
    assert list(lost_of_report(then, with_value(then, "disks 0 more", 1))) == []
    found = lost_of_report(then, with_value(then, path, value))
    assert any(line.startswith(told) for line in found)


@pytest.mark.parametrize(
    ("route", "path", "value", "told"),
    [
        ("host", "0 location rack", None, "[n1.rack.demo].location.rack is gone"),
        ("module:orch/get_hosts", "2 status", "", "[n3].status is '' and was 'maintenance'"),
        ("cluster/{fsid}/service", "4 spec spec encrypted", None, "[osd.fast].spec.spec.encrypted"),
        ("cluster/{fsid}/osd_removal", "0 replace", False, "[1].replace is False and was True"),
        ("cluster/{fsid}/osd_removal", "2", None, " lacks osd 3"),
        ("cluster_spec/lab/history", "1", None, " lacks version 1"),
        ("module:orch/get_inventory", "1 devices 0", None, "[n2].devices lacks path /dev/loop4"),
    ],
)
def test_what_is_no_longer_stored_of_a_managed_cluster_is_named(
    route: str, path: str, value: Any, told: str
) -> None:
    then = json_of(HERE / "9941781/managed/replies.json")[route]
    assert list(lost(then, with_value(then, "0 more", 1))) == []
    (line,) = lost(then, with_value(then, path, value))
    assert line.lstrip(".").startswith(told)
