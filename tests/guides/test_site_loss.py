"""The guides "Prepare for the loss of a site" and "A site is lost", on the same two clusters.

There is no systemd here, so rbd-mirror is started as its unit would start it. Clients of librbd
stand in for the virtual machines, and killing all of berlin's daemons for the loss of its site.
"""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.fixtures.mirrored_images import client_of, once
from tests.fixtures.two_sites import POOL, two_sites
from tests.fixtures.ui.browser import admin_session, chromium
from tests.recovery.plans import Plan
from tests.recovery.test_set_up import run_printed, start_as_printed
from tests.web_ui.screenshots import IMAGES, wait_for_all_in_sight

from .guide import WRITE, following

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(3000)]

SPECS = [f"{POOL}/db", f"{POOL}/web"]
USER = "client.libvirt"
YES = {"[y/N] ": "y"}
ALL_IN_BERLIN = r"^vms/db +berlin .* ok\nvms/web +berlin .* ok$"
MOVED = "It has moved 2 of 2 images"
SECONDS_TO_STOP_CLIENTS = 10


def test_the_guides_lead_to_munich_and_back(new_path, tmp_path):
    with two_sites(new_path("sites")) as (berlin, munich):
        plan = Plan(berlin, munich)
        for site in (berlin, munich):
            site.rbd("pool", "init", POOL)
        for spec in SPECS:
            berlin.rbd("import", "--no-progress", "-", spec, stdin=os.urandom(16 << 20))
        berlin.ceph.ceph("auth", "add", USER, "mon", "profile rbd", "osd", "profile rbd pool=vms")

        with following("prepare-for-site-loss.md", tmp_path, plan.server.server) as guide:
            set_up(guide, plan)
            client_options = prepare_client(munich, tmp_path)
            verify(guide)
        copied = checksums(berlin)
        assert checksums(munich) == copied

        with following("site-is-lost.md", tmp_path, plan.server.server) as guide:
            lost = lose_with_a_last_write(berlin)
            fail_over(guide, plan)
            assert [checksum_by_client(client_options, spec) for spec in SPECS] == copied != lost

            written_in_munich, kept = fail_back(guide, plan)
            assert checksums(berlin) == written_in_munich != copied
            assert checksums(berlin, kept) == lost
            for spec in kept:
                berlin.rbd("snap", "purge", spec)
                berlin.rbd("rm", spec)
            guide.run("calamari recovery images", ALL_IN_BERLIN, within=300)
            assert set(once(berlin, "is_primary", SPECS).values()) == {True}
            assert set(once(munich, "is_primary", SPECS).values()) == {False}

            # The weekly drill has compared only the images that the failback has replaced
            assert plan.check()["drill"]["state"] == "warning"
            plan.run("drill")
            assert plan.check()["drill"]["state"] == "ok"


def checksums(site, specs=SPECS):
    return [site.checksum(spec) for spec in specs]


def checksum_by_client(options, spec):
    argv = ["rbd", *options, "export", "--no-progress", spec, "-"]
    exported = subprocess.run(argv, check=True, capture_output=True, timeout=300).stdout
    return hashlib.sha256(exported).hexdigest()


def commands_below(check, output):
    lines = re.search(rf"^  \w+ +{check} .*\n((?:      .*\n?)+)", output, re.MULTILINE)[1]
    return [line.strip() for line in lines.splitlines()]


def set_up(guide, plan):
    guide.run("calamari recovery create", "The plan vms is created")
    checks = guide.run(
        "calamari recovery set-up",
        r"(?s)daemons .*ceph-rbd-mirror@.*cephx_users .*ceph auth add client\.libvirt",
        keep=r"^Checks|^  \w+ +(daemons|cephx_users) .*\n(      .*\n){1,2}",
        timeout=900,
    )
    for site in (plan.berlin, plan.munich):
        start_as_printed(site, commands_below("daemons", checks))
    run_printed(plan, commands_below("cephx_users", checks))


