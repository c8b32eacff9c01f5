"""The manual's commands lead from the image to the live maps and graphs of a cluster without agents."""

from __future__ import annotations

import time

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import Guest

from .running import MON_HOST, Container, cluster_beside
from .shipped import commands

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]


@pytest.mark.parametrize("release", [16, 18, 20])
def test_three_commands_and_two_minutes_lead_to_maps_and_graphs(
    host: Guest, new_path: NewPath, release: int, request: pytest.FixtureRequest
) -> None:
    container = Container(host)
    request.addfinalizer(container.remove)
    (start,) = commands("docs/container-image.md", "--restart unless-stopped")
    (make_key,) = commands("README.md", "auth get-or-create")
    (show_password,) = commands("docs/container-image.md", "podman exec calamari cat")
    with cluster_beside(host, new_path("ceph"), release) as cluster:
        assert cluster.shell("ceph version").startswith(f"ceph version {release}.")
        path = f"cluster/{cluster.made.fsid}"

        began = time.monotonic()
        host.shell(start)
        keyring = cluster.shell(make_key)
        container.wait_for(lambda: host.run("bash", "-c", show_password, check=False).stdout)
        browser = container.log_in(*container.passwords())
        made = browser.post("connection", {"mon_host": MON_HOST, "keyring": keyring})
        assert made.status_code == 201, made
        container.wait_for(lambda: [it["up"] for it in browser.rows(f"{path}/osd")] == [True] * 2)
        maps = time.monotonic() - began
        for graph in ("cluster_space", "cluster_client_ops", "osd_fill?object=0"):
            url = f"{path}/metrics/{graph}"
            container.wait_for(lambda it=url: browser.get(it).json().get("state") == "ok")
        graphs = time.monotonic() - began
        print(f"Ceph {release}: maps after {maps:.0f} s, graphs after {graphs:.0f} s")
        memory = container.exec("sh", "-c", "grep -hs ^Pss: /proc/*/smaps_rollup || true")
        print(f"Its processes use {sum(map(int, memory.split()[1::3])) // 1024} MB")

        assert made.json()["key_type"] == ("aes256k" if release == 20 else "aes")
        cluster.shell("ceph osd out 1")
        container.wait_for(lambda: not browser.get(f"{path}/osd/1").json()["in"], 5)
        # The image's own programs of Ceph 20 work on this release, too
        assert "1 in" in container.exec("calamari-ctl", "ceph", "osd", "stat")
        back = {"method": "PATCH", "path": "osd/1", "body": {"in": True}}
        preview = browser.post(f"{path}/preview", {"changes": [back]})
        assert preview.status_code == 200, preview
        assert "Traceback" not in container.log()
        assert graphs < 120
