"""`ceph orch`, typed on a host, with Calamari behind it on another."""

from __future__ import annotations

import pytest

from tests.fixtures.deployed import Deployed

pytestmark = [pytest.mark.slow, pytest.mark.rotating("installed", "ceph20")]

OK_TO_STOP = ("ceph", "orch", "host", "ok-to-stop", "n4")

CRASH = "service_type: crash\nplacement:\n  hosts: [n2]\n"


def hosts(orch: Deployed) -> dict[str, dict]:
    return {row["hostname"]: row for row in orch.ceph("orch", "host", "ls")}


@pytest.mark.smoke
def test_the_lists_tell_what_is_there(orch: Deployed) -> None:
    assert "Backend: calamari\nAvailable: Yes" in orch.says("orch status")
    assert {name: row["addr"] for name, row in hosts(orch).items()} == {
        name: host.address for name, host in orch.hosts.items()
    }
    assert orch.hosts["n2"].disks[0] in orch.says("orch device ls n2 --wide")
    assert "3/3" in orch.says("orch ls mon")
    listed = orch.says("orch ps")
    assert all(row["id"] in listed for row in orch.get("daemon"))


def test_each_list_is_printed_in_each_format(orch: Deployed) -> None:
    for words, shown in (("host ls", "n2"), ("device ls", "n2"), ("ps", "n2"), ("ls", "web")):
        for form in ("plain", "json", "yaml"):
            assert shown in orch.says(f"orch {words} --format {form}"), (words, form)
    if "pacific" not in orch.says("version"):  # Ceph 16 lacks the option
        assert "n2" in orch.says("orch host ls --detail")
    assert "progress" in orch.says("orch upgrade status")


def test_what_is_exported_changes_nothing_when_it_is_applied(orch: Deployed) -> None:
    before = {row["id"]: row["changed_at"] for row in orch.get("service")}
    orch.says("orch apply -i -", orch.says("orch ls --export"))
    assert {row["id"]: row["changed_at"] for row in orch.get("service")} == before


def test_a_dry_run_tells_and_changes_nothing(orch: Deployed) -> None:
    host = "service_type: host\nhostname: n2\nlabels: [never]\n---\n"
    assert "n2" in orch.says("orch apply -i - --dry-run", host + CRASH)
    assert "crash" not in [row["id"] for row in orch.get("service")]
    assert "never" not in orch.admin.get("host/n2").json()["labels"]


def test_a_service_follows_a_label_and_is_removed(orch: Deployed) -> None:
    orch.says("orch host label add n3 lab")
    orch.says("orch apply crash label:lab")
    orch.until(lambda: "crash.n3" in orch.daemons("crash"))
    orch.hosts["n3"].run("pgrep", "-f", "ceph-crash")
    orch.says("orch host label rm n3 lab")
    orch.says("orch rm crash")
    orch.until(lambda: orch.admin.get(orch.path("service/crash")).status_code == 404)
    assert not orch.daemons("crash")


@pytest.mark.parametrize(
    ("line", "words"),
    [
        ("orch host add n9", "run the bootstrap script"),
        ("orch host rm n1", "drain it first"),
        ("orch apply mgr 'n1 n7'", "n7 is not a host of this cluster"),
        ("orch device zap n2 {disk} --force", "remove that OSD first"),
        ("orch host label add n9 x", "no host called n9"),
        ("orch host drain n9", "no host called n9"),
        ("orch host maintenance enter n9", "no host called n9"),
        ("orch device zap n2 /dev/sdz --force", "has no disk /dev/sdz"),
        ("orch apply cephfs-mirror", "cannot run 'cephfs-mirror'"),
        ("orch daemon add mgr n4", "change its placement"),
        ("orch daemon add osd n2:{disk}", "No OSD can be created"),
        ("orch daemon restart mds.none", "not found"),
        ("orch daemon rm mds.none", "not found"),
        ("orch daemon redeploy mon.a some/image", "image"),
        ("orch osd rm 99 --replace", "no osd.99"),
        ("orch rm rgw.web --force", "--accept-risk no_gateway"),
        ("orch restart rgw.web", "--accept-risk no_gateway"),
        ("orch stop mon", "would stop the cluster"),
    ],
)
def test_what_cannot_be_done_is_refused_with_the_reason(
    orch: Deployed, line: str, words: str
) -> None:
    assert words in orch.refuses(line.format(disk=orch.hosts["n2"].disks[0]))


def test_a_host_that_is_not_admitted_is_refused_with_the_command_that_admits_it(
    orch: Deployed,
) -> None:
    keys = orch.managed.rack.salt.master_config.parent / "pki"
    waiting = keys / "minions_pre/n5.rack.demo"
    waiting.write_text((keys / "minions/n1.rack.demo").read_text())
    try:
        assert "calamari-ctl key accept n5.rack.demo" in orch.refuses("orch host add n5")
    finally:
        waiting.unlink()