def prepare_client(site, directory):
    """Return the options with which `rbd` runs as that client."""
    conf, keyring = directory / "ceph.conf", directory / "ceph.keyring"
    conf.write_text(site.ceph.ceph("config", "generate-minimal-conf") + "\n")
    keyring.write_text(site.ceph.ceph("auth", "get", USER) + "\n")
    return [f"--conf={conf}", f"--keyring={keyring}", f"--name={USER}"]


def verify(guide):
    guide.run("calamari recovery images", ALL_IN_BERLIN, within=600)
    equal = r"2 of 2 images equal\. Drills have compared 100 %"
    guide.run("calamari recovery drill", equal, keep=f"^Drill of|{equal}", timeout=900)
    guide.run("calamari recovery update", "The plan vms is changed")
    ready = r"^vms: ok\n  takeover: +ok: munich can take over"
    guide.run("calamari recovery check", ready, keep=ready, within=300)


def lose_with_a_last_write(site):
    """Return the checksums with that write, which no copy has."""
    site.ceph.kill_daemon("mgr.x")  # so that no scheduled snapshot is taken
    once(site, "write", SPECS, 1)
    written = checksums(site)
    site.lose()
    return written


def take_picture_of(plan):
    """`take_picture` waits for a live page, but the page's header may show the lost cluster."""
    server = plan.server.server
    with chromium() as browser:
        page = browser.new_page(
            base_url=server.url,
            storage_state=admin_session(browser, server),
            viewport={"width": 1280, "height": 420},
        )
        page.goto("/recovery/vms")
        page.get_by_role("button", name="Fail over to munich").wait_for(timeout=120_000)
        wait_for_all_in_sight(page)
        page.screenshot(path=IMAGES / "site-is-lost.png")


def fail_over(guide, plan):
    guide.run(
        "calamari recovery show",
        r"contact lost: +berlin.*\n  takeover: +ok: munich can take over.* all writes before",
        keep="^  (contact lost|takeover|next step):",
        within=300,
    )
    if WRITE:
        take_picture_of(plan)
    guide.run(
        "calamari recovery failover",
        rf"(?s)vms/db .* may be lost.*Risk writes_lost.*{MOVED}",
        keep=rf"^(Plan:|IMAGE|vms/|Risk|Accept)|{MOVED}",
        answers=YES,
        timeout=600,
    )
    start = "next step: +Start the clients in munich"
    guide.run("calamari recovery show", start, keep=start, within=120)
    assert guide.type("calamari recovery images vms").screen.count(" berlin,munich ") == len(SPECS)


def fail_back(guide, plan):
    """Return the images' last checksums in munich, and the images that berlin has kept."""

    def is_asked():
        return "Stop the clients" in plan.get()["operation"]["status"]

    def stop_clients_when_asked():
        plan.server.wait_for(is_asked, 900, 1)
        clients("write_open", SPECS, 3)
        time.sleep(SECONDS_TO_STOP_CLIENTS)
        written = checksums(plan.munich)
        clients("close", SPECS)
        return written

    with client_of(plan.munich) as clients, ThreadPoolExecutor(1) as threads:
        clients("keep_open", SPECS)
        clients("write_open", SPECS, 2)
        plan.berlin.come_back()
        plan.berlin.start_mirror()
        is_back = "next step: +berlin is back with outdated images"
        guide.run("calamari recovery show", is_back, keep=is_back, within=300)
        stopping = threads.submit(stop_clients_when_asked)
        printed = guide.run(
            "calamari recovery failback",
            rf"(?s)Stop the clients.*{MOVED}.*KEPT AS",
            keep=rf"^(Plan:|No risk|Risk|Go on|Accept)|Stop the clients|{MOVED}(\n.*)*",
            answers=YES,
            timeout=900,
        )
        return stopping.result(), re.findall(r"vms/discarded-\S+", printed)
