"""The command lines and units of the types of daemons."""

from __future__ import annotations

import pytest

from calamari_agent.managing.host import Host
from calamari_agent.managing.site import Daemon, Site
from calamari_agent.managing.systemd_units import text_of
from tests.fixtures.managed_host import FSID


def unit(host: Host, kind: str, address: str = "", **options: object) -> str:
    return text_of(Site(host, Daemon(FSID, kind, "3", kind, address, options)).unit())


@pytest.mark.parametrize(
    ("kind", "words"),
    [("rgw", "endpoint=[fd00::1]:80"), ("node-exporter", "listen-address=[fd00::1]:9100")],
)
def test_an_ipv6_address_is_in_brackets_before_a_port(booted: Host, kind: str, words: str) -> None:
    assert words in unit(booted, kind, "fd00::1")


def test_an_osd_s_location_is_only_a_default(booted: Host) -> None:
    text = unit(booted, "osd", method="raw", uuid=FSID, location={"rack": "r1"})
    assert "--default-crush-location=root=default host=node1 rack=r1" in text
    assert "--crush-location" not in text


def test_daemons_stop_in_the_order_and_time_that_they_need(booted: Host) -> None:
    assert "\nBefore=remote-fs-pre.target\n" in unit(booted, "mon")
    gateway = unit(booted, "iscsi")
    assert " tcmu-runner.service sys-kernel-config.mount\nBefore=\n" in gateway
    assert "\nTimeoutStopSec=600\n" in gateway
