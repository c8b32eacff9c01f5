"""A server of the first release, with a host, is upgraded as docs/install.md says."""

from __future__ import annotations

import time

import pytest

from calamari_demo.processes import run
from calamari_demo.salt_conf import REPOSITORY

from .debian import HOST, SERVER, debian

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]


def test_the_services_come_back_with_their_data_and_the_agent_follows(new_path):
    with debian("bookworm", new_path("d")) as host:
        run(["git", "clone", "--no-local", REPOSITORY, host.root / "opt/calamari"])
        host.online("apt-get -y install --no-install-recommends git systemd ca-certificates procps")
        host.online("cd /opt/calamari; git checkout c1b455f; tools/install.sh server")
        host.initialize()
        host.join()
        host.wait_for(lambda: host.api(f"server/{HOST}"))
        events = {event["id"] for event in host.api("event")["results"]}

        host.online("cd /opt/calamari; git checkout -; tools/install.sh server")
        host.run("calamari-ctl initialize")
        began = time.monotonic()
        host.stop(*SERVER)
        host.start(*SERVER)
        host.wait_for(host.serves)
        took = time.monotonic() - began
        print(f"back after {took:.1f} s")

        assert events <= {event["id"] for event in host.api("event")["results"]}
        host.restart_the_minion_when_asked()
        version = host.run(
            "/opt/calamari/.venv/bin/python -c 'import calamari_agent as a; print(a.__version__)'"
        )
        host.wait_for(lambda: host.api(f"server/{HOST}")["agent"]["version"] == version.strip())
