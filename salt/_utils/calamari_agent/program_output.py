"""A program's output, in files of bounded size that can be read by offset.

`output.<offset>` holds the bytes from that offset on. When it has grown to twice of what is kept,
its second half becomes a file of its own, and takes its place. Output that can contain a secret
is encrypted; the empty file `encrypted` says so.
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from .protocol.program_output import crypted, whole_characters
from .protocol.secret_rule import without_typed
from .settings import Settings

KEPT = 1024 * 1024
LINE = 300


def directory_of(settings: Settings, key: str) -> Path:
    return settings.state_dir / "programs" / key


class Output:
    """One program's output. One process appends; others read meanwhile."""

    def __init__(self, directory: Path, secret: str | None = None) -> None:
        """Only the process that appends has the `secret`."""
        self._secret = secret
        self._directory = directory
        self._path: Path | None = None
        self.total = 0

    @property
    def is_encrypted(self) -> bool:
        return (self._directory / "encrypted").exists()

    def append(self, data: bytes) -> None:
        if self._secret:
            (self._directory / "encrypted").touch()
            data = crypted(data, self._secret, self.total)
        if self._path is None:
            self._path = self._directory / "output.0"
        with self._path.open("ab") as file:
            file.write(data)
            size = file.tell()
        self.total += len(data)
        if size > 2 * KEPT:
            self._halve(self._path)

    def read(self, offset: int, most: int) -> tuple[int, bytes, int]:
        """(offset of the first byte, at most `most` bytes, total): from `offset` on, or from the
        oldest byte that is kept. A character is never cut in two."""
        for _attempt in range(3):
            path = self._newest()
            if path is None:
                return 0, b"", 0
            base = _base(path)
            try:
                with path.open("rb") as file:
                    total = base + os.fstat(file.fileno()).st_size
                    begin = min(max(offset, base), total)
                    file.seek(begin - base)
                    data = file.read(most)
                    return begin, data if self.is_encrypted else whole_characters(data), total
            except FileNotFoundError:
                continue  # it was halved after the glob
        return offset, b"", offset

    def last_line(self, words: Sequence[str] = ()) -> str:
        """The last line that is not empty, without secrets; `words` is the command."""
        begin, data, _ = self.read(max(0, self.total - 4096), 4096)
        data = crypted(data, self._secret, begin) if self._secret else data
        lines = [line for line in data.decode("utf-8", "replace").splitlines() if line.strip()]
        return without_typed(lines[-1].strip(), words)[:LINE] if lines else ""

    def _halve(self, path: Path) -> None:
        base = _base(path)
        with path.open("rb") as file:
            file.seek(-KEPT, os.SEEK_END)
            begin = base + file.tell()
            kept = file.read()
        fresh = self._directory / f"output.{begin}"
        temporary = self._directory / f".output.{begin}"
        temporary.write_bytes(kept)
        os.replace(temporary, fresh)
        self._path = fresh
        path.unlink()

    def _newest(self) -> Path | None:
        return max(self._directory.glob("output.*"), key=_base, default=None)


def _base(path: Path) -> int:
    return int(path.suffix[1:])
