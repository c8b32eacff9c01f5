"""Real clients of librados, RBD, CephFS and S3. Each has a restricted key of its own, and keeps
what Ceph has acknowledged to it. Except for the mount, each check is a new connection."""

from __future__ import annotations

import os
import struct
import subprocess
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from itertools import count
from json import loads

from tests.fixtures.storage import fuse_mount, s3_client

BLOCK, PATIENCE = 4096, 60
_numbers = count()


def output_of(*argv, given=None):
    done = subprocess.run([*map(str, argv)], input=given, capture_output=True, timeout=PATIENCE)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Client:
    """`names` has the resource and the id of its key and of the objects that only it uses."""

    def __init__(self, ceph, directory):
        self.ceph, self.directory = ceph, directory
        self.name = f"{type(self).__name__.lower()}{next(_numbers)}"
        self.user, self.keyring = f"client.{self.name}", directory / f"{self.name}.keyring"
        self.names = {("cephx_user", self.user)}
        self.acknowledged = []
        self.resources = ExitStack()

    def create_key(self, **caps):
        words = [word for pair in caps.items() for word in pair]
        self.ceph.ceph("auth", "get-or-create", self.user, *words, "-o", str(self.keyring))

    def run(self, program, *words, given=None):
        identity = "-c", self.ceph.conf, "-n", self.user, "-k", self.keyring
        return output_of(program, *identity, *words, given=given)

    def check(self):
        """Write one more block, and compare all that were acknowledged."""
        block = os.urandom(BLOCK)
        self.append(block)
        self.acknowledged.append(block)
        expected = b"".join(self.acknowledged)
        assert self.read()[: len(expected)] == expected, f"{self.name} has lost data"


class Rados(Client):
    def __init__(self, ceph, directory, pool, caps):
        super().__init__(ceph, directory)
        self.pool = pool
        self.create_key(mon="allow r", osd=caps)

    def append(self, block):
        self.run("rados", "-p", self.pool, "append", self.name, "-", given=block)

    def read(self):
        return self.run("rados", "-p", self.pool, "get", self.name, "-")


class Rbd(Client):
    """Its image is not open between the checks, like the disk of a stopped VM."""

    def __init__(self, ceph, directory, pool):
        super().__init__(ceph, directory)
        self.image = f"{pool}/{self.name}"
        self.names.add(("rbd_image", self.image))
        self.create_key(mon="profile rbd", osd=f"profile rbd pool={pool}")
        self.run("rbd", "create", "--size=4M", self.image)

    def append(self, block):
        extent = struct.pack("<QQ", BLOCK * len(self.acknowledged), BLOCK)
        diff = b"rbd diff v1\nw" + extent + block + b"e"
        self.run("rbd", "import-diff", "--no-progress", "-", self.image, given=diff)

    def read(self):
        return self.run("rbd", "export", "--no-progress", self.image, "-")


class CephFs(Client):
    def __init__(self, ceph, directory, filesystem):
        super().__init__(ceph, directory)
        ceph.ceph("fs", "subvolume", "create", filesystem, self.name)
        self.subvolume = f"{filesystem}/_nogroup/{self.name}"
        self.names.add(("subvolume", self.subvolume))
        self.path = ceph.ceph("fs", "subvolume", "getpath", filesystem, self.name).strip()
        osd = f"allow rw tag cephfs data={filesystem}"
        self.create_key(mon="allow r", mds=f"allow rw path={self.path}", osd=osd)
        self.file = directory / self.name / "log"
        self._options = [
            *("-c", ceph.conf, "-n", self.user, "-k", self.keyring, "-r", self.path),
            *(f"--client_fs={filesystem}", "--client_oc=false", "--fuse_disable_pagecache=true"),
        ]
        self.mount()

    def mount(self):
        self.resources.close()
        self.resources.enter_context(fuse_mount(self.file.parent, self._options))

    def append(self, block):
        flags = "oflag=append", "conv=notrunc,fsync", "status=none"
        output_of("dd", f"of={self.file}", *flags, given=block)

    def read(self):
        return output_of("cat", self.file)


class S3(Client):
    def __init__(self, ceph, directory, gateway):
        super().__init__(ceph, directory)
        made = gateway.admin("user", "create", f"--uid={self.name}", f"--display-name={self.name}")
        (key,) = loads(made)["keys"]
        self.bucket = f"bucket-{self.name}"
        self.names = {("s3_user", self.name), ("bucket", self.bucket)}
        self._s3 = s3_client(gateway.url, key["access_key"], key["secret_key"])
        self._s3.create_bucket(Bucket=self.bucket)

    def append(self, block):
        # The first object is never rewritten, so that its loss shows
        key, body = (
            ("rest", [*self.acknowledged[1:], block]) if self.acknowledged else ("first", [block])
        )
        self._s3.put_object(Bucket=self.bucket, Key=key, Body=b"".join(body))

    def read(self):
        keys = ["first", "rest"][: len(self.acknowledged)]
        return b"".join(
            self._s3.get_object(Bucket=self.bucket, Key=it)["Body"].read() for it in keys
        )


class Clients:
    """One of each kind, and one more of librados whose caps have a tag in place of a pool."""

    def __init__(self, ceph, directory, gateway):
        directory.mkdir()
        for pool, application in (("vms", "rbd"), ("tagged", "rgw")):
            ceph.ceph("osd", "pool", "create", pool, "4", "--autoscale-mode=off")
            ceph.ceph("osd", "pool", "application", "enable", pool, application)
        self._makers = {
            "rados": lambda: Rados(ceph, directory, "data", "allow rw pool=data"),
            "tagged": lambda: Rados(ceph, directory, "tagged", "allow rw tag rgw *=*"),
            "rbd": lambda: Rbd(ceph, directory, "vms"),
            "cephfs": lambda: CephFs(ceph, directory, "shared"),
            "s3": lambda: S3(ceph, directory, gateway),
        }
        self.of = {kind: make() for kind, make in self._makers.items()}

    def check(self):
        with ThreadPoolExecutor() as pool:
            [*pool.map(Client.check, self.of.values())]

    def replace_named(self, resource, identifier):
        """Replace the client that a call has named, which is allowed to have lost its access."""
        for kind, client in self.of.items():
            if (resource, identifier) in client.names:
                client.resources.close()
                self.of[kind] = self._makers[kind]()

    def close(self):
        for client in self.of.values():
            client.resources.close()
