"""The set-up of a plan takes two clusters from unpeered pools to copied images, with keys alone."""

from __future__ import annotations

import getpass
import os
import re
import subprocess
from pathlib import Path

import pytest

from calamari_agent import cap_fixes
from calamari_agent.protocol import caps
from calamari_agent.protocol.cephx import words_of
from calamari_agent.protocol.rbd import DELETE_DELAY
from calamari_demo import processes
from tests.fixtures.mirrored_images import client_of, once
from tests.fixtures.secret_search import SecretSearch
from tests.fixtures.two_sites import POOL, two_sites

from .plans import Plan
from .tokens import add_token

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1500)]

NAMESPACES = [POOL, f"{POOL}/tenant"]
SPECS = [f"{POOL}/disk", f"{POOL}/tenant/disk"]
KEY = "client.conn-storage"
PREREQUISITES = "pools", "peering", "daemons", "schedules", "space", "cephx_users"
UNIT = Path("/lib/systemd/system/ceph-rbd-mirror@.service")


@pytest.fixture(scope="module")
def sites(new_path):
    with two_sites(new_path("sites"), "memstore") as both:
        yield both


@pytest.fixture(scope="module")
def plan(sites):
    berlin, munich = sites
    berlin.rbd("namespace", "create", f"{POOL}/tenant")
    with client_of(berlin) as client:
        client("create", [*SPECS, f"{POOL}/twice", f"{POOL}/scratch"], 1 << 20)
        client("write", SPECS, 0)
    once(munich, "create", [f"{POOL}/twice"], 1 << 20)
    berlin.rbd("snap", "create", f"{POOL}/scratch@base")
    berlin.rbd("clone", "--rbd-default-clone-format=2", f"{POOL}/scratch@base", f"{POOL}/clone")
    excluded = [f"{POOL}/scratch"]
    return Plan.create(*sites, namespaces=NAMESPACES, excluded=excluded, target_age=600)


def check(plan, name):
    return next(row for row in plan.post("check").json()["checks"] if row["name"] == name)


def wait_for_check(plan, name, state, words=""):
    def reached():
        row = check(plan, name)
        print(name, row["verdict"])
        return row["verdict"]["state"] == state and words in row["verdict"]["reason"] and row

    return plan.server.wait_for(reached, 300, 3, why=f"{name} is {state}")


def shell(site, line):
    """Run a printed command line as the administrator of a cluster."""
    environment = os.environ | {"CEPH_CONF": str(site.ceph.conf)}
    done = subprocess.run(["sh", "-ec", line], env=environment, capture_output=True, text=True)
    assert done.returncode == 0, (line, done.stderr)
    return done.stdout


def run_printed(plan, commands):
    assert commands
    for line in commands:
        shell({"berlin": plan.berlin, "munich": plan.munich}[line.rpartition("# in ")[2]], line)


def start_as_printed(site, commands):
    """There is no systemd here, so the test runs what Debian's unit would, with another /etc/ceph."""
    create, enable = (line for line in commands if f"# in {site.name}," in line)
    directory = site.ceph.directory
    owner = f"-o {getpass.getuser()} -g {os.getgid()}"
    shell(site, create.replace("/etc/ceph", str(directory)).replace("-o ceph -g ceph", owner))
    instance = re.match(r"systemctl enable --now ceph-rbd-mirror@(\S+)", enable)[1]
    assert "--id %i" in UNIT.read_text()
    keyring = directory / f"ceph.client.{instance}.keyring"
    argv = ["rbd-mirror", "-d", "--id", instance, "-c", str(site.ceph.conf), "-k", str(keyring)]
    log = directory / "log/rbd-mirror.out"
    processes.spawn(directory, "rbd-mirror", [*argv, "--admin-socket="], log=log)


def peers(site, pool=POOL):
    return site.rbd_json("mirror", "pool", "info", pool).get("peers", [])


def wait_for_content(plan, specs):
    wanted = once(plan.berlin, "checksum", specs)
    with client_of(plan.munich) as client:
        plan.server.wait_for(lambda: client.attempt("checksum", specs) == wanted, 240, 2)


