from django.db import migrations, models


class Migration(migrations.Migration):
    """Roles and tokens can be limited to some clusters. Existing ones keep all."""

    dependencies = [
        ("calamari_rest", "0005_no_foreign_tokens"),
    ]

    operations = [
        migrations.AddField("apitoken", "clusters", models.JSONField(null=True)),
        migrations.AddField("customrole", "clusters", models.JSONField(null=True)),
    ]
