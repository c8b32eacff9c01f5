"""A gateway's certificate is found before it expires."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from calamari_demo.storage import Gateway
from cthulhu.checkup.facts import Certificate, Certificates
from tests.fixtures.connected import connected

from .generated import TODAY


@pytest.mark.parametrize(
    ("lifetime", "left", "expected"),
    [
        (365, 31, []),
        (365, 30, ["WARNING"]),
        (365, 7, ["ERROR"]),
        (90, 29, []),
        (6, 3, []),
        (6, -1, ["ERROR"]),
    ],
)
def test_it_is_found_when_its_renewal_is_overdue(found, lifetime, left, expected):
    end = TODAY + timedelta(left)
    certificate = Certificate("ab", ["https://a:443"], end - timedelta(lifetime), end)
    assert [row.severity for row in found(None, Certificates([certificate])).values()] == expected


def expiring(path, end):
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=s3.example.com")
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1)
    names = x509.SubjectAlternativeName([x509.DNSName("s3.example.com")])
    builder = builder.add_extension(names, critical=False)
    signed = builder.not_valid_before(end - timedelta(365)).not_valid_after(end).sign(key, SHA256())
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    path.write_bytes(signed.public_bytes(Encoding.PEM) + private)
    return path


@pytest.mark.slow
@pytest.mark.rotating("ceph20")
def test_a_read_only_key_reads_it_from_a_real_gateway(bare, ceph, radosgw, tmp_path):
    end, gateway = datetime.now(UTC) + timedelta(3), Gateway(ceph, 1)
    pem = expiring(tmp_path / "gateway.pem", end)
    gateway.options = [
        f"--rgw-frontends=beast ssl_endpoint=127.0.0.1:{gateway.port} ssl_certificate={pem}"
    ]

    def read(path):
        return site.admin.get(site.cluster_path(path)).json()

    try:
        gateway.start()
        with connected(bare, ceph, "read_only") as site:
            (row,) = site.wait_for(lambda: read("finding?check=certificate_expires"), 120, 2)
            assert row["evidence"].endswith(f"127.0.0.1:{gateway.port} expires on {end.date()}")
            gateway.kill()
            site.restart("cthulhu")
            path = "checkup?id__eq=certificate_expires"
            site.wait_for(lambda: read(path)[0]["state"] == "partly_checked", 120, 2)
            assert read(path)[0]["verdict"]["state"] == "unknown"
    finally:
        gateway.kill()
