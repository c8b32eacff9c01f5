"""Behind nginx on another port, and below a path, the UI, single sign-on and the client work."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

import pytest
import urllib3
from playwright.sync_api import Browser, Response, expect

from calamari_client import Client
from calamari_ctl.config_file import with_values
from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient
from calamari_demo.server import ADMIN, CalamariServer
from tests.fixtures.ceph import NewPath
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, chip, sign_in
from tests.fixtures.ui.kit import DONE, Ui
from tests.sso.real_provider import RealProvider

from .nginx import Nginx

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]

FEW_HEADERS = {"Host $http_host": "Host $host", "proxy_set_header X-Forwarded-Proto $scheme;": ""}
LAYOUTS: dict[str, tuple[str, dict[str, str]]] = {
    "port": ("", {}),
    "path": ("/calamari", {"location /": "location /calamari/", "= /api": "= /calamari/api"}),
    "path removed, few headers": (
        "/tools/ceph",
        FEW_HEADERS
        | {
            "/ {\n        proxy_pass http://calamari;": "/tools/ceph/ { proxy_pass http://calamari/;"
        },
    ),
}


@dataclass
class Front:
    url: str
    prefix: str
    nginx: Nginx
    provider: RealProvider
    web: CalamariServer
    token: str


@pytest.fixture(scope="module", params=LAYOUTS)
def front(request: pytest.FixtureRequest, calamari: Calamari, new_path: NewPath) -> Iterator[Front]:
    """A second web process on the database and the cthulhu of `calamari`."""
    prefix, changes = LAYOUTS[request.param]
    with ExitStack() as undo:
        band = ports.claim_band(8)
        undo.callback(band.release)
        url = f"https://127.0.0.1:{band.start}{prefix}"
        provider = RealProvider(new_path("oidc"), band.start + 1, url)
        undo.callback(provider.stop)
        web = CalamariServer(new_path("web"), band.start + 2, calamari.salt.master_config)
        web.configure()
        settings = {
            "calamari_web": {"bind": f"127.0.0.1:{web.port}", "public_url": url if prefix else ""},
            "oidc": provider.section(label="ACME", recheck_seconds="1", roles="readonly = readers"),
        }
        web.config.write_text(with_values(calamari.config.read_text(), settings))
        undo.callback(web.stop)
        web.launch("web")
        web.wait_ready("web")
        nginx = Nginx(new_path("nginx"), band.start, web.port, changes)
        undo.callback(nginx.stop)
        body = {"username": ADMIN, "password": calamari.server.password()}
        token = calamari.admin.post("auth/token", body).json()
        undo.callback(calamari.admin.delete, f"auth/token/{token['id']}")
        yield Front(url, prefix, nginx, provider, web, token["token"])


@pytest.fixture
def visitor(browser: Browser, front: Front, calamari: Calamari) -> Iterator[Ui]:
    """No script of its pages fails, no file is missing, and no call leaves the prefix."""
    context = browser.new_context(ignore_https_errors=True, reduced_motion="reduce")
    page, problems = context.new_page(), list[object]()
    page.on("pageerror", lambda error: problems.append(error))
    page.on("response", lambda reply: problems.extend([reply.url] * is_missing(reply)))
    if front.prefix:
        # Of another application on this host
        context.add_cookies(
            [{"name": "XSRF-TOKEN", "value": "x" * 32, "domain": "127.0.0.1", "path": "/"}]
        )
    yield Ui(page, calamari.fsid)
    context.close()
    assert problems == []
    assert [path for path in front.nginx.paths() if not path.startswith(front.prefix)] == []


def is_missing(reply: Response) -> bool:
    return reply.status >= 400 and reply.request.resource_type != "fetch"


def enter(ui: Ui, front: Front, calamari: Calamari, where: str) -> None:
    ui.page.goto(front.url + ui.path(where))
    sign_in(ui.page, ADMIN, calamari.server.password())
    expect(chip(ui.page)).to_have_text("live", timeout=DONE)


def test_help_leads_to_the_manual_whose_search_works(
    visitor: Ui, front: Front, calamari: Calamari
) -> None:
    page = visitor.page
    enter(visitor, front, calamari, "pools")
    expect(page.get_by_role("link", name="Help")).to_have_attribute(
        "href", f"{front.prefix}/manual/pools.html"
    )
    page.goto(f"{front.url}/manual", wait_until="networkidle")
    search = page.get_by_placeholder("Search")

    def is_open_after_the_key() -> bool:
        """The key does nothing until the theme's script has set up the search."""
        if not search.is_visible():
            page.keyboard.press("Control+k")
            page.wait_for_timeout(2000)
        return search.is_visible()

    calamari.wait_for(is_open_after_the_key, 60)
    search.fill("rehearse")
    page.get_by_role("option", name="Rehearse a restore Running").click(timeout=PATIENCE)
    page.wait_for_url(f"{front.url}/manual/reference/rules/server.html*")


