"""The archive of `make archive`. The tests share one build, which CALAMARI_ARCHIVE can replace."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.rack.switch import Switch
from calamari_demo.salt_conf import REPOSITORY
from tests.container.running import Browser
from tests.container.shipped import commands
from tests.fixtures.served import READY, served
from tests.fixtures.systemd.guest import guest
from tests.fixtures.systemd.server import INSTALL
from tests.sso.slapd import ADMINS, PASSWORD, Slapd
from tools.archive import debian
from tools.archive.server import PACKAGE_ROOTS

from . import first_steps
from .default_ceph import default_ceph
from .ldap_settings import section_for

pytestmark = [pytest.mark.slow, pytest.mark.blocking, pytest.mark.timeout(2400)]

RELEASE_2_3_0 = "25da0c36"
HOME = "/home/ann/.local/share/calamari"
WITH_LOGINS = ("systemd-sysv", "dbus", "libpam-systemd", "polkitd", "xz-utils")


@pytest.fixture(scope="module")
def archive(tmp_path_factory):
    if given := os.environ.get("CALAMARI_ARCHIVE"):
        return Path(given)
    place = tmp_path_factory.mktemp("archive")
    processes.run(["make", "-C", REPOSITORY, "archive", f"ARGS=--into={place}"], timeout=1800)
    (built,) = place.glob("*.tar.xz")
    return built


@pytest.fixture(scope="module")
def unpacked(archive, tmp_path_factory):
    top = tmp_path_factory.mktemp("unpacked") / "moved hère"
    top.mkdir()
    processes.run(["tar", "-xf", archive, "-C", top, "--strip-components=1"])
    yield top
    shutil.rmtree(top)


@pytest.fixture
def switch(new_path):
    """A network without a way out."""
    (place := new_path("net")).mkdir()
    (started := Switch(place)).start()
    yield started
    processes.sweep(place)


@pytest.fixture
def bare_root(tmp_path):
    """The files of glibc 2.31, a shell, coreutils, tar and xz, and the user ann."""
    root = tmp_path / "root"
    extract = [
        "mmdebstrap",
        "--variant=extract",
        "--include=dash,coreutils,tar,xz-utils",
        "bullseye",
    ]
    processes.run(["unshare", "--mount", *extract, root, debian.find_mirrors()[0]], timeout=600)
    script = """mkdir -p proc dev/shm tmp home/ann && chmod 1777 dev/shm tmp && chown 4242 home/ann
        cp -a /dev/null /dev/zero /dev/random /dev/urandom dev
        echo ann:x:4242:4242::/home/ann:/bin/sh >etc/passwd
        ls lib/*/libc-2.31.so"""
    processes.run(["env", "-C", root, "sh", "-ec", script])
    yield root
    shutil.rmtree(root)


def test_it_is_small_and_lists_what_it_bundles(archive, unpacked):
    assert archive.stat().st_size <= 150e6
    processes.run(["env", "-C", archive.parent, "sha256sum", "-c", f"{archive}.sha256"])
    contents = (unpacked / "CONTENTS.md").read_text()
    assert re.search(r"^\| librados2 \| 2\d\..*LGPL.* \| ceph 2\d\.", contents, re.M)
    assert re.search(r"^\| salt \| 3\d+.*Apache", contents, re.M)
    assert re.search(r"^\| react \| \d+.*MIT", contents, re.M)
    assert "Lesser" in (unpacked / "licences/libc6").read_text()


def test_salt_can_recognize_a_job_with_a_long_title(unpacked):
    script = "import setproctitle; setproctitle.setproctitle('salt' + 'x' * 999)\n"
    script += "print(open('/proc/self/cmdline').read())"
    python = ["env", "-u", "SPT_NOENV", unpacked / "runtime/bin/python3"]
    assert "saltxxx" in processes.run([*python, "-c", script]).stdout


def test_it_serves_a_new_cluster_from_a_bare_root_without_a_network(
    archive, bare_root, switch, new_path
):
    def as_ann(script):
        marks = [f"{name}=${name}" for name in (processes.MARK_DIRECTORY, processes.MARK_NAME)]
        variables = " ".join([*marks, "HOME=/home/ann", "PATH=/bin:/usr/bin"])
        inside = f"env -i -C /home/ann {variables} sh -ec {shlex.quote(script)}"
        entering = f"mount -t proc proc $0/proc && exec chroot --userspec=4242:4242 $0 {inside}"
        return [*switch.entrance, "unshare", "--mount", "sh", "-c", entering, str(bare_root)]

    def ctl(words):
        typed = f"CALAMARI_CONFIG={HOME}/calamari.conf calamari-*/bin/calamari-ctl {words}"
        return processes.run(as_ann(typed), timeout=240).stdout

    processes.run(["install", archive, bare_root / "home/ann"])
    unpack, serve = commands("docs/serve.md", "bin/calamari serve")
    with (
        default_ceph(new_path("new"), switch.entrance) as cluster,
        served(new_path("serve"), as_ann(f"{unpack}\nexec {serve}")) as server,
    ):
        assert len(server.printed.split("\n\n")[0].splitlines()) == 1, "It lacks nothing"
        admin = first_steps.connect_and_mark_out(server, cluster, switch.namespace)
        cluster.add_file_system("shared")
        cluster.add_gateway()
        first_steps.allow_storage(admin, cluster)
        first_steps.use_images_and_files(ctl, cluster, "first")
        ctl("s3 user create backup")
        ctl("s3 bucket create nightly --owner backup")
        assert "nightly" in cluster.shell("radosgw-admin bucket list")
        assert "https://" in ctl("s3 bucket endpoint nightly")
        first_steps.require_confinement(admin, cluster, f"{HOME}/state/secret.key", "import")

        cluster.shell(f"""cd {bare_root}/tmp && ceph osd getmap >osdmap
            ceph osd df -f json >osd_df.json && ceph pg dump -f json >pg_dump.json""")
        ctl("balance plan --from /tmp")

        graph = "/graphite/render?from=-1h&target=ceph.cluster.*.df.*"
        assert processes.wait_until(lambda: admin.get(f"{graph}&format=json").json(), 180, 2)
        assert admin.get(graph).content.startswith(b"\x89PNG")
        # Without a font, all letters would be the same box
        empty = "/graphite/render?target=constantLine(1)&from=1700000000&until=1700003600&title="
        narrow, wide, again = (admin.get(empty + text).content for text in ("ii", "WW", "WW"))
        assert narrow != wide == again
        assert server.end() == 0
    for log in (bare_root / HOME.lstrip("/") / "log").glob("*.log"):
        assert "Traceback" not in log.read_text(), log.read_text()[-4000:]


