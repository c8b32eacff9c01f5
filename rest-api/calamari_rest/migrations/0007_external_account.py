from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    """Users of single sign-on. Existing users stay local."""

    dependencies = [
        ("calamari_rest", "0006_clusters"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name="ExternalAccount",
            fields=[
                (
                    "user",
                    models.OneToOneField(
                        on_delete=models.CASCADE,
                        primary_key=True,
                        related_name="external",
                        serialize=False,
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
                ("source", models.CharField(max_length=16)),
                ("issuer", models.TextField()),
                ("subject", models.TextField()),
                ("groups", models.JSONField(default=list)),
                ("answered", models.DateTimeField()),
                ("trusted_until", models.DateTimeField()),
                ("next_check", models.DateTimeField(null=True)),
                ("credential", models.TextField(default="")),
                ("refresh_unanswered", models.BooleanField(default=False)),
            ],
            options={
                "db_table": "calamari_external_account",
                "constraints": [
                    models.UniqueConstraint(
                        fields=("source", "issuer", "subject"), name="external_person"
                    )
                ],
            },
        ),
    ]
