"""Several workers on SQLite and on PostgreSQL, while providers hang and accounts close."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import pytest
import requests

from calamari_demo.api_client import ApiClient
from calamari_demo.processes import wait_until
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import NewPath
from tests.fixtures.private_postgres import PrivatePostgres

from .real_provider import RealProvider
from .site import ME, role_of, web_server
from .slapd import PASSWORD, READERS, Slapd

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.usefixtures("web_in_process")]
SHORT = {"recheck_seconds": "0.5", "grace_seconds": "8", "timeout_seconds": "2"}


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def busy_web(
    request: pytest.FixtureRequest,
    new_path: NewPath,
    sso_port: int,
    slapd: Slapd,
    real_provider: RealProvider,
) -> Iterator[CalamariServer]:
    tls = {"url": slapd.tls_url, "ca_file": str(slapd.ca_file)}
    sections = {"ldap": slapd.section(**SHORT, **tls), "oidc": real_provider.section(**SHORT)}
    with ExitStack() as stack:
        if request.param == "postgresql":
            postgres = PrivatePostgres(sso_port + 4)
            stack.callback(postgres.destroy)
            postgres.start()
            postgres.create_database()
            sections["database"] = {"url": postgres.url}
        yield stack.enter_context(web_server(new_path("sso"), sso_port, sections, workers=3))


def by_provider(server: CalamariServer, provider: RealProvider, subject: str) -> ApiClient:
    client = ApiClient(server.url)
    back = provider.visit(client.get("/sso/login").headers["Location"], subject)
    assert client.get(back.removeprefix(server.url)).headers["Location"] == "/"
    return client


def by_password(server: CalamariServer, name: str) -> ApiClient:
    client = ApiClient(server.url)
    client.login(name, PASSWORD)
    return client


def test_no_two_workers_use_the_same_refresh_token(
    busy_web: CalamariServer, real_provider: RealProvider
) -> None:
    subjects = [real_provider.person("readers") for _ in range(5)]
    before = len(real_provider.log.read_text())
    sessions = [by_provider(busy_web, real_provider, subject) for subject in subjects]

    def logged() -> str:
        return real_provider.log.read_text()[before:]

    assert wait_until(lambda: logged().count("granted refresh_token") >= 50, 120)
    assert "refused" not in logged()
    assert {role_of(session) for session in sessions} == {"readonly"}
    for subject in subjects:
        real_provider.change(subject)
    assert wait_until(lambda: not any(role_of(session) for session in sessions), 30, 0.2)
    assert logged().count("account not found") == 5


def test_first_logins_at_once_make_one_user(busy_web: CalamariServer, slapd: Slapd) -> None:
    name, _ = slapd.person(READERS)
    with ThreadPoolExecutor(6) as pool:
        sessions = list(pool.map(by_password, [busy_web] * 6, [name] * 6))
    assert {session.get(ME).json()["username"] for session in sessions} == {name}


def test_a_hang_ends_logins_and_streams_in_time_and_all_comes_back(
    busy_web: CalamariServer, slapd: Slapd, real_provider: RealProvider
) -> None:
    name, _ = slapd.person(READERS)
    session = by_password(busy_web, name)
    stream = requests.get(
        session.address("stream"), headers=session.session_headers(), stream=True, timeout=60
    )
    assert stream.status_code == 200
    with slapd.frozen(), real_provider.frozen():
        body = {"username": name, "password": PASSWORD}
        assert ApiClient(busy_web.url).post("auth/login", body).status_code == 503
        assert "unavailable" in ApiClient(busy_web.url).get("/sso/login").headers["Location"]
        checked = busy_web.ctl("sso", "check", check=False)
        assert (checked.returncode, checked.stdout.count("did not answer")) == (1, 2)
        assert wait_until(lambda: role_of(session) is None, 30, 0.2)
        assert stream.content, "it ends"
        assert role_of(busy_web.admin()) == "superuser"
    assert wait_until(lambda: role_of(session) == "readonly", 30, 0.2)
    assert "Traceback" not in (busy_web.log_dir / "web.log").read_text()
