"""The types of suggestion that a worker does not want to see."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """A new column."""

    dependencies = [("access", "0014_current_choices")]

    operations = [
        migrations.AddField(
            model_name="login",
            name="muted_suggestions",
            field=models.TextField(blank=True, db_default="", default="", verbose_name="不再提示的建议"),
        )
    ]
