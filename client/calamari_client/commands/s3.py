"""`s3`: S3 users, their keys, and buckets (docs/object-storage.md)."""

from __future__ import annotations

import argparse
import re
from typing import Any

from . import arguments as given
from .arguments import argument, local
from .calls import Calls
from .command import command, setting
from .declared_arguments import NULL
from .output import Row, fields, print_value
from .subjects import Subject


def _rate_limit(text: str) -> tuple[str, int]:
    name, _, value = text.partition("=")
    return name, given.quota(value) if name.endswith("_bytes") else given.number(value)


def _retention(text: str) -> Any:
    if text == "none":
        return NULL
    if not (found := re.fullmatch("([a-z]+):([0-9]{1,9})d", text)):
        raise argparse.ArgumentTypeError("must be like governance:30d or compliance:365d, or none")
    return {"mode": found[1], "days": int(found[2])}


def _public(row: Row) -> object:
    return "unknown" if row.get("public") is None else row["public"]


def _restrictions(row: Row) -> list[str]:
    return [each["code"] for each in row.get("restrictions", ())]


def show_key(options: argparse.Namespace, calls: Calls) -> Any:
    found = calls.send("s3_key", "create", fields=options.fields).data
    if getattr(options, "format", "") in CLIENTS:
        print(found[options.format], end="")
    else:
        print_value({it: found[it] for it in ("access_key", "secret_key", "endpoints", "region")})
    return found


CLIENTS = ("aws", "s3cmd")
FORMAT = local("--format", "aws and s3cmd print ~/.aws/config and ~/.s3cfg",
               choices=("text", "json", "yaml", *CLIENTS), default=argparse.SUPPRESS)  # fmt: skip
USER = argument("USER", "id", help="The user, as name or tenant$name")
QUOTA = argument("--quota", "quota_bytes", given.quota)
OF_USER = (
    QUOTA,
    argument("--bucket-quota", "bucket_quota_bytes", given.quota),
    argument("--rate-limit", parse=_rate_limit),
)
RETENTION = "The retention of object lock, such as governance:30d, or none"
OF_BUCKET = QUOTA, argument("--retention", "", _retention, RETENTION, action="store")
USAGE = {"used": "used_bytes", "quota": "quota_bytes", "measured": "measured_at"}

# fmt: off
SUBJECTS = (
    Subject("s3", "", help="Object storage: S3 users, their keys, and buckets"),
    Subject("s3 user", "s3_user", id=USER, commands=[
        command("list", "list", fixed={"sort": "id"}, columns=fields(
            "id", "suspended", "protected", "buckets", **USAGE, restrictions=_restrictions)),
        command("create", "create", argument("USER", "name"), *OF_USER),
        command("update", "update", *OF_USER),
        setting("suspend", "Refuse a user's keys, and all access to its buckets", suspended=True),
        setting("resume", "End the suspension of a user", suspended=False)]),
    Subject("s3 key", "s3_user", help="The keys of S3 users", id=USER, commands=[
        command("add", "add_key"),
        command("remove", "remove_key", argument("ACCESS_KEY")),
        command("show", "create", argument("USER"), FORMAT, resource="s3_key", run=show_key)]),
    Subject("s3 subuser", "s3_user", help="Subusers of S3 users", id=USER, commands=[
        command(verb, f"{verb}_subuser", argument("SUBUSER")) for verb in ("add", "remove")]),
    Subject("s3 bucket", "bucket", help="Buckets",
            id=argument("BUCKET", "id", help="The bucket, as name or tenant/name"), commands=[
        command("list", "list", argument("--owner", "owner__eq", help="List only this user's"),
                fixed={"sort": "id"}, columns=fields(
                    "id", "owner", "objects", "objects_per_shard", **USAGE, public=_public,
                    restrictions=_restrictions)),
        command("create", "create", argument("BUCKET", "name"), *OF_BUCKET),
        command("update", "update", *OF_BUCKET),
        setting("enable-versioning", "Keep the old versions of objects", versioning=True),
        setting("suspend-versioning", "Keep no further versions of objects", versioning=False)]),
    Subject("s3 gc", "garbage_collection", help="The gateway's garbage collection", commands=[
        command("run", "create")]),
)
# fmt: on
