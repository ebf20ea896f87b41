"""Turn the saved templates into empty tables."""

from typing import Any

from django.db import migrations
from django.utils import timezone

KEPT_FIELDS = (
    "uuid",
    "title",
    "place_path",
    "target",
    "selection",
    "matches_any",
    "stored_columns",
    "purpose",
    "keep_months",
)


def turn_templates_into_tables(apps: Any, schema_editor: Any) -> None:
    """Make an empty table of each saved template, under its uuid, so that the template's address copies that table.

    A rule would fill a running table with residents whom nobody has listed, so such a table is ended.
    """
    database = schema_editor.connection.alias
    tables = apps.get_model("rounds", "Table").objects.using(database)
    templates = apps.get_model("rounds", "SavedTemplate").objects.using(database)
    now = timezone.now()
    for fields in templates.order_by("pk").values(*KEPT_FIELDS):
        closed_at = None if fields["selection"] is None else now
        tables.create(kind="table", way="none", made_at=now, made_by="", closed_at=closed_at, **fields)


class Migration(migrations.Migration):
    dependencies = [("rounds", "0019_periods_and_reminders")]

    operations = [
        migrations.RunPython(turn_templates_into_tables, migrations.RunPython.noop),  # the tables stay
        migrations.DeleteModel(name="SavedTemplate"),
    ]
