from typing import Any

from django.db import migrations, models

ERROR = 2


def add_rule(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has this name stays as it is."""
    apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
        name="Reserved host is overdue",
        defaults={
            "scope": "cluster",
            "measure": "reservation_overdue",
            "condition": "above",
            "threshold": 0,
            "lasting": 0,
            "severity": ERROR,
            "fsid": None,
            "enabled": True,
        },
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0024_labels")]

    operations = [
        migrations.CreateModel(
            name="MaintenanceRecord",
            fields=[
                ("id", models.CharField(max_length=36, primary_key=True, serialize=False)),
                ("kind", models.CharField(max_length=32)),
                ("data", models.JSONField()),
            ],
            options={"db_table": "cthulhu_maintenance"},
        ),
        migrations.RunPython(add_rule, migrations.RunPython.noop),
    ]
