"""Changing one field of an image that `rbd` has made leaves all the others as they are."""

from __future__ import annotations

import pytest

from tests.fixtures.images import MIB
from tests.fixtures.one_field import changes_only

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]

WRITABLE = "name", "size", "features", "qos", "metadata"
DATA = b"inherited"
METADATA = {
    "rbd.csi.ceph.com/dek": "a key that rows hide",
    "long": "x" * 3000,
    "empty": "",
    " spaced ": " ü\n",
    "conf_rbd_cache": "false",
    "conf_rbd_qos_iops_limit": "5000",
    "conf_rbd_qos_iops_burst_seconds": "7",
    "conf_rbd_qos_schedule_tick_min": "60",
    **{f"key{number}": "value" for number in range(40)},
}
TIMES = "info.access_timestamp", "info.modify_timestamp"


class Elaborate:
    """A striped, journaled clone with a data pool, in a namespace and a group."""

    def __init__(self, images, namespace):
        self.images, self.namespace, self.name = images, namespace, "disk "
        run, place = images.rbd, f"{images.pool}/{namespace}"
        run("namespace", "create", place)
        parent = images.create(f"parent-{namespace}")
        images.write(f"parent-{namespace}", DATA)
        run("snap", "create", f"{parent}@base")
        run(
            *("clone", f"{parent}@base", self.spec, "--rbd-default-clone-format=2"),
            *("--data-pool=rbd", "--object-size=1M", "--stripe-unit=64K", "--stripe-count=4"),
            "--image-feature=layering,exclusive-lock,object-map,fast-diff,deep-flatten,journaling",
        )
        with images.opened(self.name, namespace) as image:
            for key, value in METADATA.items():
                image.metadata_set(key, value)
        run("snap", "create", f"{self.spec}@first ")
        run("snap", "protect", f"{self.spec}@first ")
        run("snap", "limit", "set", self.spec, "--limit=9")
        run("group", "create", f"{place}/group")
        run("group", "image", "add", f"{place}/group", self.spec)
        run("group", "snap", "create", f"{place}/group@all")

    @property
    def spec(self):
        return f"{self.images.pool}/{self.namespace}/{self.name}"

    def dump(self):
        verbs = {"info": "info", "metadata": "image-meta list", "snapshots": "snap ls --all"}
        found = {
            key: self.images.rbd(*verb.split(), self.spec, "--format=json")
            for key, verb in verbs.items()
        }
        found["info"]["features"] = dict.fromkeys(found["info"]["features"], True)
        return found

    def changing(self, *paths):
        return changes_only(self.dump, *paths, ignore=TIMES)

    def row(self):
        def whole():
            row = self.images.rows().get(self.spec)
            return row if row and row["group"] else None

        row = self.images.calamari.wait_for(whole, 70)
        return {name: row[name] for name in WRITABLE}

    def has_its_data(self):
        with self.images.opened(self.name, self.namespace, read_only=True) as image:
            return image.read(0, len(DATA)) == DATA


def test_a_row_is_sent_back_with_one_field_changed(images):
    it = Elaborate(images, "rest")

    def send(field, change):
        row = it.row()
        images.done(images.patch("rbd_image", it.spec, **{**row, field: change(row[field])}))

    assert images.patch("rbd_image", it.spec, **it.row()).status_code == 304
    with it.changing("info.size", "info.objects"):
        send("size", lambda size: size + 16 * MIB)
    with it.changing("metadata.conf_rbd_qos_iops_limit"):
        send("qos", lambda qos: {**qos, "iops_limit": 6000})
    with it.changing("metadata.token"):
        send("metadata", lambda metadata: {**metadata, "token": "hidden once it is set"})
    with it.changing("metadata.key1"):
        send("metadata", lambda metadata: {**metadata, "key1": "new"})
    with it.changing("info.features.deep-flatten"):
        send("features", lambda features: [each for each in features if each != "deep-flatten"])
    with it.changing("snapshots.0.protected"):
        reply = images.patch("rbd_snapshot", f"{it.spec}@first ", name="first ", protected=False)
        images.done(reply)
    with it.changing("info.name"):
        send("name", lambda _: "renamed")
        it.name = "renamed"
    assert it.has_its_data()


def test_a_command_changes_one_field(images, command_line):
    it = Elaborate(images, "ctl")

    def ctl(*words):
        command_line("rbd", *words)

    with it.changing("info.size", "info.objects", "info.parent.overlap"):
        ctl("resize", it.spec, "--size=8M", "--allow-shrink")
    with it.changing("metadata.conf_rbd_qos_bps_limit"):
        ctl("qos", it.spec, "bps_limit=100M")
    with it.changing("metadata.key1"):
        ctl("metadata", it.spec, "key1=")
    with it.changing("info.features.deep-flatten"):
        ctl("features", it.spec, "layering,exclusive-lock,object-map,fast-diff,journaling")
    with it.changing("snapshots.0.name"):
        ctl("snap", "rename", f"{it.spec}@first ", "second")
    with it.changing("info.name"):
        ctl("rename", it.spec, "renamed")
        it.name = "renamed"
    assert it.has_its_data()
