"""OpenAPI schemas of the metrics replies."""

from __future__ import annotations

from typing import Any

from rest_framework import serializers

from calamari_rest.fields import Integers, Strings
from calamari_rest.openapi import ProblemSerializer
from cthulhu.metrics.measures import Scope

STATES = ("ok", "late", "no_data")
_AGE = "Seconds since the newest point; null without one"
_STATE = "`late`: the newest point is overdue; `no_data`: this range has no points"


class Value(serializers.FloatField):
    """A number, or null where there is no point."""

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(allow_null=True, **kwargs)


class Values(serializers.ListField):
    def __init__(self, **kwargs: Any) -> None:
        super().__init__(child=Value(), **kwargs)


class GraphTargetSerializer(serializers.Serializer[Any]):
    legend = serializers.CharField(help_text="`{}` stands for a wildcard's match, such as a disk")
    target = serializers.CharField(
        help_text="Graphite expression for /graphite/render, with placeholders such as `{osd}`"
    )


class GraphSerializer(serializers.Serializer[Any]):
    id = serializers.CharField()
    scope = serializers.ChoiceField([str(scope) for scope in Scope])
    title = serializers.CharField()
    unit = serializers.CharField()
    kind = serializers.ChoiceField(("line", "stacked"))
    targets = GraphTargetSerializer(many=True)
    help = serializers.CharField(allow_blank=True)
    sparse = serializers.BooleanField(help_text="Has no points for idle intervals")
    needs = serializers.CharField(
        allow_blank=True, help_text="A prerequisite without which the graph has no data"
    )


class MetricsPoolSerializer(serializers.Serializer[Any]):
    id = serializers.IntegerField()
    name = serializers.CharField()


class MetricsObjectsSerializer(serializers.Serializer[Any]):
    """The valid values of `object`, by scope."""

    pool = MetricsPoolSerializer(many=True)
    osd = Integers()
    host = Strings(help_text="FQDNs")
    mon = Strings()
    mds = Strings()


class MeasureSerializer(serializers.Serializer[Any]):
    name = serializers.CharField()
    scope = serializers.CharField()
    unit = serializers.CharField()
    title = serializers.CharField()


class CatalogueSerializer(serializers.Serializer[Any]):
    interval = serializers.IntegerField(help_text="Seconds between two points")
    graphs = GraphSerializer(many=True)
    measures = MeasureSerializer(many=True, help_text="The measures available from `latest`")
    objects = MetricsObjectsSerializer()


class HostCatalogueSerializer(serializers.Serializer[Any]):
    interval = serializers.IntegerField(help_text="Seconds between two points")
    graphs = GraphSerializer(many=True)


class GraphSeriesSerializer(serializers.Serializer[Any]):
    legend = serializers.CharField()
    start = serializers.IntegerField(help_text="Time of the first value, seconds since 1970")
    step = serializers.IntegerField(help_text="Seconds between two values")
    values = Values()
    newest = serializers.IntegerField(
        allow_null=True, help_text="Time of the newest point; null: it has none in this range"
    )


class _NeedsSerializer(serializers.Serializer[Any]):
    needs_agent = serializers.BooleanField(
        help_text="There is no data, and an agent with Diamond on the host would collect it"
    )
    needs_cap = serializers.CharField(
        allow_null=True,
        help_text="The cap with which the connection's key would do as well, such as "
        "`osd 'allow *'`",
    )


class GraphDataSerializer(_NeedsSerializer):
    graph = serializers.CharField()
    title = serializers.CharField()
    unit = serializers.CharField()
    kind = serializers.ChoiceField(("line", "stacked"))
    object = serializers.CharField(allow_null=True)

    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {
            "from": serializers.IntegerField(),
            "until": serializers.IntegerField(),
            "interval": serializers.IntegerField(help_text="Seconds between two points as stored"),
            "state": serializers.ChoiceField(STATES, help_text=_STATE),
            "message": serializers.CharField(
                allow_blank=True, help_text="The reason, if `state` is not `ok`"
            ),
            "age": serializers.FloatField(allow_null=True, help_text=_AGE),
            "series": GraphSeriesSerializer(many=True),
        }


