from typing import Any

from django.db import migrations, models


class _WithoutIndex(migrations.AlterField):
    """Drops the indexes of one column. For that, AlterField would copy the whole table on SQLite,
    and reset its sequence, although notification targets remember the ids of pruned events."""

    def database_forwards(self, app_label: str, schema_editor: Any, old: Any, new: Any) -> None:
        table = old.apps.get_model(app_label, self.model_name)._meta.db_table
        connection = schema_editor.connection
        with connection.cursor() as cursor:
            constraints = connection.introspection.get_constraints(cursor, table)
        for name, found in constraints.items():
            if found["index"] and found["columns"] == [self.name]:
                schema_editor.execute(f"DROP INDEX {schema_editor.quote_name(name)}")


def _index(model: str, name: str, *fields: str, without_null: str = "") -> migrations.AddIndex:
    condition = models.Q(**{f"{without_null}__isnull": False}) if without_null else None
    return migrations.AddIndex(model, models.Index(fields=fields, name=name, condition=condition))


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0030_monthly_report")]

    operations = [
        migrations.CreateModel(
            name="RowCountRecord",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("table", models.CharField(max_length=64)),
                ("last_id", models.BigIntegerField()),
                ("rows", models.BigIntegerField()),
                ("fsid", models.CharField(max_length=36, null=True)),
                ("severity", models.IntegerField(null=True)),
                ("status", models.IntegerField(null=True)),
            ],
            options={"db_table": "cthulhu_row_count"},
        ),
        _WithoutIndex("eventrecord", "fsid", models.CharField(max_length=36, null=True)),
        _WithoutIndex("eventrecord", "fqdn", models.CharField(max_length=255, null=True)),
        _WithoutIndex("eventrecord", "severity", models.IntegerField()),
        _WithoutIndex("userrequestrecord", "fsid", models.CharField(max_length=36, null=True)),
        _WithoutIndex("userrequestrecord", "state", models.CharField(max_length=16)),
        _index("eventrecord", "event_by_cluster", "fsid", "when"),
        _index("eventrecord", "event_by_severity", "severity", "when"),
        _index("eventrecord", "event_by_host", "fqdn", "when", without_null="fqdn"),
        _index(
            "eventrecord",
            "event_by_daemon",
            *("fsid", "service_type", "service_id", "when"),
            without_null="service_id",
        ),
        _index("userrequestrecord", "request_by_cluster", "fsid", "requested_at"),
        _index("userrequestrecord", "request_by_state", "state", "requested_at"),
        _index("userrequestrecord", "request_by_cluster_state", "fsid", "state", "requested_at"),
        _index("userrequestrecord", "request_by_end", "completed_at"),
        _index("healthcheckrecord", "health_by_code", "fsid", "code", "since"),
        _index("healthcheckrecord", "health_by_severity", "fsid", "severity", "since"),
        _index("healthcheckrecord", "health_by_end", "until"),
        migrations.AddIndex(
            "healthcheckrecord",
            models.Index(
                fields=["fsid", "since"],
                name="health_active",
                condition=models.Q(until__isnull=True),
            ),
        ),
        _index("paststaterecord", "past_state_in_order", "fsid", "kind", "id"),
        _index("incidentrecord", "incident_by_end", "ended_at"),
        _index("reportactivityrecord", "report_activity_by_end", "fsid", "ended_at"),
    ]
