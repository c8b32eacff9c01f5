"""A container through its life, by the commands of docs/container-image.md. The tests build on each other."""

from __future__ import annotations

import json
import re
import shlex
import time
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from calamari_agent.protocol.caps import STORAGE
from calamari_demo import processes
from tests.fixtures.ceph import NewPath
from tests.fixtures.systemd.guest import Guest

from .podman import IMAGE
from .running import MON_HOST, Browser, Cluster, Container, cluster_beside
from .shipped import commands, rook_object

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]

PAGE = "docs/container-image.md"
PROGRAMS = ("salt-master", "salt-gateway", "carbon", "cthulhu", "web", "minion", "nginx")
ON_THE_VOLUME = ("run", "--rm", "-v", "calamari:/var/lib/calamari", IMAGE)


@dataclass
class Served:
    container: Container
    cluster: Cluster
    browser: Browser
    password: str
    key: str

    def create_pool(self, name: str) -> None:
        """A change needs every process but carbon."""
        self.container.wait_until_connected(self.browser)
        self.container.exec("calamari-ctl", "pool", "create", name, "--pg-num", "1")
        assert name in self.cluster.shell("ceph osd pool ls").split()


def start(host: Guest) -> None:
    host.shell(*commands(PAGE, "--restart unless-stopped"))


@pytest.fixture(scope="module")
def cluster(host: Guest, new_path: NewPath) -> Iterator[Cluster]:
    with cluster_beside(host, new_path("ceph")) as made:
        yield made


@pytest.fixture(scope="module")
def served(host: Guest, cluster: Cluster) -> Served:
    container = Container(host)
    start(host)
    caps = shlex.join(word for pair in STORAGE.items() for word in pair)
    keyring = cluster.shell(f"ceph auth get-or-create client.calamari {caps}")
    container.wait_for(container.passwords)
    (password,) = container.passwords()
    browser = container.log_in(password)
    connect = commands(PAGE, "connection create")[-1].replace("10.0.0.1", MON_HOST)
    host.shell(f"cat >calamari.keyring; {connect}", keyring)
    container.wait_until_connected(browser)
    return Served(container, cluster, browser, password, keyring.split()[-1])


def test_no_process_has_privileges_and_only_https_is_reachable(served: Served) -> None:
    container = served.container
    rows = container.podman("top", "calamari", "user", "capeff").splitlines()[1:]
    assert {tuple(row.split()) for row in rows} == {("calamari", "none")}
    sockets = container.exec("cat", "/proc/net/tcp").splitlines()[1:]
    listening = {row.split()[1] for row in sockets if row.split()[3] == "0A"}
    assert {it for it in listening if not it.startswith("0100007F")} == {f"00000000:{8443:X}"}


def test_the_plain_key_is_neither_on_the_volume_nor_in_the_log(served: Served) -> None:
    search = 'grep -rlsF -- "$0" /var/lib/calamari /dev/shm /tmp || true'
    found = served.container.exec("sh", "-c", search, served.key).split()
    assert found
    assert all(path.startswith("/dev/shm/") for path in found)
    assert served.key not in served.container.log()


def test_the_ui_pictures_and_images_work_on_the_images_python(served: Served) -> None:
    page = served.browser.get("/", {"Accept": "text/html"}).text
    assert served.browser.get(re.findall(r'"\.?(/assets/[^"]+)"', page)[0]).status_code == 200
    assert "Calamari manual" in served.browser.get("/manual/risks.html").text
    picture = served.browser.get("/graphite/render?target=constantLine(1)", {"Accept": "*/*"})
    assert picture.content.startswith(b"\x89PNG")
    assert served.browser.get("/bootstrap").status_code == 200
    served.container.exec("calamari-ctl", "rbd", "create", "rbd/disk", "--size", "4M")
    assert served.cluster.shell("rbd ls") == "disk"


def test_a_change_from_another_origin_is_refused(served: Served) -> None:
    path = f"connection/{served.cluster.made.fsid}"
    foreign = served.browser.patch(path, {"name": "other"}, {"Origin": "https://example.org"})
    assert foreign.status_code == 403
    assert served.browser.patch(path, {"name": "mine"}).status_code == 200


def test_the_health_check_fails_while_a_process_is_missing(served: Served) -> None:
    container = served.container
    container.wait_for(container.is_healthy)
    container.exec("supervisorctl", "stop", "calamari:web")
    assert not container.is_healthy()
    said = container.host.run("bash", "-c", *commands(PAGE, "container.health"), check=False).stderr
    assert "calamari:web STOPPED" in said
    assert "The web process answers with 502" in said
    container.exec("supervisorctl", "start", "calamari:web")
    container.wait_for(container.is_healthy)


def test_each_process_comes_back_after_a_kill(served: Served) -> None:
    container = served.container

    def pids() -> list[str]:
        return [container.exec("supervisorctl", "pid", f"calamari:{it}") for it in PROGRAMS]

    before = pids()
    assert "0" not in before
    container.exec("bash", "-c", f"kill -KILL {' '.join(before)}")
    time.sleep(2)
    container.wait_for(container.is_healthy)
    assert not set(before) & set(pids())
    served.create_pool("after-the-kill")


def test_a_second_container_on_the_volume_is_refused(served: Served) -> None:
    done = served.container.host.run("podman", *ON_THE_VOLUME, check=False)
    assert done.returncode == 1
    assert "Another container uses this volume" in done.stderr


