"""One paste of Rook's export connects a real cluster, and its other keys are kept nowhere."""

from __future__ import annotations

import re

import pytest
from playwright.sync_api import expect

from calamari_demo import processes
from calamari_demo.server import ADMIN
from tests.fixtures.pasting import paste
from tests.fixtures.ui.browser import PATIENCE, osds_tile, sign_in

from .rook_exports import OTHER_SECRETS, USER, as_json, as_shell

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

HEALTH_CHECKER_CAPS = {
    "mon": "allow r, allow command quorum_status, allow command version",
    "mgr": "allow command config",
    "osd": "profile rbd-read-only, allow rwx pool=default.rgw.meta, allow r pool=.rgw.root, "
    "allow rw pool=default.rgw.control, allow rx pool=default.rgw.log, "
    "allow x pool=default.rgw.buckets.index",
    "mds": "allow *",
}


@pytest.fixture
def exported(bare, ceph):
    """Create Rook's user, and yield the values of its export, which names one monitor's v1 port."""
    caps = [word for pair in HEALTH_CHECKER_CAPS.items() for word in pair]
    (user,) = ceph.command("auth get-or-create", entity=USER, caps=caps)
    yield {
        "monitor": f"127.0.0.1:{ceph.spec.mon_ports()[1]}",
        "fsid": ceph.fsid,
        "key": user["key"],
    }
    bare.admin.delete(f"connection/{ceph.fsid}")
    ceph.command("auth del", entity=USER)


def missing_caps(connection):
    return [problem for problem in connection["problems"] if problem["code"] == "missing_cap"]


def test_the_health_checker_is_read_only_and_the_fix_adds_its_missing_cap(bare, ceph, exported):
    reply = bare.admin.post("connection", {"mon_host": as_shell(**exported)})
    assert reply.status_code == 201, reply.text
    connection = reply.json()
    assert (connection["user"], connection["profile"]) == (USER, "read_only")
    assert connection["monitors"].count("v2:") == 3
    assert "Rook has this key too" in connection["more_caps"]["manage"]
    (problem,) = missing_caps(connection)
    assert "mgr 'allow r'" in problem["message"]
    path = f"connection/{ceph.fsid}"
    bare.wait_for(lambda: bare.admin.get(path).json()["state"] == "connected", 90)
    bare.wait_for(lambda: bare.admin.get(f"cluster/{ceph.fsid}/pg").status_code == 200, 90)
    safety_check = f"cluster/{ceph.fsid}/osd/0/ok_to_stop"
    assert bare.admin.get(safety_check).status_code == 403

    paste(ceph, problem["fix"])
    (user,) = ceph.command("auth get", entity=USER)
    assert user["key"] == exported["key"]
    assert user["caps"] == HEALTH_CHECKER_CAPS | {"mgr": "allow command config, allow r"}
    bare.wait_for(lambda: not missing_caps(bare.admin.get(path).json()), 60)
    bare.wait_for(lambda: bare.admin.get(safety_check).status_code == 200, 90)


def test_the_other_keys_are_in_no_reply_and_no_file(bare, ceph, exported):
    shown = bare.server.ctl("connection", "create", "--mon-host", as_json(**exported)).stdout
    for field in ("mon_host", "ceph_conf", "key", "keyring"):
        reply = bare.admin.patch(f"connection/{ceph.fsid}", {field: as_shell(**exported)})
        assert reply.status_code == 200, reply.text
        shown += reply.text
    shown += bare.admin.get("audit").text
    assert not [secret for secret in (*OTHER_SECRETS, exported["key"]) if secret in shown]
    search = ["grep", "-rlsF", "\n".join(OTHER_SECRETS), bare.server.directory, bare.salt.directory]
    assert processes.run(search, check=False).stdout == ""


def test_one_paste_in_the_browser_leads_to_the_overview(browser, bare, exported):
    with browser.new_context(
        base_url=bare.url, viewport={"width": 1280, "height": 1000}
    ) as context:
        context.set_default_timeout(PATIENCE)
        page = context.new_page()
        page.goto("/")
        sign_in(page, ADMIN, bare.server.password())
        page.get_by_label(re.compile(r"^Key( \*)?$")).fill(as_shell(**exported))
        page.get_by_role("button", name="Connect", exact=True).click()
        expect(page.get_by_role("main")).to_contain_text(f"{USER} lacks the cap", timeout=PATIENCE)
        assert not [secret for secret in OTHER_SECRETS if secret in page.content()]
        page.get_by_text("Open the overview").click(timeout=90_000)
        expect(osds_tile(page)).to_contain_text("3 up", timeout=90_000)
