from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0027_recovery_rules")]

    operations = [
        migrations.CreateModel(
            name="ProtectedClusterRecord",
            fields=[("fsid", models.CharField(max_length=36, primary_key=True, serialize=False))],
            options={"db_table": "cthulhu_protected_cluster"},
        ),
    ]