def test_it_opens_a_directory_of_2_3_0_with_its_connection(
    unpacked, new_path, tmp_path, port, ceph
):
    place = new_path("serve")
    export = f"git -C $0 archive {RELEASE_2_3_0} {' '.join(PACKAGE_ROOTS)} salt conf | tar -xC $1"
    processes.run(["sh", "-c", export, REPOSITORY, tmp_path])
    roots = ":".join(str(tmp_path / root) for root in PACKAGE_ROOTS)
    earlier = ["env", f"PYTHONPATH={roots}", sys.executable, "-Pm", "calamari_client", "serve"]

    def events():
        rows = admin.get("event?page_size=100").json()["results"]
        return {(event["when"], event["message"]) for event in rows}

    def points():
        series = admin.get("/graphite/render?from=-1h&target=ceph.cluster.*.df.*&format=json")
        return {
            (line["target"], time)
            for line in series.json()
            for value, time in line["datapoints"]
            if value is not None
        }

    with served(place, [*earlier, f"--dir={place}/a", f"--port={port}"]) as server:
        admin = server.connect(ceph)
        assert "needs_agents_option" not in admin.get("info").json(), "This is not 2.3.0"
        assert processes.wait_until(points, 180, 2)
        earlier_points = points()
        earlier_events = events()
        assert earlier_events
        assert server.end() == 0
    shutil.rmtree(tmp_path)
    with served(place, [str(unpacked / "bin/calamari"), "serve", f"--dir={place}/a"]):

        def lists_images():
            return admin.post("cluster/prod/cli", {"command": "rbd ls"}).json().get("status") == 0

        assert processes.wait_until(lists_images, 120, 1), "The session and the key still work"
        assert earlier_events < events()
        assert earlier_points <= points()
        admin.login("admin", server.password)


