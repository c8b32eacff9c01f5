from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0016_mirror_copies")]

    operations = [
        # Somebody may rely on the snapshots that a stored schedule makes of such volumes
        migrations.AddField(
            model_name="rbdschedulerecord",
            name="include_owned",
            field=models.BooleanField(db_default=True),
        ),
    ]
