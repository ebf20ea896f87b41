"""Replace the review of doubtful words: the secretary sees each new table of people once."""

from typing import Any

from django.db import migrations, models


def suggest_tables_under_review(apps: Any, schema_editor: Any) -> None:
    """Give the secretary the tables whose review is still open; their words stay as they are."""
    database = schema_editor.connection.alias
    open_doubts = apps.get_model("rounds", "Doubt").objects.using(database).filter(passed_by="")
    tables = apps.get_model("rounds", "Round").objects.using(database).filter(pk__in=open_doubts.values("round"))
    tables.update(is_new_to_secretary=True)


class Migration(migrations.Migration):
    dependencies = [("rounds", "0014_note_attempts")]

    operations = [
        migrations.AddField(
            model_name="round",
            name="is_new_to_secretary",
            field=models.BooleanField(db_default=False, default=False, verbose_name="待书记查看"),
        ),
        migrations.RunPython(suggest_tables_under_review, migrations.RunPython.noop),
    ]
