"""Debian's Prometheus on loopback, with Ceph's alert rules from Debian's package."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlencode, urlsplit
from urllib.request import ProxyHandler, build_opener

from calamari_demo import ports, processes
from tests.fixtures.packages import fetched

SUITES = {16: "bookworm", 20: "forky"}
"""By the release of Ceph whose rules they have."""


def unpacked(package: str, suite: str) -> Path:
    """Not installed, since that would start a service."""
    source = fetched((package,), suite, status=Path("/dev/null"))
    if not (source / "files").exists():
        (file,) = source.glob(f"{package}_*.deb")
        processes.run(["dpkg-deb", "--extract", str(file), str(source / "part")])
        (source / "part").rename(source / "files")
    return source / "files"


def read(port: int, path: str) -> str:
    with build_opener(ProxyHandler({})).open(f"http://127.0.0.1:{port}{path}", timeout=10) as reply:
        return str(reply.read().decode())


class Prometheus:
    def __init__(self, port: int) -> None:
        self._port = port

    def query(self, expression: str) -> list[dict[str, Any]]:
        return list(self._get("query?" + urlencode({"query": expression}))["result"])

    def rules(self) -> list[dict[str, Any]]:
        return [rule for group in self._get("rules")["groups"] for rule in group["rules"]]

    def alerts(self, state: str | None = None) -> dict[str, dict[str, Any]]:
        """By name, one of each: those that are pending or firing, or only in this state."""
        found = self._get("alerts")["alerts"]
        return {it["labels"]["alertname"]: it for it in found if state in (None, it["state"])}

    def failing(self) -> dict[str, str]:
        """The rules that cannot be evaluated, with the error."""
        return {it["name"]: it["lastError"] for it in self.rules() if it["health"] == "err"}

    def is_ready(self) -> bool:
        """It has scraped, and has evaluated every rule."""
        try:
            return bool(self.query("up")) and all(it["health"] != "unknown" for it in self.rules())
        except OSError:
            return False

    def _get(self, path: str) -> Any:
        return json.loads(read(self._port, f"/api/v1/{path}"))["data"]


def job(url: str, token: str, **more: Any) -> dict[str, Any]:
    """As in docs/prometheus.md."""
    return {
        "job_name": "ceph",
        "metrics_path": "/metrics/prometheus",
        "authorization": {"credentials": token},
        "static_configs": [{"targets": [urlsplit(url).netloc]}],
        **more,
    }


@contextmanager
def prometheus(
    directory: Path, release: int, jobs: Sequence[Mapping[str, Any]]
) -> Iterator[Prometheus]:
    """It scrapes, and evaluates the rules of this release of Ceph, every two seconds."""
    program = unpacked("prometheus", "bookworm") / "usr/bin/prometheus"
    (rules,) = unpacked("ceph-prometheus-alerts", SUITES[release]).glob("etc/prometheus/ceph/*.yml")
    directory.mkdir(parents=True)
    config = {
        "global": {"scrape_interval": "2s", "evaluation_interval": "2s"},
        "rule_files": [str(rules)],
        "scrape_configs": jobs,
    }
    (directory / "prometheus.yml").write_text(json.dumps(config))
    band, log = ports.claim_band(1), directory / "log"
    argv = [
        str(program),
        f"--config.file={directory}/prometheus.yml",
        f"--storage.tsdb.path={directory}/data",
        f"--web.listen-address=127.0.0.1:{band.start}",
    ]
    child = processes.spawn(directory, "prometheus", argv, log=log)
    try:
        started = Prometheus(band.start)
        assert processes.wait_until(started.is_ready, 60), log.read_text()
        yield started
    finally:
        processes.end(directory, ["prometheus"])
        child.poll()
        band.release()
