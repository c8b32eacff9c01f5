"""A volume is called an orphan only if nothing suggests that the lists lack it for another reason."""

from __future__ import annotations

import base64
import gzip
import json
import time
from contextlib import suppress

import pytest

from calamari_api.resources.orphan_search import ListFile
from cthulhu.storage.orphans.documents import UnreadableList, text_of

from .lists import (
    aligned,
    cinder_volume,
    compared,
    doubts,
    image,
    kubectl,
    of_csi,
    openstack,
    orphans,
    persistent_volume,
    uid,
)

ORPHAN = 4
LIVE = [number for number in range(12) if number != ORPHAN]
OF_CSI = [of_csi(number) for number in range(12)]
OF_CINDER = [image(f"volume-{uid(number)}", 100 + number) for number in range(12)]
PVS = [persistent_volume(number) for number in LIVE]
VOLUMES = [cinder_volume(number) for number in reversed(LIVE)]
KUBECTL = {form: kubectl(form, PVS) for form in ("json", "yaml", "table")}
OPENSTACK = {form: openstack(form, VOLUMES) for form in ("json", "yaml", "table", "csv", "value")}
AS_SAVED = {
    "plain": lambda text: text,
    "by Windows": lambda text: "\ufeff" + text.replace("\n", "\r\n"),
    "from a ticket": lambda text: f"```\n{text}\n```\n",
    "with a prompt": lambda text: f"[root@node1 ~]# list --all\n{text}\n[root@node1 ~]# \n",
}


@pytest.mark.parametrize("saved", AS_SAVED)
@pytest.mark.parametrize("form", KUBECTL)
def test_each_form_of_kubectl_shows_the_orphan(form, saved):
    comparison = compared(OF_CSI, AS_SAVED[saved](KUBECTL[form]))
    assert doubts(comparison) == {OF_CSI[ORPHAN].name: ""}
    assert not [*comparison.missing()]


@pytest.mark.parametrize("saved", AS_SAVED)
@pytest.mark.parametrize("form", OPENSTACK)
def test_each_form_of_openstack_shows_the_orphan(form, saved):
    comparison = compared(OF_CINDER, AS_SAVED[saved](OPENSTACK[form]), complete=True)
    assert doubts(comparison) == {OF_CINDER[ORPHAN].name: ""}


