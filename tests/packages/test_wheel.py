"""`pip install` of the repository, into an empty environment, on a PATH without node."""

from __future__ import annotations

import json
from pathlib import Path
from urllib.request import Request, urlopen

import pytest

from calamari_demo import ports, processes
from calamari_demo.api_client import ApiClient
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.ceph import NewPath
from tests.fixtures.sandbox import BAND

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]


def test_the_demonstration_runs_with_its_pages_and_graphs(
    new_path: NewPath, tmp_path: Path
) -> None:
    for program in Path("/usr/bin").iterdir():
        if not program.name.startswith(("node", "npm", "npx")):
            (tmp_path / program.name).symlink_to(program)
    place, band = new_path("w"), ports.claim_band(BAND)
    given = {
        "PATH": f"{tmp_path}/venv/bin:{tmp_path}",
        "PYTHONPATH": "",
        "CALAMARI_CONFIG": f"{place}/calamari.conf",
    }

    def run(*words: str) -> str:
        return processes.run(
            ["env", "-C", str(tmp_path), *words], environment=given, timeout=1200
        ).stdout

    run("/usr/bin/python3", "-m", "venv", "venv")
    run("pip", "install", f"git+file://{REPOSITORY}")
    offsets = {"ceph-port": 0, "salt-port": 500, "port": 510, "carbon-port": 560}
    run(
        "calamari",
        "demo",
        "start",
        f"--dir={place}",
        *(f"--{name}={band.start + at}" for name, at in offsets.items()),
    )
    try:
        told = json.loads((place / "demo.json").read_text())
        client = ApiClient(told["url"])
        client.login(told["username"], told["password"])
        assert told["fsids"][0] in run("calamari-ctl", "status")
        with urlopen(Request(told["url"], headers={"Accept": "text/html"})) as page:
            assert b"/assets/" in page.read()
        assert "Calamari manual" in client.get("/manual/risks.html").text
        for target in ("ceph.cluster.*.df.*", "servers.*.loadavg.*"):
            graph = f"/graphite/render?target={target}&from=-5min"
            assert processes.wait_until(
                lambda graph=graph: "datapoints" in client.get(f"{graph}&format=json").text, 120, 2
            )
        assert client.get(graph).headers["Content-Type"] == "image/png"
    finally:
        run("calamari", "demo", "stop", f"--dir={place}")
        band.release()
