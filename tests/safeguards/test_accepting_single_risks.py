"""A risk that was accepted for one client of an image does not cover the next, at any entry point."""

from __future__ import annotations

import uuid

import pytest
from playwright.sync_api import expect

from calamari_client import Client, Conflict
from tests.fixtures.images import MIB
from tests.fixtures.ui.browser import PATIENCE, violations

from .test_confirmations_send_if_match import Terminal, script
from .test_confirmations_send_if_match import program as program
from .test_confirmations_send_if_match import token as token

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20"), pytest.mark.timeout(600)]

SHRINK = {"size": MIB, "allow_shrink": True}


@pytest.fixture
def name(images):
    name = uuid.uuid4().hex[:8]
    images.shown(images.create(name, "--image-feature=layering"), timeout=30)
    return name


def size_of(images, name):
    return images.rbd("info", f"{images.pool}/{name}", "--format=json")["size"]


def test_the_api_accepts_the_client_that_it_has_named(calamari, images, name, token):
    spec = f"{images.pool}/{name}"
    typo = images.patch("rbd_image", spec, **SHRINK, accept_risks=["inuse"])
    assert (typo.status_code, typo.json()["field"]) == (400, "accept_risks")
    with images.opened(name):
        with pytest.raises(Conflict) as refusal:
            Client(calamari.url, token=token).patch(images.path("rbd_image", spec), SHRINK)
        (risk,) = refusal.value.risks
        assert (refusal.value.code, risk["code"]) == ("in_use", "in_use")
        with images.opened(name):
            again = images.patch("rbd_image", spec, **SHRINK, accept_risks=risk["accept"])
            assert again.status_code == 409
            assert {*again.json()["risks"][0]["accept"]} > {*risk["accept"]}
        images.done(images.patch("rbd_image", spec, **SHRINK, accept_risks=risk["accept"]))
    assert size_of(images, name) == MIB


def test_the_agent_refuses_for_a_client_that_came_while_the_request_waited(calamari, images, name):
    spec = f"{images.pool}/{name}"
    with images.opened(name):
        (risk,) = images.patch("rbd_image", spec, **SHRINK).json()["risks"]
        body = {**SHRINK, "metadata": {str(it): "first" for it in range(8)}}
        reply = images.patch("rbd_image", spec, **body, accept_risks=risk["accept"])
        with images.opened(name):  # while the metadata is being set
            request = calamari.wait_for_request(reply.json()["request_id"], 200)
    assert "is in use by" in request["error_message"]
    assert size_of(images, name) == 16 * MIB


def test_a_prompt_asks_again_for_a_client_that_it_has_not_shown(program, images, name):
    shrink = "rbd", "resize", f"{images.pool}/{name}", "--size=1M", "--allow-shrink"
    with images.opened(name):
        refused = script(*program(*shrink))
        assert "To do it anyway, add --accept-risk in_use\nManual: " in refused.stderr
        assert "/manual/risks.html#in_use" in refused.stderr
        typo = script(*program(*shrink, "--accept-risk=inuse")).stderr
        assert '--accept-risk: There is no risk "inuse"' in typo
        terminal = Terminal(*program(*shrink))
        terminal.until("Accept this risk? [y/N]")
        with images.opened(name):
            assert terminal.finish("y\nn") == 1
            assert terminal.text.count("Risk in_use: ") == 2
            assert terminal.text.count("/manual/risks.html#in_use") == 2
            assert size_of(images, name) == 16 * MIB
        assert Terminal(*program(*shrink, "--ask")).finish("y\ny") == 0
        assert (
            script(
                *program(*shrink[:3], "--size=512K", *shrink[4:], "--accept-risk=in_use")
            ).returncode
            == 0
        )
    assert size_of(images, name) == MIB // 2


def test_a_dialog_shows_a_further_client_before_it_goes_on(ui, images, name):
    spec, button = f"{images.pool}/{name}", "Move to the trash"
    with images.opened(name):
        ui.open(f"images/{spec}")
        ui.button(button).click(timeout=PATIENCE)
        submit = ui.dialog.get_by_role("button", name=button, exact=True)
        ui.dialog.get_by_label(f"Type {name} to confirm").fill(name, timeout=PATIENCE)
        expect(ui.risks).to_have_count(1, timeout=PATIENCE)
        expect(submit).to_be_disabled()
        ui.accept_risks("is in use by")
        expect(submit).to_be_enabled(timeout=PATIENCE)  # a tick is followed by another dry run
        with images.opened(name):
            submit.click()
            expect(ui.dialog.get_by_role("alert")).to_contain_text(
                "had not accepted", timeout=PATIENCE
            )
            expect(ui.risks).not_to_be_checked()
            expect(submit).to_be_disabled()
            assert violations(ui.page) == []
            ui.accept_risks("is in use by")
            ui.confirm(button)
            ui.done(f"move image {spec} to the trash")
