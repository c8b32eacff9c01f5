from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0011_osd_layouts")]

    operations = [
        migrations.CreateModel(
            name="RbdScheduleRecord",
            fields=[
                ("id", models.CharField(max_length=12, primary_key=True, serialize=False)),
                ("fsid", models.CharField(max_length=36)),
                ("pool_id", models.BigIntegerField()),
                ("pool", models.TextField()),
                ("namespace", models.TextField(null=True)),
                ("image_id", models.TextField(null=True)),
                ("image_name", models.TextField()),
                ("interval", models.IntegerField()),
                ("start", models.DateTimeField()),
                ("keep", models.IntegerField()),
                ("enabled", models.BooleanField()),
                ("created_by", models.CharField(max_length=150)),
                ("done_until", models.DateTimeField()),
                ("last_run", models.JSONField(null=True)),
            ],
            options={"db_table": "cthulhu_rbd_schedule"},
        ),
    ]
