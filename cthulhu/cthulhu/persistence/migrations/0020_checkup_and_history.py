from typing import Any

from django.db import migrations, models

ERROR = 2


def add_rule(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has this name stays as it is."""
    apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
        name="Serious risk",
        defaults={
            "scope": "finding",
            "measure": "severity",
            "condition": "above",
            "threshold": 2,
            "lasting": 0,
            "severity": ERROR,
            "fsid": None,
            "enabled": True,
        },
    )


def _id() -> tuple[str, Any]:
    return "id", models.BigAutoField(
        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0019_movements")]

    operations = [
        migrations.CreateModel(
            name="AcceptanceRecord",
            fields=[
                _id(),
                ("fsid", models.CharField(max_length=36)),
                ("finding", models.TextField()),
                ("until", models.DateTimeField()),
                ("data", models.JSONField()),
            ],
            options={"db_table": "cthulhu_acceptance"},
        ),
        migrations.CreateModel(
            name="PastStateRecord",
            fields=[
                _id(),
                ("fsid", models.CharField(max_length=36)),
                ("kind", models.CharField(max_length=16)),
                ("when", models.DateTimeField()),
                ("is_whole", models.BooleanField()),
                ("size", models.IntegerField()),
                ("data", models.BinaryField()),
            ],
            options={
                "db_table": "cthulhu_past_state",
                "indexes": [models.Index(fields=["fsid", "kind", "when"], name="past_state_when")],
            },
        ),
        migrations.RunPython(add_rule, migrations.RunPython.noop),
    ]