def test_a_deep_link_leads_to_a_page_that_writes_and_follows_the_stream(
    visitor: Ui, front: Front, calamari: Calamari, pool_name: str
) -> None:
    ui, page = visitor, visitor.page
    enter(ui, front, calamari, "pools")
    assert page.url == front.url + ui.path("pools")
    page.reload()
    ui.button("Create pool").click()
    ui.field("Name").fill(pool_name)
    ui.field("Placement groups").fill("1")
    ui.field("Applications").fill("demo")
    ui.dialog.get_by_text("curl", exact=True).click()
    pools = f"/api/v2/{calamari.cluster_path('pool')}"
    expect(ui.dialog).to_contain_text(f"curl -X POST {front.url}{pools}")
    ui.confirm("Create")
    ui.done(f"create pool {pool_name}")
    audited = calamari.admin.get("audit?method=POST").json()["results"]
    assert [row["path"] for row in audited if pool_name in str(row["body"])] == [pools]
    expect(chip(page)).to_have_text("live", timeout=PATIENCE)

    with page.expect_response(lambda reply: "/metrics/" in reply.url and reply.ok):
        page.get_by_role("link", name="Graphs").first.click()
    expect(ui.card("Client operations")).to_be_visible(timeout=PATIENCE)
    assert page.url.startswith(front.url + ui.path("graphs"))
    assert page.request.get(f"{front.url}/graphite/render?target=constantLine(1)&format=json").ok

    page.request.get(f"{front.url}/api/v2/auth/logout")
    expect(page).to_have_url(re.compile(f"^{front.url}/login"), timeout=DONE)
    sign_in(page, ADMIN, calamari.server.password())
    expect(page).to_have_url(re.compile(f"^{front.url}/cluster/"), timeout=PATIENCE)
    page.get_by_role("button", name=re.compile(rf"\b{ADMIN}$")).click()
    page.get_by_role("menuitem", name="Sign out").click()
    expect(page).to_have_url(f"{front.url}/login", timeout=PATIENCE)
    assert page.request.get(f"{front.url}/api/v2/user/me").status == 403


def test_the_shown_commands_and_the_links_of_the_api_work(
    visitor: Ui, front: Front, calamari: Calamari
) -> None:
    page = visitor.page
    enter(visitor, front, calamari, "/")
    visitor.open_configuration("API")
    page.get_by_label("Filter API calls").fill("cluster/{fsid}/mon get", timeout=DONE)
    visitor.button("cluster/{fsid}/mon").click(timeout=DONE)
    call = page.get_by_role("region", name="GET cluster/{fsid}/mon")
    call.get_by_role("button", name="Send").click()
    expect(call).to_contain_text("Status 200", timeout=PATIENCE)
    curl = call.get_by_text(f"curl {front.url}/api/v2/").inner_text()
    given = {"PATH": os.defpath, "TOKEN": front.token, "CURL_CA_BUNDLE": str(front.nginx.ca_file)}
    assert b"in_quorum" in subprocess.check_output(["sh", "-c", curl], env=given, timeout=60)

    page.get_by_role("button", name=re.compile(rf"\b{ADMIN}$")).click()
    page.get_by_role("menuitem", name="API").click()
    page.get_by_text("browse the API").click(timeout=DONE)
    page.get_by_role("link", name=f"{front.url}/api/v2/info").click()
    expect(page.locator("body")).to_contain_text(f"{front.url}/bootstrap", timeout=PATIENCE)
    servers = page.request.get(f"{front.url}/api/v2/schema").json().get("servers")
    assert servers == ([{"url": front.prefix}] if front.prefix else None)


