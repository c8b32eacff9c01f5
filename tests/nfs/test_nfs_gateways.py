"""What the replies of Ceph's orchestrator say about NFS gateways."""

from __future__ import annotations

from calamari_agent.nfs.gateways import of_replies

DAEMON = {"service_name": "nfs.a.b", "hostname": "n1", "ports": [12049], "status": -1}


def test_a_gateway_on_a_host_that_is_offline_has_not_failed() -> None:
    daemons = [{**DAEMON, "status_desc": "error"}, {**DAEMON, "status_desc": "host is offline"}]
    gateways = of_replies(daemons, {})["a.b"]["gateways"]
    assert [each["state"] for each in gateways] == ["error", "unknown"]


def test_a_gateway_that_listens_on_all_addresses_has_that_of_its_host() -> None:
    daemons = [{**DAEMON, "ip": "0.0.0.0"}, {**DAEMON, "hostname": "n2"}]
    info = {"a.b": {"backend": [{"hostname": "n1", "ip": "10.0.0.1"}]}}
    gateways = of_replies(daemons, info)["a.b"]["gateways"]
    assert [each["address"] for each in gateways] == ["10.0.0.1", "n2"]
