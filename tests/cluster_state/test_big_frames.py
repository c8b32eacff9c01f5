"""A big frame of salt-gateway is decoded in pieces, with the same result."""

import msgpack
import pytest

from cthulhu.remote.unpacking import unpack

OSDS = [{"id": n, "name": f"osd.{n}", "peers": [n, None, 1.5], "raw": b"\x90"} for n in range(9000)]
FRAME = [0, "event", {"data": {"return": [{"nodes": OSDS, "by_id": dict(enumerate(OSDS))}, []]}}]


def test_other_greenlets_can_run_between_its_rows():
    pauses = []
    assert unpack(msgpack.packb(FRAME), lambda: pauses.append(1)) == FRAME
    assert 2 * len(OSDS) <= len(pauses) < 3 * len(OSDS)


@pytest.mark.parametrize("missing", [1, 2, 1000])
def test_one_that_is_cut_short_is_an_error(missing):
    with pytest.raises(msgpack.UnpackException):
        unpack(msgpack.packb(FRAME)[:-missing], lambda: None)
