"""The search for orphans with the lists of a real API server and kubectl, on real images and
subvolumes. No ceph-csi runs: these tests write its objects in both places."""

from __future__ import annotations

import json
import time
from dataclasses import dataclass, field
from typing import Any

import pytest

from tests.fixtures.images import MIB, Images
from tests.fixtures.kubernetes import Kubectl, api_server
from tests.fixtures.subvolumes import Subvolumes

from .lists import persistent_volume, uid
from .test_risks import risks_of, set_omap

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1200)]

GROUP = "snapshot.storage.k8s.io"
FORMS = {
    "json": ["-ojson"],
    "yaml": ["-oyaml"],
    "table": [],
    "wide": ["-owide"],
    "name": ["-oname"],
}
EXACT = "json", "yaml"
"""The forms that have the volume handles."""
COLUMNS = {
    "ReadyToUse": ("boolean", ".status.readyToUse"),
    "RestoreSize": ("integer", ".status.restoreSize"),
    "DeletionPolicy": ("string", ".spec.deletionPolicy"),
    "Driver": ("string", ".spec.driver"),
    "VolumeSnapshotClass": ("string", ".spec.volumeSnapshotClassName"),
    "VolumeSnapshot": ("string", ".spec.volumeSnapshotRef.name"),
    "VolumeSnapshotNamespace": ("string", ".spec.volumeSnapshotRef.namespace"),
    "Age": ("date", ".metadata.creationTimestamp"),
}
ANY_OBJECT = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
DEFINITION = {
    "apiVersion": "apiextensions.k8s.io/v1",
    "kind": "CustomResourceDefinition",
    "metadata": {
        "name": f"volumesnapshotcontents.{GROUP}",
        "annotations": {"api-approved.kubernetes.io": "unapproved, a stand-in for tests"},
    },
    "spec": {
        "group": GROUP,
        "scope": "Cluster",
        "names": {"kind": "VolumeSnapshotContent", "plural": "volumesnapshotcontents"},
        "versions": [
            {
                "name": "v1",
                "served": True,
                "storage": True,
                "schema": {"openAPIV3Schema": ANY_OBJECT},
                "additionalPrinterColumns": [
                    {"name": name, "type": kind, "jsonPath": path}
                    for name, (kind, path) in COLUMNS.items()
                ],
            }
        ],
    },
}


def handle(key: str) -> str:
    return f"0001-0009-rook-ceph-0000000000000002-{uid(key)}"


def snapshot_content(key: str, source: str) -> dict:
    return {
        "apiVersion": f"{GROUP}/v1",
        "kind": "VolumeSnapshotContent",
        "metadata": {"name": f"snapcontent-{uid('of', key)}"},
        "spec": {
            "deletionPolicy": "Delete",
            "driver": "rook-ceph.rbd.csi.ceph.com",
            "source": {"volumeHandle": handle(source)},
            "volumeSnapshotClassName": "block",
            "volumeSnapshotRef": {"name": key, "namespace": "shop"},
        },
        "status": {"readyToUse": True, "restoreSize": 16 * MIB, "snapshotHandle": handle(key)},
    }


def volume_object(key: str, name: str = "", storage_class: str = "block", **csi: Any) -> dict:
    made = persistent_volume(key, name=name)
    made["metadata"] = {"name": made["metadata"]["name"]}
    made["spec"]["claimRef"]["name"] = key
    made["spec"]["storageClassName"] = storage_class
    made["spec"]["csi"] |= csi
    return made


