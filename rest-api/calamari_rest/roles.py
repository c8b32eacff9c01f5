"""The three built-in roles, and custom roles.

All are Django groups except superuser, which is a flag of the user.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import StrEnum

from django.contrib.auth.models import AbstractBaseUser, AnonymousUser, Group, User
from rest_framework.request import Request

from .grants import all_permissions, parse_grants
from .limits import Clusters, common, credential_limit, parse_clusters
from .models import ApiToken, CustomRole
from .scopes import Grants, only_reading


class Role(StrEnum):
    """The built-in roles. `NONE` is a user in no group, who has no access."""

    NONE = "none"
    READONLY = "readonly"
    READ_WRITE = "read/write"
    SUPERUSER = "superuser"

    @property
    def may_read(self) -> bool:
        return self is not Role.NONE

    @property
    def may_write(self) -> bool:
        return self in (Role.READ_WRITE, Role.SUPERUSER)


@dataclass(frozen=True)
class GrantedRole:
    """A custom role."""

    name: str
    grants: Grants
    clusters: Clusters = None

    def __str__(self) -> str:
        return self.name


AnyRole = Role | GrantedRole
"""`str()` is the name of either."""

GROUPS = (Role.READONLY, Role.READ_WRITE)
ASSIGNABLE = (Role.READONLY, Role.READ_WRITE, Role.SUPERUSER)


def grants_of(role: Role) -> Grants:
    """The grants of a copy of a built-in role. Superuser-only calls are in no scope."""
    return only_reading(all_permissions()) if role is Role.READONLY else all_permissions()


def role_of_user(user: AbstractBaseUser | AnonymousUser) -> AnyRole:
    """The effective role: none for a disabled user."""
    if not isinstance(user, User) or not user.is_active:
        return Role.NONE
    return assigned_role(user)


def assigned_role(user: User) -> AnyRole:
    """The role that a user has, or will have again when enabled."""
    if user.is_superuser:
        return Role.SUPERUSER
    groups = user.groups.all()
    names = {group.name for group in groups}
    if Role.READ_WRITE in names:
        return Role.READ_WRITE
    if Role.READONLY in names:
        return Role.READONLY
    records = [group.custom_role for group in groups if hasattr(group, "custom_role")]
    return granted_role(records[0]) if records else Role.NONE


def granted_role(record: CustomRole) -> GrantedRole:
    return GrantedRole(
        record.group.name, parse_grants(record.grants), parse_clusters(record.clusters)
    )


def role_named(name: str) -> AnyRole | None:
    """The assignable role with this name."""
    if name in ASSIGNABLE:
        return Role(name)
    found = CustomRole.objects.select_related("group").filter(group__name=name).first()
    return granted_role(found) if found else None


def role_of_request(request: Request) -> AnyRole:
    """The caller's role; a read-only token limits it to reading, unless the view has marked the
    call as `only_plans`.

    What only superusers may do concerns all clusters, so with a limited token or session they are
    `read/write`.
    """
    known: AnyRole | None = getattr(request, "_calamari_role", None)
    if known is None:
        known = role_of_user(request.user)
        read_only = isinstance(request.auth, ApiToken) and request.auth.read_only
        if read_only and not getattr(request, "only_plans", False):
            known = _only_reading(known)
        if known is Role.SUPERUSER and credential_limit(request) is not None:
            known = Role.READ_WRITE
        request._calamari_role = known  # type: ignore[attr-defined]
    return known


def clusters_of_role(role: AnyRole) -> Clusters:
    return role.clusters if isinstance(role, GrantedRole) else None


def clusters_of_request(request: Request) -> Clusters:
    """The clusters that both the caller's role and its token or session have."""
    return common(clusters_of_role(role_of_request(request)), credential_limit(request))


def _only_reading(role: AnyRole) -> AnyRole:
    if isinstance(role, GrantedRole):
        return replace(role, grants=only_reading(role.grants))
    return Role.READONLY if role.may_write else role


def assign_role(user: User, role: AnyRole) -> None:
    """Give `user` exactly this role. Raises Group.DoesNotExist if it has just been deleted.

    Assign a custom role inside a transaction: that locks it against deletion.
    """
    user.is_superuser = role is Role.SUPERUSER
    user.is_staff = False
    user.save(update_fields=["is_superuser", "is_staff"])
    if isinstance(role, GrantedRole):
        groups = [Group.objects.select_for_update().get(name=role.name)]
    else:
        known = role in GROUPS
        groups = [Group.objects.get_or_create(name=role.value)[0]] if known else []
    user.groups.set(groups)
