"""Today's models under the names by which the earlier migrations of `rounds` know them."""

from __future__ import annotations

from functools import cache
from importlib import import_module
from typing import Any

from django.apps import apps
from django.db import connection, models
from django.db.migrations.state import ModelState, ProjectState, StateApps

FORMER_FIELD_NAMES = [
    ("answer", "column", "question"),
    ("attempt", "row", "stop"),
    ("handout", "table", "round"),
    ("reply", "row", "stop"),
    ("reply", "table", "round"),
    ("row", "table", "round"),
    ("table", "stored_columns", "stored_questions"),
]


def _list_dropped_fields() -> list[tuple[str, str, models.Field[Any, Any]]]:
    """Return the fields that went when tables became plain, each after the name of its model and its own."""
    return [
        ("table", "way", models.CharField(max_length=5, db_default="visit")),
        ("table", "handler", models.CharField(max_length=60, db_default="")),
        ("table", "due_on", models.DateField(null=True)),
        ("table", "checks_safety", models.BooleanField(db_default=False)),
        ("handout", "number", models.SmallIntegerField(db_default=1)),
        ("handout", "previous_id", models.BigIntegerField(null=True)),
    ]


def _build_state_with_dropped_fields() -> ProjectState:
    state = ProjectState.from_apps(apps)
    for model_name, name, field in _list_dropped_fields():
        state.add_field("rounds", model_name, name, field, preserve_default=True)
    return state


def add_dropped_columns() -> None:
    """Give those fields their columns until the test's transaction ends."""
    connection.check_constraints()  # PostgreSQL alters no table that has checks pending
    with connection.cursor() as cursor:
        for model_name, name, field in _list_dropped_fields():
            table_name = apps.get_model("rounds", model_name)._meta.db_table
            if name not in [
                column.name for column in connection.introspection.get_table_description(cursor, table_name)
            ]:
                default = f" DEFAULT {field.db_default!r}" if field.has_db_default() else ""
                cursor.execute(f"ALTER TABLE {table_name} ADD COLUMN {name} {field.db_type(connection)}{default}")


def build_apps_before_0023() -> StateApps:
    """Return today's models with the fields that a table had before it became plain."""
    add_dropped_columns()
    return _build_state_with_dropped_fields().apps


def build_former_apps() -> StateApps:
    """Return the `apps` to pass to a function of such a migration."""
    add_dropped_columns()
    return _build_former_apps()


@cache
def _build_former_apps() -> StateApps:
    state = _build_state_with_dropped_fields()
    for model_name, name, former_name in FORMER_FIELD_NAMES:
        state.rename_field("rounds", model_name, name, former_name)

    state.rename_model("rounds", "Table", "Round")
    state.rename_model("rounds", "Row", "Stop")
    state.add_model(_load_template_state())
    return state.apps


def build_apps_before_0020() -> StateApps:
    """Return today's models together with `SavedTemplate`."""
    template = _load_template_state()
    template.fields["stored_columns"] = template.fields.pop("stored_questions")
    template.fields["stored_columns"].db_column = "stored_questions"

    add_dropped_columns()
    state = _build_state_with_dropped_fields()
    state.add_model(template)
    return state.apps


def _load_template_state() -> ModelState:
    """Return `SavedTemplate`, which is gone, as it was created."""
    operations = import_module("mulin.apps.rounds.migrations.0011_tables").Migration.operations
    creation = next(operation for operation in operations if getattr(operation, "name", "") == "SavedTemplate")
    return ModelState("rounds", "SavedTemplate", [(name, field.clone()) for name, field in creation.fields])


def create_template_table() -> Any:
    """Give the former `SavedTemplate` a table until the test's transaction ends, and return the model."""
    model = build_former_apps().get_model("rounds", "SavedTemplate")
    editor = connection.schema_editor(collect_sql=True)
    editor.deferred_sql = []
    statement, parameters = editor.table_sql(model)
    with connection.cursor() as cursor:
        cursor.execute(statement, parameters or None)
    return model
