from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("cthulhu", "0010_declared_clusters")]

    operations = [
        migrations.AddField(
            model_name="osdremovalrecord", name="layout", field=models.JSONField(null=True)
        ),
        migrations.AddField(
            model_name="osdremovalrecord", name="new_identity", field=models.TextField(default="")
        ),
    ]
