from __future__ import annotations

from rest_framework import serializers

from calamari_rest.faces import ResourceFace, Scope
from calamari_rest.inputs import InputSerializer, Parameter
from cthulhu.resources.config_option import ConfigOptionRow

NAME = r"[a-zA-Z0-9_./ -]{1,255}"


class ConfigOptionSet(InputSerializer):
    who = serializers.CharField(
        max_length=300, help_text="global, osd, osd.3, osd/class:hdd, client.rgw.a, ..."
    )
    name = serializers.RegexField(
        rf"\A{NAME}\Z", help_text="Name of the option; `osd max backfills` is `osd_max_backfills`"
    )
    value = serializers.CharField(
        max_length=65536,
        allow_blank=True,
        trim_whitespace=False,
        help_text="As `ceph config set` takes it",
    )


class ConfigOptionUpdate(InputSerializer):
    value = serializers.CharField(
        max_length=65536,
        allow_blank=True,
        trim_whitespace=False,
        help_text="As `ceph config set` takes it",
    )


FACE = ResourceFace(
    name="config_option",
    scope=Scope.CONFIG,
    help="The monitors' configuration database: the options that are set, with their section, "
    "default and description. DELETE restores the default.",
    row=ConfigOptionRow,
    in_cluster=True,
    id_pattern=r"[a-zA-Z0-9_.:~-]{1,600}",
    create=ConfigOptionSet,
    update=ConfigOptionUpdate,
    replace=ConfigOptionUpdate,
    delete=True,
    timeout=60,
    query=(
        Parameter(
            "match",
            serializers.CharField(max_length=100),
            "Options whose name contains this, set or not; at most 100 unset ones",
        ),
        Parameter(
            "all",
            serializers.BooleanField(),
            "Include unset options; they have no section",
        ),
        Parameter(
            "find",
            serializers.CharField(max_length=200),
            "Only options with all of these words in their name or description",
        ),
        Parameter(
            "service",
            serializers.RegexField(r"\A[a-z-]{1,32}\Z"),
            "Only options for this daemon type (osd, mon, ...); inferred from the name if an "
            "option declares none",
        ),
        Parameter(
            "daemon",
            serializers.RegexField(r"\A[a-z]{3,6}\.[A-Za-z0-9_.-]{1,128}\Z"),
            "The values that this daemon is running with, and their sources",
        ),
    ),
)
