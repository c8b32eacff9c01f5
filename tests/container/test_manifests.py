"""The Compose file and the Kubernetes manifest, held against the real programs that read them.

No kubelet and no Rook run here. test_image.py runs the pod's container with podman."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from calamari_demo import processes
from tests.fixtures.ceph import NewPath
from tests.fixtures.kubernetes import Kubectl, api_server, installed

from .podman import IMAGE
from .shipped import SHIPPED, rook_object

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(900)]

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


@pytest.fixture(scope="module")
def programs() -> Path:
    return installed()


@pytest.fixture(scope="module")
def kubectl(new_path: NewPath) -> Iterator[Kubectl]:
    """Of an API server whose namespace rook-ceph admits only restricted pods."""
    with api_server(new_path("k8s"), "rook-ceph") as run:
        run("create", "-f-", stdin=f"{yaml.safe_dump(NAMESPACE)}---{STAND_IN_FOR_ROOK}")
        run("wait", "--for=condition=Established", "crd/cephclients.ceph.rook.io")
        run("create", "serviceaccount", "default")  # there is no controller that would
        yield run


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
