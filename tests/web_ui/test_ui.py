"""The browser UI's files, with a bundle that stands for the built one."""

from __future__ import annotations

import gzip
from pathlib import Path
from typing import Any

import pytest
from django.test import Client

from calamari_rest.stream import StreamHub

pytestmark = pytest.mark.usefixtures("web_in_process")

SCRIPT = "/assets/index-BkH2K3dM.js"


@pytest.fixture
def bundle(tmp_path: Path, settings: Any) -> Path:
    dist = tmp_path / "dist"
    (dist / "assets").mkdir(parents=True)
    (dist / "index.html").write_text("<!doctype html><head><title>the UI</title></head>")
    (dist / "login.html").write_text("<!doctype html><title>sign in</title>")
    (dist / SCRIPT[1:]).write_text("hello();" * 500)
    (dist / (SCRIPT[1:] + ".gz")).write_bytes(gzip.compress(b"hello();" * 500))
    settings.CALAMARI_UI = dist
    settings.WHITENOISE_ROOT = str(dist)
    return dist


def page(path: str, *, session: bool) -> Any:
    client = Client()
    if session:
        client.cookies["calamari_sessionid"] = "of-some-day"
    return client.get(path, headers={"Accept": "text/html,*/*;q=0.8"})


@pytest.mark.parametrize("path", ["/", "/osd", "/cluster/abc/pools", "/cluster/abc/hosts/a.b.org"])
def test_every_page_of_the_ui_is_its_index(db: None, bundle: Path, path: str) -> None:
    reply = page(path, session=True)
    assert reply.status_code == 200
    assert b"the UI" in reply.content
    assert reply["Cache-Control"] == "no-cache"


def test_a_page_tells_from_where_to_join_the_stream(
    db: None, bundle: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(StreamHub, "position", lambda hub: "abc-17")
    meta = b'<meta name="calamari-stream" content="abc-17" /></head>'
    assert meta in page("/", session=True).content


@pytest.mark.parametrize("session", [True, False])
def test_the_sign_in_page_is_one_of_its_own(db: None, bundle: Path, session: bool) -> None:
    reply = page("/login?next=/osd", session=session)
    assert (reply.status_code, reply["Cache-Control"]) == (200, "no-cache")
    assert b"sign in" in reply.content


def test_who_never_signed_in_is_sent_there_and_comes_back(db: None, bundle: Path) -> None:
    reply = page("/cluster/abc/osds?find=1&show=down", session=False)
    assert reply.status_code == 302
    assert reply["Location"] == "/login?next=%2Fcluster%2Fabc%2Fosds%3Ffind%3D1%26show%3Ddown"


def test_files_with_a_digest_in_their_name_are_kept_for_ever_and_come_packed(
    db: None, bundle: Path
) -> None:
    reply = Client().get(SCRIPT, headers={"Accept-Encoding": "gzip"})
    assert reply.status_code == 200
    assert "immutable" in reply["Cache-Control"]
    assert reply["Content-Encoding"] == "gzip"
    assert gzip.decompress(b"".join(reply.streaming_content)) == b"hello();" * 500  # type: ignore[attr-defined]


def test_a_file_that_is_not_there_is_404_and_not_a_page(db: None, bundle: Path) -> None:
    for path in ("/assets/old-12345678.js", "/favicon.ico", "/static/nosuch.css"):
        assert Client().get(path, headers={"Accept": "*/*"}).status_code == 404


def test_only_reading_is_possible(db: None, bundle: Path) -> None:
    reply = Client().post("/osd")
    assert reply.status_code == 405
    assert reply["Allow"] == "GET, HEAD, OPTIONS"


def test_without_a_bundle_a_page_says_what_to_do(db: None, settings: Any, tmp_path: Path) -> None:
    settings.CALAMARI_UI = tmp_path
    reply = Client().get("/", headers={"Accept": "text/html"})
    assert reply.status_code == 503
    assert b"has not been built" in reply.content
    assert b"/api/v2/docs" in reply.content


def test_the_originals_pages_lead_to_ours(db: None, bundle: Path) -> None:
    for path in ("/manage/", "/dashboard/", "/admin/"):
        reply = Client().get(path)
        assert (reply.status_code, reply["Location"]) == (302, "/")
    reply = Client().get("/login/?next=/manage/")
    assert (reply.status_code, reply["Location"]) == (302, "/login?next=/manage/")


def test_a_program_that_asks_for_the_root_is_sent_to_the_api(db: None, bundle: Path) -> None:
    reply = Client().get("/", headers={"Accept": "application/json"})
    assert (reply.status_code, reply["Location"]) == (302, "/api/v2/")
