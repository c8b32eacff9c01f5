"""Decodes the structures that a gateway keeps in RADOS, which can be read in a full cluster too."""

from __future__ import annotations

import errno
import struct

from ..protocol.problems import CommandError


class UnknownFormat(CommandError):
    def __init__(self) -> None:
        super().__init__(errno.EIO, "The gateway's objects have a format that Calamari cannot read")


class Decoder:
    """Reads Ceph's encoding from left to right. Every method raises UnknownFormat."""

    def __init__(self, data: bytes) -> None:
        self._data, self._at = data, 0

    def take(self, length: int) -> bytes:
        if self._at + length > len(self._data):
            raise UnknownFormat
        self._at += length
        return self._data[self._at - length : self._at]

    def number(self, code: str = "I") -> int:
        """Read an integer with this code of `struct`."""
        return int(struct.unpack(f"<{code}", self.take(struct.calcsize(f"<{code}")))[0])

    def text(self) -> str:
        return self.take(self.number()).decode(errors="replace")

    def structure(self, known: int) -> Decoder:
        """Return the body of a structure, unless it needs a reader newer than version `known`."""
        _version, oldest_reader = self.take(2)
        if oldest_reader > known:
            raise UnknownFormat
        return Decoder(self.take(self.number()))
