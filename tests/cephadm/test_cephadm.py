"""A cluster of the real cephadm 20 and podman, on a host without Ceph's programs and libraries, joins
by the commands of docs/cephadm.md. The tests build on each other."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.cephadm import MARKS, cephadm_host, cephadm_shell
from tests.fixtures.systemd.guest import Guest
from tests.fixtures.systemd.server import Server

pytestmark = [*MARKS, pytest.mark.blocking]


def manual(words: str) -> str:
    """The only block of commands in docs/cephadm.md that has these words."""
    page = (REPOSITORY / "docs/cephadm.md").read_text()
    (block,) = [it for it in re.findall(r"```sh\n(.*?)```", page, re.DOTALL) if words in it]
    return block


class Cluster:
    """Paths are below the cluster, unless they begin with `/`."""

    def __init__(self, server: Server) -> None:
        self.server, self.host, self.ctl = server, server.guest, server.ctl
        self.host.wait_for(lambda: None if server.get("cluster") else "no cluster appears")
        self.fsid = server.get("cluster")[0]["id"]

    def path(self, path: str) -> str:
        return path[1:] if path.startswith("/") else f"cluster/{self.fsid}/{path}"

    def get(self, path: str) -> Any:
        return self.server.get(self.path(path))

    def wait_for(self, path: str, holds: Callable[[Any], object] = bool) -> Any:
        """The first reply for which it holds."""
        replies = []

        def missing() -> str | None:
            replies.append(self.get(path))
            return None if replies[-1] is not None and holds(replies[-1]) else f"waiting for {path}"

        try:
            self.host.wait_for(missing)
        except Exception as error:
            error.add_note(f"The last reply: {replies[-1:]!r:.3000}")
            raise
        return replies[-1]

    def refusal(self, path: str, body: object = None) -> tuple[int, str]:
        reply = self.server.admin.post(self.path(path), body or {})
        return reply.status_code, reply.json()["detail"]

    def ceph(self, command: str) -> str:
        """With the agent's key, in the monitor's container; much faster than `cephadm shell`."""
        reply = self.server.admin.post(self.path("cli"), {"command": command.split()})
        assert (reply.status_code, reply.json().get("status")) == (200, 0), reply
        return reply.json()["out"]


@pytest.fixture(scope="module")
def cluster(new_path: NewPath) -> Iterator[Cluster]:
    with cephadm_host(new_path("cephadm")) as host:
        yield Cluster(connect(host))


def connect(host: Guest) -> Server:
    # Without the administrator's key, to which the agent would fall back
    cephadm_shell(host, manual("client-keyring") + "ceph orch client-keyring rm client.admin")
    server = Server(host)
    key = host.path("/etc/ceph/ceph.client.calamari.keyring")
    host.wait_for(lambda: None if key.exists() else "cephadm has not written the key", 600)
    host.shell("rm -f /etc/ceph/*admin.keyring /var/lib/ceph/*/config/*admin.keyring")
    server.add_own_host(manage=False)
    return server


def test_the_cluster_appears_with_its_daemons(cluster: Cluster) -> None:
    host = cluster.host
    assert host.run("python3", "-c", "import rados", check=False).returncode
    assert host.run("sh", "-c", "command -v ceph", check=False).returncode
    kinds = {"crash", "mds", "mgr", "mon", "nfs", "osd", "rgw"}
    cluster.wait_for("daemon", lambda rows: {it["type"] for it in rows} == kinds)
    cluster.wait_for("osd/0", lambda osd: (osd["up"], osd["server"]) == (True, host.fqdn))
    server = cluster.wait_for(f"/server/{host.fqdn}", lambda it: not it["agent"]["problems"])
    assert server["ceph_version"].startswith("20.")
    assert "Backend: cephadm" in cluster.ceph("orch status")


def test_diamond_says_that_it_needs_the_monitors_container(cluster: Cluster) -> None:
    pillar = json.dumps({"calamari": {"diamond": {"manage_packages": False}}})
    state = ["state.apply", "calamari.diamond", f"pillar={pillar}"]
    done = cluster.host.run("salt-call", "-c", "/etc/calamari-apply", *state, check=False)
    assert done.returncode
    assert "will have no graphs" in done.stdout, done.stdout[-3000:]
    assert "`containers: True`" in done.stdout
    cluster.host.shell(manual("calamari.diamond"))


def test_an_image_is_created_and_cloned(cluster: Cluster) -> None:
    cluster.ctl("rbd", "create", "rbd/base", "--size", "16M")
    cluster.ctl("rbd", "snap", "create", "rbd/base@first")
    cluster.ctl("rbd", "clone", "rbd/base@first", "rbd/copy")
    cluster.wait_for("rbd_image/rbd/copy", lambda image: image["size"] == 16 << 20)
    assert cephadm_shell(cluster.host, "rbd children rbd/base@first").split() == ["rbd/copy"]


def test_a_new_cephx_user_can_use_its_key(cluster: Cluster) -> None:
    cluster.ctl("cephx", "create", "client.vms", "--template", "rbd", "--pool", "rbd")
    cluster.ctl("cephx", "key", "client.vms", "--directory", "/root/vms")
    files = ["--config", "/root/vms/ceph.conf", "--keyring", "/root/vms/ceph.client.vms.keyring"]
    command = ["rbd", "--id", "vms", "--keyring", "/etc/ceph/ceph.keyring", "ls"]
    assert "base" in cluster.host.run("cephadm", "shell", *files, "--", *command).stdout.split()


def test_an_object_is_stored_with_the_key_that_is_shown(cluster: Cluster, tmp_path: Path) -> None:
    cluster.wait_for("s3_user", lambda rows: True)
    cluster.ctl("s3", "user", "create", "backup")
    cluster.ctl("s3", "bucket", "create", "nightly", "--owner", "backup")
    settings, file = tmp_path / "s3cfg", tmp_path / "file"
    settings.write_text(cluster.ctl("s3", "key", "show", "backup", "--format", "s3cmd"))
    assert f"host_base = {cluster.host.address}:8080" in settings.read_text()
    file.write_text("stored")
    put = ["s3cmd", "--config", settings, "put", file, "s3://nightly/file"]
    processes.run(["nsenter", f"--net={cluster.host.network}", *put])
    cluster.wait_for("bucket/nightly", lambda bucket: bucket["objects"] == 1)


def test_subvolumes_are_created_and_their_directories_get_quotas(cluster: Cluster) -> None:
    cluster.wait_for("filesystem/shared", lambda it: it["state"] == "active")
    for name in ("exported", "idle"):
        cluster.ctl("subvolume", "create", f"shared/_nogroup/{name}", "--quota", "1G")
    cluster.ctl("fs", "dir", "quota", "shared/volumes/_nogroup", "--size", "2G")
    (group,) = cluster.wait_for("fs_directory?parent=shared/volumes")
    assert (group["id"], group["quota_bytes"]) == ("shared/volumes/_nogroup", 2 << 30)
    # The manager has mounted it for the subvolumes, and is no client
    assert cluster.get("filesystem/shared")["clients"] == 0


def test_the_mount_command_of_an_export_names_its_gateway(cluster: Cluster) -> None:
    address = cluster.host.address
    row = cluster.wait_for(
        "nfs_cluster/share", lambda it: [each["state"] for each in it["gateways"]] == ["running"]
    )
    (gateway,) = row["gateways"]
    assert (gateway["host"], gateway["address"], gateway["port"]) == ("ceph1", address, 2049)
    assert gateway["checked"]
    source = "--subvolume", "shared/_nogroup/exported"
    cluster.ctl("nfs", "create", "/app", *source, "--clients", address)
    assert cluster.get("nfs_export/share/1")["mount"] == (
        f"mount -t nfs -o nfsvers=4.1 {address}:/app /mnt"
    )
    cluster.wait_for("fs_client")
    # The gateway answers there. No file is sent: libnfs has only NFS 4.0, which cephadm turns off.
    url = f"nfs://{address}/app?version=4"
    done = processes.run(["nsenter", f"--net={cluster.host.network}", "nfs-ls", url], check=False)
    assert "NFS4ERR_MINOR_VERS_MISMATCH" in done.stdout + done.stderr


def test_ganeshas_mount_of_the_root_uses_only_what_is_exported(cluster: Cluster) -> None:
    assert [client["root"] for client in cluster.get("fs_client")] == ["/"]
    used = cluster.get("subvolume/shared/_nogroup/exported/deletion")
    assert used["clients"] == ["NFS export /app of share"]
    assert used["confirm"]
    assert cluster.get("subvolume/shared/_nogroup/idle/deletion")["clients"] == []
    cluster.ctl("subvolume", "remove", "shared/_nogroup/idle")
    assert "idle" not in cluster.ceph("fs subvolume ls shared")


def test_an_mds_host_lists_its_clients_without_a_monitor_and_a_key(cluster: Cluster) -> None:
    """An agent that sees only the socket of the MDS stands for a second host."""
    mds = next(row["daemon_id"] for row in cluster.get("daemon") if row["type"] == "mds")
    commands = [["calamari cephfs sessions", {"fsid": cluster.fsid, "daemons": {mds: "shared"}}]]
    script = f"""