def test_a_daemon_is_added_restarted_stopped_and_removed(orch: Deployed) -> None:
    def pid() -> str:
        return orch.hosts["n2"].run("pgrep", "-f", "ceph-crash", check=False).stdout

    orch.says("orch daemon add crash n2")
    orch.until(lambda: pid() and not orch.missing())
    for verb in ("restart", "reconfig", "redeploy"):
        before = pid()
        orch.says(f"orch daemon {verb} crash.n2")
        orch.until(lambda before=before: pid() not in ("", before) and not orch.missing())
    orch.says("orch stop crash")
    orch.until(lambda: not pid())
    orch.says("orch daemon rm crash.n2")
    orch.until(lambda: not orch.get("daemon?type=crash"))
    orch.says("orch rm crash")


@pytest.mark.parametrize("service", ["mon", "osd.all"])
def test_a_service_restarts_daemon_by_daemon_though_cthulhu_dies(
    orch: Deployed, service: str
) -> None:
    def restarted() -> list[str]:
        now = orch.daemons(service[:3])
        return [name for name in now if now[name]["since"] != before[name]["since"]]

    before, earlier = orch.daemons(service[:3]), orch.headlines()
    orch.says(f"orch restart {service}")
    orch.until(restarted)
    orch.managed.kill("cthulhu")
    orch.managed.start("cthulhu")
    orch.until(lambda: len(restarted()) == len(before))
    orch.wait_until_settled()
    for name, row in before.items():
        headline = f"Restarting {name} on {row['host']}"
        assert orch.headlines().count(headline) - earlier.count(headline) == 1


def test_host_maintenance(orch: Deployed) -> None:
    orch.wait_until_settled()
    # Its answer follows the statistics of placement groups, which lag behind the last restart
    orch.until(lambda: orch.hosts["n1"].run(*OK_TO_STOP, check=False).returncode == 0)
    assert "safe" in orch.says("orch host ok-to-stop n4")
    orch.says("orch host maintenance enter n4")
    orch.until(lambda: not orch.get("daemon?host=n4&state=running"))
    assert orch.admin.get("host/n4").json()["status"] == "maintenance"
    orch.says("orch host maintenance exit n4")
    orch.wait_until_settled()


def test_an_osd_is_replaced_and_its_old_disk_wiped(orch: Deployed) -> None:
    (old,) = [row for row in orch.get("disk?host=n4") if row["osd"] is not None]
    orch.says(f"orch osd rm {old['osd']} --replace")
    orch.until(lambda: "waiting for disk" in orch.says("orch osd rm status"))
    assert f"Removing osd.{old['osd']}" in orch.says("progress")
    new = orch.hosts["n4"].add_disk()
    orch.says("orch host rescan n4")
    orch.until(lambda: not orch.get("osd_removal"))
    assert orch.get(f"disk/n4:{new.removeprefix('/dev/')}")["osd"] == old["osd"]
    orch.admin.patch(orch.path(f"disk/{old['id']}"), {"kept_empty": True})
    orch.says(f"orch device zap n4 {old['path']} --force")
    orch.until(lambda: orch.get(f"disk/{old['id']}")["available"])
    orch.hosts["n4"].pull_disk(old["path"])
    orch.wait_until_settled()


def test_a_host_retires_and_comes_back(orch: Deployed) -> None:
    orch.says("orch host drain n4")
    orch.until(lambda: not orch.get("daemon?host=n4") and not orch.get("osd_removal"))
    orch.says("orch host rm n4")
    orch.until(lambda: "n4" not in hosts(orch))
    assert orch.hosts["n4"].run("ls", "/etc/ceph").stdout.split() in ([], ["rbdmap"])
    assert "10.88.0.4" in orch.says("orch host add n4")
    orch.until(lambda: "ceph.conf" in orch.hosts["n4"].run("ls", "/etc/ceph").stdout)
    orch.says(f"orch device zap n4 {orch.hosts['n4'].disks[0]} --force")
    orch.wait_until_settled()


def test_new_options_reach_the_daemons_that_run(orch: Deployed) -> None:
    gateway = "service_type: rgw\nservice_id: web\nplacement: {count: 1}\n"
    (name,) = orch.daemons("rgw")
    more = "spec: {rgw_frontend_port: 8080}\nconfig: {rgw_thread_pool_size: 33}\n"
    for text, port, threads in ((gateway + more, 8080, "33"), (gateway, 80, "512")):
        assert "--accept-risk no_gateway" in orch.refuses("orch apply -i -", text)
        accepted = "--accept-risk", "no_gateway", "--cluster", orch.fsid
        orch.managed.server.ctl("service", "apply", "-f", "-", *accepted, stdin=text)
        orch.until(lambda port=port: orch.daemon(name)["ports"] == [port] and not orch.missing())
        assert f":{port} " in orch.hosts[orch.daemon(name)["host"]].run("ss", "-ltn").stdout
        assert orch.says(f"config get client.{name} rgw_thread_pool_size").strip() == threads