@pytest.mark.parametrize("form", [*(f"kubectl {it}" for it in KUBECTL), *OPENSTACK])
def test_no_beginning_of_a_list_makes_a_listed_volume_an_orphan(form):
    images, text = (OF_CSI, KUBECTL[form[8:]]) if " " in form else (OF_CINDER, OPENSTACK[form])
    for end in range(0, len(text), max(7, len(text) // 60)):
        try:
            found = orphans(compared(images, text[:end], complete=True))
        except UnreadableList:
            continue
        assert found <= {images[ORPHAN].name}, end


@pytest.mark.parametrize(
    "forms", ["json json", "yaml yaml", "table table", "json yaml", "json table", "table yaml"]
)
def test_lists_that_were_appended_to_one_file_are_all_read(forms):
    first, second = forms.split()
    text = kubectl(first, PVS[::2]) + kubectl(second, PVS[1::2])
    assert [*doubts(compared(OF_CSI, text))] == [OF_CSI[ORPHAN].name]


def test_lists_that_jq_has_wrapped_are_all_read():
    first, second = (json.loads(kubectl("json", part)) for part in (PVS[::2], PVS[1::2]))
    text = json.dumps([first, {"result": second}])
    assert doubts(compared(OF_CSI, text)) == {OF_CSI[ORPHAN].name: ""}


@pytest.mark.parametrize("form", ["table", "csv"])
def test_a_volume_that_is_called_id_is_no_heading(form):
    rows = [row | {"Name": "id"} if at == 3 else row for at, row in enumerate(VOLUMES)]
    comparison = compared(OF_CINDER, openstack(form, rows), complete=True)
    assert doubts(comparison) == {OF_CINDER[ORPHAN].name: ""}


@pytest.mark.parametrize(
    "text",
    [
        KUBECTL["table"]
        + KUBECTL["table"]
        .splitlines()[1]
        .replace("block", "other")
        .replace(min(pv["metadata"]["name"] for pv in PVS), "restored".ljust(40)),
        "".join(f"{pv['metadata']['name']}\n" for pv in PVS) + "restored\n",
        "".join(
            f"{name} 1Gi RWO Retain Bound shop/db block 9d\n"
            for name in [*sorted(pv["metadata"]["name"] for pv in PVS), "restored"]
        ),
    ],
    ids=["of another class", "only names", "without headings"],
)
def test_a_persistent_volume_with_a_name_of_its_own_may_have_any_image(text):
    assert "restored" in doubts(compared(OF_CSI, text))[OF_CSI[ORPHAN].name]


def test_a_volume_that_a_file_mentions_outside_its_entries_is_no_orphan():
    text = OPENSTACK["value"] + f"and {uid(ORPHAN).upper()}\n"
    assert "mentions it" in doubts(compared(OF_CINDER, text, complete=True)).popitem()[1]


@pytest.mark.parametrize(
    ("name", "shown"), [("\ud83d", "\ufffd"), ("\\ud83d\udc19", "\\ud83d\ufffd"), ("🐙", "🐙")]
)
def test_a_name_with_half_a_character_can_be_quoted(name, shown):
    text = openstack("json", [*VOLUMES, cinder_volume(99, Name=name)])
    assert [row.name for row in compared(OF_CINDER, text).missing()] == [f"{uid(99)} ({shown})"]


def test_a_record_with_a_damaged_id_is_a_doubt():
    text = openstack("json", [*VOLUMES, cinder_volume(ORPHAN, ID=uid(ORPHAN)[:20])])
    assert "cannot be read" in doubts(compared(OF_CINDER, text, complete=True)).popitem()[1]


def test_a_volume_that_is_newer_than_the_list_is_uncertain():
    found = doubts(compared([*OF_CSI, of_csi(50)], KUBECTL["json"], complete=True))
    assert "newer than every listed volume" in found[of_csi(50).name]


def test_a_list_of_cinder_needs_two_projects_or_the_operators_word():
    assert "only one project" in doubts(compared(OF_CINDER, OPENSTACK["json"])).popitem()[1]
    rows = [row | {"Project ID": f"project {at % 2}"} for at, row in enumerate(VOLUMES)]
    assert orphans(compared(OF_CINDER, openstack("table", rows))) == {OF_CINDER[ORPHAN].name}


def test_a_migrated_volume_has_the_image_of_its_name_id():
    moved = cinder_volume(99)
    found = doubts(compared(OF_CINDER, openstack("json", [*VOLUMES, moved]), complete=True))
    assert "name_id" in found[OF_CINDER[ORPHAN].name]
    moved["os-vol-mig-status-attr:name_id"] = uid(ORPHAN)
    comparison = compared(OF_CINDER, json.dumps({"volumes": [*VOLUMES, moved]}))
    assert (comparison.unlisted, [*comparison.missing()]) == ([], [])


def test_a_restored_persistent_volume_has_another_name():
    items = [*PVS, persistent_volume(ORPHAN, name="restored")]
    assert compared(OF_CSI, kubectl("yaml", items)).unlisted == []
    assert "restored" in doubts(compared(OF_CSI, kubectl("table", items))).popitem()[1]


def test_other_platforms_and_installations_are_not_judged_by_this_list():
    elsewhere = of_csi(-1, pool=2)
    of_another = of_csi(-2, metadata={"csi.ceph.com/cluster/name": "staging"})
    others = [elsewhere, of_another, image("vm-100-disk-0", 5), image("mine", 6), *OF_CINDER]
    comparison = compared([*OF_CSI, *others[:4]], KUBECTL["json"])
    assert orphans(comparison) == {OF_CSI[ORPHAN].name}
    assert comparison.without_list == {"proxmox": 1}


def test_an_unlisted_volume_in_use_shows_that_the_list_is_incomplete():
    comparison = compared([*OF_CSI, of_csi(-1)], KUBECTL["json"], complete=True)
    first, second = comparison.unlisted
    assert second.id in comparison.doubt(first, {("kubernetes", first.place): second})


def test_a_volume_that_ceph_lacks_is_named_unless_it_is_of_another_cluster():
    foreign = persistent_volume(71)
    foreign["spec"]["csi"]["volumeHandle"] = f"0001-0005-other-0000000000000002-{uid(71)}"
    comparison = compared(OF_CSI, kubectl("json", [*PVS, persistent_volume(70), foreign]))
    assert [row.name for row in comparison.missing()] == [f"pvc-{uid('claim', 70)}"]


GUESTS = [{"id": "qemu/100", "vmid": 100}, {"id": "lxc/102", "vmid": 102}, {"id": "node/a"}]
PROXMOX = {
    "pvesh as JSON": json.dumps(GUESTS),
    "pvesh as a table": "┌──┬──┐\n│ id │ type │\n╞══╪══╡\n│ lxc/102 │ lxc │\n│ qemu/100 │ qemu │\n└──┴──┘",
    ".vmlist": json.dumps({"version": 3, "ids": {"100": {}, "102": {}}}),
    "qm and pct": "      VMID NAME   STATUS\n       100 web    running\n"
    + aligned([("VMID", "Status", "Lock", "Name"), ("102", "stopped", "", "dns")]),
}


@pytest.mark.parametrize("form", PROXMOX)
def test_all_disks_of_a_listed_guest_are_its_own(form):
    names = "vm-101-disk-0", "vm-100-disk-1", "vm-100-cloudinit", "vm-100-state-a", "vm-102-disk-0"
    images = [image(name, 10 + at) for at, name in enumerate(names)]
    assert orphans(compared(images, PROXMOX[form], complete=True)) == {"vm-101-disk-0"}
    assert bool(orphans(compared(images, PROXMOX[form]))) == (form != "qm and pct")
    config = "efidisk0: ceph:vm-101-disk-0,size=1M\nscsi0: ceph:vm-100-disk-7,size=8G\n"
    comparison = compared(images, PROXMOX[form], config)
    assert comparison.unlisted == []
    assert [row.name for row in comparison.missing()] == ["ceph:vm-100-disk-7"]


def test_a_table_of_pvesh_that_ends_with_an_inner_border_is_cut_off():
    images = [image(f"vm-{vmid}-disk-0", vmid) for vmid in (100, 102)]
    text = "┌──┬──┐\n│ id │ type │\n╞══╪══╡\n│ lxc/102 │ lxc │\n├──┼──┤\n"
    assert "cut off" in doubts(compared(images, text))["vm-100-disk-0"]


def test_a_configuration_with_three_disks_has_three_entries():
    config = "".join(f"scsi{it}: ceph:vm-101-disk-{it},size=8G\n" for it in range(3))
    images = [image(f"vm-101-disk-{it}", it) for it in range(2)]
    (summary,) = compared(images, config).summaries()
    assert (summary.entries, summary.matched) == (3, 2)


def test_a_configuration_may_be_a_table_of_pvesh():
    config = "│ key │ value │\n│ scsi0   │ ceph:vm-101-disk-0,size=8G │\n└──┴──┘\n"
    assert compared([image("vm-101-disk-0", 1)], config).unlisted == []


ODD = {
    "blanks": lambda size: " " * size + "x",
    "empty lines": lambda size: "{" + " \n" * size,
    "one word": lambda size: "- " + "a" * size,
    "documents": lambda size: "{}" * (size // 10),
    "columns": lambda size: "ID" + "  a" * (size // 10) + "\nx" * (size // 100),
    "disks": lambda size: "-disk- " + "scsi0 " * (size // 12) + "scsi0:" + " " * (size // 2),
    "colours": lambda size: "\x1b[" + "1;" * size,
    "prompts": lambda size: "a@" * size,
}


@pytest.mark.thorough
@pytest.mark.parametrize("kind", ODD)
def test_odd_input_takes_no_quadratic_time(kind):
    began = time.process_time()
    with suppress(UnreadableList):
        compared([], ODD[kind](300_000))
    assert time.process_time() - began < 3


@pytest.mark.parametrize(
    "text",
    ["", "[]", "No resources found\n", '{"items": [', "[" * 50_000 + "{", "- a: " + "[" * 500],
)
def test_a_file_without_a_list_is_refused_by_its_name(text):
    with pytest.raises(UnreadableList, match=r"^list0: "):
        compared(OF_CSI, text)


def test_a_packed_file_may_have_any_unicode_encoding_but_not_any_size():
    def packed(data):
        return ListFile(gzip=base64.b64encode(gzip.compress(data)).decode())

    assert text_of(packed("a\r\nb".encode("utf-16")), 100) == "a\nb"
    with pytest.raises(UnreadableList, match="MiB in all"):
        text_of(packed(b" " * 101), 100)
