"""Both kinds of login with the web process under gunicorn, in a real browser and beside a hang."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from playwright.sync_api import Browser, Page, expect

from calamari_demo.api_client import ApiClient
from calamari_demo.processes import wait_until
from calamari_demo.server import ADMIN, CalamariServer
from tests.fixtures.ui.browser import PATIENCE, chromium, sign_in, violations
from tests.fixtures.ui.kit import Ui

from .real_provider import RealProvider
from .site import ME
from .slapd import ADMINS, PASSWORD, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.usefixtures("web_in_process")]


@pytest.fixture(scope="module")
def own_browser() -> Iterator[Browser]:
    with chromium() as running:
        yield running


@pytest.fixture
def visitor(own_browser: Browser, sso_web: CalamariServer) -> Iterator[Page]:
    context = own_browser.new_context(
        base_url=sso_web.url, ignore_https_errors=True, reduced_motion="reduce"
    )
    yield context.new_page()
    context.close()


def through_provider(page: Page, subject: str) -> None:
    page.get_by_role("link", name="Continue with ACME").click()
    page.get_by_label("Account").fill(subject)
    page.get_by_role("button", name="Continue").click()


@pytest.mark.smoke
def test_a_user_of_oidc_makes_a_token_and_loses_it_with_the_account(
    visitor: Page, sso_web: CalamariServer, real_provider: RealProvider
) -> None:
    subject, ui = real_provider.person("operators"), Ui(visitor, "")
    visitor.goto("/administration?tab=tokens")
    through_provider(visitor, subject)
    ui.button("Create token").click()
    dialog = visitor.get_by_role("dialog")
    dialog.get_by_label("Name").fill("laptop")
    assert visitor.request.get(ME).json()["role"] == "read/write"
    with visitor.expect_response(lambda reply: reply.status == 201) as made:
        dialog.get_by_role("button", name="Create", exact=True).click()
    token = {"Authorization": f"Token {made.value.json()['token']}"}
    program = ApiClient(sso_web.url)
    assert program.get(ME, token).json()["username"] == subject
    real_provider.change(subject)
    assert wait_until(lambda: program.get(ME, token).status_code == 403, 60, 0.2)
    assert visitor.request.get(ME).status == 403


def test_a_user_without_a_role_is_told_so(visitor: Page, real_provider: RealProvider) -> None:
    visitor.goto("/login")
    through_provider(visitor, real_provider.person("guests"))
    expect(visitor.get_by_role("alert")).to_contain_text("gives you a role", timeout=PATIENCE)
    assert violations(visitor) == []


@pytest.mark.smoke
def test_a_user_of_ldap_sees_where_accounts_come_from(visitor: Page, slapd: Slapd) -> None:
    (name, _), ui = slapd.person(ADMINS), Ui(visitor, "")
    visitor.goto("/administration?tab=users")
    sign_in(visitor, name, PASSWORD)
    expect(ui.row(name)).to_contain_text("superuser", timeout=PATIENCE)
    expect(ui.row(name)).to_contain_text("LDAP")
    expect(ui.row(ADMIN)).to_contain_text("local")
    expect(ui.button(f"Actions for {ADMIN}")).to_be_visible(timeout=PATIENCE)
    expect(ui.button(f"Actions for {name}")).to_have_count(0)
    expect(ui.button("Change my password")).to_have_count(0)


def test_providers_that_hang_hold_up_nobody_else(
    sso_web: CalamariServer, slapd: Slapd, real_provider: RealProvider
) -> None:
    name, _ = slapd.person(ADMINS)
    session = ApiClient(sso_web.url)
    session.login(name, PASSWORD)
    admin, body = sso_web.admin(), {"username": name, "password": PASSWORD}

    def begun() -> int:
        return admin.get(f"audit?user={name}&method=POST").json()["count"]

    with ThreadPoolExecutor(24) as pool:
        with slapd.frozen(), real_provider.frozen():
            waiting = [
                pool.submit(ApiClient(sso_web.url, 120).get, "/sso/login") for _ in range(12)
            ]
            for _ in range(12):
                waiting.append(pool.submit(ApiClient(sso_web.url, 120).post, "auth/login", body))
            assert wait_until(lambda: begun() == 13, 50, 0.2)
            assert sso_web.admin().get(ME).status_code == 200
            assert session.get(ME).status_code == 200
            assert not any(call.done() for call in waiting)
        assert [call.result().status_code for call in waiting] == [302] * 12 + [200] * 12
