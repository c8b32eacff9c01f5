from typing import Any

from django.db import migrations, models

WARNING = 3


def add_rule(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has this name stays as it is."""
    apps.get_model("cthulhu", "AlertRuleRecord").objects.get_or_create(
        name="The copy of a mirrored image is behind",
        defaults={
            "scope": "rbd_image",
            "measure": "mirror_overdue",
            "condition": "above",
            "threshold": 30,
            "lasting": 300,
            "severity": WARNING,
            "fsid": None,
            "enabled": True,
        },
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0015_wait_alert")]

    operations = [
        migrations.CreateModel(
            name="MirrorCopiesRecord",
            fields=[
                ("fsid", models.CharField(max_length=36, primary_key=True, serialize=False)),
                ("data", models.BinaryField()),
            ],
            options={"db_table": "cthulhu_mirror_copies"},
        ),
        migrations.RunPython(add_rule, migrations.RunPython.noop),
    ]
