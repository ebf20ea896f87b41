"""The page of a step that was handed to somebody."""

from django.db import migrations, models


class Migration(migrations.Migration):
    """A new column."""

    dependencies = [("access", "0015_login_muted_suggestions")]

    operations = [
        migrations.AddField(
            model_name="takentask",
            name="page",
            field=models.CharField(blank=True, db_default="", default="", max_length=200),
        )
    ]