def test_users_log_in_by_ldap_over_tls(unpacked, new_path, port):
    place = new_path("serve")
    words = [str(unpacked / "bin/calamari"), "serve", f"--dir={place}/a", f"--port={port}"]
    with served(place, words) as first:
        first.end()
    directory = Slapd(files := new_path("slapd"), port + 1)
    try:
        name, _ = directory.person(ADMINS)
        with (place / "a/calamari.conf").open("a") as settings:
            settings.write(section_for(directory, url=directory.tls_url, ca_file=f"{files}/ca.pem"))
        with served(place, words) as server:
            (user := ApiClient(server.url)).login(name, PASSWORD)
            assert user.get("user/me").json()["username"] == name
    finally:
        directory.stop()


def test_its_service_is_back_after_a_reboot_and_a_host_joins(archive, switch, new_path, tmp_path):
    network = switch.namespace, switch.address
    with (
        guest(
            tmp_path / "a", fqdn="server.example.com", packages=WITH_LOGINS, network=network
        ) as server,
        guest(tmp_path / "b", network=network) as host,
    ):

        def as_ann(script, check=True):
            done = server.run("runuser", "--login", "ann", "-c", script, check=check)
            return done.stdout + done.stderr

        def wait_for(what, holds):
            host.wait_for(lambda: None if holds() else what, 300)

        server.boot()
        host.boot()
        server.run("useradd", "--create-home", "ann")
        processes.run(["install", archive, server.path("/home/ann")])
        as_ann(f"tar -xf {archive.name}")
        serve = "calamari-*/bin/calamari serve"
        ctl = f"CALAMARI_CONFIG={HOME}/calamari.conf calamari-*/bin/calamari-ctl"
        password = READY.search(as_ann(f"{serve} --install-service"))[2]
        assert password not in server.shell(f"journalctl; cat {HOME}/log/*.log")
        assert "add --install-service" in as_ann(serve, check=False)
        assert "systemctl --user stop calamari-serve" in as_ann(f"{ctl} restore x", check=False)
        pid = as_ann(f"cat {HOME}/serve.lock")
        installing = f"{serve} --install-service"
        assert "Add --listen" in as_ann(f"{installing} --agents {switch.address}", check=False)
        assert "--remove-service" in as_ann(f"{installing} --dir second", check=False)
        assert as_ann(f"cat {HOME}/serve.lock") == pid, "A refusal restarts nothing"
        dry_run = "curl -fsS http://127.0.0.1:8000/bootstrap | python3 - --dry-run"
        assert "--agents IP" in host.shell(dry_run)

        opening = f"{serve} --install-service --listen {switch.address} --agents {switch.address}"
        url = READY.search(as_ann(opening))[1]
        admin = Browser(switch.namespace, as_ann(f"cat {HOME}/state/tls/server.crt"), url)
        admin.login("admin", password)
        bootstrap = admin.get("info").json()["bootstrap_rhel"].replace("sudo ", "")
        fetch = shlex.split(bootstrap.partition("|")[0])

        server.shut_down()
        server.boot()
        wait_for("the server is not back", lambda: not host.run(*fetch, check=False).returncode)
        assert "ann" not in server.shell("loginctl list-sessions --no-legend")

        host.run(INSTALL, "agent", sys.prefix)
        host.shell(bootstrap)
        wait_for("no key is offered", lambda: admin.get(f"key/{host.fqdn}").status_code == 200)
        fingerprint = host.shell("salt-call --local key.finger").split()[-1]
        as_ann(f"{ctl} key accept {host.fqdn} --fingerprint {fingerprint}")
        wait_for("no report", lambda: admin.get(f"server/{host.fqdn}").json().get("managed"))
        host.shell("salt-call -c /etc/calamari-apply state.apply calamari.diamond")
        wait_for(
            "no metrics",
            lambda: admin.get("/graphite/render?target=servers.*.loadavg.*&format=json").json(),
        )
        assert "True" in as_ann(f"calamari-*/runtime/bin/salt -c {HOME}/salt {host.fqdn} test.ping")

        as_ann(f"{serve} --remove-service")
        assert host.run(*fetch, check=False).returncode
        assert "calamari" not in as_ann("ls -R .config/systemd")
