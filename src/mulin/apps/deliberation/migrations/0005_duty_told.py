from django.apps.registry import Apps
from django.db import migrations, models
from django.db.backends.base.schema import BaseDatabaseSchemaEditor


def mark_standing_as_unknown(apps: Apps, schema_editor: BaseDatabaseSchemaEditor) -> None:
    """The duties' standing of the day then counts as told, so the upgrade sends nothing."""
    apps.get_model("deliberation", "Duty").objects.using(schema_editor.connection.alias).update(told="unknown")


class Migration(migrations.Migration):
    dependencies = [("deliberation", "0004_current_choices")]

    operations = [
        migrations.AddField(
            model_name="duty",
            name="told",
            field=models.CharField(blank=True, db_default="", default="", max_length=40),
        ),
        migrations.RunPython(mark_standing_as_unknown, migrations.RunPython.noop),
    ]
