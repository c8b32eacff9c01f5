"""The Compose file and the Kubernetes manifest, held against the real programs that read them.

No kubelet and no Rook run here. test_image.py runs the pod's container with podman."""

from __future__ import annotations

import fcntl
import json
import secrets
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from calamari_demo import ports, processes
from tests.fixtures.ceph import NewPath

from .podman import CACHE, IMAGE
from .shipped import SHIPPED, rook_object

pytestmark = [pytest.mark.slow, pytest.mark.timeout(900)]

PROGRAMS = ("kubernetes-server", "kubernetes-client", "etcd", "docker-compose")
NAMESPACE = {
    "apiVersion": "v1",
    "kind": "Namespace",
    "metadata": {
        "name": "rook-ceph",
        "labels": {
            f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")
        },
    },
}
STAND_IN_FOR_ROOK = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: cephclients.ceph.rook.io}
spec:
  group: ceph.rook.io
  scope: Namespaced
  names: {kind: CephClient, plural: cephclients}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [caps]
              properties: {caps: {type: object, additionalProperties: {type: string}}}
"""
Kubectl = Callable[..., Any]


@pytest.fixture(scope="module")
def programs() -> Path:
    place = CACHE / "kubernetes"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{place}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (place / "complete").exists():
            if not shutil.which("micromamba"):
                pytest.skip("Kubernetes is installed from conda-forge: that needs micromamba")
            shutil.rmtree(place, ignore_errors=True)
            create = ["micromamba", "create", "--yes", "--prefix", place, "--override-channels"]
            processes.run([*create, "--channel", "conda-forge", *PROGRAMS], timeout=900)
            (place / "complete").touch()
    return place / "bin"


@pytest.fixture(scope="module")
def kubectl(programs: Path, new_path: NewPath) -> Iterator[Kubectl]:
    """Of an API server on loopback, whose namespace rook-ceph admits only restricted pods."""
    home, band, token = new_path("k8s"), ports.claim_band(20), secrets.token_hex(16)
    home.mkdir(0o700)
    store, peer, api = (f"127.0.0.1:{band.start + n}" for n in range(3))
    (home / "tokens").write_text(f"{token},admin,admin,system:masters\n")
    key = home / "accounts.key"
    processes.run(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", key])
    etcd = [
        f"--data-dir={home}/etcd",
        f"--listen-client-urls=http://{store}",
        f"--advertise-client-urls=http://{store}",
        f"--listen-peer-urls=http://{peer}",
    ]
    server = [
        f"--etcd-servers=http://{store}",
        "--bind-address=127.0.0.1",
        f"--secure-port={band.start + 2}",
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        f"--cert-dir={home}",
        f"--token-auth-file={home}/tokens",
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=192.0.2.0/24",
        f"--service-account-issuer=https://{api}",
        f"--service-account-key-file={key}",
        f"--service-account-signing-key-file={key}",
    ]
    client = ["--kubeconfig=/dev/null", f"--cache-dir={home}/cache", f"--server=https://{api}"]
    client += [f"--certificate-authority={home}/apiserver.crt", f"--token={token}"]

    def run(*words: str, stdin: str = "", check: bool = True) -> Any:
        command = [programs / "kubectl", *client, "--namespace=rook-ceph", "--warnings-as-errors"]
        return processes.run([*command, *words], stdin=stdin, check=check)

    try:
        for name, options in (("etcd", etcd), ("kube-apiserver", server)):
            processes.spawn(home, name, [programs / name, *options], log=home / f"{name}.log")
        assert processes.wait_until(
            lambda: run("get", "--raw=/readyz", check=False).stdout == "ok", 180, 2
        ), (home / "kube-apiserver.log").read_text()[-2000:]
        run("create", "-f-", stdin=f"{yaml.safe_dump(NAMESPACE)}---{STAND_IN_FOR_ROOK}")
        run("wait", "--for=condition=Established", "crd/cephclients.ceph.rook.io")
        run("create", "serviceaccount", "default")  # there is no controller that would
        yield run
    finally:
        processes.sweep(home)
        band.release()


def test_an_api_server_accepts_the_manifest_without_a_warning(kubectl: Kubectl) -> None:
    made = kubectl("apply", "--validate=strict", "-oname", "-f", str(SHIPPED / "rook.yaml")).stdout
    assert made.split() == [
        "cephclient.ceph.rook.io/calamari",
        "persistentvolumeclaim/calamari",
        "deployment.apps/calamari",
        "service/calamari",
    ]


def test_its_pod_is_admitted_as_restricted_and_is_found_by_the_service(kubectl: Kubectl) -> None:
    template = rook_object("Deployment")["spec"]["template"]
    pod = {"apiVersion": "v1", "kind": "Pod", **template}
    pod["metadata"]["name"] = "calamari"
    kubectl("create", "--validate=strict", "-f-", stdin=json.dumps(pod))
    selector = ",".join(map("=".join, rook_object("Service")["spec"]["selector"].items()))
    assert kubectl("get", "pods", "-oname", f"-l{selector}").stdout.split() == ["pod/calamari"]

    # The level is really enforced
    pod["metadata"]["name"] = "lax"
    del pod["spec"]["containers"][0]["securityContext"]["capabilities"]
    refusal = kubectl("create", "-f-", stdin=json.dumps(pod), check=False).stderr
    assert 'violates PodSecurity "restricted' in refusal


def test_compose_reads_its_file_as_an_unprivileged_server_on_loopback(programs: Path) -> None:
    words = ["--file", SHIPPED / "compose.yaml", "config", "--format", "json"]
    done = processes.run([programs / "docker-compose", *words])
    assert not done.stderr
    (service,) = json.loads(done.stdout)["services"].values()
    assert (service["image"], service["read_only"], service["cap_drop"]) == (IMAGE, True, ["ALL"])
    assert [(it["host_ip"], it["target"]) for it in service["ports"]] == [("127.0.0.1", 8443)]
    assert [it["target"] for it in service["volumes"]] == ["/var/lib/calamari"]
