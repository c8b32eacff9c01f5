"""The guide "Get paged", with a mail server and a web server on loopback. Neither has TLS."""

from __future__ import annotations

import re

import pytest

from tests.fixtures.receivers import MailServer, WebServer, listening

from .guide import GUIDES, following
from .sites import connected_cluster

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(1500)]

PAGE = GUIDES / "get-paged.md"


def test_the_guide_leads_to_a_message_and_to_its_resolution(new_path, tmp_path):
    with (
        listening(MailServer()) as mail,
        listening(WebServer()) as watchdog,
        connected_cluster(new_path("paged"), "read_only") as site,
        following("get-paged.md", tmp_path, site.server) as guide,
    ):

        def wait_for_mails(count):
            def subjects():
                return [sent["Subject"] for sent in mail.mails if "noscrub" in sent["Subject"]]

            site.wait_for(lambda: len(subjects()) >= count, 400, 1, "the mail")
            print(subjects())
            return subjects()

        guide.environment["CEPH_CONF"] = str(site.cluster.conf)
        guide.shown_as[f"127.0.0.1 --port {mail.port} --security none"] = "mail.example.com"
        created = "^(name|kind|skip_expected): "

        guide.run("calamari alert target create on-call", "skip_expected: yes", keep=created)
        guide.run("calamari alert target test", "(?i)sent|accepted")
        assert mail.mails[0]["To"] == "on-call@example.com"
        guide.run(
            "calamari alert target create watchdog",
            "kind: heartbeat",
            keep="(?i)^webhook.url|^(name|kind): ",
            answers={": ": watchdog.url},
        )
        guide.run("ceph osd set", "noscrub is set")
        guide.run("calamari problems", "WARNING  prod: noscrub", status=None, within=60)
        wait_for_mails(1)
        guide.run("ceph osd unset", "noscrub is unset")
        _, ended = wait_for_mails(2)
        assert "resolved" in ended.lower()
        guide.run("calamari alert target list", r"(?s)on-call .* \d{4}-.*watchdog .* \d{4}-")
        assert watchdog.posts
        for tip in re.findall(r"^- .*`(calamari [^`]+)`", PAGE.read_text(), re.MULTILINE):
            assert guide.type(tip).status == 0, tip
