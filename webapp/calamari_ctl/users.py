"""The commands of calamari-ctl that are about users."""

from __future__ import annotations

import argparse
import getpass
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from cthulhu.config import Config

from .errors import CommandError

if TYPE_CHECKING:
    from django.contrib.auth.models import User

PASSWORD_VARIABLE = "CALAMARI_PASSWORD"


def add_user(options: argparse.Namespace, config: Config) -> None:
    from django.contrib.auth.models import User

    from calamari_rest.roles import Role, assign_role

    _require_free_name(options.username)
    password = options.password or os.environ.get(PASSWORD_VARIABLE)
    user = User.objects.create_user(options.username, options.email, password)
    assign_role(user, Role.READ_WRITE)
    locked = "" if password else ", locked until change_password gives it a password"
    print(f"Added the user {options.username} with the role read/write{locked}")


def assign_role(options: argparse.Namespace, config: Config) -> None:
    from calamari_rest.accounts import change_role
    from calamari_rest.models import CustomRole
    from calamari_rest.roles import ASSIGNABLE, role_named

    role = role_named(options.role)
    if role is None:
        made = CustomRole.objects.order_by("group__name").values_list("group__name", flat=True)
        raise CommandError(f"There is no role {options.role}: {', '.join([*ASSIGNABLE, *made])}")
    with _keeping_a_superuser():
        change_role(_local_user(options.username), role)
    print(f"{options.username} has the role {options.role}")


def change_password(options: argparse.Namespace, config: Config) -> None:
    from calamari_rest.accounts import set_password

    user = _local_user(options.username)
    set_password(user, options.password or ask_password(f"New password for {user.username}: "))
    print(f"Changed the password of {user.username}; their sessions and tokens have ended")


def disable_user(options: argparse.Namespace, config: Config) -> None:
    from calamari_rest.accounts import disable

    with _keeping_a_superuser():
        disable(_user(options.username))
    print(f"{options.username} is disabled; their sessions and tokens have ended")


def enable_user(options: argparse.Namespace, config: Config) -> None:
    from calamari_rest.accounts import enable

    enable(_user(options.username))
    print(f"{options.username} is enabled")


def rename_user(options: argparse.Namespace, config: Config) -> None:
    user = _local_user(options.username)
    _require_free_name(options.new_username)
    user.username = options.new_username
    user.save()
    print(f"{options.username} is now {options.new_username}")


def _require_free_name(name: str) -> None:
    from django.contrib.auth.models import User
    from django.core.exceptions import ValidationError

    if User.objects.filter(username=name).exists():
        raise CommandError(f"There is already a user {name}")
    try:
        User._meta.get_field("username").run_validators(name)
    except ValidationError as error:
        raise CommandError(f"{name!r}: {' '.join(error.messages)}") from error


@contextmanager
def _keeping_a_superuser() -> Iterator[None]:
    from calamari_rest.accounts import LastSuperuser

    try:
        yield
    except LastSuperuser as error:
        raise CommandError(f"{error} is the last superuser: create another one first") from error


def _user(username: str) -> User:
    from django.contrib.auth.models import User

    found = User.objects.filter(username=username).first()
    if found is None:
        raise CommandError(f"There is no user {username}")
    return found


def _local_user(username: str) -> User:
    from calamari_rest.accounts import ManagedByProvider, require_local

    user = _user(username)
    try:
        require_local(user)
    except ManagedByProvider as error:
        raise CommandError(str(error)) from error
    return user


def ask_name() -> str:
    if not sys.stdin.isatty():
        raise CommandError("Name the first superuser with --admin-username")
    return input("Name of the first superuser [admin]: ").strip() or "admin"


def ask_password(prompt: str) -> str:
    """From the environment or, at a terminal, asked for twice."""
    given = os.environ.get(PASSWORD_VARIABLE)
    if given:
        return given
    if not sys.stdin.isatty():
        raise CommandError(f"Give the password in the environment variable {PASSWORD_VARIABLE}")
    password = getpass.getpass(prompt)
    if not password:
        raise CommandError("The password is empty")
    if password != getpass.getpass("Again: "):
        raise CommandError("The two passwords differ")
    return password
