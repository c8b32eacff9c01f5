"""Disks with somebody's data, of the kinds that pass for empty or for a leftover OSD."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterable

from tests.fixtures.guests.guest import Guest

OTHER_CLUSTER = "0c0c0c0c-0000-4000-8000-000000000000"
OTHER_OSD, GONE_OSD = "0d0d0d0d-0000-4000-8000-000000000000", "0e0e0e0e-0000-4000-8000-000000000000"
BESIDE = "ceph-0b0b0b0b-0000-4000-8000-000000000000"

TRAPS = {
    "mounted": """
        mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 $D; mkdir /srv/data
        echo "$D /srv/data ext4 ro 0 0" >>/etc/fstab; mount /srv/data""",
    "unmounted": "mkfs.xfs -q -L backups $D",
    "two_signatures": """
        truncate -s 12G /tmp/x; mkfs.xfs -q /tmp/x
        mkfs.ext4 -q -E lazy_itable_init=1,lazy_journal_init=1 $D
        dd if=/tmp/x of=$D bs=512 count=1 conv=fsync status=none; rm /tmp/x""",
    # Its signature is at the end of the disk
    "raid_member": """
        echo 'AUTO -all' >/etc/mdadm/mdadm.conf
        mdadm --create /dev/md9 --run --metadata 1.0 --level 1 --raid-devices 2 $D missing
        udevadm settle; mdadm --stop /dev/md9""",
    "luks": "echo secret | cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 $D -",
    "swap": "mkswap -q $D",
    # The OSD of this DB is gone. The other volume holds no signature, as the disk of a virtual machine
    "beside_a_db": f"""
        vgcreate -q {BESIDE} $D
        lvcreate -q -L 1G -n osd-db-{GONE_OSD} {BESIDE} --addtag ceph.type=db --addtag ceph.osd_id=7 \\
          --addtag ceph.osd_fsid={GONE_OSD} --addtag ceph.cluster_fsid=$FSID --addtag ceph.db_uuid=x
        lvcreate -q -L 1G -n mine {BESIDE}
        head -c 1M /dev/urandom | dd of=/dev/{BESIDE}/mine conv=fsync status=none""",
    # It has the number that a cluster's first OSD gets
    "other_cluster": f"""
        vgcreate -q ceph-{OTHER_OSD} $D
        lvcreate -q -l 100%FREE -n osd-block-{OTHER_OSD} ceph-{OTHER_OSD} --addtag ceph.type=block \\
          --addtag ceph.osd_id=0 --addtag ceph.osd_fsid={OTHER_OSD} --addtag ceph.block_uuid=x \\
          --addtag ceph.cluster_fsid={OTHER_CLUSTER} --addtag ceph.cluster_name=ceph
        mkdir /tmp/osd; ceph-osd --mkfs -i 0 -c /dev/null --no-mon-config --log-file '' --osd-data /tmp/osd \\
          --fsid {OTHER_CLUSTER} --osd-uuid {OTHER_OSD} --osd-objectstore bluestore \\
          --bluestore-block-path /dev/ceph-{OTHER_OSD}/osd-block-{OTHER_OSD} 2>/dev/null; rm -r /tmp/osd""",
}
DISKS = dict(zip(TRAPS, range(1, 99), strict=False))
"""The number of each trap's disk."""


def lay(host: Guest, fsid: str) -> None:
    for name, script in TRAPS.items():
        host.run(f"D={host.disk(DISKS[name])} FSID={fsid}\n{script}\nudevadm settle")


def plug_unreadable(host: Guest) -> str:
    """A SCSI disk of 6 GB whose first sectors give errors: its path."""
    return _scsi(host, "virtual_gb=6 opts=2 medium_error_start=0 medium_error_count=8")[0]


def plug_two_paths(host: Guest) -> list[str]:
    """One SCSI disk, in memory and so of 600 MB, behind two adapters."""
    return _scsi(host, "dev_size_mb=600 add_host=2 vpd_use_hostno=0")


def _scsi(host: Guest, options: str) -> list[str]:
    host.run(f"modprobe -r scsi_debug; modprobe -a sd_mod; modprobe scsi_debug {options}")
    return host.run("udevadm settle; ls /dev/sd?").split()


def prepare_by_hand(host: Guest, data: int, db: int) -> int:
    """An OSD as an administrator makes it with ceph-volume: encrypted, with its DB on a partition. It
    is in the cluster's map, and stopped. Returns its number."""
    partition = f"$(realpath {host.disk(db)})1"
    host.run(f"""
        printf 'label: gpt\\n,2G\\n' | sfdisk -q {host.disk(db)}; udevadm settle
        ceph auth get-or-create client.bootstrap-osd mon 'allow profile bootstrap-osd' \\
          -o /var/lib/ceph/bootstrap-osd/ceph.keyring
        ceph-volume lvm prepare --dmcrypt --no-systemd --data $(realpath {host.disk(data)}) --block.db {partition}
        for mapping in $(dmsetup ls --target crypt | cut -f1); do cryptsetup close $mapping || true; done""")
    tags = host.run(f"pvs --noheadings -o lv_tags {host.disk(data)}")
    number = int(tags.partition("ceph.osd_id=")[2].partition(",")[0])
    host.run(f"umount /var/lib/ceph/osd/ceph-{number}; rmdir /var/lib/ceph/osd/ceph-{number}")
    return number


def checksums(host: Guest, disks: Iterable[int]) -> dict[int, str]:
    """Of the disks' whole contents, read from outside the guest. Holes and zeros count alike."""
    host.run("sync")
    found = {}
    for disk in disks:
        digest, offset = hashlib.sha256(), 0
        with host.disk_file(disk).open("rb", buffering=0) as file:
            while True:
                try:
                    offset = os.lseek(file.fileno(), offset, os.SEEK_DATA) // 65536 * 65536
                except OSError:
                    break
                block = os.pread(file.fileno(), 65536, offset)
                if any(block.strip(b"\0")):
                    digest.update(f"{offset}".encode() + block)
                offset += 65536
        found[disk] = digest.hexdigest()
    return found
