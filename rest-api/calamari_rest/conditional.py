"""ETags and `If-Match` for the views that do not pass their calls on to cthulhu."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpResponseNotModified
from rest_framework.request import Request

from cthulhu import wire
from cthulhu.listing.tags import REST, Tag, require_match

from .etags import covered
from .models import ApiToken, CustomRole, MetricsBoard
from .parsers import CalamariJSONRenderer
from .remote import if_match_of

Handler = Callable[..., Any]

STORED: dict[str, tuple[Any, str, str]] = {
    "metrics_board": (MetricsBoard, "pk", "pk"),
    "role": (CustomRole, "group__name", "pk"),
    "token": (ApiToken, "token_key", "token_key"),
    "user": (User, "pk", "password"),  # a hash with a random salt
}
"""Resource to its model, the column of the id in its URLs, and one more that its tags cover.
Other views have no tags, so their writes refuse every `If-Match`."""
_COVERED = {
    "metrics_board": ("owner", "created", REST),
    "token": ("user", "created"),
    "user": ("source", REST),
}
"""What their tags cover beside the input fields."""


def conditional(view: Any, handler: Handler) -> Handler:
    def read(request: Request, **kwargs: Any) -> Any:
        response = handler(request, **kwargs)
        if view.resource not in STORED or request.accepted_renderer.format == "api":
            return response
        tag = _tag(view, response.data)
        if tag.is_cached(request.headers.get(wire.IF_NONE_MATCH)):
            return HttpResponseNotModified(headers=tag.headers())
        for name, value in tag.headers().items():
            response[name] = value
        return response

    def write(request: Request, **kwargs: Any) -> Any:
        if (if_match := if_match_of(request)) is None:
            return handler(request, **kwargs)
        if view.resource not in STORED or not request.user.is_authenticated:
            require_match(None, if_match, "This URL")
        _ = request.data  # a slow client must not hold the lock
        with transaction.atomic():
            list(_stored(view).select_for_update().order_by("pk"))
            # `user/me` shows this object, which is from before the lock
            request.user = User.objects.filter(pk=request.user.pk or 0).first() or request.user
            what = f"{view.resource} {kwargs.get('id', '')}".strip()
            require_match(_tag(view, view.get(request, **kwargs).data), if_match, what)
            try:
                return handler(request, **kwargs)
            except Exception as error:  # a rollback would forget that a password was guessed
                failure = error
        raise failure

    return read if view.request.method in ("GET", "HEAD") else write


def _stored(view: Any) -> Any:
    model, column, _ = STORED[view.resource]
    identifier = view.kwargs.get("id")
    if model is User and identifier == "me":
        identifier = view.request.user.pk
    return model.objects.filter(**({} if identifier is None else {column: identifier}))


def _tag(view: Any, data: Any) -> Tag:
    body = CalamariJSONRenderer().render(data)
    if "id" not in view.kwargs:
        return Tag.of(body)
    inputs = view.input_serializers().values() if hasattr(view, "input_serializers") else ()
    unshown = list(_stored(view).values_list(STORED[view.resource][2]))
    return Tag.of(body, covered(inputs, *_COVERED.get(view.resource, ())), unshown)
