"""The step for a noisy image, on real daemons: the limit relieves the other client, and is seen to."""

from __future__ import annotations

import random

import pytest

from .faults.hard import noisy_image
from .recording import open_incident

pytestmark = [
    pytest.mark.slow,
    pytest.mark.rotating("ceph20"),
    pytest.mark.alone,
    pytest.mark.timeout(1200),
]


def test_the_limit_helps(lab, server):
    def row():
        return open_incident(server) or {"suspects": [], "steps": []}

    def longest_wait():
        lines = (lab.directory / "client.log").read_text().splitlines()
        return max(float(it.split()[2]) for it in lines[-3:])

    with noisy_image(lab, random.Random(0)):
        (step,) = server.wait_for(
            lambda: [it["step"] for it in row()["suspects"] if it["step"]], 180, 2
        )
        before = longest_wait()
        assert step["summary"].startswith("Limit vms/noisy to")
        assert server.admin.patch(step["path"], step["body"]).status_code == 202
        (taken,) = server.wait_for(
            lambda: [it for it in row()["steps"] if it["outcome"] != "watching"], 300, 2
        )
        print(step["summary"], before, longest_wait())
        assert taken["outcome"] in ("helped", "helped_partly")
        assert longest_wait() < before / 2
