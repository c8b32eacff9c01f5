from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("cthulhu", "0009_orchestrator"),
    ]

    operations = [
        migrations.AddField(
            model_name="wantedclusterrecord",
            name="errands",
            field=models.JSONField(default=list),
        ),
        migrations.AddField(
            model_name="wantedclusterrecord",
            name="mgr_module",
            field=models.JSONField(default=None, null=True),
        ),
        migrations.AddField(
            model_name="wantedclusterrecord",
            name="noted",
            field=models.JSONField(default=dict),
        ),
    ]
