"""A resync deletes this copy, so it needs a primary at the other site. rbd-mirror is real."""

from __future__ import annotations

import signal
from dataclasses import replace

import pytest

from calamari_demo import processes
from tests.fixtures.changes import accepted
from tests.fixtures.freezing import job_of

from .disaster import PATIENCE
from .test_mirroring_of_foreign_clusters import first as first
from .test_mirroring_of_foreign_clusters import restart_daemon as restart_daemon
from .test_mirroring_of_foreign_clusters import sites as sites

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(1500)]


def mirrored(calamari, sites, name):
    east, west = (replace(site, image=name) for site in sites)
    spec = f"{east.pool}/{name}"
    east.rbd("import", "-", spec, stdin="east")
    east.ctl("mirror", "enable", spec, "--every=2h")
    calamari.wait_for(west.copy_time, PATIENCE, 2)
    return east, west, spec


def resync(site, **body):
    return site.stack.admin.post(site.path("/command/resync"), body)


def risks_of_resync(site):
    change = {"method": "POST", "path": site.path("/command/resync")}
    problem = site.stack.admin.post("preview/commands", {"changes": [change]}).json()
    return [risk["code"] for risk in problem.get("risks", ())]


def assert_nothing_is_deleted(site, spec):
    """Either the call is refused, or its request fails on rbd-mirror's next report."""
    reply = resync(site)
    if reply.status_code == 202:
        request = site.stack.wait_for_request(reply.json()["request_id"], 200)
        assert request["error_message"].startswith("Nothing was deleted")
    else:
        assert reply.json()["risks"]
    assert "resync" not in site.rbd("image-meta", "list", spec)
    assert site.rbd("export", spec, "-") == "east"


def test_after_a_split_brain_the_copy_is_fetched_again(calamari, sites):
    _, west, spec = mirrored(calamari, sites, "split")
    west.ctl("mirror", "promote", spec, "--accept-risk=writes_lost", "--accept-risk=two_primaries")
    west.rbd("bench", "--io-type=write", "--io-size=4", "--io-total=4", spec)
    west.ctl("mirror", "demote", spec)
    calamari.wait_for(lambda: "split-brain" in west.rbd("mirror", "image", "status", spec), 200, 3)
    assert west.rbd("export", spec, "-") != "east"
    assert risks_of_resync(west) == ["discards_newest"]
    reply = resync(west, accept_risks=["discards_newest"])
    assert not calamari.wait_for_request(reply.json()["request_id"], PATIENCE)["error"]
    assert west.rbd("export", spec, "-") == "east"


def complete_after_a_kill(calamari, reply):
    request = accepted(reply)
    pid = job_of(calamari, request, 120)
    assert pid, "The job ended before it could be killed"
    processes.send(pid, signal.SIGKILL)
    row = calamari.wait_for_request(request, PATIENCE)
    assert not row["error"], row


def test_a_promotion_and_a_resync_survive_the_loss_of_their_jobs(calamari, sites):
    _, west, spec = mirrored(calamari, sites, "killed")
    before = set(west.rbd("ls", west.pool).split())
    risks = {"accept_risks": ["writes_lost", "two_primaries"]}
    complete_after_a_kill(calamari, calamari.admin.post(west.path("/command/promote"), risks))
    west.rbd("bench", "--io-type=write", "--io-size=4", "--io-total=4", spec)
    written = west.rbd("export", spec, "-")
    west.ctl("mirror", "demote", spec)
    calamari.wait_for(lambda: "split-brain" in west.rbd("mirror", "image", "status", spec), 200, 3)
    complete_after_a_kill(calamari, resync(west, accept_risks=["discards_newest"]))
    assert west.rbd("export", spec, "-") == "east"
    (kept,) = set(west.rbd("ls", west.pool).split()) - before
    assert west.rbd("export", f"{west.pool}/{kept}", "-") == written != "east"


@pytest.mark.refuses("rbd_image resync")
def test_it_is_refused_while_both_copies_are_demoted(calamari, sites):
    east, west, spec = mirrored(calamari, sites, "demoted")
    east.rbd("mirror", "image", "demote", spec)
    assert_nothing_is_deleted(west, spec)
    calamari.wait_for(lambda: risks_of_resync(west) == ["no_primary"], 120, 3)
    refusal = resync(west, accept_risks=["cannot_check"]).json()
    assert f"deletes {spec} in cluster ceph ({west.fsid})" in refusal["detail"]
    reply = resync(west, accept_risks=refusal["risks"][0]["accept"])
    assert not calamari.wait_for_request(reply.json()["request_id"], 60)["error"]


def test_it_is_refused_when_the_other_cluster_is_lost(calamari, sites, first):
    _, west, spec = mirrored(calamari, sites, "alone")
    first.stop(signal.SIGKILL)
    assert_nothing_is_deleted(west, spec)
    assert risks_of_resync(west) == ["cannot_check"]