@dataclass
class Site:
    """Ceph and Kubernetes. A volume has a short key, from which its UUIDs follow."""

    images: Images
    subvolumes: Subvolumes
    kubectl: Kubectl
    keys: dict[str, str] = field(default_factory=dict)
    """By the volumes' ids."""
    saved: dict[str, dict[str, str]] = field(default_factory=dict)
    """The lists of each moment, in all forms."""

    def add_image(self, key: str, cluster: str = "") -> str:
        name = f"csi-vol-{uid(key)}"
        record = {"csi.volname": f"pvc-{uid('claim', key)}", "csi.volume.owner": "shop"}
        set_omap(self.images, f"csi.volume.{uid(key)}", record | {"csi.imagename": name})
        spec = self.images.create(name, "--image-feature=layering")
        if cluster:
            self.images.rbd("image-meta", "set", spec, "csi.ceph.com/cluster/name", cluster)
        self.keys[spec] = key
        return spec

    def add_snapshot(self, key: str, source: str) -> None:
        """ceph-csi's snapshot is a clone, whose parent's snapshot is deleted at once."""
        name, pool = f"csi-snap-{uid(key)}", self.images.pool
        record = {"csi.snapname": f"snapshot-{uid('of', key)}", "csi.imagename": name}
        set_omap(self.images, f"csi.snap.{uid(key)}", record)
        parent = f"{pool}/csi-vol-{uid(source)}@{name}"
        self.images.rbd("snap", "create", parent)
        self.images.rbd("clone", "--rbd-default-clone-format=2", parent, f"{pool}/{name}")
        self.images.rbd("snap", "rm", parent)
        self.images.rbd("snap", "create", f"{pool}/{name}@{name}")
        self.keys[f"{pool}/{name}"] = key

    def add_subvolume(self, key: str) -> dict:
        """Return its PersistentVolume."""
        name = f"csi-vol-{uid(key)}"
        self.subvolumes.ceph("create", name, group_name="csi", size=16 * MIB)
        self.keys[f"{self.subvolumes.filesystem}/csi/{name}"] = key
        attributes = {"fsName": self.subvolumes.filesystem, "subvolumeName": name}
        driver = "rook-ceph.cephfs.csi.ceph.com"
        return volume_object(key, "", "files", driver=driver, volumeAttributes=attributes)

    def apply(self, *items: dict) -> None:
        """`apply` also leaves each object's JSON in an annotation."""
        self.kubectl("apply", "-f-", stdin="".join(map(json.dumps, items)))

    def listing(self, form: str, kinds: str = "pv,volumesnapshotcontent") -> str:
        return self.kubectl("get", kinds, *FORMS[form]).stdout

    def save(self, moment: str) -> None:
        self.saved[moment] = {form: self.listing(form) for form in FORMS}

    def search(self, text: str, **more: Any) -> Any:
        return self.images.post("orphan_search", files=[{"content": text}], **more)

    def states(self, text: str, **more: Any) -> dict[str, str]:
        reply = self.search(text, **more)
        assert reply.status_code == 200, reply
        rows = reply.json()["candidates"]
        return {self.keys[row["id"]]: row["state"] for row in rows if row["id"] in self.keys}


def next_second() -> None:
    """Ceph's times are whole seconds."""
    time.sleep(1.1)


@pytest.fixture(scope="module")
def kubectl(new_path):
    with api_server(new_path("k8s")) as run:
        run("create", "-f-", stdin=json.dumps(DEFINITION))
        name = DEFINITION["metadata"]["name"]
        run("wait", "--for=condition=Established", "--timeout=120s", f"crd/{name}")
        yield run


@pytest.fixture(scope="module")
def site(kubectl, images, calamari, cephfs):
    with Subvolumes.of(calamari, cephfs) as subvolumes:
        site = Site(images, subvolumes, kubectl)
        calamari.cluster.command("fs subvolumegroup create", vol_name=cephfs, group_name="csi")
        live = [f"live-{number}" for number in range(5)]
        for key in ("orphan", "parent", "static", "restored", *live[:-1]):
            site.add_image(key)
        site.add_image("of-staging", cluster="staging")
        images.create(f"volume-{uid('of Cinder')}")
        images.create("vm-100-disk-0")
        site.add_snapshot("kept", "parent")
        site.add_snapshot("of-a-backup", live[0])
        site.add_subvolume("orphan-files")
        site.add_subvolume("static-files")
        next_second()
        site.add_image(live[-1])
        files = [site.add_subvolume(f"files-{number}") for number in range(2)]
        site.apply(*map(volume_object, live), *files, snapshot_content("kept", "parent"))
        site.save("provisioned")

        static = {"staticVolume": "true", "pool": images.pool}
        path = f"/volumes/csi/csi-vol-{uid('static-files')}/{uid('inner')}"
        site.apply(
            volume_object("restored", "db-restored", "retained", volumeAttributes={}),
            volume_object(
                "static",
                "archive",
                "",
                volumeHandle=f"csi-vol-{uid('static')}",
                volumeAttributes=static,
            ),
            volume_object(
                "static-files",
                "documents",
                "",
                driver="rook-ceph.cephfs.csi.ceph.com",
                volumeHandle="documents",
                volumeAttributes={"staticVolume": "true", "rootPath": path},
            ),
        )
        site.save("old")

        next_second()
        site.add_image("late")
        site.apply(volume_object("late"), site.add_subvolume("late-files"), volume_object("lost"))
        site.save("now")
        yield site


