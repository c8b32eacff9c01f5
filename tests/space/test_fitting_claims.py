"""Whatever the services claim, the rows add up, and no row is called more accurate than it is."""

from __future__ import annotations

from math import inf
from random import Random

import pytest

from calamari_agent.protocol.space import BUCKETS, FILES, IMAGE_METADATA, prefix_of
from calamari_api.breakdown import BreakdownRow, LargeObject
from cthulhu.storage.breakdown.claims import EXACT_WITHIN, SLACK, Claim, fitted

MIB = 1 << 20


def claim(kind, guess, low=0, high=inf, spare=0):
    row = BreakdownRow(kind=kind, bytes=guess * MIB, accuracy="", measured_at="")
    return Claim(row, low * MIB, high * MIB, spare * MIB)


def rows(stored, *claims, rest=None):
    found = fitted(stored * MIB, claims, rest or claim("unexplained", 0))
    return [(row.kind, round(row.bytes / MIB), row.accuracy) for row in found]


def test_upper_bounds_leave_a_rest_that_is_a_lower_bound():
    assert rows(620, claim("rbd", 200, high=200), claim("snapshots", 200, high=200)) == [
        ("rbd", 200, "at_most"),
        ("snapshots", 200, "at_most"),
        ("unexplained", 220, "at_least"),
    ]


def test_upper_bounds_that_add_up_to_the_pool_are_exact():
    listed = claim("unexplained", 100, high=100)
    assert rows(300, claim("rbd", 200, high=200), rest=listed) == [
        ("rbd", 200, "exact"),
        ("unexplained", 100, "exact"),
    ]


def test_a_row_that_may_include_other_kinds_stays_a_bound():
    whole_pool = BreakdownRow(kind="s3", bytes=300 * MIB, accuracy="at_most", measured_at="")
    found = rows(300, Claim.of(whole_pool), rest=claim("unexplained", 0, high=0))
    assert found[0] == ("s3", 300, "at_most")


def test_they_are_not_exact_if_the_pool_holds_much_more():
    listed = claim("unexplained", 10, high=10)
    assert rows(300, claim("rbd", 200, high=200), rest=listed) == [
        ("rbd", 200, "at_most"),
        ("unexplained", 100, "at_least"),
    ]


def test_sparse_images_shrink_and_an_exact_row_does_not():
    sparse = claim("rbd", 400, high=400)
    sparse.row.largest = [LargeObject(resource="rbd_image", id="a", name="a", bytes=300 * MIB)]
    exact = claim("uploads", 100, 100, 100)
    images, uploads, rest = fitted(300 * MIB, [sparse, exact], claim("unexplained", 0))
    assert (images.bytes, images.accuracy) == (200 * MIB, "at_most")
    assert images.largest[0].bytes == 200 * MIB
    assert (uploads.bytes, uploads.accuracy, rest.bytes) == (100 * MIB, "exact", 0)


def test_images_without_an_object_map_take_the_rest_up_to_their_size():
    assert rows(500, claim("rbd", 40, high=140, spare=100)) == [
        ("rbd", 140, "at_most"),
        ("unexplained", 360, "at_least"),
    ]


def test_exact_figures_that_are_older_than_a_deletion_become_estimates():
    found = rows(100, claim("s3", 150, 150, 150), claim("uploads", 50, 50, 50))
    assert found[:2] == [("s3", 75, "estimate"), ("uploads", 25, "estimate")]


@pytest.mark.parametrize("seed", range(20))
def test_true_bounds_never_give_a_false_accuracy(seed):
    random = Random(seed)
    for _ in range(100):
        truths = [random.choice([0, 1, 30, 700]) * random.randint(1, 9) for _ in range(4)]
        claims = []
        for truth in truths:
            low = random.choice([0, truth // 2, truth])
            high = random.choice([truth, truth * 2, inf])
            guess = random.choice([low, truth, min(high, truth * 3)])
            claims.append(claim("rbd", guess, low, high, random.choice([0, high - guess])))
        found = fitted(sum(truths) * MIB, claims[:-1], claims[-1])
        assert sum(row.bytes for row in found) == sum(truths) * MIB
        for row, truth in zip(found, truths, strict=True):
            error = row.bytes - truth * MIB
            assert row.bytes >= 0
            assert row.accuracy != "exact" or abs(error) <= EXACT_WITHIN * row.bytes + SLACK
            assert row.accuracy != "at_most" or error >= -SLACK
            assert row.accuracy != "at_least" or error <= SLACK


@pytest.mark.parametrize(
    ("name", "prefix"),
    [
        ("rbd_data.10c8aed7.000000000000001f", "rbd_data.10c8aed7"),
        ("rbd_data.3.10c8aed7.000000000000001f", "rbd_data.3.10c8aed7"),
        ("rbd_header.10c8aed7", IMAGE_METADATA),
        ("10000000abc.00000003", FILES),
        ("1b2c3d4e-0000-4000-8000-00000000000a.4155.1__shadow_x_1", BUCKETS),
        ("benchmark_data_node1_4711_object12", "benchmark_data"),
        ("backups/2026/01.tar", "backups"),
        ("données_brutes-7", "données_brutes"),
        ("4f2a9c", ""),
    ],
)
def test_objects_are_grouped_by_their_image_their_service_or_their_first_words(name, prefix):
    assert prefix_of(name) == prefix
