"""Signing in and out."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from calamari_demo.server import ADMIN
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, sign_in, violations

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20")]


def test_a_wrong_password_is_reported_and_nothing_is_opened(
    stranger: Page, calamari: Calamari
) -> None:
    stranger.goto("/")
    stranger.wait_for_url("**/login?next=**")
    sign_in(stranger, ADMIN, "not the password")
    expect(stranger.get_by_role("alert")).to_contain_text("wrong", timeout=PATIENCE)
    assert "/login" in stranger.url


def test_a_field_left_empty_is_named_and_gets_the_focus(stranger: Page) -> None:
    stranger.goto("/login")
    stranger.get_by_label("User name").fill("somebody")
    stranger.get_by_role("button", name="Sign in").click()
    expect(stranger.get_by_text("This field is required")).to_have_count(1)
    expect(stranger.get_by_label("Password")).to_be_focused()


def test_signing_in_leads_to_the_page_that_was_asked_for(
    stranger: Page, calamari: Calamari
) -> None:
    asked = f"/cluster/{calamari.fsid}/osds?view=table"
    stranger.goto(asked)
    sign_in(stranger, ADMIN, calamari.server.password())
    stranger.wait_for_url(f"**{asked}", timeout=PATIENCE)
    expect(stranger.get_by_role("heading", name="OSDs", level=1)).to_be_visible(timeout=PATIENCE)


def test_an_address_of_somebody_else_is_never_gone_to(stranger: Page, calamari: Calamari) -> None:
    stranger.goto("/login?next=https%3A%2F%2Fevil.example%2F")
    sign_in(stranger, ADMIN, calamari.server.password())
    stranger.wait_for_url(f"{calamari.url}/cluster/**", timeout=PATIENCE)


def test_signing_out_ends_the_session(stranger: Page, calamari: Calamari) -> None:
    stranger.goto("/login")
    sign_in(stranger, ADMIN, calamari.server.password())
    stranger.wait_for_url("**/cluster/*", timeout=PATIENCE)
    stranger.get_by_role("button", name="Account of admin").click()
    stranger.get_by_role("menuitem", name="Sign out").click()
    stranger.wait_for_url("**/login", timeout=PATIENCE)
    assert stranger.request.get("/api/v2/cluster").status == 403
    stranger.goto("/")
    stranger.wait_for_url("**/login?next=**", timeout=PATIENCE)


def test_the_sign_in_page_speaks_the_language_that_is_chosen_and_the_rest_follows(
    stranger: Page, calamari: Calamari
) -> None:
    stranger.goto("/login")
    stranger.get_by_label("Language").select_option("zh-CN")
    submit = stranger.get_by_role("button", name="登录")
    expect(submit).to_be_visible(timeout=PATIENCE)
    expect(stranger.locator("html")).to_have_attribute("lang", "zh-CN")
    assert violations(stranger) == []
    stranger.get_by_label("用户名").fill(ADMIN)
    stranger.get_by_label("密码").fill(calamari.server.password())
    submit.click()
    expect(stranger.get_by_role("heading", name="概览", level=1)).to_be_visible(timeout=PATIENCE)