ORPHANS = {"orphan", "orphan-files"}
UNCERTAIN = {"of-staging", "of-a-backup"}
UNLISTED = (
    dict.fromkeys(ORPHANS, "orphan") | dict.fromkeys(UNCERTAIN, "uncertain") | {"parent": "needed"}
)


def orphans(states: dict[str, str]) -> set[str]:
    return {key for key, state in states.items() if state == "orphan"}


@pytest.mark.parametrize("form", EXACT)
def test_all_orphans_are_found_and_nothing_else(site, form):
    assert site.states(site.saved["now"][form]) == UNLISTED


@pytest.mark.parametrize("form", EXACT)
def test_the_report_names_the_lost_volume_and_the_other_platforms(site, form):
    report = site.search(site.saved["now"][form]).json()
    assert [row["name"] for row in report["missing"]] == [f"pvc-{uid('claim', 'lost')}"]
    assert [row["doubts"] for row in report["lists"]] == [[]]
    assert sum("for lack of a list" in note for note in report["notes"]) == 2


@pytest.mark.parametrize("form", [form for form in FORMS if form not in EXACT])
def test_a_table_with_static_and_restored_volumes_proves_nothing(site, form):
    states = site.states(site.saved["now"][form])
    assert {states[key] for key in (*ORPHANS, "static", "restored", "late-files")} == {"uncertain"}
    assert not orphans(states)


@pytest.mark.parametrize("form", ["table", "wide"])
def test_a_table_of_provisioned_volumes_shows_images_that_are_orphans(site, form):
    """Nobody had claimed the images `static` and `restored` yet."""
    found = orphans(site.states(site.saved["provisioned"][form]))
    assert found
    assert found <= {"orphan", "static", "restored"}


@pytest.mark.parametrize("form", EXACT)
def test_volumes_that_are_newer_than_an_old_list_are_uncertain(site, form):
    late = {"late": "uncertain", "late-files": "uncertain"}
    assert site.states(site.saved["old"][form]) == UNLISTED | late


@pytest.mark.parametrize("form", ["json", "yaml", "table"])
def test_a_cut_list_is_refused_or_makes_no_further_orphan(site, form):
    lines = site.saved["now"][form].splitlines(keepends=True)
    for count in (len(lines) // 3, len(lines) * 2 // 3, len(lines) - 1):
        reply = site.search("".join(lines[:count]), complete=True)
        if reply.status_code == 400:
            assert reply.json()["code"] == "list_unreadable"
            continue
        found = {
            site.keys[it["id"]] for it in reply.json()["candidates"] if it["state"] == "orphan"
        }
        assert found <= {*ORPHANS, "of-staging"}, count


def test_one_page_of_the_api_makes_no_orphan(site):
    page = site.kubectl("get", "--raw=/api/v1/persistentvolumes?limit=10").stdout
    assert not orphans(site.states(page, complete=True))


@pytest.mark.parametrize("form", EXACT)
def test_two_lists_may_be_appended_to_one_file(site, form):
    volumes = site.listing(form, "pv")
    assert site.states(volumes)["kept"] == "uncertain"
    assert site.states(volumes + site.listing(form, "volumesnapshotcontent")) == UNLISTED


def test_changes_of_an_owned_subvolume_have_the_risk_and_its_owner_is_a_user(site):
    owned = f"{site.subvolumes.filesystem}/csi/csi-vol-{uid('files-0')}"
    site.subvolumes.ceph("create", size=16 * MIB)
    for identifier, codes in ((owned, ["owned"]), (site.subvolumes.id, [])):
        calls = [
            ("PATCH", "subvolume", identifier, "", {"quota_bytes": 32 * MIB}),
            ("POST", "subvolume_snapshot", None, "", {"subvolume": identifier, "name": "s"}),
            ("DELETE", "subvolume", identifier, "", {}),
            ("POST", "subvolume", identifier, "remove", {}),
        ]
        for *call, body in calls:
            risks = risks_of(site.images, *call, **body)
            assert [risk.partition(":")[0] for risk in risks] == codes, call
    (owner,) = site.images.get("used_by/subvolume", owned)["dependents"]
    assert uid("files-0") in owner["name"]
    assert site.images.get("used_by/subvolume", site.subvolumes.id)["dependents"] == []
