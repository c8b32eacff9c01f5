"""The README's steps after the server's start, in a browser."""

from __future__ import annotations

import re
from concurrent.futures import ThreadPoolExecutor

from playwright.sync_api import expect

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from tests.container.shipped import commands
from tests.fixtures.served import Served
from tests.fixtures.systemd.server import Client, enter_network
from tests.fixtures.ui.browser import chromium, osds_tile, sign_in
from tests.guides.guide import GUIDES
from tests.guides.page import Page

from .default_ceph import DefaultCeph


def connect_and_mark_out(server: Served, cluster: DefaultCeph, network: str) -> ApiClient:
    """Follow the README in this network namespace, and return the administrator's client."""
    (create_key,) = commands("README.md", "ceph auth get-or-create")
    examples = Page(GUIDES / "connect.md").examples
    enlarge_key = next(example.command for example in examples if "auth caps" in example.command)
    keyring = cluster.shell(f"ceph auth del client.calamari || true; {create_key}")
    with ThreadPoolExecutor(1) as thread:
        thread.submit(_connect_in_browser, server, cluster, keyring, network).result()
    admin = Client(network)
    admin.url = server.url
    admin.login("admin", server.password)
    assert "Calamari manual" in admin.get("/manual/risks.html").text
    (connection,) = admin.rows("connection")
    assert (connection["key_type"], connection["problems"]) == ("aes256k", [])
    osd = f"cluster/{cluster.fsid}/osd/0"
    assert admin.patch(osd, {"in": False}).json()["code"] == "missing_cap"

    cluster.shell(enlarge_key)
    wait_for_profile(admin, "manage")
    out = {"changes": [{"method": "PATCH", "path": "osd/0", "body": {"in": False}}]}
    preview = admin.post(f"cluster/{cluster.fsid}/preview", out)
    assert preview.status_code == 200, preview
    marked = admin.patch(osd, {"in": False, "accept_risks": ["never_clean"]})
    assert marked.status_code == 202, marked
    assert processes.wait_until(lambda: cluster.json("osd stat")["num_in_osds"] == 2, 120, 1)
    request = f"request/{marked.json()['request_id']}"
    assert processes.wait_until(lambda: admin.get(request).json()["phase"] == "complete", 120, 1)
    cluster.shell("ceph osd in 0")
    return admin


def allow_storage(admin: ApiClient, cluster: DefaultCeph) -> None:
    """Run the command for the largest key that the connection itself shows."""
    (connection,) = admin.rows("connection")
    cluster.shell(connection["more_caps"]["storage"])
    wait_for_profile(admin, "storage")


def use_images_and_files(calamari, cluster: DefaultCeph, name: str) -> None:
    """Create and list storage with the command line `calamari`, and ask Ceph for the effect."""
    calamari(f"rbd create rbd/{name} --size 1G")
    assert name in calamari("rbd list")
    calamari(f"rbd remove rbd/{name}")
    assert name in cluster.shell("rbd trash ls")
    calamari(f"subvolume create shared/_nogroup/{name}")
    assert name in cluster.shell("ceph fs subvolume ls shared")
    assert name in calamari("fs dir list shared/volumes/_nogroup")
    calamari("fs client list")


def require_confinement(admin: ApiClient, cluster: DefaultCeph, secret: str, name: str) -> None:
    """Let an image name the server's file `secret` as its source, and try to copy that image."""
    source = f'{{"type": "raw", "stream": {{"type": "file", "file_path": "{secret}"}}}}'
    # The server may have a root of its own, so the cluster's administrator gets a stand-in
    cluster.shell(f"""unshare --mount bash -e <<'END'
        mount -t tmpfs none /home && install -D /dev/null '{secret}' && truncate -s 32 '{secret}'
        rbd migration prepare --import-only --source-spec '{source}' {name}\nEND""")
    path = f"cluster/{cluster.fsid}/cli"
    assert cluster.fsid in admin.post(path, {"command": "ceph fsid"}).json()["out"]
    refused = admin.post(path, {"command": f"rbd cp {name} {name}-copy"}).json()
    assert refused["status"], refused
    assert f"{secret}': (13) Permission denied" in refused["err"], refused


def wait_for_profile(admin: ApiClient, profile: str) -> None:
    assert processes.wait_until(lambda: admin.rows("connection")[0]["profile"] == profile, 120, 1)


def _connect_in_browser(server: Served, cluster: DefaultCeph, keyring: str, network: str) -> None:
    with open(network) as namespace:
        enter_network(namespace.fileno())
    with chromium() as browser:
        page = browser.new_page(base_url=server.url)
        page.set_default_timeout(120_000)
        page.goto("/")
        sign_in(page, "admin", server.password)
        expect(page.get_by_text("--listen IP --agents IP")).to_be_visible(timeout=120_000)
        page.get_by_label(re.compile(r"^Monitors( \*)?$")).fill(cluster.mon_host)
        page.get_by_label(re.compile(r"^Key( \*)?$")).fill(keyring)
        page.get_by_role("button", name="Connect", exact=True).click()
        expect(osds_tile(page)).to_contain_text("3 in", timeout=120_000)