def new_pool(sites, name):
    for site in sites:
        site.ceph.ceph("osd", "pool", "create", name, "1")
        site.rbd("pool", "init", name)
    for site in sites:
        site.server.wait_for(
            lambda site=site: name in site.server.admin.get(site.path("pool")).text
        )


def test_the_command_that_extends_a_key_to_storage_includes_the_caps_to_peer(sites):
    berlin, _ = sites
    for present in (caps.MANAGE, {"mgr": "allow r"}):
        berlin.ceph.command("auth add", entity="client.small", caps=words_of(present))
        shell(berlin, cap_fixes.grant("client.small", None, caps.STORAGE))
        granted = berlin.ceph.command("auth get", entity="client.small")[0]["caps"]
        assert granted["mon"].endswith(caps.STORAGE["mon"])
        berlin.ceph.command("auth del", entity="client.small")


def test_a_key_from_before_recovery_plans_gets_the_command_that_adds_its_caps(plan):
    munich = plan.munich
    munich.ceph.command("auth caps", entity=KEY, caps=words_of(caps.STORAGE_WITHOUT_PEERING))
    connection = plan.server.admin.post(f"connection/{munich.fsid}/check")
    assert connection.json()["profile"] == "storage", connection
    for name in ("pools", "peering", "daemons", "schedules"):
        wait_for_check(plan, name, "warning")

    status = plan.run("set_up")["status"]
    assert "lacks the monitor caps to peer pools" in status
    assert peers(plan.berlin) == peers(munich) == []
    shell(munich, re.search(r"\(fix: (ceph auth caps .*)\)", status)[1])
    assert munich.ceph.command("auth get", entity=KEY)[0]["caps"] == caps.STORAGE


def test_the_images_get_copies_although_cthulhu_is_killed_at_each_step(plan):
    server, killed_in = plan.server, set()
    started = plan.start("set_up")

    def has_ended():
        running = server.admin.get("request?state=submitted").json()["results"]
        if steps := {request["headline"].split()[0] for request in running} - killed_in:
            killed_in.update(steps)
            server.restart("cthulhu", 9)
        row = plan.operation(started["id"])
        assert row["state"] != "halted", row["status"]
        return row["ended_at"] and row

    row = server.wait_for(has_ended, 800, 0.3)
    assert killed_in >= {"Peering", "Enabling"}, row
    turns = {image["id"]: image for image in row["images"]}
    assert {spec: turn["stage"] for spec, turn in turns.items()} == {
        **dict.fromkeys(SPECS, "done"),
        **dict.fromkeys([f"{POOL}/clone", f"{POOL}/twice"], "skipped"),
    }
    assert "flatten" in turns[f"{POOL}/clone"]["status"]
    assert "Both clusters" in turns[f"{POOL}/twice"]["status"]
    assert "Start rbd-mirror in berlin" in row["status"]
    assert plan.berlin.rbd("image-meta", "get", SPECS[0], "calamari.mirror_interval") == b"180\n"

    commands = wait_for_check(plan, "daemons", "warning")["commands"]
    for site in (plan.berlin, plan.munich):
        assert [peer["direction"] for peer in peers(site)] == ["rx-tx"]
        # `rbd mirror snapshot schedule ls --recursive` leaves the default namespace out
        for namespace in ("", "tenant"):
            place = "--pool", POOL, "--namespace", namespace
            assert site.rbd("mirror", "snapshot", "schedule", "ls", *place).strip() == b"every 3m"
        start_as_printed(site, commands)
    wait_for_content(plan, SPECS)
    for name in PREREQUISITES:
        wait_for_check(plan, name, "ok")


def test_the_bootstrap_tokens_are_stored_nowhere_on_the_server(plan):
    search = SecretSearch(plan.server.server.directory, plan.server.salt.directory)
    for site in (plan.berlin, plan.munich):
        add_token(search, site.ceph.command("auth get", entity="client.rbd-mirror-peer")[0]["key"])
    assert search.found() == set()


