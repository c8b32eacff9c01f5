"""Creating OSDs, and changing or stopping a removal or a drain that is in progress."""

from __future__ import annotations

import json

import gevent
import pytest
from gevent.event import Event

from cthulhu.errors import CommandNotValid, Conflict, NotFound
from tests.fixtures.declared import accepting
from tests.fixtures.orchestrator.model import FSID
from tests.fixtures.service.fake_hosts import wait_for

pytestmark = pytest.mark.thorough


def disks(there, host):
    return [row["id"] for row in there.service.get("disk", FSID) if row["host"] == host]


def at_rest(there):
    return not there.service.get(f"orchestrator/{FSID}")["working"]


@pytest.fixture
def write(there):
    """With osd.0 and osd.1 on the two disks of n2, and osd.2 on the first of n3."""

    def write(method, path, **body):
        return there.service.write(method, path, None if path.startswith("host") else FSID, **body)

    for number, disk in enumerate([*disks(there, "n2"), disks(there, "n3")[0]]):
        assert write("POST", f"disk/{disk}/command/make_osd").status == 202
        wait_for(lambda number=number: number in there.model.osds and at_rest(there))
    return write


def test_a_disk_s_light_is_switched_and_a_used_disk_becomes_no_second_osd(there, write):
    disk = disks(there, "n2")[0]
    write("POST", f"disk/{disk}/command/light", light="fault", on=True)
    wait_for(lambda: there.called[-1][:2] == ("n2", "light"))
    assert there.called[-1][2]["path"] == "/dev/sdb"
    with pytest.raises(Conflict, match="cannot be used"):
        write("POST", f"disk/{disk}/command/make_osd")
    with pytest.raises(CommandNotValid):
        write("POST", f"disk/{disk}/command/polish")


def test_a_replacement_is_given_its_disk_and_forced(there, write):
    write("POST", "osd_removal", osd=2, replace=True)
    with pytest.raises(Conflict, match="already"):
        write("POST", "osd_removal", osd=2)
    with pytest.raises(Conflict, match="cannot be used"):
        write("PATCH", "osd_removal/2", new_disk="/dev/sdb")
    assert there.service.get("osd_removal/2", FSID)["phase"] == "draining"
    there.manager.orchestrator.reconciler(FSID).stop()
    write("PATCH", "osd_removal/2", new_disk="/dev/sdc", force=True)
    row = there.service.get("osd_removal/2", FSID)
    assert (row["phase"], row["new_disk"]) == ("stopping", "/dev/sdc")
    for change, is_forced in (({"zap": False}, True), ({"force": False}, False)):
        write("PATCH", "osd_removal/2", **change)
        assert there.service.get("osd_removal/2", FSID)["force"] is is_forced
    with pytest.raises(NotFound):
        there.service.get("osd_removal/two", FSID)


def test_the_refusal_for_an_osd_of_another_tool_names_the_steps_that_work(write, monkeypatch):
    monkeypatch.setattr("cthulhu.orchestrator.actions.osds.host_of", lambda *_: None)
    with pytest.raises(Conflict, match=r"`osd out`.*`osd destroy`"):
        write("POST", "osd_removal", osd=0, replace=True)


def test_an_osd_that_is_kept_is_marked_in_again(there, write):
    write("POST", "osd_removal", osd=0, zap=True)
    wait_for(lambda: not there.model.osds[0]["in"] and at_rest(there))
    write("DELETE", "osd_removal/0")
    wait_for(lambda: there.model.osds[0]["in"])
    assert not there.manager.hosts.get("n2").kept_empty


@pytest.fixture
def slow_out(there, monkeypatch):
    """`osd out` has been sent; it may arrive; what the monitors have done."""
    sent, arrives, heard = Event(), Event(), []
    by_monitors = there.model._by_monitors

    def slowly(command, given):
        if command == "osd out":
            sent.set()
            arrives.wait()
        by_monitors(command, given)
        heard.append(command)

    monkeypatch.setattr(there.model, "_by_monitors", slowly)
    return sent, arrives, heard


def test_also_when_it_is_being_marked_out_at_that_moment(there, write, slow_out, monkeypatch):
    sent, arrives, heard = slow_out
    write("POST", "osd_removal", osd=0)
    assert sent.wait(30)
    with monkeypatch.context() as hurried:
        hurried.setattr("cthulhu.orchestrator.actions.osds.STEP_TIMEOUT", 0)
        with pytest.raises(Conflict, match="is in progress"):
            write("DELETE", "osd_removal/0")
    gevent.spawn_later(0.1, arrives.set)
    write("DELETE", "osd_removal/0")
    wait_for(lambda: "osd out" in heard and there.model.osds[0]["in"])


def test_the_rest_of_a_draining_host_stays_though_one_osd_has_gone(there, write):
    write("POST", "host/n2/command/drain")
    assert there.service.get("host/n2")["status"] == "draining"
    osds = there.model.osds
    wait_for(lambda: not (osds[0]["in"] or osds[1]["in"]) and at_rest(there))
    there.orchestrator.pause()
    del osds[0]
    there.send_maps()
    wait_for(lambda: there.service.get("osd_removal/0", FSID)["phase"] == "cleaning")
    write("POST", "host/n2/command/stop_draining")
    assert [row["osd"] for row in there.service.get("osd_removal", FSID)] == [0]
    wait_for(lambda: osds[1]["in"])


def test_a_host_that_its_spec_lists_again_keeps_its_osd(there, write, slow_out):
    def declare(*hosts):
        document = {"fsid": FSID, "hosts": hosts, "mon": {"count": 1}, "mgr": {"count": 1}}
        there.service.write("PUT", "cluster_spec/lab", **accepting(json.dumps(document)))

    sent, arrives, heard = slow_out
    declare("n1", "n2", "n3")
    declare("n1", "n2")
    assert sent.wait(30)
    declare("n1", "n2", "n3")
    arrives.set()
    wait_for(lambda: "osd out" in heard and there.model.osds[2]["in"])
    assert there.service.get("host/n3")["status"] == "ok"


def test_a_step_whose_result_comes_from_the_journal_ends_with_a_new_report(there, write):
    work = there._work
    there._work = lambda *call: {key: value for key, value in work(*call).items() if key != "host"}
    disk = disks(there, "n3")[1]
    write("POST", f"disk/{disk}/command/make_osd")
    wait_for(lambda: 3 in there.model.osds and at_rest(there))
    assert there.service.get(f"disk/{disk}", FSID)["osd"] == 3


def test_a_disk_is_wiped_by_its_identity_and_not_while_its_osd_is_in_the_map(there, write):
    used, empty = disks(there, "n3")
    with pytest.raises(Conflict, match=r"holds osd\.2: remove that OSD first"):
        write("POST", f"disk/{used}/command/zap")
    with pytest.raises(Conflict, match="list its disks again"):
        write("POST", f"disk/{empty}/command/zap", identity="another")
    write("POST", f"disk/{empty}/command/zap")
    wait_for(lambda: there.called[-1] == ("n3", "zap", {"path": "/dev/sdc", "identity": ""}))
