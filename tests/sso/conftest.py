"""The providers, and Calamari in front of them: in the test's process, or under gunicorn."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import ports
from calamari_demo.server import CalamariServer
from tests.fixtures.ceph import NewPath

from .real_provider import RealProvider
from .scripted_provider import ScriptedProvider
from .site import Site, web_server
from .slapd import Slapd


@pytest.fixture(scope="session")
def sso_port() -> Iterator[int]:
    """The web's; the next three are the providers', and the rest are free for a test."""
    band = ports.claim_band(8)
    yield band.start
    band.release()


@pytest.fixture(scope="package")
def slapd(new_path: NewPath, sso_port: int) -> Iterator[Slapd]:
    running = Slapd(new_path("slapd"), sso_port + 1)
    yield running
    running.stop()


@pytest.fixture(scope="package")
def real_provider(new_path: NewPath, sso_port: int) -> Iterator[RealProvider]:
    running = RealProvider(new_path("oidc"), sso_port + 3, f"http://127.0.0.1:{sso_port}")
    yield running
    running.stop()


@pytest.fixture
def scripted_provider() -> Iterator[ScriptedProvider]:
    running = ScriptedProvider()
    yield running
    running.close()


@pytest.fixture
def site(db: None, settings: Any, tmp_path: Path, sso_port: int) -> Site:
    return Site(settings, tmp_path, sso_port)


@pytest.fixture(scope="module")
def sso_web(
    new_path: NewPath, sso_port: int, slapd: Slapd, real_provider: RealProvider
) -> Iterator[CalamariServer]:
    """It asks the providers again after a second."""
    often = {"recheck_seconds": "1"}
    sections = {
        "ldap": slapd.section(**often),
        "oidc": real_provider.section(**often, label="ACME"),
    }
    with web_server(new_path("sso"), sso_port, sections, workers=1) as server:
        yield server
