"""The agent takes S3 secrets only from a gateway on its own host, or with a pinned certificate."""

from __future__ import annotations

import sys
from datetime import UTC, datetime, timedelta

import pytest

from calamari_demo.processes import wait_until
from calamari_demo.storage import Gateway
from tests.checkup.test_certificates import expiring

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(600)]


def failure(agent, ceph, words="user ls"):
    return agent.rados_commands(ceph.fsid, "ceph", [[f"calamari s3 {words}", {}]])["error_status"]


def test_plain_http_to_another_host_needs_the_setting(ceph, radosgw, load_agent, monkeypatch):
    """The gateway is on loopback, and the agent is made to take that for another host."""
    agent = load_agent()
    assert failure(agent, ceph) == ""
    monkeypatch.setattr(sys.modules["calamari_agent.s3.trust"], "is_on_this_host", lambda _: False)
    assert "`s3_plain_http: true`" in failure(agent, ceph)
    assert failure(agent, ceph, "in-use") == ""
    agent.__opts__["calamari"]["s3_plain_http"] = True
    assert failure(agent, ceph) == ""


def test_a_changed_certificate_is_refused_unless_it_is_a_renewal(
    ceph, radosgw, load_agent, monkeypatch, tmp_path
):
    """The gateway without TLS counts as one on another host, so that it is no way out."""
    agent, gateway, pem = load_agent(), Gateway(ceph, 1), tmp_path / "gateway.pem"
    assert failure(agent, ceph) == ""
    monkeypatch.setattr(sys.modules["calamari_agent.s3.trust"], "is_on_this_host", lambda _: False)
    gateway.options = [
        f"--rgw-frontends=beast ssl_endpoint=127.0.0.1:{gateway.port} ssl_certificate={pem}"
    ]

    def start_with_new_certificate(is_trusted):
        gateway.kill()
        expiring(pem, datetime.now(UTC) + timedelta(90))
        if is_trusted:
            (tmp_path / "issuer.pem").write_bytes(pem.read_bytes())
            monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "issuer.pem"))
        gateway.start()
        assert wait_until(lambda: f":{gateway.port}" in str(ceph.command("service dump")), 60, 1)

    try:
        start_with_new_certificate(is_trusted=True)
        assert failure(agent, ceph) == ""
        start_with_new_certificate(is_trusted=True)
        assert failure(agent, ceph) == ""
        start_with_new_certificate(is_trusted=False)
        (pin,) = tmp_path.rglob("s3-pin-*")
        assert f"delete {pin}" in failure(agent, ceph)
        pin.unlink()
        assert failure(agent, ceph) == ""
    finally:
        gateway.kill()
