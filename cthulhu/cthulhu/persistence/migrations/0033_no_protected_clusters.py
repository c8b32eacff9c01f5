from django.db import migrations


class Migration(migrations.Migration):
    """The risk `owned` refuses every caller in every cluster, so nothing is left to choose."""

    dependencies = [("cthulhu", "0032_pool_quota_rules")]

    operations = [migrations.DeleteModel(name="ProtectedClusterRecord")]