def test_a_later_image_is_mirrored_unasked_and_a_second_set_up_changes_nothing(plan):
    spec = f"{POOL}/tenant/later"
    automatic = lambda: [row for row in plan.get("/operations") if row["user"] == "calamari"]  # noqa: E731
    assert [row for row in automatic() if not row["images"]] == []
    once(plan.berlin, "create", [spec], 1 << 20)
    wait_for_content(plan, [spec])
    assert [spec] in [[image["id"] for image in row["images"]] for row in automatic()]

    requests = plan.server.admin.get("request").json()["count"]
    assert (
        plan.run("set_up")["status"]
        == "Mirroring was enabled for 0 images, and 2 could not be mirrored"
    )
    assert plan.server.admin.get("request").json()["count"] == requests


def test_the_printed_commands_add_the_missing_users_and_a_faster_schedule(plan):
    berlin, munich = plan.berlin, plan.munich
    for site, name, osd_cap in (
        (berlin, "client.nova", f"profile rbd pool={POOL}"),
        (berlin, "client.tenant", f"profile rbd pool={POOL} namespace=tenant"),
        (munich, "client.tenant", "profile rbd pool=other"),
        (berlin, "client.elsewhere", "profile rbd pool=other"),
    ):
        site.ceph.command("auth add", entity=name, caps=["mon", "profile rbd", "osd", osd_cap])
    row = wait_for_check(plan, "cephx_users", "warning", "client.nova, client.tenant could not")
    run_printed(plan, row["commands"])
    osd_cap = munich.ceph.command("auth get", entity="client.tenant")[0]["caps"]["osd"]
    assert osd_cap == f"profile rbd pool=other, profile rbd pool={POOL} namespace=tenant"

    assert plan.server.admin.patch("recovery_plan/vms", {"target_age": 180}).status_code == 200
    run_printed(plan, wait_for_check(plan, "schedules", "warning", "cannot meet")["commands"])
    berlin.rbd("mirror", "snapshot", "schedule", "add", f"--pool={POOL}", "--image=disk", "1h")
    run_printed(plan, wait_for_check(plan, "schedules", "warning", SPECS[0])["commands"])
    wait_for_check(plan, "schedules", "ok")
    wait_for_check(plan, "cephx_users", "ok")


def test_an_image_that_does_not_fit_into_the_standby_pool_is_reported(plan):
    plan.berlin.rbd("feature", "disable", f"{POOL}/twice", "object-map")
    plan.berlin.rbd("resize", "--size=1G", f"{POOL}/twice")
    plan.munich.ceph.ceph("osd", "pool", "set-quota", POOL, "max_bytes", "100M")
    wait_for_check(plan, "space", "warning", "up to 1 GiB have yet to be copied")
    plan.munich.ceph.ceph("osd", "pool", "set-quota", POOL, "max_bytes", "0")


def test_a_missing_pool_and_one_with_another_peer_are_left_alone(sites):
    berlin, munich = sites
    new_pool(sites, "taken")
    new_pool([berlin], "lonely")
    munich.rbd("mirror", "pool", "enable", "taken", "image")
    munich.rbd("mirror", "pool", "peer", "add", "taken", "client.mirror@paris")
    before = peers(munich, "taken")
    plan = Plan.create(*sites, name="refused", namespaces=["taken", "lonely"])
    status = plan.run("set_up")["status"]
    assert "munich has no pool lonely: create it there with `ceph osd pool create lonely" in status
    assert "peered with the site paris" in status
    assert peers(munich, "taken") == before
    for pool in ("taken", "lonely"):
        assert berlin.rbd_json("mirror", "pool", "info", pool)["mode"] == "disabled"
    assert check(plan, "peering")["verdict"]["state"] == "error"
    run_printed(plan, wait_for_check(plan, "pools", "error")["commands"])
    wait_for_check(plan, "pools", "ok")
    plan.delete()


