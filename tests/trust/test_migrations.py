"""Migrations: none is missing, all stand on this database, and a new one takes nothing away unseen."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest
from django.apps import apps
from django.core.management import call_command
from django.db import connection
from django.db.migrations.executor import MigrationExecutor

from mulin.apps.mediation.models import Case
from mulin.apps.mediation.rules import PHASES
from mulin.core.db.choices import CurrentChoices

pytestmark = pytest.mark.both_databases

SOURCE = Path(__file__).resolve().parent.parent.parent / "src" / "mulin"

# The risky operations that are allowed: "app/0002_name.py: Operation field" and why it may run on a database in use.
REVIEWED: dict[str, str] = {
    "voice/0014_people_or_households.py: RenameField people": "the figure counts households too; every row is kept",
    "election/0003_rules_among_procedures.py: DeleteModel RuleVersion": "its rows are copied first, and back again",
    "timebank/0006_proof_moves_out.py: DeleteModel Proof": "in Django's state only; `people` takes the table",
    "people/0020_delete_former_values.py: DeleteModel FormerValue": "its rows are moved into the journal first",
    "people/0024_erased_counts.py: DeleteModel ContactCount": "its rows are copied to `ErasedCount` first",
    "rounds/0016_delete_doubt.py: DeleteModel Doubt": "the words stay; an open review goes to the secretary first",
    "rounds/0020_templates_become_tables.py: DeleteModel SavedTemplate": "each becomes an empty table first",
    **{
        f"rounds/0023_plain_tables.py: RemoveField {name}": "hand-outs and rows get it first, and give it back"
        for name in ("way", "handler", "due_on", "checks_safety", "number", "previous")
    },
    "sheets/0010_delete_answer.py: DeleteModel Answer": "each becomes a circular's answer first, and comes back",
    **{
        f"sheets/0010_delete_answer.py: RemoveField {name}": "its circular gets it first, and gives it back"
        for name in ("uuid", "place_path", "title", "note", "due_on", "sent_by", "sent_at", "closed_at")
    },
    "rounds/0017_open_columns.py: RemoveField counts_after_leaving": "every row with entries now counts after leaving",
    **{
        f"voice/0023_surveys_move_out.py: DeleteModel {name}": "in Django's state only; `surveys` takes the table"
        for name in ("SurveyWords", "SurveyAnswer", "Invitation", "Survey", "PopulationFigure")
    },
    **{
        f"voice/0024_diary_moves_out.py: DeleteModel {name}": "in Django's state only; `diary` takes the table"
        for name in ("DiaryAddition", "DiaryThing", "DiaryVoice", "DiaryEntry", "DiaryHandOver")
    },
    **{
        f"voice/0025_reports_move_out.py: DeleteModel {name}": "in Django's state only; `reports` takes the table"
        for name in ("Brief", "MonthNote", "Topic")
    },
    **{
        f"care/0016_rounds_move_out.py: DeleteModel {name}": "in Django's state only; `rounds` takes the table"
        for name in ("Round", "Stop")
    },
    **{
        f"rounds/0018_table_row_column.py: {operation}": "in Django's state only; tables and columns keep their names"
        for operation in (
            "RenameModel Round",
            "RenameModel Stop",
            "RenameField round",
            "RenameField stop",
            "RenameField question",
            "RenameField stored_questions",
        )
    },
}
TAKES_AWAY = {"RemoveField", "DeleteModel", "RenameField", "RenameModel", "AlterModelTable", "RunSQL"}


def list_later_migrations() -> list[Path]:
    """Every migration that meets a database in use: not the first of its app."""
    return [path for path in sorted(SOURCE.rglob("migrations/0*.py")) if not path.name.startswith("0001")]


def find_keyword_value(call: ast.Call, name: str) -> ast.expr | None:
    return next((keyword.value for keyword in call.keywords if keyword.arg == name), None)


def read_keyword_text(call: ast.Call, name: str) -> str:
    value = find_keyword_value(call, name)
    return str(value.value) if isinstance(value, ast.Constant) else ""


def fits_old_rows(field: ast.expr | None) -> bool:
    """Return whether a new field needs no value in the rows that are there, or brings one."""
    if not isinstance(field, ast.Call):
        return False

    field_class = getattr(field.func, "attr", "")
    options = {keyword.arg for keyword in field.keywords}
    if field_class == "ManyToManyField" or options & {"null", "default", "db_default"}:
        return True
    return field_class in {"CharField", "TextField"} and "blank" in options  # old rows get ""


def list_risky_operations(text: str) -> Iterator[str]:
    """Operations that lose data, or that the code of yesterday cannot live with while they run."""
    for node in ast.walk(ast.parse(text)):
        if not (isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute)):
            continue

        name = node.func.attr
        if name in TAKES_AWAY:
            target = read_keyword_text(node, "name") or read_keyword_text(node, "old_name")
            yield f"{name} {target}"
        elif name == "AddField" and not fits_old_rows(find_keyword_value(node, "field")):
            yield f"{name} {read_keyword_text(node, 'name')}"


@pytest.mark.quick
@pytest.mark.django_db
def test_no_migration_is_missing() -> None:
    call_command("makemigrations", "--check", "--dry-run", verbosity=0)


def test_no_field_writes_its_choices_into_a_migration() -> None:
    fields = [field for model in apps.get_models() for field in model._meta.fields]
    choices_by_field = {}
    for field in fields:
        _name, _path, _args, options = field.deconstruct()
        if "choices" in options and field.model.__module__.startswith("mulin."):
            choices_by_field[str(field)] = options["choices"]

    assert "voice.Voice.channel" in choices_by_field
    assert [field for field, choices in choices_by_field.items() if not isinstance(choices, CurrentChoices)] == []


@pytest.mark.django_db
def test_a_reworded_choice_is_shown_and_needs_no_migration(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(PHASES, "reworded", "另一种说法")

    assert Case(phase="reworded").get_phase_display() == "另一种说法"
    call_command("makemigrations", "--check", "--dry-run", verbosity=0)


@pytest.mark.django_db
def test_every_migration_was_applied() -> None:
    """The database of this run was made by them alone."""
    executor = MigrationExecutor(connection)
    leaves = executor.loader.graph.leaf_nodes()

    assert {app for app, _name in leaves} >= {"records", "places", "people", "groups", "access", "meetings", "voice"}
    assert executor.migration_plan(leaves) == []
    assert not executor.loader.detect_conflicts()


def test_a_later_migration_takes_nothing_away_unseen() -> None:
    operations = [
        f"{path.parent.parent.name}/{path.name}: {operation}"
        for path in list_later_migrations()
        for operation in list_risky_operations(path.read_text("utf-8"))
    ]
    assert not set(operations) - set(REVIEWED)
    assert not set(REVIEWED) - set(operations), "a reason for something that is not there"


@pytest.mark.parametrize(
    ("line", "seen"),
    [
        ("migrations.AddField('a', 'b', field=models.CharField(max_length=3))", True),
        ("migrations.AddField('a', 'b', field=models.CharField(max_length=3, default=''))", False),
        ("migrations.AddField('a', 'b', field=models.ManyToManyField('x.Y'))", False),
        ("migrations.RemoveField('a', 'b')", True),
        ("migrations.RenameField('a', 'b', 'c')", True),
        ("migrations.DeleteModel('a')", True),
        ("migrations.RunSQL('DROP TABLE x')", True),
        ("migrations.CreateModel(name='X', fields=[('id', models.BigAutoField())])", False),
    ],
)
def test_each_kind_of_risky_operation_is_detected(line: str, seen: bool) -> None:  # noqa: FBT001
    is_reported = bool(list(list_risky_operations(line)))
    assert is_reported is seen
