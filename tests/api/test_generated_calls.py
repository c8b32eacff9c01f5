"""Every operation of the schema, as every role: no reply is a fault, and each fits the schema."""

from __future__ import annotations

import os
from collections.abc import Iterator

import pytest

from calamari_demo.api_client import ApiClient

from . import generated_results as results
from .fuzz import OWN, Fuzzer
from .generated_backend import Backend, backend

__all__ = ["backend"]

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(4 * 3600)]

CASES = int(os.environ.get("CALAMARI_LONG_CASES", "2000"))
PASSWORD = "correct horse 7 battery"


def user(backend: Backend, name: str, role: str) -> tuple[str, dict[str, str]]:
    """Make a user, and a token; returns the token, and the path of each to its id."""
    body = {"username": name, "password": PASSWORD, "email": "a@example.com", "role": role}
    made = backend.admin.post("user", body)
    assert made.status_code == 201, made
    login = {"username": name, "password": PASSWORD, "name": "long"}
    token = ApiClient(backend.url).post("auth/token", login).json()
    ids = (str(made.json()["id"]), str(token["id"]))
    return str(token["token"]), dict(zip(OWN, ids, strict=True))


@pytest.fixture(autouse=True)
def _as_it_was(backend: Backend) -> Iterator[None]:
    yield
    backend.put_right()


@pytest.mark.parametrize("role", [None, "readonly", "read/write", "superuser"])
def test_no_operation_breaks_its_schema(backend: Backend, role: str | None) -> None:
    name = (role or "anonymous").replace("/", "-")
    _, victims = user(backend, f"victim-{name}", "readonly")
    token = None if role is None else user(backend, f"long-{name}", role)[0]
    document = backend.admin.get("schema").json()
    report = Fuzzer(backend.url, token, document, backend.fsid, victims).run(CASES)
    results.keep(role or "anonymous", report, backend.behind)
    assert not report.faults, "\n".join(f"{k}: {v}" for k, v in report.faults.items())
    operations = sum(len(methods) for methods in document["paths"].values())
    assert (report.operations, report.calls >= CASES) == (operations, True)
