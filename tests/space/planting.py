"""Plants a seed's mix of all kinds of space, and finds out from `ceph df` how much each kind takes.

The mix is written in rounds. In a round, all that is added to a pool ends up as one kind, so the
rise of the pool's `stored` is that kind's size. Nothing here computes a size.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from random import Random

from tests.fixtures.seeds import seeded

from . import buckets, images
from .buckets import Bucket
from .files import Directory
from .images import Extent, Image
from .lab import FS_DATA, FS_EC, KIB, MIB, PLACEMENTS, S3_DATA, S3_EC, S3_USERS, Lab, filling

RBD, RBD_TWO, RBD_EC, OTHER = "vms", "vms2", "vms-ec", "other"
RBD_POOLS, FS_POOLS, S3_POOLS = (RBD, RBD_TWO, RBD_EC), (FS_DATA, FS_EC), (S3_DATA, S3_EC)
POOLS = (*RBD_POOLS, *FS_POOLS, *S3_POOLS, OTHER)
FOREIGN = ("benchmark_data_node1_4711_object", "backup.2019.", "tiny-")
Rounds = Iterator[str]
"""Each `next` writes one round, and gives its kind."""


def service_of(pool: str) -> str:
    """Return the kind of all in the pool that no round accounts for, such as metadata."""
    if pool in RBD_POOLS:
        return "rbd"
    if pool.startswith("cephfs."):
        return "cephfs"
    if ".rgw." in pool:
        return "s3"
    return "mgr" if pool == ".mgr" else "unexplained"


@dataclass
class Mix:
    lab: Lab
    seed: int
    rises: dict[str, Counter[str]] = field(default_factory=lambda: defaultdict(Counter))
    """By pool and kind"""
    done: list[str] = field(default_factory=list)
    """What was planted, in words"""
    directories: list[Directory] = field(default_factory=list)

    def truth(self, pool: str, stored: int) -> Counter[str]:
        """Return the bytes of each kind in a pool that stores so much."""
        kinds = Counter(self.rises[pool])
        kinds[service_of(pool)] += stored - kinds.total()
        return kinds

    def plant(self) -> None:
        self._prepare_pools(seeded("pools", self.seed))
        services = {
            RBD_POOLS: self._images(seeded("images", self.seed)),
            FS_POOLS: self._files(seeded("files", self.seed)),
            S3_POOLS: self._buckets(seeded("buckets", self.seed)),
        }
        before = self.lab.settled()
        while kinds := {pools: kind for pools, it in services.items() if (kind := next(it, None))}:
            before = self._count(before, kinds)
        self._foreign_objects(seeded("foreign", self.seed))
        self._count(before, {POOLS: "unexplained"})

    def _count(self, before: dict, kinds: dict[tuple[str, ...], str]) -> dict:
        now = self.lab.settled()
        for pools, kind in kinds.items():
            for pool in pools:
                self.rises[pool][kind] += now[pool]["stored_data"] - before[pool]["stored_data"]
        return now

    def clear(self) -> None:
        """Remove the mix, or what is left of it."""
        lab = self.lab
        for pool in lab.df().keys() & {*RBD_POOLS, OTHER}:
            lab.delete_pool(pool)
        for directory in self.directories:
            directory.remove()
        lab.fs.sync_fs()
        buckets.remove_all(lab)
        for pool in FS_POOLS:
            for prefix in FOREIGN:
                lab.remove_objects(pool, prefix)
        for pool in S3_POOLS:
            lab.remove_objects(pool)

        def is_empty() -> bool:
            stats = lab.df()
            return all(stats[pool]["stored_data"] < 4 * KIB for pool in (*FS_POOLS, *S3_POOLS))

        lab.until(is_empty, "the pools of CephFS and S3 are empty", 180)

    def _prepare_pools(self, random: Random) -> None:
        lab = self.lab
        for pool in (RBD, RBD_TWO):
            images.create_pool(lab, pool, random.choice((2, 3, 3)))
        lab.create_pool(RBD_EC, "rbd", k=2)
        if random.random() < 0.3:
            lab.set_pool(RBD_EC, "allow_ec_optimizations", "true")
            self.done.append(f"{RBD_EC}: allow_ec_optimizations")
        lab.create_pool(OTHER, "other", k=random.choice((0, 2)))
        compressed = [pool for pool in POOLS if random.random() < 0.35]
        for pool in POOLS:
            lab.compress(pool, pool in compressed)
        self.done.append(f"compressed: {', '.join(compressed)}")

    def _note(self, pool: str, text: str) -> None:
        self.done.append(f"{pool}: {text}")

    def _image(
        self, random: Random, name: str, is_tidy: bool, parent: Image | None = None
    ) -> tuple[Image, list[Extent]]:
        """Create and write an image. A tidy one has an object map, and whole objects of 4 MiB."""
        image = Image(
            self.lab,
            random.choice((RBD, RBD, RBD, RBD_TWO)),
            name,
            namespace=random.choice(("", "", "tenant")),
            data_pool=random.choice((None, None, RBD_EC)),
            order=22 if is_tidy else random.choice((22, 22, 22, 20, 23)),
            has_object_map=is_tidy or random.random() < 0.7,
            is_compressible=random.random() < 0.5,
        ).create(parent=parent, snap="base")
        size = 1 << image.order
        count = max(2, random.randint(12, 28) * MIB // size)
        is_partial = not is_tidy and random.random() < 0.4
        extents = [
            _part_of(random, (n * size, size)) if is_partial else (n * size, size)
            for n in random.sample(range(64 * MIB // size), count)
        ]
        image.write(extents)
        traits = [
            f"{count} objects of {size // MIB} MiB",
            *["partly written"] * is_partial,
            *["no object map"] * (not image.has_object_map),
            *([f"clone of {parent.name}"] if parent else []),
        ]
        where = "/".join(filter(None, (image.pool, image.namespace, name)))
        self._note(image.data_pool or image.pool, f"image {where}, {', '.join(traits)}")
        return image, extents

    def _overwrite(self, random: Random, image: Image, extents: list[Extent], tidy: bool) -> None:
        """Take snapshots, and overwrite only what is there, so the live data keeps its size."""
        for number in range(random.randint(1, 2)):
            image.snapshot(f"snap{number}")
            chosen = random.sample(extents, random.randint(1, len(extents) * 2 // 3))
            is_partial = not tidy and random.random() < 0.5
            image.write(_part_of(random, it) if is_partial else it for it in chosen)
            how = f"{len(chosen)} objects {'partly' if is_partial else 'wholly'} overwritten"
            self._note(image.data_pool or image.pool, f"{image.name}@snap{number}, {how}")

    def _images(self, random: Random) -> Rounds:
        is_tidy = random.random() < 0.3
        trash = [self._image(random, f"old{n}", is_tidy) for n in range(random.randint(2, 3))]
        if random.random() < 0.7:
            self._overwrite(random, *trash[0], is_tidy)
        yield "trash"
        live = [self._image(random, f"disk{n}", is_tidy) for n in range(random.randint(3, 4))]
        # Kubernetes leaves the parent of a clone in the trash
        parent = (trash[-1] if random.random() < 0.25 else live[-1])[0]
        parent.snapshot("base")
        self._image(random, "clone", is_tidy, parent)
        grown = live[0][0]
        grown.snapshot("early")
        grown.write([(128 * MIB, 8 * MIB)])
        self._note(grown.data_pool or grown.pool, f"{grown.name}@early, then 8 MiB more")
        for image, _ in trash:
            image.move_to_trash()
        self.done.append(f"in the trash: {', '.join(it.name for it, _ in trash)}")
        yield "rbd"
        for image, extents in live[:2]:
            self._overwrite(random, image, extents, is_tidy)
        if random.random() < 0.5:
            image, doomed = live[1][0], [(192 * MIB, 8 * MIB)]
            image.write(doomed)
            image.snapshot("before-discard")
            image.discard(doomed)
            self._note(image.data_pool or image.pool, f"{image.name}: a snapshot, 8 MiB discarded")
        yield "snapshots"

    def _files(self, random: Random) -> Rounds:
        is_tidy = random.random() < 0.3

        def size() -> int:
            return random.randint(1, 3) * 4 * MIB if is_tidy else random.randint(MIB, 12 * MIB)

        for name, is_subvolume in (("home", True), ("pvc", True), ("projects", False)):
            it = Directory(
                self.lab,
                f"{name}{self.seed}",
                is_subvolume,
                pool=random.choice((FS_DATA, FS_DATA, FS_EC)),
                group="csi" * (name == "pvc"),
                is_compressible=random.random() < 0.5,
            ).create()
            self.directories.append(it)
            sizes = [size(), size()]
            for number, length in enumerate(sizes):
                it.write(f"file{number}", length)
            self._note(it.pool, f"{'subvolume' if is_subvolume else 'directory'} {it.name} {sizes}")
            if not is_tidy and random.random() < 0.3:
                for number in range(100):
                    it.write(f"tiny{number}", 100)
                self._note(it.pool, f"{it.name}: 100 tiny files")
            if not is_tidy and random.random() < 0.15:
                it.write("sparse", MIB, offset=40 * MIB)
                self._note(it.pool, f"{it.name}: a sparse file of 41 MiB with 1 MiB")
        self.lab.fs.sync_fs()
        yield "cephfs"
        for it in random.sample(self.directories, 2):
            doomed = {f"deleted{number}": size() for number in range(random.randint(2, 3))}
            if not is_tidy and random.random() < 0.3:
                doomed |= {f"small{number}": 20 * KIB for number in range(30)}
            for name, length in doomed.items():
                it.write(name, length)
            it.snapshot("before")
            for name in doomed:
                it.delete(name)
            self._note(it.pool, f"{it.name}: a snapshot holds {len(doomed)} deleted files")
            if random.random() < 0.4:
                it.write("file0", 512 * KIB)
                self._note(it.pool, f"{it.name}: file0 is partly overwritten after it")
        self.lab.fs.sync_fs()
        yield "snapshots"

    def _buckets(self, random: Random) -> Rounds:
        def bucket(name: str, is_versioned: bool = False) -> Bucket:
            placement = random.choice(("default-placement", "default-placement", *PLACEMENTS))
            is_cold = placement == "default-placement" and random.random() < 0.15
            it = Bucket(
                self.lab,
                f"{name}{self.seed}",
                random.choice(S3_USERS),
                placement,
                is_versioned,
                "COLD" if is_cold else "STANDARD",
                is_compressible=random.random() < 0.5,
            )
            self._note(it.pool, f"bucket {it.name} of {it.owner}, {placement}, {it.storage_class}")
            return it.create()

        plain, other, versioned = bucket("photos"), bucket("logs"), bucket("versions", True)
        keys = [f"report{number}" for number in range(random.randint(2, 3))]
        for key in [*keys, keys[0], "deleted"]:
            versioned.put(key, random.randint(MIB, 9 * MIB))
        versioned.delete("deleted")
        yield "old_versions"
        for it in (plain, other, versioned):
            for key in keys:
                it.put(key, random.randint(100 * KIB, 7 * MIB))
        plain.upload("film", 2, is_completed=True)
        if random.random() < 0.5:
            for number in range(100):
                other.put(f"tiny/{number}", 100)
            self._note(other.pool, f"{other.name}: 100 tiny objects")
        yield "s3"
        for it in (plain, other):
            if is_multipart := random.random() < 0.4:
                it.upload("deleted", random.randint(2, 4), is_completed=True)
            else:
                it.put("deleted", random.randint(9 * MIB, 28 * MIB))
            it.delete("deleted")
            self._note(it.pool, f"{it.name}: a deleted {'multipart ' * is_multipart}object")
        yield "garbage"
        for number, it in enumerate(random.sample((plain, other, versioned), 2)):
            it.upload(f"unfinished{number}", parts := random.randint(1, 4))
            self._note(it.pool, f"{it.name}: an unfinished upload of {parts} parts")
        yield "uploads"

    def _foreign_objects(self, random: Random) -> None:
        chances = {OTHER: 1, RBD: 0.6, RBD_EC: 0.3, FS_DATA: 0.25, S3_DATA: 0.25}
        for pool in [pool for pool, chance in chances.items() if random.random() < chance]:
            prefix, namespace = random.choice(FOREIGN[:2]), random.choice(("", "", "app"))
            count, size = random.randint(3, 6), random.choice((4 * MIB, 4 * MIB, 2500 * KIB))
            data = filling(size, random.random() < 0.5)
            self.lab.write_objects(pool, prefix, count, data, namespace)
            self._note(pool, f"{count} foreign objects {namespace}/{prefix}* of {size} bytes")
        pool, count = random.choice((OTHER, OTHER, RBD)), random.randint(300, 1000)
        self.lab.write_objects(pool, FOREIGN[2], count, filling(100))
        self._note(pool, f"{count} foreign objects of 100 bytes")


def _part_of(random: Random, extent: Extent) -> Extent:
    """Return up to half of the extent, in blocks of 4 KiB."""
    offset, blocks = extent[0], extent[1] // (4 * KIB)
    length = random.randint(1, max(1, blocks // 2))
    return offset + random.randint(0, blocks - length) * 4 * KIB, length * 4 * KIB
