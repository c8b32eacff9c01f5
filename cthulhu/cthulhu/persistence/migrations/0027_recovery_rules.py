"""Adds the alerts on mirroring and on recovery plans. The plans are records in the table of work."""

from typing import Any

from django.db import migrations

ERROR, WARNING = 2, 3
RULES = (
    ("Mirrored images have diverged", "cluster", "diverged_images", 0, ERROR),
    ("Mirroring has stopped", "cluster", "uncopied_images", 120, WARNING),
    ("Recovery plan is not ready", "recovery_plan", "readiness", 120, WARNING),
)


def add_rules(apps: Any, schema_editor: Any) -> None:
    """Add the default rules. A rule of the user's that has such a name stays as it is."""
    for name, scope, measure, lasting, severity in RULES:
        apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
            name=name,
            defaults={
                "scope": scope,
                "measure": measure,
                "condition": "above",
                "threshold": 0,
                "lasting": lasting,
                "severity": severity,
                "fsid": None,
                "enabled": True,
            },
        )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0026_work")]

    operations = [migrations.RunPython(add_rules, migrations.RunPython.noop)]
