"""An NFS gateway of a host's second cluster exports a file system and buckets."""

from __future__ import annotations

import pytest

from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.agent_calls import FSID, Agent, offer
from tests.fixtures.systemd.guest import guest

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(3600)]

FIRST = "[global]\nfsid = 2f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a69\nmon_host = 127.0.0.1:1\n"
UUID = "1f9a4f0e-5a1c-4f64-8b0e-1f2d3c4b5a60"
CLUSTER = (
    f"export CEPH_ARGS='--conf /etc/ceph/{FSID}.conf -k /etc/ceph/{FSID}.client.admin.keyring'\n"
)
POOLS = """
ceph config set global osd_pool_default_size 1; ceph config set global osd_pool_default_pg_num 8
ceph osd pool create meta; ceph osd pool create data; ceph fs new home meta data
radosgw-admin user create --uid anna --display-name Anna --access-key key --secret secret
"""
# As `ceph nfs export create` writes them
EXPORTS = """
key=$(ceph auth get-or-create-key client.export mon 'allow r' mds 'allow rw' osd 'allow rw')
rados -p .nfs -N share put conf-nfs.share - <<END
EXPORT { Export_Id = 1; Path = "/"; Pseudo = "/files"; Access_Type = RW; Squash = none;
  FSAL { Name = CEPH; User_Id = "export"; Filesystem = "home"; Secret_Access_Key = "$key"; } }
EXPORT { Export_Id = 2; Path = "/"; Pseudo = "/buckets"; Access_Type = RW; Squash = none;
  FSAL { Name = RGW; User_Id = "anna"; Access_Key_Id = "key"; Secret_Access_Key = "secret"; } }
END
"""
# The real program crashes at its exit in a few of 100 runs
CRASHING_GRACE = """
program=$(command -v ganesha-rados-grace); mv $program $program.real
install /dev/stdin $program <<'END'
#!/bin/sh
[ -e /crash-early ] || "$0.real" "$@"
kill -SEGV $$
END
"""


def test_both_kinds_of_exports_are_served_after_the_agent_s_update(new_path: NewPath) -> None:
    with guest(new_path("nfs")) as host:
        disk = host.add_disk()
        offer(host)
        agent = Agent(host)
        host.path("/etc/ceph/ceph.conf").write_text(FIRST)
        agent.bootstrap()
        agent.call("install", types=["nfs", "mds"])
        agent.install("libnfs-utils")
        agent.call("create_osd", uuid=UUID, data=disk, service="osd")
        host.shell(CLUSTER + POOLS)
        agent.call("create", type="mds", id="a", service="mds.home")
        gateway = {"type": "nfs", "id": "share.a", "service": "nfs.share"}
        host.shell(CRASHING_GRACE + "touch /crash-early")
        assert agent.refusal("create", **gateway) == "program_failed"
        host.run("rm", "/crash-early")
        agent.call("create", **gateway)
        conf = f"/var/lib/ceph/{FSID}/nfs.share.a/ganesha.conf"
        host.run("sed", "-i", "s/Versions = 0, /Versions = /", conf)  # as an older agent wrote it
        agent.evaluate("agent_upgrade.run(settings)")
        assert "Minor_Versions = 0, " in host.path(conf).read_text()
        host.shell(CLUSTER + EXPORTS)
        agent.call("restart", name="nfs.share.a")
        for export in ("files", "buckets"):
            url = f"nfs://127.0.0.1/{export}?version=4"  # libnfs speaks only 4.0
            listed = host.run("nfs-ls", url, check=False, timeout=120)
            assert listed.returncode == 0, host.shell(f"cat /var/log/ceph/{FSID}/nfs.*.log")
        assert host.run("nfs-ls", "nfs://127.0.0.1/other?version=4", check=False).returncode
        agent.call("remove", name="nfs.share.a")
        assert host.shell(CLUSTER + "rados -p .nfs -N share listomapkeys grace") == ""
