"""Make the pictures of the documentation: `python -m tests.web_ui.screenshots`.

It starts a demo of its own, adds made-up storage and an hour of made-up client I/O for the graphs,
takes the pictures of docs/images, and removes the demo. To look at other pages while you work:

    --demo var/demo.json    use this running demo as it is
    --pages pools,pools/1   these pages (below the cluster; `/explorer` is as it is), or `all`
    --widths 1280,390       at these widths
    --themes dark           in these themes
    --out /tmp/shots        into this directory
"""

from __future__ import annotations

import argparse
import json
import math
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from playwright.sync_api import Browser, Page, expect

from calamari_demo import storage
from calamari_demo.demonstration import Demonstration, Options
from tests.fixtures import load
from tests.fixtures.declared import PATH
from tests.fixtures.stack import Calamari
from tests.fixtures.ui.browser import PATIENCE, chip, chromium, session_of

from . import showcase

IMAGES = Path(__file__).parents[2] / "docs" / "images"
# What the documentation shows: file name, page and theme.
PICTURES = (
    ("overview-light", "", "light"),
    ("overview-dark", "", "dark"),
    ("images-light", "images", "light"),
    ("images-dark", "images", "dark"),
    *((page, page, "light") for page in ("subvolumes", "nfs", "buckets", "load")),
)
# Ports that neither `make run` nor the tests use.
PORTS = {"port": 8700, "ceph-port": 11100, "salt-port": 11700, "carbon-port": 11710}
RATES = {
    "read_op_per_sec": 60,
    "write_op_per_sec": 45,
    "read_bytes_sec": 900_000,
    "write_bytes_sec": 400_000,
}
HEIGHTS = {1280: 880, 1920: 1080, 390: 844}
OVERVIEW = {"width": 1440, "height": 900}
SKELETONS = """
[...document.querySelectorAll('#content .mantine-Skeleton-root')]
  .some((one) => one.getBoundingClientRect().top < innerHeight)
"""


def linked_pages(page: Page, fsid: str) -> list[str]:
    """Where the navigation leads, as `--pages` takes it: `pools`, `/explorer`; "" is the overview."""
    links = page.locator("#navigation a").evaluate_all(
        "all => all.map(one => one.getAttribute('href'))"
    )
    root = f"/cluster/{fsid}"
    return [
        link.removeprefix(root).lstrip("/") if link.startswith(root) else link for link in links
    ]


def name_of(where: str) -> str:
    return re.sub(r"\W+", "-", where).strip("-") or "overview"


def shoot(page: Page, fsid: str, where: str, path: Path) -> None:
    page.goto(where if where.startswith("/") else f"/cluster/{fsid}/{where}".rstrip("/"))
    expect(page.locator("#content h1")).to_be_visible(timeout=PATIENCE)
    expect(chip(page)).to_have_text("live", timeout=PATIENCE)
    expect(page.locator("#content [aria-busy=true]")).to_have_count(0, timeout=PATIENCE)
    expect(page.get_by_text("Measuring…")).to_have_count(0, timeout=6 * PATIENCE)
    wait_for_all_in_sight(page)
    page.screenshot(path=path)
    print(path, path.stat().st_size)


def wait_for_all_in_sight(page: Page) -> None:
    """Until no skeleton stands where the picture is; what lies below it may load later."""
    deadline = time.monotonic() + PATIENCE / 1000
    while page.evaluate(SKELETONS) and time.monotonic() < deadline:
        page.wait_for_timeout(100)
    # What has just come is drawn.
    page.wait_for_timeout(300)


def all_pages(browser: Browser, url: str, state: Any, fsid: str) -> list[str]:
    context = browser.new_context(base_url=url, storage_state=state)
    page = context.new_page()
    page.goto(f"/cluster/{fsid}")
    expect(page.locator("#navigation a").first).to_be_visible(timeout=PATIENCE)
    found = linked_pages(page, fsid)
    context.close()
    return found


