from typing import Any

from django.db import migrations, models


def _id() -> tuple[str, Any]:
    return "id", models.BigAutoField(
        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
    )


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0020_checkup_and_history")]

    operations = [
        migrations.CreateModel(
            name="IncidentRecord",
            fields=[
                _id(),
                ("fsid", models.CharField(db_index=True, max_length=36)),
                ("ended_at", models.DateTimeField(null=True)),
                ("data", models.JSONField()),
            ],
            options={"db_table": "cthulhu_incident"},
        ),
        migrations.CreateModel(
            name="EvidenceRecord",
            fields=[
                _id(),
                ("incident", models.ForeignKey("cthulhu.incidentrecord", models.CASCADE)),
                ("name", models.CharField(max_length=32)),
                ("data", models.BinaryField()),
            ],
            options={"db_table": "cthulhu_evidence"},
        ),
    ]
