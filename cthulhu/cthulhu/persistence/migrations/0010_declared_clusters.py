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
        migrations.AddField(
            model_name="wantedclusterrecord",
            name="policy",
            field=models.JSONField(default=dict),
        ),
        migrations.AddField(
            model_name="wantedclusterrecord",
            name="upgrade",
            field=models.JSONField(default=None, null=True),
        ),
        migrations.CreateModel(
            name="DeclarationRecord",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                ("name", models.CharField(max_length=64)),
                ("version", models.IntegerField()),
                ("fsid", models.CharField(max_length=36)),
                ("document", models.TextField()),
                ("plan", models.JSONField()),
                ("changed_at", models.DateTimeField()),
                ("changed_by", models.CharField(max_length=150)),
            ],
            options={
                "db_table": "cthulhu_declaration",
                "constraints": [
                    models.UniqueConstraint(
                        fields=("name", "version"), name="one_declaration_a_version"
                    )
                ],
            },
        ),
    ]
