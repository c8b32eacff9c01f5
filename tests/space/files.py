"""Writes CephFS files, subvolumes and snapshots, through libcephfs and the manager."""

from __future__ import annotations

import json
import os
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from .lab import FILESYSTEM, FS_DATA, Lab, filling


@dataclass
class Directory:
    """A subvolume, or a directory in the root of the file system."""

    lab: Lab
    name: str
    is_subvolume: bool = False
    pool: str = FS_DATA
    group: str = ""
    is_compressible: bool = False
    path: str = ""

    def create(self) -> Directory:
        if self.is_subvolume:
            if self.group:
                volumes(self.lab, "subvolumegroup create", group_name=self.group)
            self._subvolume("create", pool_layout=self.pool)
            self.path = self._subvolume("getpath")
        else:
            self.path = f"/{self.name}"
            self.lab.fs.mkdir(self.path, 0o755)
            if self.pool != FS_DATA:
                self.lab.fs.setxattr(self.path, "ceph.dir.layout.pool", self.pool.encode(), 0)
        return self

    def write(self, name: str, size: int, offset: int = 0) -> None:
        """Create the file, or overwrite a part of it. A new one is sparse up to the offset."""
        fs, creating = self.lab.fs, os.O_CREAT | os.O_RDWR
        file = fs.open(f"{self.path}/{name}", creating, 0o644)
        fs.write(file, filling(size, self.is_compressible), offset)
        fs.close(file)

    def delete(self, name: str) -> None:
        self.lab.fs.unlink(f"{self.path}/{name}")

    def snapshot(self, name: str) -> None:
        self.lab.fs.sync_fs()
        if self.is_subvolume:
            self._subvolume("snapshot create", snap_name=name)
        else:
            self.lab.fs.mkdir(f"{self.path}/.snap/{name}", 0o755)

    def remove(self) -> None:
        """Remove what is left of it, with its snapshots."""
        if self.is_subvolume:
            group = {"group_name": self.group} if self.group else {}
            if {"name": self.name} in volumes(self.lab, "subvolume ls", **group):
                for snapshot in self._subvolume("snapshot ls"):
                    self._subvolume("snapshot rm", snap_name=snapshot["name"])
                self._subvolume("rm")
            return
        self.remove_snapshots()
        self.empty()
        self.lab.fs.rmdir(self.path)

    def remove_snapshots(self) -> None:
        """Only a plain directory's can be removed by a client."""
        for name in self.names(".snap"):
            self.lab.fs.rmdir(f"{self.path}/.snap/{name}")

    def empty(self) -> None:
        for name in self.names():
            self.delete(name)
        self.lab.fs.sync_fs()

    def names(self, below: str = "") -> list[str]:
        fs, found = self.lab.fs, []
        handle = fs.opendir(f"{self.path}/{below}")
        while entry := fs.readdir(handle):
            found.append(entry.d_name.decode())
        fs.closedir(handle)
        return [name for name in found if name not in (".", "..")]

    def _subvolume(self, verb: str, **arguments: Any) -> Any:
        group = {"group_name": self.group} if self.group else {}
        return volumes(self.lab, f"subvolume {verb}", sub_name=self.name, **group, **arguments)


def volumes(lab: Lab, command: str, **arguments: Any) -> Any:
    """Run `ceph fs <command>` on the file system, and return its JSON or its text."""
    text = lab.run.text(f"fs {command}", vol_name=FILESYSTEM, **arguments).strip()
    with suppress(json.JSONDecodeError):
        return json.loads(text)
    return text
