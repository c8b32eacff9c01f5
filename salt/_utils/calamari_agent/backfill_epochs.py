"""Derives the next `osd dump` from the encoded OSD map, if only backfills have changed the map.

Each backfill that begins or ends makes an epoch, with another `pg_temp` and `up_thru`. With 10,000 OSDs,
a dump takes the monitor half a second, and the encoded map a hundredth of that. Any other difference
between the two encoded maps calls for a dump. The layout is that of `OSDMap::encode` since Nautilus.
"""

from __future__ import annotations

import re
import struct
from datetime import datetime, timedelta, timezone
from typing import NamedTuple

from .encoded_osd_map import UnknownLayout, end_of_weights

_EPOCH, _CREATED, _MODIFIED, _POOLS = 28, 32, 40, 48
"""Offsets in the encoded map."""
_CLIENT_PART_LENGTH, _HEADER, _CHECKSUM = 8, 6, 4
_ADDRESS_LIST, _ADDRESS = 2, 1
"""The markers with which these begin."""
_OSD_INFO = struct.Struct("<13sI8s")
"""`up_thru`, with all that is before and after it."""
_PG_TEMP = struct.Struct("<BQIiI")
"""A version, the pool, the PG's number, an unused field, and the number of OSDs."""
_STAMP = re.compile(rb'"modified":"[^"]*([+-])(\d\d)(\d\d)"')


class _Parts(NamedTuple):
    epoch: int
    modified: tuple[int, int]
    """Seconds and nanoseconds."""
    pg_temp: bytes
    """As the list in a dump."""
    osd_infos: bytes
    others: list[bytes]


class EncodedMap:
    """One epoch of the map. Its methods raise UnknownLayout."""

    def __init__(self, encoded: bytes) -> None:
        try:
            self._parts = _parts_of(encoded)
        except (struct.error, IndexError):
            raise UnknownLayout("the OSD map ends too early") from None

    @property
    def epoch(self) -> int:
        return self._parts.epoch

    def is_shown_by(self, dump: bytes) -> bool:
        """Return whether this dump has what `applied` would write. A later release may differ."""
        return self._with_own_values(dump, {}) == dump

    def applied(self, former: EncodedMap, dump: bytes) -> bytes | None:
        """Return the dump of `former` at this epoch; None if more than backfills have changed."""
        old, new = former._parts, self._parts
        if old.others != new.others or len(old.osd_infos) != len(new.osd_infos):
            return None
        up_thru = {}
        infos = zip(_OSD_INFO.iter_unpack(old.osd_infos), _OSD_INFO.iter_unpack(new.osd_infos))
        for osd, (before, after) in enumerate(infos):
            if before != after:
                if before[::2] != after[::2]:
                    return None
                up_thru[osd] = after[1]
        return self._with_own_values(dump, up_thru)

    def _with_own_values(self, dump: bytes, up_thru: dict[int, int]) -> bytes:
        """The places are replaced in the order in which a dump has them."""
        text = _Rewriting(dump)
        text.replace(b'"epoch":', b",", b"%d" % self._parts.epoch)
        text.replace(b'"modified":"', b'"', _stamp(dump, *self._parts.modified))
        for osd, epoch in up_thru.items():
            text.skip_to(b'{"osd":%d,"uuid"' % osd)
            text.replace(b'"up_thru":', b",", b"%d" % epoch)
        text.replace(b'"pg_temp":', b',"primary_temp":', self._parts.pg_temp)
        return text.result()


class _Rewriting:
    def __init__(self, text: bytes) -> None:
        self._text = text
        self._pieces: list[bytes] = []
        self._copied = self._at = 0

    def skip_to(self, mark: bytes) -> None:
        self._at = self._text.find(mark, self._at)
        if self._at < 0:
            raise UnknownLayout(f"the dump has no {mark.decode()}")

    def replace(self, before: bytes, after: bytes, value: bytes) -> None:
        """Replace what is between the next two of these marks."""
        self.skip_to(before)
        self._at += len(before)
        self._pieces += [self._text[self._copied : self._at], value]
        self.skip_to(after)
        self._copied = self._at

    def result(self) -> bytes:
        return b"".join([*self._pieces, self._text[self._copied :]])


def _stamp(dump: bytes, seconds: int, nanoseconds: int) -> bytes:
    """Return the time as the monitor writes it, in its time zone."""
    zone = _STAMP.search(dump)
    if zone is None:
        raise UnknownLayout("the dump has no time zone")
    offset = timedelta(hours=int(zone[2]), minutes=int(zone[3]))
    when = datetime.fromtimestamp(seconds, timezone(-offset if zone[1] == b"-" else offset))
    return f"{when:%Y-%m-%dT%H:%M:%S}.{nanoseconds // 1000:06d}{when:%z}".encode()


def _parts_of(encoded: bytes) -> _Parts:
    pg_temp_start = _after_addresses(encoded, end_of_weights(encoded))
    pg_temp, pg_temp_end = _pg_temp(encoded, pg_temp_start)
    osd_part = 2 * _HEADER + _number(encoded, _CLIENT_PART_LENGTH)
    infos_start = _after_addresses(encoded, osd_part + _HEADER) + 4
    infos_end = infos_start + _OSD_INFO.size * _number(encoded, infos_start - 4)
    if not pg_temp_end < osd_part < infos_end < len(encoded):
        raise UnknownLayout("the parts of the OSD map are not where they should be")
    return _Parts(
        epoch=_number(encoded, _EPOCH),
        modified=(_number(encoded, _MODIFIED), _number(encoded, _MODIFIED + 4)),
        pg_temp=pg_temp,
        osd_infos=encoded[infos_start:infos_end],
        others=[
            encoded[2 * _HEADER : _EPOCH],
            encoded[_CREATED:_MODIFIED],
            encoded[_POOLS:pg_temp_start],
            encoded[pg_temp_end:infos_start],
            encoded[infos_end:-_CHECKSUM],
        ],
    )


def _after_addresses(encoded: bytes, at: int) -> int:
    """Return the end of the list that has the addresses of each OSD."""
    osds = _number(encoded, at)
    at += 4
    for _ in range(osds):
        if encoded[at] != _ADDRESS_LIST:
            raise UnknownLayout("the OSD map has no list of addresses where it should be")
        addresses = _number(encoded, at + 1)
        at += 5
        for _ in range(addresses):
            if encoded[at] != _ADDRESS:
                raise UnknownLayout("the OSD map has an unknown kind of address")
            at += 1 + _HEADER + _number(encoded, at + 3)
    return at


def _pg_temp(encoded: bytes, at: int) -> tuple[bytes, int]:
    """Return it as JSON, and where it ends."""
    entries = []
    count = _number(encoded, at)
    at += 4
    for _ in range(count):
        _, pool, number, _, size = _PG_TEMP.unpack_from(encoded, at)
        at += _PG_TEMP.size
        osds = ",".join(map(str, struct.unpack_from(f"<{size}i", encoded, at)))
        at += 4 * size
        entries.append(f'{{"pgid":"{pool}.{number:x}","osds":[{osds}]}}')
    return f"[{','.join(entries)}]".encode(), at


def _number(encoded: bytes, at: int) -> int:
    found: int = struct.unpack_from("<I", encoded, at)[0]
    return found
