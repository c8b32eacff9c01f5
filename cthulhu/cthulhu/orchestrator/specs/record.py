"""Record: the base of specs and descriptions, built and validated from arguments or JSON."""

from __future__ import annotations

import re
from collections.abc import Mapping
from difflib import get_close_matches
from typing import Any, ClassVar, Literal, Self, get_args, get_origin, get_type_hints

import msgspec

from .errors import SpecInvalid

_WORDS = {
    "int": "a whole number",
    "float": "a number",
    "str": "text",
    "bool": "true or false",
    "array": "a list",
    "object": "a mapping",
    "null": "nothing",
}


class RecordMeta(msgspec.StructMeta):
    """Constructors for both generations of Ceph's interface, and for what people type.

    Arguments are given by name, or by position: the releases of Ceph moved them about, so a class
    lists each order in `ORDERS`, newest first, and the first one that the values fit is meant.
    None is an argument that was not given. Texts become the numbers and switches that belong there,
    as a command line has only texts. Whatever does not fit raises SpecInvalid.
    """

    def __call__(cls, *args: Any, **fields: Any) -> Any:
        kind: type[Record] = cls._kind(args, fields)  # type: ignore[attr-defined]
        if not args:
            return _make(kind, fields)
        refusal: SpecInvalid | None = None
        for order in kind.ORDERS:
            names = order.split()[: len(args)]
            if len(names) < len(args) or fields.keys() & set(names):
                continue
            try:
                return _make(kind, {**dict(zip(names, args, strict=True)), **fields})
            except SpecInvalid as error:
                refusal = refusal or error
        raise refusal or TypeError(f"{kind.__name__}: too many arguments, or one given twice")


class Record(msgspec.Struct, kw_only=True, forbid_unknown_fields=True, metaclass=RecordMeta):
    """A spec or a description, with the JSON of Ceph's orchestrators."""

    ORDERS: ClassVar[tuple[str, ...]] = ()

    @classmethod
    def _kind(cls, args: tuple[Any, ...], fields: dict[str, Any]) -> type[Record]:
        """The subclass that these arguments select."""
        return cls

    @classmethod
    def _tidied(cls, fields: dict[str, Any]) -> dict[str, Any]:
        """The arguments, with alternative spellings converted to the usual ones."""
        return fields

    @classmethod
    def from_json(cls, data: Any) -> Self:
        """Raises SpecInvalid."""
        made: Self = cls(**named(data))
        return made

    def to_json(self) -> dict[str, Any]:
        """The JSON form, without empty fields."""
        values = {name: getattr(self, name) for name in self.__struct_fields__}
        return {name: plain(value) for name, value in values.items() if value}


def plain(value: Any) -> Any:
    """JSON of a field's value."""
    if isinstance(value, list):
        return [plain(item) for item in value]
    return value.to_json() if hasattr(value, "to_json") else value


def named(data: Any) -> dict[str, Any]:
    """The members of a mapping, named as fields are: people write `Count-per-host`, too."""
    if not isinstance(data, Mapping):
        raise SpecInvalid(
            f"Expected a mapping, got {type(data).__name__}", "Write `name: value` lines"
        )
    return {str(name).lower().replace("-", "_"): value for name, value in data.items()}


def _make(kind: type[Record], fields: dict[str, Any]) -> Record:
    given = kind._tidied({name: value for name, value in fields.items() if value is not None})
    try:
        return msgspec.convert(given, kind, strict=False)
    except msgspec.ValidationError as error:
        raise _refusal(kind, str(error)) from None


def _refusal(kind: type[Record], message: str) -> SpecInvalid:
    """Reword msgspec's message for people who write specs."""
    message, _, path = message.replace(" - at `key` in", " as a key - at").partition(" - at `$")
    field = path.rstrip("`").lstrip(".") or None
    unknown = re.search("unknown field `(.*)`", message)
    if unknown:
        known = sorted(kind.__struct_fields__)
        near = get_close_matches(unknown[1], known, n=1)
        cure = f"Did you mean `{near[0]}`?" if near else f"The known fields are {', '.join(known)}"
        return SpecInvalid(
            f"`{unknown[1]}` is not a field of {kind.__name__}", cure, field=unknown[1]
        )
    if missing := re.search("missing required field `(.*)`", message):
        field = f"{field}.{missing[1]}" if field else missing[1]
        return SpecInvalid(f"`{field}` is missing", field=field)
    if message.startswith("Invalid enum value") and field:
        hint = get_type_hints(kind)[field]
        choices = [
            choice
            for part in (hint, *get_args(hint))
            if get_origin(part) is Literal
            for choice in get_args(part)
        ]
        wrong = message.removeprefix("Invalid enum value ")
        return SpecInvalid(
            f"`{field}` cannot be {wrong}", f"Use one of {', '.join(choices)}", field=field
        )
    cure = "Put it in quotes" if re.search("`str.*got `(int|float|bool|date)", message) else ""
    message = message.replace(" | null", "").replace(" | ", " or ")
    words = re.sub(r"\w+", lambda word: _WORDS.get(word[0], word[0]), message)
    return SpecInvalid(f"`{field}`: {words.replace('`', '').lower()}", cure, field=field)
