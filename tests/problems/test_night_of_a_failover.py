"""A real site is lost: the messages, a failover while the server's disk is full, and the report."""

from __future__ import annotations

import os
import subprocess
import time
from contextlib import ExitStack, contextmanager, suppress

import pytest

from calamari_client.report_text import report_text
from tests.fixtures.mirrored_images import mirrored_images
from tests.fixtures.receivers import MailServer, WebServer, listening
from tests.fixtures.two_sites import POOL, peer, two_sites
from tests.recovery.plans import Plan

from .night import bodies, target

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.timeout(1200),
    pytest.mark.skipif(os.geteuid() != 0, reason="mounting a tmpfs needs root"),
]

URL = "https://calamari.example.com"
LINK = f"{URL}/recovery/vms"
ADVICE = "see in the recovery plan vms whether munich can take over"


@contextmanager
def small_disk(directory):
    """Yield the state directory on a tmpfs. It has Salt's cache too, as with `calamari serve`."""
    state = directory / "server/srv/state"
    cache = directory / "server/salt/master/cache"
    state.mkdir(parents=True)
    cache.parent.mkdir(parents=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", "size=400m,mode=700", "tmpfs", state], check=True)
    try:
        (state / "salt-cache").mkdir()
        cache.symlink_to(state / "salt-cache")
        yield state
    finally:
        subprocess.run(["umount", "--lazy", state], check=True)


def fill(state):
    with suppress(OSError), (state / "filler").open("ab", buffering=0) as file:
        while True:
            file.write(bytes(4096))


def text_for(web, path):
    return "".join(body["text"] for body in bodies(web, path))


def check_messages(server, web, smtp):
    def mails():
        return "".join(mail.get_content() for mail in smtp.mails)

    for text in (lambda: text_for(web, "/problems"), lambda: text_for(web, "/events"), mails):
        server.wait_for(lambda text=text: LINK in text() and ADVICE in text(), 180, 1)
        print(text())
    (row,) = [row for row in server.admin.get("problem").json() if row["recovery_plans"]]
    assert (row["cluster"], row["topic"], row["recovery_plans"]) == ("berlin", "contact", ["vms"])


def check_previews_that_salt_cannot_store(plan, state, web):
    def refusal():
        body = plan.post("preview", kind="failover", to="munich").json()
        risks = [risk for risk in body.get("risks", ()) if risk["code"] == "target_not_ready"]
        return body.get("detail") or "".join(risk["detail"] for risk in risks)

    def is_refused_as_full():
        fill(state)  # Calamari releases its reserve meanwhile
        return "on Calamari's server is full" in refusal()

    plan.server.wait_for(is_refused_as_full, 90, 1)
    print(refusal())
    plan.server.wait_for(lambda: "not even a failover" in text_for(web, "/problems"), 90, 1)
    (state / "filler").unlink()
    jobs = state / "salt-cache/jobs"
    jobs.rename(state / "jobs")
    jobs.touch()
    plan.server.wait_for(lambda: "salt-master has failed" in refusal(), 60, 1)
    jobs.unlink()
    plan.server.wait_for(lambda: not refusal(), 60, 1)


def test_the_messages_lead_to_the_plan_and_the_report_has_the_loss(new_path):
    directory = new_path("night")
    with ExitStack() as stack:
        state = stack.enter_context(small_disk(directory))
        berlin, munich = stack.enter_context(two_sites(directory))
        server = berlin.server
        web = stack.enter_context(listening(WebServer()))
        smtp = stack.enter_context(listening(MailServer()))
        for sends in ("problems", "events"):
            url = f"{web.url}/{sends}"
            stack.enter_context(
                target(server, sends, "webhook", url, sends=sends, calamari_url=URL)
            )
        mail = {"name": "mail", "kind": "email", "host": "127.0.0.1", "port": smtp.port}
        mail |= {"security": "none", "sender": "a@example.com", "recipients": ["b@example.com"]}
        assert server.admin.post("notification_target", mail | {"calamari_url": URL}).json()["id"]
        peer(berlin, munich)
        mirrored_images(berlin, munich, [f"{POOL}/disk"])
        plan = Plan.create(berlin, munich)
        server.wait_for(lambda: plan.check()["age"]["state"] == "ok", 120, 2)
        berlin.lose()
        lost_at = time.time()

        check_messages(server, web, smtp)
        check_previews_that_salt_cannot_store(plan, state, web)
        risks = plan.post("preview", kind="failover").json()["risks"]
        plan.run("failover", accept_risks=[entry for risk in risks for entry in risk["accept"]])
        berlin.come_back()
        print(f"berlin was lost for {time.time() - lost_at:.0f} s, from {lost_at:.0f}")

        def report():
            return server.admin.get("report").json()[0]

        server.wait_for(lambda: all(row["ended_at"] for row in report()["contact_losses"]), 60, 1)
        row = report()
        print(row["contact_losses"], report_text([row]))
        assert len(row["contact_losses"]) == 1
        assert 0 < row["before_connection_seconds"] < row["unobserved_seconds"]
        (failover,) = row["maintenance"]
        assert failover["loss"].endswith("may be lost in 1 image")
