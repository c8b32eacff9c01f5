"""`calamari-ctl rbd`: what it sends for what is typed, and what it prints."""

from __future__ import annotations

import pytest

from calamari_ctl import main as ctl
from calamari_rest.models import AuditRecord
from tests.fixtures.web.fake_cthulhu import FSID, REQUEST_ID

pytestmark = [pytest.mark.thorough, pytest.mark.usefixtures("web_in_process")]

CLUSTER = f"/v1/cluster/{FSID}"


@pytest.fixture
def rbd(db, tmp_path, monkeypatch, cthulhu):
    config = tmp_path / "calamari.conf"
    config.write_text(
        f"[calamari]\nstate_dir = {tmp_path}\n[cthulhu]\nrpc_socket = {cthulhu.socket_path}\n"
    )
    monkeypatch.setenv("CALAMARI_CONFIG", str(config))
    cthulhu.script("GET", "/v1/cluster", [{"id": FSID, "name": "ceph"}])
    return lambda *words: ctl.main(["rbd", *words])


@pytest.mark.parametrize(
    ("words", "why"),
    [
        (["create", "p/a", "--size=10"], "needs one of the units"),
        (["create", "p/a", "--size=1,000G"], "must have no comma"),
        (["qos", "p/a", "bps_limit=100"], "needs one of the units"),
        (["schedule", "update", "1", "--every=5"], "needs one of the units"),
        (["show", "a"], "write pool/image"),
        (["rename", "p/a", "\udcff"], "must be UTF-8"),
        (["metadata", "p/a", "password=hunter2"], "looks like a secret"),
    ],
)
def test_what_could_be_misread_is_refused_before_it_is_sent_or_audited(
    rbd, cthulhu, capsys, words, why
):
    with pytest.raises(SystemExit, match="2"):
        rbd(*words)
    assert why in capsys.readouterr().err
    assert not cthulhu.calls
    assert not AuditRecord.objects.exists()


def test_a_failed_request_is_printed_without_control_characters(rbd, cthulhu, capsys):
    request = {"headline": "Creating \x1b[2J", "status": "Failed", "state": "complete"}
    request |= {"error": True, "error_message": "a\nb\u202e"}
    cthulhu.script("GET", f"/v1/request/{REQUEST_ID}", request)
    assert rbd("create", "p/ns/ä", "--size=1.5G") == 1
    assert capsys.readouterr() == ("Creating \\x1b[2J: Failed\n", "calamari-ctl: a\\nb\\u202e\n")
    assert cthulhu.calls[1].body == {"pool": "p", "namespace": "ns", "name": "ä", "size": 3 << 29}
    assert AuditRecord.objects.filter(path="rbd create").exists()


def test_a_stale_list_says_so_on_stderr(rbd, cthulhu, capsys):
    headers = {"X-Calamari-Stale": "true", "X-Calamari-Age": "75.2"}
    cthulhu.script("GET", f"{CLUSTER}/rbd_image", [], headers=headers)
    assert rbd("list", "--json", "--pool=p", "--unused-days=90", "--sort=size", "--reverse") == 0
    out, err = capsys.readouterr()
    assert (out, "stale" in err, "75 s old" in err) == ("[]\n", True, True)
    assert dict(cthulhu.calls[1].query) == {"pool__eq": "p", "sort": "-size", "unused_days": "90"}
