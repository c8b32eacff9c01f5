"""`calamari login`, `logout` and `whoami`, and where a token may go."""

from __future__ import annotations

import pytest

from calamari_client import BadSettings, Client
from calamari_client.logins import SavedLogins, origin_of
from calamari_rest.models import ApiToken
from calamari_rest.roles import Role
from tests.fixtures.web.in_process import PASSWORD, make_user

pytestmark = pytest.mark.usefixtures("web_in_process")


@pytest.mark.thorough
def test_a_password_becomes_a_private_token_until_logout(served, cthulhu, typed):
    make_user("ann", Role.READ_WRITE)
    assert "calamari login" in typed("calamari whoami").err
    login = f"calamari login {served}/pools --username ann"
    assert "authentication failed" in typed(login, "wrong\n").err
    assert not SavedLogins().path.exists()

    assert typed(login, f"{PASSWORD}\r\n").out.startswith(f"ann at {served} (role read/write")
    assert "read-only token" in typed(f"{login} --read-only", PASSWORD).out
    assert ApiToken.objects.count() == 1
    saved = SavedLogins()
    assert saved.path.stat().st_mode & 0o777 == 0o600
    assert PASSWORD not in saved.path.read_text()
    token, me = saved.logins[served].token, typed("calamari --format json whoami")
    assert me.json["user"]["username"] == "ann"
    assert token not in me.out + repr(saved.logins)

    assert "stays valid" in typed("calamari logout --keep-token").out
    assert typed(f"calamari login {served} --token", "wrong").status == 1
    assert typed(f"calamari login {served} --token", f"{token}\n").status == 0
    assert "revoked" in typed("calamari logout").out
    assert not ApiToken.objects.exists()
    assert token not in saved.path.read_text()
    assert typed("calamari logout").out == "No login is saved\n"


@pytest.mark.parametrize(
    ("given", "origin"),
    [
        (" Calamari.example.com/ ", "https://calamari.example.com"),
        ("https://a:443/api/v2", "https://a"),
        ("http://[::1]:8000", "http://[::1]:8000"),
    ],
)
def test_a_url_is_taken_as_people_paste_it(given, origin):
    assert origin_of(given) == origin


@pytest.mark.parametrize(
    "url", ["ftp://a", "https://", "a:b", "a b", "https://ann:hunter2@a", "[a"]
)
def test_any_other_is_refused_without_repeating_it(url):
    with pytest.raises(BadSettings, match="The URL must") as refused:
        origin_of(url)
    assert "hunter2" not in str(refused.value)


def test_plain_http_beyond_loopback_needs_a_flag(monkeypatch):
    """A Client connects only when it is called."""
    with pytest.raises(BadSettings, match="--allow-http"):
        Client("http://calamari.invalid", "t")
    Client("http://calamari.invalid", "t", allow_http=True)
    monkeypatch.setenv("CALAMARI_ALLOW_HTTP", "1")
    Client("http://calamari.invalid", "t")


def test_the_token_of_the_environment_is_only_for_its_server(monkeypatch):
    monkeypatch.setenv("CALAMARI_URL", "one.invalid")
    monkeypatch.setenv("CALAMARI_TOKEN", "t\n")
    assert Client().login.token == Client("https://one.invalid/").login.token == "t"
    assert Client("two.invalid").login.token == ""
