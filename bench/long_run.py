"""An hour of `calamari serve` with shortened timers, in which objects and clusters come and go.

One lasting cluster is connected by a key, and another has an agent. `BENCH_MINUTES` shortens the
run. `churn/levels.py` defines what is level, and `churn/expiry.py` how the series are aged.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from unittest import mock

import psutil
import yaml

from calamari_ctl import config_file
from calamari_ctl.serve.home import Home
from calamari_ctl.serve.running import ADMIN
from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster
from calamari_demo.salt_cluster import SaltCluster, minion_name
from calamari_demo.salt_conf import minion_settings, write_config
from cthulhu.base import timers
from cthulhu.config import Config

from .churn import clusters, expiry
from .churn.activity import Activity, repeating
from .churn.calls import PATIENCE, change, retry, wait_until
from .churn.clients import Clients
from .churn.levels import Levels
from .churn.objects import LASTING_IMAGE, Objects
from .dashboard import newest_ceph
from .report import Report
from .small_server import Server
from .stack import WEB_OFFSET, scratch

MINUTES = float(os.environ.get("BENCH_MINUTES", "60"))
TIMER_SCALE = "0.1"


def run() -> Report:
    question = f"{MINUTES:g} minutes in which images, pools, OSDs and connections come and go"
    report = Report("long_run", question)
    with newest_ceph(), scratch() as (directory, port):
        connected = clusters.small_cluster(directory / "connected", port)
        with_agent = clusters.small_cluster(directory / "with-agent", clusters.claim_ports())
        with _serving(directory / "home", port + WEB_OFFSET) as (server, config, login):
            api = ApiClient(f"http://127.0.0.1:{port + WEB_OFFSET}", PATIENCE)
            api.login(*login)
            agent = _start_agent(directory / "salt", with_agent, config, api)
            clusters.connect(api, connected)
            clusters.wait_for_maps(api, with_agent)
            series = expiry.Expiry(config, api, [connected, with_agent])
            by_key, by_agent = Objects(connected, api), Objects(with_agent, api)
            passing = clusters.PassingClusters(directory / "passing", api)
            activities = {
                **_of_objects("by connection", by_key, 60),
                **_of_objects("by agent", by_agent, 90),
                **_of_clients(Clients(api, login, [connected.fsid, with_agent.fsid])),
                "connections": Activity(passing.connection, 60),
                "ageing of files": Activity(series.age_files, 15),
            }
            _measure(report, activities, server, agent)
            retry(lambda: _wait_for_requests(api))
            for objects in (by_key, by_agent):
                retry(objects.remove_passing_images)
                retry(objects.remove_passing_pools)
            retry(passing.delete_connections)
            retry(lambda: series.add_to(report))
    return report


@contextmanager
def _serving(path: Path, port: int) -> Iterator[tuple[Server, Config, tuple[str, str]]]:
    """Run a new server, and yield it with its settings and its first login."""
    home = Home(path)
    with home.claimed():
        config = home.load_settings()
        text = config_file.with_values(config_file.text_of(config), {"graphite": expiry.SETTINGS})
        config = config_file.replace_file(config, text)
    login = ADMIN, home.first_password.read_text()
    server = Server(Path(__file__).parents[1], path, port)
    with mock.patch.dict(os.environ, {timers.VARIABLE: TIMER_SCALE}), server.running():
        yield server, config, login


def _start_agent(directory: Path, ceph: CephCluster, config: Config, api: ApiClient) -> int:
    """Start the salt-minion of the cluster's host, accept its key, and return its pid."""
    master = yaml.safe_load((config.salt_config.parent / "master.d/interface.conf").read_text())
    salt = SaltCluster(directory, ceph.hosts, master["publish_port"])
    (host,) = ceph.hosts
    place, agent = salt.minion_dir(host), salt.agent_settings(host)
    settings = minion_settings(place, host, salt.address, salt.publish_port, agent)
    write_config(place, "minion", settings)
    salt.start_minion(host)
    key = f"key/{host.fqdn}"
    wait_until(lambda: api.get(key).status_code == 200, key)
    change(api, "PATCH", key, {"status": "accepted"})
    pid = processes.pid_of(salt.directory, minion_name(host))
    assert pid is not None
    return pid


def _wait_for_requests(api: ApiClient) -> None:
    """Wait until no request can create anything any more, and cancel those that take too long."""
    unfinished = "request?state=submitted"
    with suppress(TimeoutError):
        wait_until(lambda: not api.get(unfinished).json()["results"], unfinished)
    for request in api.get(unfinished).json()["results"]:
        api.post(f"request/{request['id']}/cancel")


def _of_objects(how: str, objects: Objects, period: float) -> dict[str, Activity]:
    objects.create_lasting_image()
    return {
        f"images {how}": Activity(objects.image, period),
        f"pools {how}": Activity(objects.pool, period),
        f"OSDs {how}": Activity(objects.osd, 2 * period),
        f"writes to the lasting image {how}": Activity(
            lambda: objects.write_to(LASTING_IMAGE), 600
        ),
    }


def _of_clients(clients: Clients) -> dict[str, Activity]:
    return {
        "readings of all lists": Activity(clients.read_lists, 20),
        "scrapes": Activity(clients.scrape, 10),
        "pages of graphs": Activity(clients.draw_graphs, 30),
        "logins": Activity(clients.log_in, 60),
        "rounds of dropped streams": Activity(clients.drop_streams, 15),
    }


def _measure(report: Report, activities: dict[str, Activity], server: Server, agent: int) -> None:
    def pids() -> Iterator[tuple[str, int]]:
        yield from server.pids()
        minion = psutil.Process(agent)
        yield from (("agent", each.pid) for each in (minion, *minion.children(recursive=True)))

    seconds = 60 * MINUTES
    levels = Levels(pids, seconds)
    activities = activities | {"samples": Activity(levels.sample, 10)}
    cpu_before = server.cpu_seconds().total()
    with repeating(activities):
        time.sleep(seconds)
        cpu = server.cpu_seconds().total() - cpu_before
    report.rows["the server's CPU, % of one core"] = round(100 * cpu / seconds)
    for name, activity in activities.items():
        report.rows[name] = {"done": activity.done, **activity.failures}
    levels.add_to(report)
