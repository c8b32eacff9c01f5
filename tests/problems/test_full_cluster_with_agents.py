"""The agents delete data in a full cluster, and raise its ratio."""

from __future__ import annotations

import pytest

from tests.fixtures.images import MIB, refused
from tests.fixtures.subvolumes import Subvolumes

pytestmark = [pytest.mark.slow, pytest.mark.rotating("ceph20"), pytest.mark.timeout(900)]

RATIOS = {"nearfull": (0.001, 0.85), "backfillfull": (0.002, 0.9), "full": (0.003, 0.95)}


def test_images_and_subvolumes_are_deleted_and_the_ratio_is_raised_and_restored(
    calamari, images, cephfs, command_line
):
    def full_ratio():
        return round(calamari.cluster.command("osd dump")["full_ratio"], 4)

    def is_full():
        return any(row["id"] == "full" for row in images.get("blocked_io"))

    doomed = images.create("doomed")
    images.write("doomed", b"x" * 4 * MIB)
    images.rbd("snap", "create", f"{doomed}@s")
    images.rbd("pool", "init", images.pool)
    images.rbd("namespace", "create", f"{images.pool}/new")
    images.rbd("create", f"{images.pool}/new/first", "--size=4M")
    images.create("kept", size="32M")
    images.write("kept", b"x" * 32 * MIB)
    with Subvolumes.of(calamari, cephfs) as subvolumes:
        subvolumes.done(subvolumes.create())
        subvolumes.done(subvolumes.snapshot("before"))
        try:
            for name, (low, _) in RATIOS.items():
                calamari.ceph("osd", f"set-{name}-ratio", str(low))
            calamari.wait_for(is_full, 90, 1)
            calamari.restart("cthulhu")
            calamari.server.wait_for_cluster(calamari.fsid)
            images.shown(doomed, timeout=60)
            assert refused(images.command("rbd_image", doomed, "remove", skip_trash=True))[0] == 409
            images.done(images.delete("rbd_snapshot", f"{doomed}@s"))
            command_line("rbd", "remove", doomed, "--skip-trash")
            assert "doomed" not in str(images.rbd("ls", images.pool))
            first = f"{images.pool}/new/first"
            assert "full-ratio raise" in command_line(
                "rbd", "remove", first, "--skip-trash", status=1
            )
            images.shown(first)  # even `rbd info` would wait for room in a namespace
            snapshot = subvolumes.url(subvolumes.id, "before", resource="subvolume_snapshot")
            subvolumes.done(calamari.admin.delete(snapshot))
            assert subvolumes.ceph("snapshot ls") == []
            confirm = subvolumes.get(subvolumes.id, "deletion")["confirm"]
            subvolumes.done(
                subvolumes.command("remove", **({"confirm": confirm} if confirm else {}))
            )
            print(command_line("full-ratio", "raise", "--expires-in", "10m"))
            assert f"raised from 0.003 to {full_ratio()}" in command_line("work")
            assert "raised" in command_line("full-ratio", "list")
            calamari.wait_for(lambda: not is_full(), 90, 1)
            command_line("full-ratio", "restore")
            assert full_ratio() == 0.003
        finally:
            for name, (_, usual) in reversed(RATIOS.items()):
                calamari.ceph("osd", f"set-{name}-ratio", str(usual))
            calamari.cluster.wait_for_health()