def test_one_way_mirroring_gets_its_second_direction(sites):
    berlin, munich = sites
    new_pool(sites, "oneway")
    for site in sites:
        site.rbd("mirror", "pool", "enable", "oneway", "image")
    bootstrap = "mirror", "pool", "peer", "bootstrap"
    token = berlin.rbd(*bootstrap, "create", "oneway")
    munich.rbd(*bootstrap, "import", "--direction=rx-only", "oneway", "-", stdin=token)
    berlin.server.wait_for(lambda: peers(berlin, "oneway"), 120, 2)
    assert peers(berlin, "oneway")[0]["direction"] == "tx-only"
    once(munich, "create", ["oneway/back"], 1 << 20)
    once(munich, "write", ["oneway/back"], 7)

    plan = Plan.create(*sites, name="oneway", namespaces=["oneway"])
    assert "not peered from munich to berlin" in check(plan, "peering")["verdict"]["reason"]
    assert plan.run("set_up")["status"] == "Mirroring was enabled for 1 image"
    wait_for_content(Plan(munich, berlin), ["oneway/back"])
    wait_for_check(plan, "peering", "ok")
    plan.delete()


def test_an_image_for_which_the_other_cluster_has_no_room_is_skipped(sites):
    berlin, munich = sites
    new_pool(sites, "tight")
    munich.ceph.ceph("osd", "pool", "set-quota", "tight", "max_bytes", str(6 << 20))
    for name, size in (("large", 12 << 20), ("small", 1 << 20)):
        berlin.rbd("import", "-", f"tight/{name}", stdin=os.urandom(size))
    plan = Plan.create(*sites, name="tight", namespaces=["tight"])
    wait_for_check(plan, "space", "warning", "have yet to be copied")
    large, small = plan.run("set_up")["images"]
    assert (large["stage"], small["stage"]) == ("skipped", "done")
    assert "the pool tight of munich has room for" in large["status"]
    plan.delete()


def test_the_checkup_finds_a_mirrored_clone_and_copies_that_are_deleted_at_once(plan):
    berlin, munich = plan.berlin, plan.munich
    admin = plan.server.admin

    def findings(site, name):
        return admin.rows(site.path(f"finding?check={name}"))

    berlin.rbd("mirror", "image", "enable", f"{POOL}/scratch", "snapshot")
    berlin.rbd("mirror", "image", "enable", f"{POOL}/clone", "snapshot")
    (clone,) = plan.server.wait_for(lambda: findings(berlin, "mirrored_clone"), 150, 2)
    assert clone["id"] == f"mirrored_clone:{POOL}/clone"
    berlin.rbd("flatten", f"{POOL}/clone")
    plan.server.wait_for(lambda: "is damaged" in str(findings(berlin, "mirrored_clone")), 150, 2)
    berlin.rbd("mirror", "image", "disable", f"{POOL}/clone")
    plan.server.wait_for(lambda: not findings(berlin, "mirrored_clone"), 150, 2)

    assert munich.rbd("config", "pool", "get", POOL, DELETE_DELAY).strip() == b"86400"
    munich.rbd("config", "pool", "remove", POOL, DELETE_DELAY)
    (delay,) = plan.server.wait_for(lambda: findings(munich, "copies_deleted_at_once"), 150, 2)
    fix = delay["fix"]
    assert admin.request(fix["method"], munich.path(fix["path"]), fix["body"]).status_code == 202
    plan.server.wait_for(lambda: not findings(munich, "copies_deleted_at_once"), 150, 2)


def test_no_check_vouches_for_a_cluster_that_is_lost(plan):
    plan.munich.lose()
    plan.server.wait_for(lambda: plan.get()["lost_cluster"] == plan.munich.fsid, 120, 1)
    verdicts = plan.check()
    assert {verdicts[name]["state"] for name in ("contact", "peering")} == {"unknown"}, verdicts
    reasons = [
        verdicts[name]["reason"] for name in PREREQUISITES if verdicts[name]["state"] == "ok"
    ]
    assert reasons
    assert all("in berlin" in reason for reason in reasons), reasons
