"""qemu uses an image with nothing but what Calamari hands out."""

from __future__ import annotations

import subprocess

import pytest

from tests.fixtures.images import MIB

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph18", "ceph20")]


def test_a_rollback_brings_data_back_and_a_read_only_key_cannot_write(
    calamari, images, cephx_user, secret_search, tmp_path
):
    def url_for(user, **template):
        images.done(images.post("cephx_user", name=user, pool=images.pool, **template))
        shown = images.post("cephx_key", user=user).json()
        secret_search.add_key(shown["key"], user)
        conf, keyring = tmp_path / "ceph.conf", tmp_path / f"{user}.keyring"
        conf.write_text(shown["conf"])
        keyring.write_text(shown["keyring"])
        return f"rbd:{spec}:id={user.removeprefix('client.')}:conf={conf}:keyring={keyring}"

    def run(*words):
        return subprocess.run(words, capture_output=True, text=True, timeout=60)

    def io(url, command):
        return run("qemu-io", "-f", "raw", "-c", command, url).returncode

    spec, disk = f"{images.pool}/guest", tmp_path / "disk.raw"
    images.done(images.post("rbd_image", pool=images.pool, name="guest", size=MIB))
    writer = url_for(cephx_user, template="rbd")
    try:
        reader = url_for(f"{cephx_user}-ro", template="rbd_read_only")
        disk.write_bytes(b"\x41" * MIB)
        converted = run("qemu-img", "convert", "-n", "-f", "raw", "-O", "raw", disk, writer)
        assert converted.returncode == 0, converted.stderr
        images.done(images.post("rbd_snapshot", image=spec, name="before"))
        assert io(writer, "write -P 0x42 0 64k") == 0
        assert io(writer, "read -P 0x42 0 64k") == 0
        images.done(images.command("rbd_snapshot", f"{spec}@before", "rollback"))
        assert io(reader, "write -P 0x43 0 64k") != 0
        assert io(writer, "read -P 0x41 0 1M") == 0
        # qemu registers a watch even to read, which such a key may not
        key = f"--name={cephx_user}-ro", f"--keyring={tmp_path}/{cephx_user}-ro.keyring"
        exported = run("rbd", "-c", tmp_path / "ceph.conf", *key, "export", spec, "-")
        assert exported.stdout == "A" * MIB
    finally:
        calamari.cluster.command("auth rm", entity=f"{cephx_user}-ro")
