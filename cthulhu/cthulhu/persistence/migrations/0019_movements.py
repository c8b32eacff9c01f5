from typing import Any

from django.db import migrations, models

WARNING = 3


def add_rule(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has this name stays as it is."""
    apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
        name="Too full to lose a failure domain",
        defaults={
            "scope": "cluster",
            "measure": "days_until_unsafe",
            "condition": "below",
            "threshold": 30,
            "lasting": 0,
            "severity": WARNING,
            "fsid": None,
            "enabled": True,
        },
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0018_connections")]

    operations = [
        migrations.CreateModel(
            name="MovementRecord",
            fields=[
                ("id", models.CharField(max_length=36, primary_key=True, serialize=False)),
                ("fsid", models.CharField(max_length=36)),
                ("started_at", models.DateTimeField()),
                ("data", models.JSONField()),
            ],
            options={"db_table": "cthulhu_movement"},
        ),
        migrations.CreateModel(
            name="UpmapLedgerRecord",
            fields=[
                ("fsid", models.CharField(max_length=36, primary_key=True, serialize=False)),
                ("data", models.BinaryField()),
            ],
            options={"db_table": "cthulhu_upmap_ledger"},
        ),
        migrations.RunPython(add_rule, migrations.RunPython.noop),
    ]
