from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0017_schedule_owners")]

    operations = [
        migrations.CreateModel(
            name="ConnectionRecord",
            fields=[
                ("fsid", models.CharField(max_length=36, primary_key=True, serialize=False)),
                ("name", models.CharField(max_length=100)),
                ("mon_host", models.TextField()),
                ("user", models.CharField(max_length=255)),
                ("secrets", models.JSONField()),
                ("findings", models.JSONField()),
                ("checked_at", models.DateTimeField()),
            ],
            options={"db_table": "cthulhu_connection"},
        ),
    ]
