"""Keys of the search index keep 34 bits for the object instead of 40 (see `search.kinds`)."""

from django.apps.registry import Apps
from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

OLD_KEYS_PER_KIND = 1 << 40
KEYS_PER_KIND = 1 << 34
CHANGE_TRIGGER = (
    "CREATE TRIGGER records_findable_change AFTER UPDATE ON records_findable BEGIN "
    "INSERT INTO records_found(records_found, rowid, terms) VALUES ('delete', old.id, old.terms); "
    "INSERT INTO records_found(rowid, terms) VALUES (new.id, new.terms); END"
)


def change_keys(schema_editor: BaseDatabaseSchemaEditor, old_range: int, new_range: int) -> None:
    is_sqlite = schema_editor.connection.vendor == "sqlite"
    if is_sqlite:  # the trigger would go row by row
        schema_editor.execute("DROP TRIGGER IF EXISTS records_findable_change")

    schema_editor.execute(
        "UPDATE records_findable SET id = id / %s * %s + (id & %s)", [old_range, new_range, old_range - 1]
    )

    if is_sqlite and "records_found" in schema_editor.connection.introspection.table_names():
        schema_editor.execute("INSERT INTO records_found(records_found) VALUES ('rebuild')")
        schema_editor.execute(CHANGE_TRIGGER)


def forwards(apps: Apps, schema_editor: BaseDatabaseSchemaEditor) -> None:
    change_keys(schema_editor, OLD_KEYS_PER_KIND, KEYS_PER_KIND)


def backwards(apps: Apps, schema_editor: BaseDatabaseSchemaEditor) -> None:
    change_keys(schema_editor, KEYS_PER_KIND, OLD_KEYS_PER_KIND)


class Migration(migrations.Migration):
    dependencies = [
        ("records", "0011_restore"),
    ]

    operations = [
        migrations.RunPython(forwards, backwards),
    ]
