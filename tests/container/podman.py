"""Guests with podman: one builds the image with `make image`, and another one runs it."""

from __future__ import annotations

import fcntl
import re
import resource
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from calamari_demo import processes
from calamari_demo.salt_conf import REPOSITORY
from tests.fixtures.packages import fetched
from tests.fixtures.systemd.guest import Guest, guest

HERE = Path(__file__).parent
CACHE = Path("/var/cache/calamari/container")
IMAGE, BASE = "localhost/calamari", "localhost/debian:forky"
OPTIONS = "--pull-never --network=host --volume=/srv/repository:/srv/repository:ro"
TRUST = "ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt"
# runc and not crun, which must be allowed to raise its limits
HOST = "systemd-sysv dbus iproute2 procps curl make podman runc catatonit netavark iptables"
# The guest may not raise its limits, has no cgroup controllers, and uses podman's usual subnet itself
CONTAINERS_CONF = """\
[containers]
default_ulimits = ["nofile={files}:{files}", "nproc={tasks}:{tasks}"]
pids_limit = 0
[network]
network_backend = "netavark"
default_subnet = "10.99.0.0/24"
"""
STORAGE_CONF = """\
[storage]
driver = "overlay"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
[storage.options]
additionalimagestores = ["/srv/images/storage"]
"""


@contextmanager
def _host(
    home: Path, storage: Path, bind: str, network: tuple[str, str] | None = None
) -> Iterator[Guest]:
    with guest(home, fqdn="admin.example.com", packages=HOST.split(), network=network) as host:
        storage.mkdir(exist_ok=True)  # podman's overlays cannot lie on the guest's own
        host.nspawn_options += [
            f"--bind={storage}:/var/lib/containers",
            f"--bind-ro={bind}",
            "--system-call-filter=@keyring bpf",
            # They would remove the layers of the last build
            "systemd.mask=podman-auto-update.service",
            "systemd.mask=podman-auto-update.timer",
        ]
        if network is None:  # podman sets sysctls of the network, which is then the guest's own
            host.nspawn_environment.append("SYSTEMD_NSPAWN_API_VFS_WRITABLE=network")
        host.boot()
        # With that variable, nspawn mounts the machine's list of disks in place of the guest's
        host.run("mount", "--bind", "/run/disks", "/sys/block")
        files, tasks = map(resource.getrlimit, (resource.RLIMIT_NOFILE, resource.RLIMIT_NPROC))
        settings = CONTAINERS_CONF.format(files=files[1], tasks=tasks[1])
        host.path("/etc/containers/containers.conf").write_text(settings)
        yield host


def _repository() -> Path:
    """What the Containerfile installs from Debian forky, fetched by this machine's apt."""
    listed = re.sub("#.*", "", (REPOSITORY / "conf/container/packages.txt").read_text())
    compilers = re.findall(r"for_python=\((.*)\)", (REPOSITORY / "tools/install.sh").read_text())
    packages = ("apt", "?essential", "ceph-base", *listed.split(), *compilers[0].split())
    return fetched(packages, "forky", status=Path("/dev/null"))


def build(home: Path) -> Path:
    """podman's storage with the image of this checkout. The layers of earlier builds are kept for a week.

    This guest is in the machine's network, for the indexes of Python's and Node's packages."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        repository = _repository()
        storage, network = CACHE / repository.name, ("/proc/self/ns/net", "127.0.1.1")
        with _host(home, storage, f"{repository}:/srv/repository", network) as host:
            if host.run("podman", "image", "exists", BASE, check=False).returncode:
                tar = "/var/tmp/base.tar"
                processes.run([HERE / "base.sh", repository, host.path(tar)], timeout=1800)
                host.run("podman", "import", "--change", TRUST, tar, BASE)
            host.path("/etc/resolv.conf").write_text(Path("/etc/resolv.conf").read_text())
            host.run("podman", "image", "prune", "--force", "--filter=until=168h")
            make = ["make", "-C", "/opt/calamari", "image", f"BASE={BASE}", f"ARGS={OPTIONS}"]
            said = host.run(*make, timeout=3000).stdout
            print(f"{said.count('Using cache')} of {said.count('] STEP')} steps were cached")
    return storage


@contextmanager
def podman_host(home: Path, images: Path) -> Iterator[Guest]:
    """A guest without a way out, which has the images of `build` and cannot change them."""
    with _host(home, home / "containers", f"{images}:/srv/images") as host:
        host.path("/etc/containers/storage.conf").write_text(STORAGE_CONF)
        yield host
