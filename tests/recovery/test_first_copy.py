"""A plan is set up between two small real clusters, and an image gets its copy."""

from __future__ import annotations

import pytest

from tests.fixtures.mirrored_images import client_of
from tests.fixtures.two_sites import POOL, two_sites

from .plans import Plan

pytestmark = [pytest.mark.slow, pytest.mark.smoke, pytest.mark.timeout(400)]

SPECS = [f"{POOL}/disk"]


def test_an_image_is_copied_after_the_set_up(new_path):
    with two_sites(new_path("sites"), "memstore") as (berlin, munich):
        with client_of(berlin) as client:
            client("create", SPECS, 1 << 20)
            client("write", SPECS, 5)
        plan = Plan.create(berlin, munich)
        row = plan.run("set_up")
        assert [image["stage"] for image in row["images"]] == ["done"], row
        munich.start_mirror()
        with client_of(munich) as client:
            plan.server.wait_for(lambda: client.attempt("records", SPECS) == {SPECS[0]: [5]}, 180)

        def checked():
            """A cluster that answers late, as on a busy machine, makes its checks unknown."""
            found = plan.check()
            return found["schedules"]["state"] != "unknown" and found

        verdicts = plan.server.wait_for(checked, 90, 2)
        assert verdicts["not_mirrored"]["state"] == verdicts["schedules"]["state"] == "ok"
        assert "No rbd-mirror of berlin" in verdicts["daemons"]["reason"]