class LatestMeasureSerializer(_NeedsSerializer):
    unit = serializers.CharField()
    title = serializers.CharField()
    state = serializers.ChoiceField(STATES, help_text=_STATE)
    newest = serializers.IntegerField(allow_null=True, help_text="Time of the newest point")
    age = serializers.FloatField(allow_null=True, help_text=_AGE)
    values = Values(help_text="In the order of `ids`")


class LatestSerializer(serializers.Serializer[Any]):
    scope = serializers.CharField()
    window = serializers.IntegerField(help_text="Averaging window in seconds; 0: newest points")
    interval = serializers.IntegerField(help_text="Seconds between two points")
    ids = Strings()
    measures = serializers.DictField(child=LatestMeasureSerializer())


class TopListSerializer(serializers.Serializer[Any]):
    id = serializers.CharField()
    title = serializers.CharField()
    scope = serializers.CharField()
    measure = serializers.CharField()
    unit = serializers.CharField()
    window = serializers.IntegerField(
        help_text="Default averaging window in seconds; 0: newest point"
    )


class TopRowSerializer(serializers.Serializer[Any]):
    id = serializers.CharField()
    name = serializers.CharField(help_text="osd.3, the pool's name, the host's FQDN")
    server = serializers.CharField(allow_null=True, help_text="FQDN of an OSD's host")
    value = serializers.FloatField()


class TopSerializer(_NeedsSerializer):
    list = serializers.CharField()
    title = serializers.CharField()
    scope = serializers.CharField()
    measure = serializers.CharField()
    unit = serializers.CharField()
    window = serializers.IntegerField(help_text="Averaging window in seconds; 0: newest points")
    state = serializers.ChoiceField(STATES, help_text=_STATE)
    age = serializers.FloatField(allow_null=True, help_text=_AGE)
    count = serializers.IntegerField(help_text="Objects that have a value")
    total = serializers.IntegerField(help_text="Number of objects")
    results = TopRowSerializer(many=True, help_text="The highest first")


class FullestOsdSerializer(serializers.Serializer[Any]):
    id = serializers.IntegerField()
    fill = serializers.FloatField(help_text="0 to 1")


class ForecastSerializer(serializers.Serializer[Any]):
    state = serializers.ChoiceField(("ok", "too_little_history", "no_data"))
    message = serializers.CharField(help_text="Human-readable summary")
    used_bytes = serializers.IntegerField(allow_null=True)
    total_bytes = serializers.IntegerField(allow_null=True)
    age = serializers.FloatField(allow_null=True, help_text=_AGE)
    bytes_per_day = serializers.FloatField(
        allow_null=True, help_text="Slope of the linear fit; negative if usage is falling"
    )
    fit = serializers.FloatField(allow_null=True, help_text="Goodness of fit (R squared), 0 to 1")
    history_seconds = serializers.IntegerField(help_text="Length of the history used")
    nearfull_ratio = serializers.FloatField(help_text="From the OSD map")
    full_ratio = serializers.FloatField(help_text="From the OSD map")
    days_to_nearfull = serializers.FloatField(
        allow_null=True,
        help_text="Days until the cluster is nearfull; null: never at this rate, or unknown",
    )
    days_to_full = serializers.FloatField(allow_null=True)
    fullest_osd = FullestOsdSerializer(allow_null=True)
    days_to_first_nearfull_osd = serializers.FloatField(
        allow_null=True,
        help_text="The same for the fullest OSD, assuming a constant ratio to the average "
        "utilization",
    )


class _PartSerializer(serializers.Serializer[Any]):
    problem = ProblemSerializer(
        allow_null=True, help_text="This part's error; null if it has `data`"
    )


class GraphPartSerializer(_PartSerializer):
    graph = serializers.CharField()
    object = serializers.CharField(allow_null=True, help_text="As requested")

    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {"data": GraphDataSerializer(allow_null=True)}


class ListPartSerializer(_PartSerializer):
    list = serializers.CharField()

    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {"data": TopSerializer(allow_null=True)}


class ForecastPartSerializer(_PartSerializer):
    def get_fields(self) -> dict[str, Any]:
        return super().get_fields() | {"data": ForecastSerializer(allow_null=True)}


class BatchSerializer(serializers.Serializer[Any]):
    """The parts in the order requested, without duplicates."""

    graphs = GraphPartSerializer(many=True)
    lists = ListPartSerializer(many=True)
    forecast = ForecastPartSerializer(allow_null=True, help_text="null if not requested")
