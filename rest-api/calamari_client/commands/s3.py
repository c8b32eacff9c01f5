"""`s3`: S3 users, their keys, and buckets (docs/object-storage.md)."""

from __future__ import annotations

import argparse
import json
import re
from pathlib import Path
from typing import Any

from . import arguments as given
from .arguments import CONFIRM, FRESH, SORT, argument, flag
from .calls import Calls
from .output import Row, fields, print_object
from .parsers import AddCommand, Group, add_format
from .resource_command import TIMEOUT, add_subject, on


def _rate_limit(text: str) -> tuple[str, int]:
    name, _, value = text.partition("=")
    return name, given.quota(value) if name.endswith("_bytes") else given.number(value)


def _max_buckets(text: str) -> int:
    return -1 if text == "-1" else given.number(text)


def _retention(text: str) -> dict[str, Any]:
    if text == "none":
        return {"retention": None}
    if not (found := re.fullmatch("(governance|compliance):([1-9][0-9]{0,3})d", text)):
        raise argparse.ArgumentTypeError("must be like governance:30d or compliance:365d, or none")
    return {"retention": {"mode": found[1], "days": int(found[2])}}


def _document(path: str) -> str:
    """An empty file is more likely a mistake than meant to remove the document."""
    if path == "none":
        return ""
    try:
        data = Path(path).read_bytes()
        return given.text(data.decode(json.detect_encoding(data)).strip())
    except (OSError, UnicodeDecodeError) as error:
        raise argparse.ArgumentTypeError(str(error)) from None


def _public(row: Row) -> object:
    return "unknown" if row.get("public") is None else row["public"]


def _restrictions(row: Row) -> list[str]:
    return [each["code"] for each in row.get("restrictions", ())]


CLIENTS = ("aws", "s3cmd")
USER = argument("USER", "a name, or tenant$name", field="id")
BUCKET = argument("BUCKET", "a name, or tenant/name", field="id")
SUBUSER = argument("SUBUSER", "its name, without the user")
FORCE = flag("--force", "even if an NFS export uses the key")
QUOTA = (
    argument("--quota", "such as 100G, or none", given.quota, "quota_bytes"),
    argument("--quota-objects", "0 is none", given.number),
)
OF_USER = (
    argument("--display-name", "by default its name"),
    argument("--email", "'' removes it", given.name),
    argument("--max-buckets", "0 is any number, -1 none", _max_buckets),
    *QUOTA,
    argument("--bucket-quota", "for each of its buckets", given.quota, "bucket_quota_bytes"),
    argument("--bucket-quota-objects", "for each of its buckets", given.number),
    argument(
        "--rate-limit",
        "read_ops, write_ops, read_bytes or write_bytes for each minute, such as read_bytes=1G",
        _rate_limit,
        action="append",
        metavar="NAME=VALUE",
    ),
)
OF_BUCKET = (
    *QUOTA,
    argument("--retention", "of object lock, such as governance:30d, or none", _retention),
    argument("--policy", "a JSON file, or none", _document, metavar="FILE"),
    argument("--lifecycle", "a JSON file, or none. Rules delete data", _document, metavar="FILE"),
)
USERS = fields(
    "id",
    "suspended",
    "protected",
    "buckets",
    used="used_bytes",
    quota="quota_bytes",
    measured="measured_at",
    restrictions=_restrictions,
)
BUCKETS = fields(
    "id",
    "owner",
    "objects",
    "objects_per_shard",
    used="used_bytes",
    quota="quota_bytes",
    measured="measured_at",
    public=_public,
    restrictions=_restrictions,
)

user, key, subuser = (on("s3_user", group) for group in ("user", "key", "subuser"))
bucket = on("bucket", "bucket")

GROUPS = {"user": "S3 users", "key": "Their keys", "subuser": "Subusers", "bucket": "Buckets"}
# fmt: off
COMMANDS = (
    user("list", "List S3 users", "list", *SORT, FRESH, columns=USERS),
    user("show", "Show a user with its access keys and subusers", "get", USER),
    user("create", "Create a user with one key", "create",
         argument("USER", USER.help, field="name"), *OF_USER),
    user("update", "Change a user", "update", USER, *OF_USER),
    user("suspend", "Refuse its keys, and all access to its buckets", "update", USER,
         fixed={"suspended": True}),
    user("resume", "End a suspension", "update", USER, fixed={"suspended": False}),
    user("remove", "Delete a user that owns no bucket", "delete", USER),

    key("add", "Add a key", "add_key", USER, argument("--subuser", "for this subuser")),
    key("remove", "Delete a key", "remove_key", USER, argument("ACCESS_KEY", "as in `user show`"),
        FORCE),

    subuser("add", "Create a subuser with one key", "add_subuser", USER, SUBUSER,
            argument("--access", "read (the default), write, readwrite or full")),
    subuser("remove", "Delete a subuser and its keys", "remove_subuser", USER, SUBUSER, FORCE),

    bucket("list", "List buckets", "list",
           argument("--owner", "only those of this user", field="owner__eq"), *SORT, FRESH,
           columns=BUCKETS),
    bucket("show", "Show a bucket with its policy and lifecycle", "get", BUCKET),
    bucket("create", "Create a bucket", "create", argument("BUCKET", "its name", field="name"),
           argument("--owner", USER.help, required=True), flag("--versioning", "keep old versions"),
           flag("--object-lock", "possible only now; implies versioning"), *OF_BUCKET),
    bucket("update", "Change a bucket", "update", BUCKET,
           argument("--owner", "give it and its objects to this user"), *OF_BUCKET),
    bucket("enable-versioning", "Keep old versions", "update", BUCKET, fixed={"versioning": True}),
    bucket("suspend-versioning", "Keep no further versions", "update", BUCKET,
           fixed={"versioning": False}),
    bucket("remove", "Delete a bucket", "remove", BUCKET, CONFIRM),
)
# fmt: on


def show_key(options: argparse.Namespace, calls: Calls) -> Any:
    body = {"user": options.user, "access_key": options.access_key}
    found = calls.create("s3_key", body, fsid=calls.cluster(), timeout=TIMEOUT).data
    if getattr(options, "format", "") in CLIENTS:
        print(found[options.format], end="")
    else:
        names = "access_key", "secret_key", "endpoints", "region"
        print_object({name: found[name] for name in names})
    return found


def add_commands(group: Group, command: AddCommand) -> None:
    adders = add_subject(group, command, "s3", "S3 users and buckets", COMMANDS, GROUPS)
    show = adders["key"]("show", show_key, "Show a key's secret, or settings for a client", True)
    show.set_defaults(command="s3 key show")
    show.add_argument("user", metavar="USER", type=given.text, help=USER.help)
    show.add_argument("--access-key", type=given.text, help="by default its first own key")
    add_format(show, *CLIENTS, help="aws and s3cmd print ~/.aws/config and ~/.s3cfg")
