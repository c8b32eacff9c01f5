from typing import Any

from django.db import migrations, models

WARNING = 3
NOUNS = (("subvolume", "A subvolume"), ("bucket", "A bucket"), ("s3_user", "An S3 user"))
RULES = (
    *((f"{noun} is near its quota", it, "quota_fill", "above", 0.9) for it, noun in NOUNS),
    *((f"{noun} will reach its quota", it, "days_until_full", "below", 7) for it, noun in NOUNS),
    ("A bucket has too few index shards", "bucket", "objects_per_shard", "above", 100_000),
)


def add_rules(apps: Any, schema_editor: Any) -> None:
    """A rule of the user's that has one of these names stays as it is."""
    rules = apps.get_model("cthulhu", "AlertRuleRecord").objects
    for name, scope, measure, condition, threshold in RULES:
        rules.get_or_create(
            name=name,
            defaults={
                "scope": scope,
                "measure": measure,
                "condition": condition,
                "threshold": threshold,
                # Ceph reshards a bucket by itself; the alert is for when that does not happen
                "lasting": 6 * 3600 if measure == "objects_per_shard" else 0,
                "severity": WARNING,
                "fsid": None,
                "enabled": True,
            },
        )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0012_rbd_schedules")]

    operations = [
        migrations.CreateModel(
            name="QuotaSamplesRecord",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("fsid", models.CharField(max_length=36)),
                ("kind", models.CharField(max_length=16)),
                ("data", models.BinaryField()),
            ],
            options={
                "db_table": "cthulhu_quota_samples",
                "constraints": [
                    models.UniqueConstraint(
                        fields=("fsid", "kind"), name="one_record_per_kind_of_quota"
                    )
                ],
            },
        ),
        migrations.AlterField(model_name="alertrecord", name="object", field=models.TextField()),
        migrations.AlterField(
            model_name="alertmuterecord", name="object", field=models.TextField()
        ),
        migrations.RunPython(add_rules, migrations.RunPython.noop),
    ]
