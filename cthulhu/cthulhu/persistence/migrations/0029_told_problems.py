from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0028_protected_clusters")]

    operations = [
        migrations.AddField(
            model_name="notificationtargetrecord",
            name="problems",
            field=models.JSONField(default=list),
        ),
    ]