def test_a_restart_keeps_connection_minion_and_certificate_and_deletes_the_used_password(
    served: Served,
) -> None:
    container = served.container
    identity = ("cat", "/var/lib/calamari/minion/id", "/var/lib/calamari/tls/server.crt")
    before, logged = container.exec(*identity), len(container.log())
    container.podman("stop", "calamari")
    status = container.podman("inspect", "--format={{.State.ExitCode}}", "calamari")
    stopped = re.findall(r"(?m)^[\d:]+ (\S+) has stopped$", container.log()[logged:])
    container.podman("start", "calamari")
    assert (status, len(stopped)) == ("0", len(PROGRAMS))
    container.log_in(served.password, served.browser)
    served.create_pool("after-the-restart")
    assert container.exec(*identity) == before
    assert container.passwords() == []


def test_a_backup_is_restored_into_a_new_volume(served: Served) -> None:
    container, host = served.container, served.container.host
    host.shell("\n".join(commands(PAGE, "calamari-ctl backup")))
    container.remove()
    host.shell(*commands(PAGE, "calamari-ctl restore"))
    start(host)
    container.wait_for(container.is_healthy)
    served.browser = container.log_in(served.password)
    served.create_pool("after-the-restore")
    assert not container.passwords()


def test_an_older_database_is_migrated_and_an_own_certificate_is_served(served: Served) -> None:
    container, host = served.container, served.container.host
    container.podman("rm", "--force", "--time=0", "calamari")
    container.podman(*ON_THE_VOLUME, "python", "-m", "calamari_web", "migrate", "cthulhu", "0017")
    tls = host.path("/srv/tls")
    tls.mkdir(0o755)
    files = ["-keyout", tls / "server.key", "-out", tls / "server.crt", "-subj", "/CN=Mine"]
    uses = ["-addext", "subjectAltName=DNS:ceph.example.com"]
    uses += ["-addext", "keyUsage=keyCertSign,digitalSignature"]
    processes.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", *files, *uses])
    own = (tls / "server.crt").read_text()
    options = ["--name=calamari", "--network=host", "--env=CALAMARI_LISTEN=127.0.0.2:9443"]
    options += ["-v", "calamari:/var/lib/calamari", "-v", "/srv/tls:/etc/calamari/tls:ro", IMAGE]
    unreadable = host.run("podman", "run", "--rm", *options, check=False)
    assert "which Calamari's user can read" in unreadable.stderr

    host.run("chown", "10001", "/srv/tls/server.key")
    container.podman("run", "--detach", *options)
    browser = Browser(host.network, own, "https://127.0.0.2:9443", "ceph.example.com")
    container.log_in(served.password, browser)
    assert browser.post("connection", {"mon_host": MON_HOST, "key": served.key}).status_code == 201
    container.wait_for(container.is_healthy)


def test_the_pod_of_the_manifest_connects_by_rooks_files_and_follows_a_new_key(
    host: Guest, cluster: Cluster
) -> None:
    """podman and this test do what the kubelet and Rook would."""
    container = Container(host)
    container.remove()
    pod, client = rook_object("Deployment")["spec"]["template"]["spec"], rook_object("CephClient")
    (spec,), who, name = pod["containers"], pod["securityContext"], client["metadata"]["name"]
    caps = shlex.join(word for pair in client["spec"]["caps"].items() for word in pair)
    (projected,) = (it["projected"] for it in pod["volumes"] if "projected" in it)

    def project(key: str) -> None:
        rook = {
            ("configMap", "rook-ceph-mon-endpoints"): {"data": f"a={MON_HOST}"},
            ("secret", f"rook-ceph-client-{name}"): {name: key},
        }
        for kind, source in (next(iter(it.items())) for it in projected["sources"]):
            for item in source["items"]:
                mode = f"-m{projected['defaultMode']:o}"
                words = ["install", mode, f"-g{who['fsGroup']}", "/dev/stdin"]
                text = rook[kind, source["name"]][item["key"]]
                host.run(*words, f"/srv/pod/connection/{item['path']}", stdin=text)

    def new_key() -> str:
        entity = f"client.{name}"
        return cluster.shell(f"ceph auth del {entity}; ceph auth get-or-create-key {entity} {caps}")

    options = ["--read-only", "--read-only-tmpfs=false", "--cap-drop=all", "--no-healthcheck"]
    options += [f"--user={who['runAsUser']}:{who['runAsGroup']}", "-p", "127.0.0.1:8443:8443"]
    options += [f"--env={it['name']}={it['value']}" for it in spec["env"]]
    for mount in spec["volumeMounts"]:
        host.run("install", "-d", "-m2775", f"-g{who['fsGroup']}", f"/srv/pod/{mount['name']}")
        options += ["-v", f"/srv/pod/{mount['name']}:{mount['mountPath']}"]
    deleted, first = new_key(), new_key()
    project(deleted)
    container.podman("run", "--detach", "--name=calamari", *options, spec["image"])
    container.wait_for(lambda: re.search(r"is tried again in .* client\.calamari", container.log()))
    probe = ["podman", "exec", "calamari", *spec["startupProbe"]["exec"]["command"]]
    container.wait_for(lambda: not host.run(*probe, check=False).returncode)

    project(first)
    url, service = "https://127.0.0.1:8443", "calamari.rook-ceph.svc"
    browser = Browser(host.network, container.certificate(), url, service)
    container.wait_until_connected(container.log_in(*container.passwords(), browser))
    assert browser.rows("connection")[0]["profile"] == "manage"

    second = new_key()
    project(second)
    keyring = f"/dev/shm/calamari/connections/{cluster.made.fsid}/*keyring"
    container.wait_for(lambda: second in container.exec("sh", "-c", f"cat {keyring}"))
    container.wait_until_connected(browser)
    audit = json.dumps(browser.get("audit").json())
    assert "connection update" in audit
    assert not [key for key in (deleted, first, second) if key in audit + container.log()]
