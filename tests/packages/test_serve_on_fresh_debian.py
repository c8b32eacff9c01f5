"""`calamari serve` with Debian's own Ceph client: from pipx, and where no newer can be fetched."""

from __future__ import annotations

import pytest

from tests.fixtures.served import served

from .fresh_debian import fresh_debian

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(2400)]

PACKAGES = "git ca-certificates python3-rados ceph-common ceph-base"
TOOLS = {"make": "make python3-venv", "pipx": "pipx gcc libc6-dev python3-dev"}
COMMANDS = {
    "make": "git clone -q file:///srv/calamari && CALAMARI_DEBIAN_MIRROR=file:/nowhere exec make -C calamari serve PORT={port}",
    "pipx": "pipx install git+file://localhost/srv/calamari && exec ~/.local/bin/calamari serve --port {port}",
}


@pytest.mark.parametrize(("suite", "tool"), [("trixie", "pipx"), ("bookworm", "make")])
def test_two_commands_lead_to_the_first_screen_and_to_a_connection(
    suite, tool, new_path, tmp_path, ceph, port
):
    with fresh_debian(suite, tmp_path / "root") as debian:
        debian.as_root(f"apt-get install -qq {PACKAGES} {TOOLS[tool]}")
        words = debian.words_for_ann(COMMANDS[tool].format(port=port))
        with served(new_path("serve"), words, 1800) as server:
            admin = server.connect(ceph)
            assert "/assets/" in admin.get("/", {"Accept": "text/html"}).text
            assert "Calamari manual" in admin.get("/manual/risks.html").text
            out = {"changes": [{"method": "PATCH", "path": "osd/0", "body": {"in": False}}]}
            assert (preview := admin.post("cluster/prod/preview", out)).status_code == 200, preview
            assert admin.post("cluster/prod/cli", {"command": "rbd ls"}).json()["status"] == 0
            graph = "cluster/prod/metrics/osd_space?object=0"
            assert (reply := admin.get(graph)).status_code == 200, reply
            assert "libcairo2" in server.printed
            assert "cannot read keys of the type aes256k" in server.printed
            assert ("could not be fetched" in server.printed) == (tool == "make")