from pathlib import Path
import json
from calamari_agent import api
settings = api.Settings(ceph_conf=("/none",), run_dir=Path("/run/mds"), containers=False)
print(json.dumps(api.rados_commands(settings, "{cluster.fsid}", "ceph", {commands}, None)))"""
    said = cluster.host.shell(
        f"""mkdir -p /run/mds; ln -sf /run/ceph/{cluster.fsid}/*mds.*.asok /run/mds
        PYTHONPATH=/opt/calamari/salt/_utils python3 -""",
        script,
    )
    sessions = json.loads(said)["results"][0][mds]
    assert cluster.get("fs_client")[0]["client_id"] in [it["client_id"] for it in sessions]


def test_a_daemon_is_restarted_through_cephadm(cluster: Cluster) -> None:
    assert "I/O could stop" in cluster.refusal("daemon/osd.0/restart")[1]
    assert "no daemon would serve" in cluster.refusal("/host/ceph1/enter_maintenance")[1]
    before = cluster.get("daemon/crash.ceph1")["since"]
    cluster.ctl("daemon", "restart", "crash.ceph1")
    assert cluster.get("daemon/crash.ceph1")["since"] > before


def test_refusals_name_the_command_of_cephadm(cluster: Cluster) -> None:
    for path, body, words in [
        ("daemon/osd.0/remove", {}, "daemon rm osd.0"),
        ("/host/ceph1/give_up", {}, "host rm ceph1 --offline --force"),
    ]:
        status, detail = cluster.refusal(path, body)
        assert status == 409
        assert f"cephadm runs the daemons of cluster ceph: use `ceph orch {words}`" in detail


def test_a_host_that_cephadm_has_is_not_added_again(cluster: Cluster) -> None:
    status, detail = cluster.refusal("/host", {"name": "ceph1"})
    assert (status, detail) == (409, "cephadm already has the host ceph1")


def test_ok_to_stop_has_the_clusters_answer(cluster: Cluster) -> None:
    assert "I/O could stop" in cluster.get("daemon/osd.0/ok_to_stop")["reason"]
    assert "would lose quorum" in cluster.get("daemon/mon.ceph1/ok_to_stop")["reason"]


def test_the_cluster_log_reaches_back_to_the_bootstrap(cluster: Cluster) -> None:
    """Those lines were written before the agent ran."""
    rows = cluster.get("log_entry?lines=1000")
    assert any("is new leader" in row["message"] for row in rows)
    assert len({(row["stamp"], row["message"]) for row in rows}) == len(rows)
    assert len(cluster.get("log?lines=2")["lines"].splitlines()) == 2
    deployed = cluster.get("log_entry?channel=cephadm&lines=1000")
    assert {row["channel"] for row in deployed} == {"cephadm"}
    assert any("Deploying daemon osd.0" in row["message"] for row in deployed)


def test_each_daemon_has_a_log_from_the_journal(cluster: Cluster) -> None:
    logs = f"/server/{cluster.host.fqdn}/log"
    paths = cluster.get(logs)
    journals = [path for path in paths if path.startswith("journal/")]
    kinds = {path.split("/")[2].partition(".")[0] for path in journals}
    assert kinds == {"crash", "mds", "mgr", "mon", "nfs", "osd", "rgw"}
    assert all(path.startswith(f"journal/{cluster.fsid}/") for path in journals)
    unused = f"ceph/{cluster.fsid}/ceph-osd.0.log"
    assert cluster.host.path(f"/var/log/{unused}").exists()
    assert not {unused, "wtmp", "lastlog"} & {*paths}
    monitor = cluster.get(f"{logs}/journal/{cluster.fsid}/mon.ceph1.log?lines=3")
    assert len(monitor["lines"].splitlines()) == 3
    assert cluster.get(f"{logs}/journal/{cluster.fsid}/osd.9.log") is None


def test_graphs_arrive(cluster: Cluster) -> None:
    for name in (
        f"ceph.cluster.{cluster.fsid}.df.total_bytes",
        f"ceph.cluster.{cluster.fsid}.osd.0.osd.stat_bytes",
        f"ceph.cluster.{cluster.fsid}.mon.ceph1.daemon.up",
        "servers.ceph1_example_com.memory.MemTotal",
    ):
        cluster.wait_for(
            f"//graphite/render?format=json&from=-20min&target={name}",
            lambda found: any(value for series in found for value, _ in series["datapoints"]),
        )


def test_a_file_system_without_an_mds_names_the_command_for_one(cluster: Cluster) -> None:
    request = cluster.server.admin.post(cluster.path("filesystem"), {"name": "second"}).json()
    done = cluster.wait_for(f"/request/{request['request_id']}", lambda it: it["completed_at"])
    assert "`ceph orch apply mds second`" in done["status"]


def test_the_mount_command_names_the_address_of_an_ingress(cluster: Cluster) -> None:
    """The service is unmanaged, because there are no images of HAProxy and keepalived."""
    ports = {"frontend_port": 12049, "monitor_port": 9049}
    ingress = {"backend_service": "nfs.share", "virtual_ip": "10.88.0.100/24", **ports}
    spec = {
        "service_type": "ingress",
        "service_id": "nfs.share",
        "unmanaged": True,
        "spec": ingress,
    }
    cephadm_shell(cluster.host, f"echo '{json.dumps(spec)}' | ceph orch apply -i -")
    cluster.wait_for("nfs_cluster/share", lambda it: it["virtual_ip"] == "10.88.0.100")
    assert "port=12049 10.88.0.100:/app" in cluster.get("nfs_export/share/1")["mount"]


def test_a_stopped_gateway_is_shown_as_stopped(cluster: Cluster) -> None:
    cluster.host.run("systemctl", "stop", f"ceph-{cluster.fsid}@nfs.*")
    cluster.ceph("orch ps --refresh")
    cluster.wait_for("nfs_cluster/share", lambda it: it["gateways"][0]["state"] != "running")


def test_the_agent_follows_the_monitor_into_a_new_container(cluster: Cluster) -> None:
    cluster.host.run("systemctl", "restart", f"ceph-{cluster.fsid}@mon.ceph1")
    cluster.server.create_pool(cluster.fsid, "later")


def test_the_log_of_a_stopped_osd_says_why(cluster: Cluster) -> None:
    cluster.host.run("systemctl", "stop", f"ceph-{cluster.fsid}@osd.0")
    path = f"/server/{cluster.host.fqdn}/log/journal/{cluster.fsid}/osd.0.log?lines=400"
    assert re.search(r"received\s+signal: Terminated", cluster.get(path)["lines"])
    cluster.wait_for("daemon/osd.0", lambda it: it["state"] == "stopped")
    cluster.ctl("daemon", "start", "osd.0")
    assert cluster.get("osd/0")["up"]
