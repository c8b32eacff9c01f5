"""Limits that a release has stored still limit, and its users of single sign-on are the same people."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from tests.fixtures.ceph import NewPath
from tests.sso import slapd

from .opened_data import Opened, TokenClient, running
from .opened_server import LONGEST_REPLY
from .released import releases_with
from .used_accounts import ISSUER_PORT, Providers, providers
from .used_server import done

pytestmark = [pytest.mark.slow, pytest.mark.blocking]

CASES = [(it, name) for it in releases_with("sign-on.txt") for name in ("sqlite", "postgresql")]


@pytest.fixture(scope="module", params=CASES, ids=lambda case: f"{case[0].name}-{case[1]}")
def both(
    request: pytest.FixtureRequest, new_path: NewPath, port_band: int
) -> Iterator[tuple[Opened, Providers]]:
    """The accounts are due for a check. Since the release, both have become administrators."""
    release, database = request.param
    with providers(new_path("slapd")) as known:
        known.directory.join(known.ada, slapd.ADMINS)
        # A refresh brings no ID token: it would need the issuer of then, which is stored encrypted
        known.oidc.replies |= {"token": {"id_token": None}, "userinfo": {"groups": ["admins"]}}
        issuer = {f"http://127.0.0.1:{ISSUER_PORT}": known.oidc.issuer}
        more = {"settings": known.settings, "replaced": issuer, "older": True}
        with running(release / "data", database, new_path("release"), port_band, **more) as opened:
            yield opened, known


@pytest.mark.parametrize(
    ("purpose", "sees_it"),
    [
        ("role for this cluster", True),
        ("token for this cluster", True),
        ("role for another cluster", False),
        ("token for another cluster", False),
        ("token for no cluster", False),
    ],
)
def test_a_limit_still_limits(both: tuple[Opened, Providers], purpose: str, sees_it: bool) -> None:
    opened, _ = both
    caller = TokenClient(opened.server.url, opened.facts["limited"][purpose])
    fsid = opened.facts["fsid"]
    assert [row["id"] for row in done(caller.get("cluster"))] == [fsid] * sees_it
    assert bool(caller.get("request").json()["results"]) is sees_it
    assert caller.get(f"cluster/{fsid}/pool").status_code == (200 if sees_it else 404)
    schedule = opened.login("susan").get(f"cluster/{fsid}/rbd_schedule").json()[0]
    reply = caller.patch(f"cluster/{fsid}/rbd_schedule/{schedule['id']}", {"keep": 9})
    assert reply.status_code == (200 if sees_it else 404), reply
    assert caller.get("audit").status_code == 403


@pytest.mark.parametrize("name", ["ada", "eve"])
def test_the_token_of_an_external_user_follows_the_provider(
    both: tuple[Opened, Providers], name: str
) -> None:
    """ada is found by her entry's UUID; eve's refresh token has to be decrypted."""
    opened, _ = both
    caller = TokenClient(opened.server.url, opened.facts["external"][name])
    processes.wait_until(lambda: caller.get("user/me").json().get("role") == "superuser", 60, 0.5)
    me = caller.get("user/me").json()
    assert (me.get("username"), me.get("role")) == (name, "superuser")


def test_external_users_log_in_as_the_users_that_they_were(both: tuple[Opened, Providers]) -> None:
    """A person who is not recognized would get a name such as `ada+ldap`."""
    opened, known = both
    ada, eve = (
        opened.server.login("ada", slapd.PASSWORD),
        ApiClient(opened.server.url, LONGEST_REPLY),
    )
    known.oidc.replies["token"], known.oidc.claims = {}, {"groups": ["admins"]}
    known.log_in_eve(eve)
    assert [each.get("user/me").json()["username"] for each in (ada, eve)] == ["ada", "eve"]
