"""Mirrored clones, and copies that are deleted at once. tests/recovery/test_set_up.py has real ones."""

from __future__ import annotations

import pytest

from cthulhu.checkup.facts import MirroredImages

from .test_settings import options


def test_each_mirrored_clone_is_an_error(found):
    findings = found(None, MirroredImages(["vms/a", "vms/tenant/b"], 0), options())
    assert {name: row.severity for name, row in findings.items()} == {
        "mirrored_clone:vms/a": "ERROR",
        "mirrored_clone:vms/tenant/b": "ERROR",
    }


def test_the_error_stays_after_the_clone_is_flattened(found):
    images = MirroredImages([], 0, flattened=[("vms/a", "Resync the copy in munich")])
    assert [*found(None, images, options())] == ["mirrored_clone:vms/a"]


def test_a_pool_with_its_own_delay_keeps_its_copies(found):
    assert not found(None, MirroredImages([], 2, with_own_delay=2), options())
    assert found(None, MirroredImages([], 2, with_own_delay=1), options())


@pytest.mark.parametrize(
    ("delays", "section"),
    [
        ({}, "client"),
        ({"global": 0}, "client"),
        ({"osd": 3600}, "client"),
        ({"global": 3600}, None),
        ({"global": 0, "client.rbd-mirror.a": 3600}, None),
        ({"client": 3600, "client.rbd-mirror": 0}, "client.rbd-mirror"),
    ],
)
def test_the_delay_of_deletions_is_that_of_the_most_specific_section(found, delays, section):
    lines = [f"{who} rbd_mirroring_delete_delay {delay}" for who, delay in delays.items()]
    findings = found(None, MirroredImages([], 1), options(*lines)).values()
    expected = [f"config_option/{section}:rbd_mirroring_delete_delay"] if section else []
    assert [row.fix.path for row in findings] == expected
