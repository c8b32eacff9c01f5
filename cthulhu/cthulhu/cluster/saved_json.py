"""The JSON output of a Ceph command, as an operator has saved it."""

from __future__ import annotations

import codecs
import re
from pathlib import Path
from typing import TypeVar

import msgspec

from ..errors import Invalid

T = TypeVar("T")
_NOT_A_NUMBER = re.compile(rb'(?<=":) ?-?(?:nan|inf)(?=\s*[,}])')
"""Ceph writes these where it has divided by zero."""


def read(path: Path, kind: type[T], command: str) -> T:
    """Raises Invalid. Windows may have recoded it, and `2>&1` adds a line such as `dumped all`."""
    try:
        data = path.read_bytes()
        if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            data = data.decode("utf-16").encode()
        if b"nan" in data or b"inf," in data:
            data = _NOT_A_NUMBER.sub(b"0", data)
        document = memoryview(data)[data.index(b"{") : data.rindex(b"}") + 1]
        return msgspec.json.decode(document, type=kind, strict=False)
    except OSError as error:
        raise Invalid(f"{path} cannot be read: {error.strerror}") from None
    except msgspec.DecodeError as error:
        raise not_output(path, command, str(error)) from None
    except ValueError:
        raise not_output(path, command, "it is not JSON") from None


def not_output(path: Path, command: str, why: str) -> Invalid:
    return Invalid(f"{path} is not the output of `{command}`: {why}")
