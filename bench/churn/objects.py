"""Creates and deletes the images, pools and OSDs of one cluster. No name or id is used twice."""

from __future__ import annotations

import itertools
import time
from urllib.parse import quote

from calamari_demo import processes
from calamari_demo.api_client import ApiClient
from calamari_demo.ceph_cluster import CephCluster

from .calls import PATIENCE, change, require, wait_until

LASTING_POOL, LASTING_IMAGE = "rbd", "lasting"
PASSING = "passing-"
"""The names of all other pools and images begin with this."""
LIFETIME = 35
"""Seconds for which a pool or an OSD exists at least, so that it gets series."""
WRITES = 400
"""Of 4 KiB. At ten a second, the manager reports the image as busy in one interval at least."""


class Objects:
    """Each method is one object's life. Odd ones use the API, and even ones Ceph's own tools."""

    def __init__(self, ceph: CephCluster, api: ApiClient) -> None:
        self._ceph, self._api = ceph, api
        self._path = f"cluster/{ceph.fsid}"
        self._images, self._pools = itertools.count(1), itertools.count(1)
        self._osds = itertools.count(ceph.spec.osds)

    def create_lasting_image(self) -> None:
        self._rbd("create", "--size=4M", LASTING_IMAGE)

    def write_to(self, image: str) -> None:
        self._rbd("config", "image", "set", image, "rbd_qos_iops_limit", "10")
        pattern = "--io-type=write", "--io-size=4K", "--io-threads=1", "--rbd-cache=false"
        self._rbd("bench", *pattern, f"--io-total={4 * WRITES}K", image)

    def image(self) -> None:
        number = next(self._images)
        name = f"{PASSING}{number}"
        try:
            if number % 2:
                self._image_by_api(name)
            else:
                self._image_by_tools(name)
        except Exception:
            self.remove_passing_images()
            raise

    def remove_passing_images(self) -> None:
        """Remove what failed calls have left. A request may execute after its round has ended."""
        for name in self._rbd("ls").split():
            if name.startswith(PASSING):
                self._rbd("rm", name)

    def remove_passing_pools(self) -> None:
        for pool in self._ceph.command("osd lspools"):
            if (name := pool["poolname"]).startswith(PASSING):
                sure = {"pool2": name, "yes_i_really_really_mean_it": True}
                self._ceph.command("osd pool delete", pool=name, **sure)

    def _image_by_api(self, name: str) -> None:
        images, trash = f"{self._path}/rbd_image", f"{self._path}/rbd_trash"
        change(self._api, "POST", images, {"pool": LASTING_POOL, "name": name, "size": 2**22})
        self.write_to(name)
        image = self._read_image(name)
        change(self._api, "POST", f"{image}/command/remove", {"force": True})
        for row in self._api.rows(trash):
            change(self._api, "DELETE", f"{trash}/{quote(row['id'], safe='')}")

    def _image_by_tools(self, name: str) -> None:
        self._rbd("create", "--size=4M", name)
        self.write_to(name)
        self._read_image(name)
        self._rbd("rm", name)

    def _read_image(self, name: str) -> str:
        """Read the image through the API, and return its path."""
        path = f"{self._path}/rbd_image/{LASTING_POOL}%2F{name}"
        self._read(path, "")
        return path

    def pool(self) -> None:
        number = next(self._pools)
        name, pools = f"{PASSING}{number}", f"{self._path}/pool"
        try:
            if number % 2:
                body = {"name": name, "pg_num": 1, "applications": ["rbd"]}
                change(self._api, "POST", pools, body)
            else:
                self._ceph.command("osd pool create", pool=name, pg_num=1)
                self._ceph.command("osd pool application enable", pool=name, app="rbd")
            time.sleep(LIFETIME)
            wait_until(lambda: self._api.rows(f"{pools}?name={name}"), name)
            (row,) = self._api.rows(f"{pools}?name={name}")
            path = f"{pools}/{row['id']}"
            self._read(path, "", "/stats")
            if number % 2:
                change(self._api, "POST", f"{path}/command/remove", {"force": True})
        finally:
            self.remove_passing_pools()

    def osd(self) -> None:
        number = next(self._osds)
        path = f"{self._path}/osd/{number}"
        try:
            self._ceph.add_osd(number)
            wait_until(lambda: self._api.get(path).json().get("up"), path)
            time.sleep(LIFETIME)
            self._read(path, "", "/metadata")
            if number % 2:
                change(self._api, "PATCH", path, {"in": False})
                self._ceph.stop_daemon(f"osd.{number}")
                wait_until(lambda: self._api.get(path).json().get("up") is False, path)
                change(self._api, "POST", f"{path}/command/purge", {"force": True})
        finally:
            self._ceph.remove_osd(number)

    def _read(self, path: str, *parts: str) -> None:
        for part in parts:
            require(self._api.get(path + part), path + part)

    def _rbd(self, *words: str) -> str:
        return processes.run(["rbd", "-c", str(self._ceph.conf), *words], timeout=PATIENCE).stdout
