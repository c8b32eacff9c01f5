"""`calamari-ctl checkup --from` needs the output of `ceph report`, and no server."""

from __future__ import annotations

import json

import pytest

from calamari_ctl.main import main

from .generated import cluster, pool

REPORT = json.dumps(cluster(pools=[pool("a\x1b[2Jb", min_size=1)]), indent=4)


@pytest.fixture
def checkup(tmp_path, capsys, monkeypatch):
    monkeypatch.setenv("CALAMARI_CONFIG", "/nonexistent/calamari.conf")

    def run(data, *words):
        if data is not None:
            (tmp_path / "report").write_bytes(data)
        return main(["checkup", "--from", str(tmp_path / "report"), *words]), *capsys.readouterr()

    return run


@pytest.mark.parametrize(
    "data",
    [
        REPORT.encode(),
        f"report 1234567\n{REPORT}\n".encode(),
        f"{REPORT}\nreport 1234567\n".replace("\n", "\r\n").encode("utf-16"),
        REPORT.encode("utf-8-sig"),
        REPORT.replace('"epoch": 1,', '"score": -nan,\n"epoch": 1,').encode(),
    ],
    ids=["plain", "with stderr", "from PowerShell", "with a BOM", "with nan"],
)
def test_a_report_is_read_as_people_save_it(checkup, data):
    status, out, _ = checkup(data)
    assert status == 0
    assert "The pool a\\x1b[2Jb has 3 replicas and min_size 1." in out
    assert "Not checked (It needs a running cluster): no_standby_manager, debug_logging" in out


@pytest.mark.parametrize(
    ("data", "why"),
    [
        (None, "No such file"),
        (b"", "it is not JSON"),
        (REPORT[:2000].encode(), "is not the output of `ceph report`"),
        (b'{"fsid": "a"}', "missing required field `version`"),
    ],
    ids=["missing", "empty", "cut off", "another command"],
)
@pytest.mark.thorough
def test_another_file_is_refused_with_the_cause(checkup, data, why):
    status, out, error = checkup(data)
    assert (status, out, why in error) == (1, "", True)


def test_a_bug_of_cephfs_is_found_although_a_report_has_no_version_of_an_mds(checkup):
    fsmap = {"filesystems": [{"id": 1, "mdsmap": {"fs_name": "home"}}]}
    _, out, _ = checkup(json.dumps(cluster(version="20.2.0") | {"fsmap": fsmap}).encode())
    assert "[release_loses_data:cephfs-read-affinity]" in out


def test_a_script_gets_json_and_can_fail_on_a_severity(checkup):
    status, out, _ = checkup(REPORT.encode(), "--json", "--fail-on", "warning")
    assert (status, json.loads(out)["findings"][0]["id"]) == (1, "min_size_too_low:pool-1")
    assert checkup(json.dumps(cluster([[4] * 3])).encode(), "--fail-on", "error")[0] == 0
