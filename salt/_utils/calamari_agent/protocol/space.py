"""The commands that measure a pool, and the rule that groups its objects by their names."""

import re

LIST_OBJECTS = "calamari usage list_objects"
COMPARE_IMAGES = "calamari usage compare_images"
LIST_LIMIT = 40
COMPARE_LIMIT = 100
"""Seconds after which the agent ends a job."""

IMAGE_DATA = "rbd_data."
IMAGE_METADATA, FILES, BUCKETS = "(rbd)", "(cephfs)", "(rgw)"
"""The groups of objects that have a service's form of names, but no common prefix."""

_IMAGE_DATA = re.compile(r"(rbd_data\.(?:\d+\.)?[^.]+)\.[0-9a-f]{16}")
_FORMS = (
    (IMAGE_METADATA, re.compile(r"rbd_(?!data\.)|journal(_data)?\.|csi\.|rb\.\d|.*\.rbd$")),
    (FILES, re.compile(r"[0-9a-f]+\.[0-9a-f]{8}$")),
    (BUCKETS, re.compile(r"[\w-]+\.\d+\.\d+_")),
)
_WORDS = re.compile(r"[./]?[^\W\d_]{3,40}(?:[_./-][^\W\d_]{2,40}(?![^\W_]))?")


def prefix_of(name: str) -> str:
    """Return the group of an object: its image, its service, or the first two words of its name."""
    image = _IMAGE_DATA.fullmatch(name)
    if image:
        return image.group(1)
    for group, form in _FORMS:
        if form.match(name):
            return group
    words = _WORDS.match(name)
    return words.group() if words else ""
