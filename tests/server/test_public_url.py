"""The server and the client agree on what is a proxy's path, and what is Calamari's own."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from calamari_client.logins import origin_of
from cthulhu.config import Config, ConfigError
from cthulhu.mgr.status import web_url

PAGES = Path(__file__).parents[2] / "webapp/ui/src/pages"


def config_with(directory: Path, url: str) -> Config:
    path = directory / "calamari.conf"
    path.write_text(f"[calamari]\nstate_dir = {directory}\n[calamari_web]\npublic_url = {url}\n")
    return Config.load(path)


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("HTTPS://Example.com:443/Ceph/", "https://example.com/Ceph"),
        ("http://[::1]:8080/", "http://[::1]:8080"),
        ("https://a/admin/ceph", "https://a/admin/ceph"),
    ],
)
def test_an_address_has_one_spelling(tmp_path: Path, written: str, meant: str) -> None:
    assert web_url(config_with(tmp_path, written)) == origin_of(written) == meant


@pytest.mark.parametrize(
    "url",
    ["/calamari", "https://a:70000", "https://a//b", "https://a/..", 'https://a/"', "http://[1]"],
)
def test_anything_else_is_refused(tmp_path: Path, url: str) -> None:
    with pytest.raises(ConfigError, match="public_url"):
        config_with(tmp_path, url)


@pytest.mark.parametrize("server", ["https://a", "https://a/tools/ceph"])
def test_the_address_of_any_page_names_its_server(server: str) -> None:
    pages = ["api/v2/", "api/v2/cluster", "login?next=/a", "cluster/1/pools/2", "declared/a"]
    for route in PAGES.glob("*/route.ts"):
        said = dict(re.findall(r'^  (\w+): "(.*)",', route.read_text(), re.MULTILINE))
        if said["scope"] != "cluster":
            pages.append(said.get("path", said["name"]))
    assert {origin_of(f"{server}/{page}") for page in pages} == {server}


@pytest.mark.thorough
def test_the_web_process_refuses_a_path_that_the_client_would_drop(tmp_path: Path) -> None:
    config = config_with(tmp_path, "https://a/ceph/dashboard")
    config.secret_key_path.write_text("key")
    argv, given = [sys.executable, "-m", "calamari_web.wsgi"], {"CALAMARI_CONFIG": str(config.path)}
    ended = subprocess.run(argv, env=os.environ | given, capture_output=True, text=True)
    assert "must not end in /dashboard" in ended.stderr
