"""An open stream is for whoever opened it as long as that person's role stays."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator

import pytest
import urllib3

from calamari_demo.api_client import ApiClient
from tests.fixtures.listening import opened
from tests.fixtures.stack import Calamari

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]

PASSWORD = "a-long-enough-one"
NAME = "listener"
SECONDS = 25
"""Keep-alives come every 15 s, and a stream looks at its reader before each of them."""


def ends_within(stream: urllib3.BaseHTTPResponse, seconds: float) -> bool:
    deadline = time.monotonic() + seconds
    return all(time.monotonic() < deadline for _ in stream)


@pytest.fixture
def listener(calamari: Calamari) -> Iterator[ApiClient]:
    """Somebody who may read everything, signed in."""
    body = {"username": NAME, "password": PASSWORD, "email": "", "role": "readonly"}
    made = calamari.admin.post("user", body)
    assert made.status_code == 201, made
    client = calamari.client()
    client.login(NAME, PASSWORD)
    yield client
    assert calamari.admin.delete(f"user/{made.json()['id']}").status_code == 204


def me(client: ApiClient) -> str:
    return f"user/{client.get('user/me').json()['id']}"


@pytest.mark.parametrize(
    "change",
    [
        lambda admin, client: admin.patch(me(client), {"active": False}),
        lambda admin, client: admin.patch(me(client), {"role": "read/write"}),
        lambda admin, client: client.post("auth/logout"),
    ],
    ids=["disabled", "another role", "signed out"],
)
def test_it_ends_with_the_role(
    calamari: Calamari, listener: ApiClient, change: Callable[[ApiClient, ApiClient], object]
) -> None:
    stream = opened(listener)
    change(calamari.admin, listener)
    assert ends_within(stream, SECONDS)


def test_it_goes_on_while_others_change(calamari: Calamari, listener: ApiClient) -> None:
    stream = opened(listener)
    calamari.server.admin()  # signs in anew
    assert not ends_within(stream, SECONDS)
    stream.close()
