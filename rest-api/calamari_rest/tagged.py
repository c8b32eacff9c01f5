"""The heading under which a view stands in the API's schema."""

from drf_spectacular.openapi import AutoSchema


def tagged(tag: str) -> AutoSchema:
    """A class for each: `extend_schema` makes new instances, without arguments."""

    class Tagged(AutoSchema):
        def get_tags(self) -> list[str]:
            return [tag]

    return Tagged()
