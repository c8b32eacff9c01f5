"""Each change of features on an image that a guest's kernel has mapped has a risk, or the image can
be mapped again."""

from __future__ import annotations

import shlex
import shutil
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from calamari_api.resources.rbd_image import FEATURES
from calamari_demo import processes
from tests.fixtures.guests.guest import Guest
from tests.fixtures.guests.machine import wait_for
from tests.fixtures.guests.network import Network

from .test_risks import risks_of

pytestmark = [pytest.mark.slow, pytest.mark.rotating, pytest.mark.timeout(1800)]

USER = "kernel"
PLAIN = ("layering",)
LOCKED = (*PLAIN, "exclusive-lock")
MAP = "object-map", "fast-diff"
CHANGES = {
    "exclusive-lock on": (PLAIN, LOCKED),
    "exclusive-lock off": (LOCKED, PLAIN),
    "object-map on": (LOCKED, (*LOCKED, *MAP)),
    "object-map off": ((*LOCKED, *MAP), LOCKED),
    "deep-flatten off": ((*LOCKED, "deep-flatten"), LOCKED),
    "journaling on": (LOCKED, (*LOCKED, "journaling")),
}
NOT_OFFERED = {
    "layering on": (("exclusive-lock",), LOCKED),
    "layering off": (LOCKED, ("exclusive-lock",)),
    "deep-flatten on": (LOCKED, (*LOCKED, "deep-flatten")),
    "fast-diff off": ((*LOCKED, *MAP), (*LOCKED, "object-map")),
}


class Kernel:
    """The guest's RBD client, without the program `rbd`."""

    def __init__(self, guest: Guest, monitor: str, key: str) -> None:
        self.guest, self.access = guest, f"{monitor} name={USER},secret={key}"

    def map(self, spec: str) -> bool:
        line = f"{self.access} {spec.replace('/', ' ')} -"
        return self.guest.succeeds(f"printf %s {shlex.quote(line)} >/sys/bus/rbd/add_single_major")

    def unmap(self) -> None:
        """udev has a new device open for a moment."""
        script = "udevadm settle; printf 0 >/sys/bus/rbd/remove_single_major"
        wait_for(
            lambda: self.guest.succeeds(f"test -e /sys/bus/rbd/devices/0 || exit 0; {script}"), 120
        )

    def write(self, text: str) -> None:
        self.guest.run("dd of=/dev/rbd0 bs=4k conv=sync,fsync status=none", text)

    def read(self) -> str:
        return self.guest.run("dd if=/dev/rbd0 bs=4k count=1 iflag=direct status=none").rstrip("\0")

    @contextmanager
    def using(self, spec: str) -> Iterator[None]:
        assert self.map(spec), self.guest.run("dmesg | tail")
        try:
            self.write(spec)
            yield
        finally:
            self.unmap()

    def maps_again(self, spec: str) -> bool:
        """Return whether it does. Then it must have its data, and take more."""
        self.unmap()
        if not self.map(spec):
            return False
        assert self.read() == spec
        self.write("again")
        assert self.read() == "again"
        return True


def forward(guest: Guest, ports: list[int]) -> None:
    """Offer these ports of the tests' Ceph on the guest's loopback, which is the address in its maps."""
    way_in = shlex.join([*guest.ssh, "-W", "127.0.0.1:22"])
    words = [
        "ssh",
        "-N",
        *guest.ssh_options,
        f"-oProxyCommand={way_in}",
        "-oExitOnForwardFailure=yes",
    ]
    words += [f"-R127.0.0.1:{port}:127.0.0.1:{port}" for port in ports]
    log = guest.directory / "forward.log"
    processes.spawn(guest.directory, "forward", [*words, f"root@{guest.address}"], log=log)
    wait_for(lambda: guest.succeeds(f"ss -ltn | grep :{ports[-1]}"), 120)


@pytest.fixture(scope="module")
def kernel(images, ceph, new_path) -> Iterator[Kernel]:
    caps = "mon", "profile rbd", "osd", f"profile rbd pool={images.pool}"
    made = ceph.command("auth get-or-create", entity=f"client.{USER}", caps=caps)
    addresses = [it["public_addrs"] for it in ceph.command("mon dump")["mons"]]
    addresses += [it["public_addrs"] for it in ceph.command("osd dump")["osds"]]
    legacy = [it["addr"] for each in addresses for it in each["addrvec"] if it["type"] == "v1"]
    network = Network(new_path("guests"))
    try:
        guest = Guest(network.start()).create("bookworm", ceph=False).boot()
        forward(guest, [int(address.rpartition(":")[2]) for address in legacy])
        guest.run("modprobe -a ecb cbc rbd")
        yield Kernel(guest, legacy[0], made[0]["key"])
    finally:
        processes.sweep(network.directory)
        shutil.rmtree(network.directory)
        ceph.command("auth rm", entity=f"client.{USER}")


def create(images, name, features):
    spec = images.create(name.replace(" ", "-"), f"--image-feature={','.join(features)}")
    images.shown(spec, timeout=60)
    return spec


def test_the_cases_change_each_feature():
    assert {it for old, new in (CHANGES | NOT_OFFERED).values() for it in {*old} ^ {*new}} == {
        *FEATURES
    }


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_of_features_has_a_risk_or_the_image_is_mapped_again(images, kernel, change):
    before, after = CHANGES[change]
    spec = create(images, change, before)
    with kernel.using(spec):
        risks = risks_of(images, "PATCH", "rbd_image", spec, features=after)
        if not risks:
            images.done(images.patch("rbd_image", spec, features=after), 180)
            assert kernel.maps_again(spec)


@pytest.mark.parametrize("change", NOT_OFFERED)
def test_the_other_changes_are_refused(images, change):
    before, after = NOT_OFFERED[change]
    reply = images.patch("rbd_image", create(images, change, before), features=after)
    assert (reply.status_code, reply.json()["field"]) == (400, "features")


def test_mirroring_by_journal_has_a_risk_that_is_real_until_the_journal_is_turned_off(
    images, kernel
):
    images.rbd("mirror", "pool", "enable", images.pool, "image")
    spec = create(images, "mirrored", LOCKED)
    with kernel.using(spec):
        (risk,) = risks_of(images, "POST", "rbd_image", spec, "enable_mirroring", mode="journal")
        assert risk.startswith("unmappable: ")
        body = {"mode": "journal", "accept_risks": ["unmappable"]}
        images.done(images.command("rbd_image", spec, "enable_mirroring", **body), 180)
        assert not kernel.maps_again(spec)
        body = {"accept_risks": ["deletes_copy"]}
        images.done(images.command("rbd_image", spec, "disable_mirroring", **body), 180)
        reply = images.patch("rbd_image", spec, features=LOCKED)
        if reply.status_code != 304:
            images.done(reply, 180)
        assert kernel.maps_again(spec)
