"""`calamari orphans` on real images and subvolumes, with lists in the form of kubectl's."""

from __future__ import annotations

import json
import time

import pytest

from .lists import kubectl, persistent_volume, uid

pytestmark = [pytest.mark.slow, pytest.mark.blocking("ceph20")]


def states(command_line, file, *more):
    report = json.loads(command_line("orphans", "--from", str(file), "--json", *more))
    return {row["id"]: (row["state"], row["reason"]) for row in report["candidates"]}, report


def test_only_an_image_without_clients_and_clones_is_an_orphan(images, command_line, tmp_path):
    names = ("orphan", "parent", "open", *(f"listed {at}" for at in range(4)))
    specs = {}
    for number, name in enumerate(names):
        time.sleep(1 if number == len(names) - 1 else 0)  # Ceph's times are whole seconds
        specs[name] = images.create(f"csi-vol-{uid(number)}", "--image-feature=layering")
    images.rbd("snap", "create", f"{specs['parent']}@s")
    clone = f"{specs['parent']}@s", f"{images.pool}/clone"
    images.rbd("clone", "--rbd-default-clone-format=2", *clone)
    file = tmp_path / "pv.yaml"
    items = [persistent_volume(number) for number in (3, 4, 5, 6, 99)]
    file.write_text(kubectl("yaml", items), encoding="utf-16")

    with images.opened(specs["open"].partition("/")[2]):
        found, _ = states(command_line, file)
    assert [found[specs[name]][0] for name in names[:3]] == ["uncertain", "needed", "needed"]
    assert specs["open"] in found[specs["orphan"]][1]

    found, report = states(command_line, file)
    assert [found[specs[name]][0] for name in names[:3]] == ["orphan", "needed", "orphan"]
    assert [row["name"] for row in report["missing"]] == [items[-1]["metadata"]["name"]]
    assert f"orphan  {specs['orphan']}" in command_line("orphans", "--from", str(file))
    assert "Kubernetes, in unknown namespaces" in command_line("owners")

    file.write_text(kubectl("json", items)[:-900])
    assert "pv.yaml: Its JSON is cut off" in command_line("orphans", "--from", str(file), status=1)


def test_the_volume_of_a_csi_driver_is_no_orphan_of_proxmox(images, command_line, tmp_path):
    of_driver = images.create(f"vm-9999-pvc-{uid('claim')}")
    forgotten = images.create("vm-101-disk-0")
    time.sleep(1)  # Ceph's times are whole seconds
    images.create("vm-100-disk-0")
    file = tmp_path / "guests.json"
    file.write_text(json.dumps([{"id": "qemu/100", "vmid": 100}]))
    found, _ = states(command_line, file)
    assert (found[forgotten][0], found[of_driver][0]) == ("orphan", "uncertain")
