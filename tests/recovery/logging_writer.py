"""A librbd client of one site, for `site_loss.py`. It runs in the Python that has Ceph's bindings.

It reads `[verb, image, argument]` from each line of its input, and answers with a line.
"""

import contextlib
import hashlib
import json
import random
import sys
import threading
import time

import rados
import rbd

MIB = 1 << 20
JOURNAL_AT = 5 * MIB
"""Each write is followed by its number in this object, so that an image tells which writes it has."""
UNWRITTEN_AT = 3 * MIB


class Writer(threading.Thread):
    """Writes at random, and logs when each write was acknowledged.

    It discards nothing, because Ceph does not mirror that: https://tracker.ceph.com/issues/58852.
    """

    def __init__(self, name, seed):
        super().__init__(daemon=True)
        self.image = rbd.Image(pool, name)
        self.chance = random.Random(seed)
        self.acknowledged = []
        self.lock = threading.Lock()
        self.has_ended = False

    def run(self):
        while not self.has_ended:
            with self.lock:
                self.write_once()
            time.sleep(0.2)

    def write_once(self):
        start = self.chance.choice(self.objects())
        self.image.write(self.chance.randbytes(4096), start + 4096 * self.chance.randrange(256))
        number = len(self.acknowledged) + 1
        self.image.write(str(number).ljust(16).encode(), JOURNAL_AT)
        self.image.flush()
        self.acknowledged.append(time.time())

    def objects(self):
        return sorted({*range(0, self.image.size(), MIB)} - {JOURNAL_AT, UNWRITTEN_AT})


def create(name, given):
    features = None if given["has_object_map"] else rbd.RBD_FEATURE_LAYERING
    rbd.RBD().create(pool, name, given["mib"] * MIB, 20, False, features)
    writers[name] = Writer(name, given["seed"])
    writers[name].start()


def fill(name, _):
    """Overwrite most objects, so that their copy takes a while."""
    writer = writers[name]
    with writer.lock:
        for start in writer.objects():
            if writer.chance.random() < 0.8:
                writer.image.write(writer.chance.randbytes(1024) * 256, start)
        writer.write_once()


def resize(name, mib):
    with writers[name].lock:
        writers[name].image.resize(mib * MIB)


def user_snapshot(name, snapshot):
    with writers[name].lock:
        writers[name].image.create_snap(snapshot)


def hold(name, _):
    """Hold the writer until `take_snapshot`, and return the content that this snapshot will have."""
    writers[name].lock.acquire()
    return _content(writers[name].image)


def take_snapshot(name, is_first):
    image = writers[name].image
    if is_first:
        image.mirror_image_enable(rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT)
    else:
        image.mirror_image_create_snapshot()
    writers[name].lock.release()
    return max(snapshot["id"] for snapshot in image.list_snaps())


def demote(name, _):
    """Take the last snapshot of an image whose writer is held."""
    writers[name].image.mirror_image_demote()
    return max(snapshot["id"] for snapshot in writers[name].image.list_snaps())


def call_class(name, call):
    """Call a method of the OSDs' class `rbd` on the header, as librbd does in one of its steps."""
    method, *numbers = call
    with rbd.Image(pool, name, read_only=True) as image:
        given = b"".join(number.to_bytes(8, "little") for number in numbers)
        pool.execute(f"rbd_header.{image.id()}", "rbd", method, given)


def write_unmapped_object(name, _):
    """Create an object that no snapshot and no object map has."""
    with rbd.Image(pool, name, read_only=True) as image, cluster.open_ioctx(pool.name) as data:
        data.set_self_managed_snap_write([it["id"] for it in image.list_snaps()])
        unwritten = f"{image.block_name_prefix()}.{UNWRITTEN_AT // MIB:016x}"
        data.write(unwritten, b"from the interrupted copy")


def write_into_last_snapshot(name, data_pool):
    """Write the record 2 so that only the image's last snapshot and its head have it."""
    with rbd.Image(pool, name, read_only=True) as image, cluster.open_ioctx(data_pool) as data:
        data.set_self_managed_snap_write(sorted(it["id"] for it in image.list_snaps())[:-1])
        data.write(f"{image.block_name_prefix()}.{0:016x}", b"2", 1024)


def log(name, _):
    return writers[name].acknowledged


def snapshots(name, _):
    with rbd.Image(pool, name, read_only=True) as image:
        return [
            {"name": it["name"], "is_mirror": "mirror" in it, **it.get("mirror", {})}
            for it in image.list_snaps()
        ]


def content(name, snapshot):
    with rbd.Image(pool, name, snapshot, read_only=True) as image:
        return _content(image)


def content_if_writable(name, _):
    """Return what a client that starts now would see; None if it could not write."""
    with rbd.Image(pool, name, read_only=True) as image:
        return None if image.features() & rbd.RBD_FEATURE_NON_PRIMARY else _content(image)


def is_half_written(name, _):
    """Return whether rbd-mirror has written data since it created the image's last snapshot."""
    with rbd.Image(pool, name, read_only=True) as image:
        head = _content(image)
        image.set_snap_by_id(max(it["id"] for it in image.list_snaps()))
        return head != _content(image)


def write(name, text):
    with rbd.Image(pool, name) as image:
        image.write(text.encode(), MIB + 100)
        image.flush()


def has_valid_object_map(name, _):
    with rbd.Image(pool, name, read_only=True) as image:
        return not image.flags() & rbd.RBD_FLAG_OBJECT_MAP_INVALID


def remove(name, _):
    with contextlib.suppress(rbd.ImageNotFound), rbd.Image(pool, name) as image:
        if image.mirror_image_get_info()["state"] == rbd.RBD_MIRROR_IMAGE_ENABLED:
            image.mirror_image_disable(True)
        for snapshot in [*image.list_snaps()]:
            if "mirror" not in snapshot:
                image.remove_snap(snapshot["name"])
    rbd.RBD().remove(pool, name)


def _content(image):
    data = image.read(0, image.size())
    writes = int(data[JOURNAL_AT : JOURNAL_AT + 16].strip(b"\0 ") or 0)
    return {"checksum": hashlib.sha256(data).hexdigest(), "writes": writes}


if __name__ == "__main__":
    writers = {}
    cluster = rados.Rados(conffile=sys.argv[1], conf={"rbd_cache": "false"})
    cluster.connect()
    pool = cluster.open_ioctx(sys.argv[2])
    for line in sys.stdin:
        verb, image_name, argument = json.loads(line)
        try:
            answer = {"result": globals()[verb](image_name, argument)}
        except rbd.Error as error:
            answer = {"error": repr(error)}
        print(json.dumps(answer), flush=True)
