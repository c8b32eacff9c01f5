from __future__ import annotations

from typing import Any

from rest_framework import serializers

from calamari_rest import slashes
from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer
from cthulhu.resources.cephx_user import CephxUserRow


def _caps(text: str) -> serializers.DictField:
    cap = serializers.CharField(allow_blank=True, trim_whitespace=False)
    return serializers.DictField(child=cap, required=False, help_text=text)


def _value(text: str) -> Any:
    return serializers.CharField(required=False, trim_whitespace=False, help_text=text)


class CephxUserCreate(InputSerializer):
    name = serializers.CharField(help_text="Such as client.backup")
    caps = _caps("By service: mon, mgr, osd, mds. In place of a template")
    template = _value(
        "rbd, rbd_read_only, cephfs, cephfs_read_only, read_only, kubernetes_rbd, "
        "kubernetes_cephfs, proxmox, openstack_glance, openstack_cinder or openstack_cinder_backup"
    )
    pool = _value("For the templates that use RBD: the pool's name")
    namespace = _value("Only this RBD namespace; by default all")
    data_pool = _value("The pool for the images' data, if it is another one")
    vms_pool = _value("For openstack_cinder: Nova's pool")
    images_pool = _value("For openstack_cinder: Glance's pool, read-only")
    fs = _value("For the templates that use CephFS: the file system's name")
    path = _value("Only this directory; by default /")
    subvolume_group = _value("For kubernetes_cephfs; by default csi")


class CephxUserUpdate(InputSerializer):
    caps = _caps("The services to change. An empty string removes a service's cap")
    previous_caps = _caps("All caps as you read them: 409 (caps_changed) if they differ now")


class CephxForce(InputSerializer):
    force = serializers.BooleanField(
        required=False, help_text="Even if somebody is connected as this user, or that is not known"
    )


class CephxRotate(CephxForce):
    immediately = serializers.BooleanField(
        required=False, help_text="End the old key now, instead of creating a pending key"
    )


FACE = ResourceFace(
    name="cephx_user",
    scope=Scope.CEPHX,
    help="cephx users with their caps, and who is connected as each. cephx_key shows a key.",
    row=CephxUserRow,
    in_cluster=True,
    id_pattern=slashes.PATH,
    create=CephxUserCreate,
    update=CephxUserUpdate,
    delete=True,
    commands=True,
    arguments={"rotate": CephxRotate, "commit_key": CephxForce, "remove": CephxForce},
    timeout=75,
)