def add_history(port: int, fsid: str, used_bytes: int) -> None:
    """The demo is minutes old, but the overview's graphs show an hour, and its forecast needs days."""
    now, noise = int(time.time()) // 10 * 10, random.Random(0)
    with socket.create_connection(("127.0.0.1", port)) as carbon:
        for back in range(1, 7 * 24 * 60):
            value = used_bytes * (1 - back / (20 * 24 * 60))
            line = f"ceph.cluster.{fsid}.df.total_used_raw_bytes {value:.0f} {now - 60 * back}\n"
            carbon.sendall(line.encode())
        for phase, (name, usual) in enumerate(RATES.items()):
            for back in range(360):
                value = usual * (1 + 0.4 * math.sin(back / 25 + phase) + noise.uniform(-0.2, 0.2))
                line = f"ceph.cluster.{fsid}.client_io.{name} {value:.0f} {now - 10 * back}\n"
                carbon.sendall(line.encode())


@contextmanager
def filled_demo() -> Iterator[Any]:
    """Yields the content of its demo.json."""
    with tempfile.TemporaryDirectory(prefix="calamari-") as directory:
        options = [f"--dir={directory}", *(f"--{name}={port}" for name, port in PORTS.items())]
        command = [sys.executable, "-m", "calamari_demo"]
        try:
            subprocess.run([*command, "start", *options], check=True, stdout=subprocess.DEVNULL)
            demo = Demonstration(Options(Path(directory), *PORTS.values()))
            calamari = Calamari(demo.server, demo.ceph, demo.salt)
            demo.ceph.ceph("config", "set", "mon", "mon_allow_pool_delete", "true")
            # With an orchestrator, Ceph knows only the NFS clusters that are its services.
            demo.ceph.ceph("mgr", "module", "disable", "calamari")
            demo.ceph.ceph("config", "rm", "mgr", "mgr/orchestrator/orchestrator")
            with storage.metadata_servers(demo.ceph, 2), storage.gateway(demo.ceph):
                storage.create_filesystem(demo.ceph, "shared")
                with (
                    showcase.storage(calamari, "shared", Path(directory, "mnt")),
                    load.busy_image(calamari, "rbd/vm-120-disk-0"),
                    load.busy_image(calamari, "rbd/vm-121-disk-0"),
                ):
                    # The cluster would be named after its spec.
                    calamari.admin.post(f"{PATH}/release")
                    quotas = calamari.cluster_path("quota?fill__gt=0.9")
                    calamari.wait_for(lambda: calamari.admin.get(quotas).json(), 400, 5)
                    used = demo.ceph.command("df")["stats"]["total_used_raw_bytes"]
                    add_history(PORTS["carbon-port"], calamari.fsid, used)
                    calamari.admin.rows(calamari.cluster_path("finding"))
                    calamari.admin.get(calamari.cluster_path("capacity"))
                    yield demo.described()
        finally:
            subprocess.run([*command, "stop", *options], check=False)


def take(demo: Any, given: argparse.Namespace) -> None:
    fsid = demo["fsids"][0]
    given.out.mkdir(exist_ok=True, parents=True)
    with chromium() as browser:
        state = session_of(browser, demo["url"], demo["username"], demo["password"])
        pictures = list(PICTURES)
        if given.pages is not None:
            pages = given.pages.split(",")
            pages = all_pages(browser, demo["url"], state, fsid) if pages == ["all"] else pages
            themes = given.themes.split(",")
            pictures = [(f"{name_of(at)}-{theme}", at, theme) for theme in themes for at in pages]
        for width in map(int, given.widths.split(",")):
            context = browser.new_context(
                base_url=demo["url"],
                storage_state=state,
                reduced_motion="reduce",
            )
            page = context.new_page()
            for name, where, theme in pictures:
                page.emulate_media(color_scheme="dark" if theme == "dark" else "light")
                window = {"width": width, "height": HEIGHTS.get(width, 900)}
                is_overview = (width, where) == (1280, "")
                page.set_viewport_size(OVERVIEW if is_overview else window)
                size = "" if width == 1280 else f"-{width}"
                shoot(page, fsid, where, given.out / f"{name}{size}.png")
            context.close()


def main() -> None:
    parser = argparse.ArgumentParser(description="Make the pictures of the documentation")
    parser.add_argument("--demo", type=Path)
    parser.add_argument("--pages")
    parser.add_argument("--widths", default="1280")
    parser.add_argument("--themes", default="light,dark")
    parser.add_argument("--out", default=IMAGES, type=Path)
    given = parser.parse_args()
    if given.demo:
        take(json.loads(given.demo.read_text()), given)
    else:
        with filled_demo() as demo:
            take(demo, given)


if __name__ == "__main__":
    main()