def test_single_sign_on_leads_to_the_page_and_ends_with_the_account(
    visitor: Ui, front: Front, calamari: Calamari
) -> None:
    page, subject = visitor.page, front.provider.person("readers")
    wanted = front.url + visitor.path("graphs?from=-1h")
    page.goto(wanted)
    try:
        for account in ("", subject):  # the provider refuses the first
            page.get_by_role("link", name="Continue with ACME").click()
            page.get_by_label("Account").fill(account)
            page.get_by_role("button", name="Continue").click()
        expect(chip(page)).to_have_text("live", timeout=DONE)
        assert page.url == wanted
        front.provider.change(subject)
        expect(page).to_have_url(re.compile(f"^{front.url}/login"), timeout=DONE)
        assert page.request.get(f"{front.url}/api/v2/user/me").status == 403
    finally:
        calamari.remove("user", subject, "username")


def test_the_client_logs_in_pages_and_waits(
    front: Front, calamari: Calamari, tmp_path: Path
) -> None:
    def run(*words: str, stdin: str = "") -> str:
        argv, home = [sys.executable, "-m", "calamari_client", *words], str(tmp_path)
        return processes.run(argv, stdin=stdin, environment={"XDG_CONFIG_HOME": home}).stdout

    pasted, ca_file = f"{front.url}/cluster/{calamari.fsid}/pools", str(front.nginx.ca_file)
    password = calamari.server.password()
    said = run("login", pasted, "--username", ADMIN, "--ca-file", ca_file, stdin=password)
    assert f"at {front.url} (" in said
    assert "rbd" in run("pool", "list")
    run("logout")

    astray = Client(f"{front.url}/no/prefix", front.token, ca_file=ca_file)
    assert astray.get("user/me")["username"] == ADMIN

    api, osds = Client(front.url, front.token, ca_file=ca_file), calamari.cluster_path("osd")
    assert api.get(osds, page_size=1)["next"].startswith(f"{front.url}/api/v2/{osds}?")
    assert [row["id"] for row in api.rows(osds, page_size=1)] == [0, 1, 2]
    for wanted in (True, False):
        (done,) = api.patch(calamari.cluster_path("osd_config"), {"noscrub": wanted}).requests
        assert done["state"] == "complete"


def test_an_encoded_slash_stays_part_of_an_id(front: Front, calamari: Calamari) -> None:
    path = f"{front.prefix}/api/v2/{calamari.cluster_path('rbd_image/rbd%2Fcommand')}"
    reply = ApiClient(front.web.url).get(path, {"Authorization": f"Token {front.token}"})
    assert "rbd/command" in reply.json()["detail"]


def test_a_call_with_the_header_script_name_is_audited(front: Front, calamari: Calamari) -> None:
    path = f"/api/v2/role/none-{uuid4().hex}"
    headers = {"SCRIPT_NAME": "/any", "Authorization": f"Token {front.token}"}
    assert urllib3.request("DELETE", f"{front.web.url}/any{path}", headers=headers).status == 404
    assert calamari.admin.get("audit?method=DELETE").json()["results"][0]["path"] == path


def test_a_call_past_the_proxy_keeps_its_address_and_an_unknown_host_is_refused(
    front: Front,
) -> None:
    direct = ApiClient(front.web.url)
    assert direct.get("info").json()["bootstrap_url"] == f"{front.web.url}{front.prefix}/bootstrap"
    unknown = {"Host": "other.invalid", "X-Forwarded-For": "127.0.0.1"}
    assert direct.get("info", unknown).status_code == 400
