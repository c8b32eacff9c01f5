"""Both packages from installation to purge, on a Debian without any package of Ceph. Its cluster is one
of Ceph 20 in containers, with keys that no librados of Debian 12 or 13 can read."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from calamari_agent.ceph_conf import AES, Credentials
from calamari_demo.processes import run
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.containers import Contained
from tests.fixtures.guests import debs

from .debian import HOST, SERVER, URL, Debian, debian

pytestmark = [pytest.mark.slow, pytest.mark.timeout(3600)]

CEPH_20 = Path("/var/cache/calamari/forky")
INSTALL = "apt-get -y install --no-install-recommends"


@pytest.mark.rotating("ceph18", cases="*trixie*")
@pytest.mark.rotating(cases="*bookworm*")
@pytest.mark.parametrize("suite", ["bookworm", "trixie"])
def test_they_serve_keep_their_data_and_leave_nothing(suite, new_path):
    run([REPOSITORY / "tools/newer-ceph.sh", "forky", CEPH_20], timeout=1800)
    with debian(suite, new_path("d")) as host:
        for name in ("calamari-server", "calamari-agent"):
            shutil.copy(debs.newest(debs.of_checkout(suite), name, suite), host.root / "tmp")
        host.online(f"{INSTALL} /tmp/*.deb")
        cluster = Contained(host.place, host.root, CEPH_20 / "root", 3300, host.within)
        assert Credentials("client.calamari", cluster.keyring).key_type() > AES
        cluster.add_storage()
        host.initialize()
        assert "/assets/" in host.run(f"curl -fsSL -H Accept:text/html {URL}/")
        assert "Calamari manual" in host.run(f"curl -fsS {URL}/manual/risks.html")
        assert "PNG" in host.run(
            f"curl -fsS -b /tmp/jar '{URL}/graphite/render?target=constantLine(1)' | grep -ao PNG"
        )
        host.join()
        first = make_pool(host, cluster, "first")
        # The cluster's first report can come before the host's
        host.wait_for(lambda: host.api(f"server/{HOST}"))
        assert host.api(f"server/{HOST}")["ceph_version"].startswith("20.")

        host.run("echo '# mine' >>/etc/calamari/calamari.conf")
        # dpkg runs the steps of an upgrade for the same version, too
        host.online(f"{INSTALL} --reinstall /tmp/*.deb")
        host.stop(*SERVER, "salt-minion")
        host.online("apt-get -y remove calamari-server calamari-agent")
        assert host.run("ls /opt || true") == ""
        # The librados that cannot read the key does not get in the way
        host.online(f"{INSTALL} /tmp/*.deb python3-rados")
        host.start(*SERVER, "salt-minion")
        make_pool(host, cluster, "second")
        assert host.api(f"request/{first}")["state"] == "complete"
        assert host.run("tail -1 /etc/calamari/calamari.conf") == "# mine\n"

        host.stop(*SERVER, "salt-minion")
        host.run("rm /etc/salt/minion.d/test.conf")  # a purge keeps the administrator's files
        host.online("apt-get -y purge calamari-server calamari-agent")
        left = host.run(
            "find / -xdev -name '*calamari*' -o -name 'salt*' -o -nouser; getent passwd calamari || true"
        )
        assert [
            path for path in left.split() if not path.startswith(("/tmp", "/var/lib/ceph"))
        ] == []


def make_pool(host: Debian, cluster: Contained, name: str) -> str:
    made = {}
    host.wait_for(
        lambda: (
            cluster.fsid
            in host.run("grep -so '[^{]*null' /var/cache/salt/minion/calamari/watch.json || true")
        )
    )
    host.wait_for(
        lambda: (
            made.update(host.api(f"cluster/{cluster.fsid}/pool", {"name": name, "pg_num": 4}) or {})
            or made
        )
    )
    path = f"request/{made['request_id']}"
    host.wait_for(lambda: host.api(path)["state"] == "complete")
    assert not host.api(path)["error"], host.api(path)
    assert name in cluster.ceph("osd pool ls")
    return made["request_id"]
