from typing import Any

from django.db import migrations

WARNING = 3
RULES = (
    ("A pool is near its quota", "quota_fill", "above", 0.9),
    ("A pool will reach its quota", "days_until_full", "below", 7),
)


def add_rules(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has one of these names stays as it is."""
    rules = apps.get_model("cthulhu", "AlertRuleRecord").objects
    for name, measure, condition, threshold in RULES:
        rules.get_or_create(
            name=name,
            defaults={
                "scope": "pool",
                "measure": measure,
                "condition": condition,
                "threshold": threshold,
                "lasting": 0,
                "severity": WARNING,
                "fsid": None,
                "enabled": True,
            },
        )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0031_large_tables")]

    operations = [migrations.RunPython(add_rules, migrations.RunPython.noop)]
