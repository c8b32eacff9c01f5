from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("cthulhu", "0029_told_problems"),
    ]

    operations = [
        migrations.CreateModel(
            name="ReportPartRecord",
            fields=[
                ("id", models.CharField(max_length=64, primary_key=True, serialize=False)),
                ("month", models.CharField(max_length=7)),
                ("fsid", models.CharField(max_length=36)),
                ("part", models.CharField(max_length=16)),
                ("data", models.JSONField()),
            ],
            options={
                "db_table": "cthulhu_report_part",
            },
        ),
        migrations.AddField(
            model_name="healthcheckrecord",
            name="count",
            field=models.BigIntegerField(default=0),
        ),
        migrations.AddField(
            model_name="notificationtargetrecord",
            name="next_report",
            field=models.CharField(default="", max_length=7),
        ),
        migrations.CreateModel(
            name="ReportActivityRecord",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("fsid", models.CharField(max_length=36)),
                ("month", models.CharField(max_length=7)),
                ("topic", models.CharField(max_length=16)),
                ("name", models.TextField()),
                ("started_at", models.DateTimeField()),
                ("ended_at", models.DateTimeField(null=True)),
                ("data", models.JSONField()),
            ],
            options={
                "db_table": "cthulhu_report_activity",
                "indexes": [models.Index(fields=["fsid", "month"], name="cthulhu_report_month")],
            },
        ),
    ]
