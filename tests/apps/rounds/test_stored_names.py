"""What was stored or released while tables, rows and columns had other names in the code keeps working."""

from __future__ import annotations

import json
from importlib import import_module

import pytest
from django.apps import apps
from django.contrib.contenttypes.models import ContentType
from django.db import connection
from django.utils import timezone

from mulin.apps.rounds.actions.cell_undo import take_cell_snapshots
from mulin.apps.rounds.models import Attempt, Row, Table
from mulin.apps.rounds.rules.columns import Column, dump_columns, load_columns
from mulin.core.db.labels import get_model_by_stored_label, get_stored_label
from mulin.core.imports.models import Import, Made
from mulin.core.people import merging
from mulin.operations.backup import erasure_replay
from mulin.operations.backup.keys_file import KeysFile
from tests.apps.rounds.running_tables import PAID, create_table, type_payment
from tests.contact_pages import mark_as_alone
from tests.core.imports.test_column_choices import PAID as PAID_CHOICE
from tests.core.imports.test_column_choices import choose
from tests.new_street import NewStreet, finish_import, street, undo_import
from tests.portal.full_export.archives import export_all
from tests.roll_pages import add_neighbouring_community, preview_list
from tests.round_pages import read_table

__all__ = ["street"]


def test_backups_and_merges_keep_the_first_labels() -> None:
    assert [get_stored_label(model) for model in (Table, Row)] == ["care.Round", "care.Stop"]
    assert [get_model_by_stored_label(label) for label in ("care.Round", "care.Stop")] == [Table, Row]


def test_a_restore_keeps_the_table_that_an_older_set_lists_as_a_template(street: NewStreet) -> None:
    former_template = create_table(title="用印", selection="")
    create_table(title="已删除", selection="")
    living = {"care.Round": set(), "rounds.SavedTemplate": {former_template.uuid}}
    keys = KeysFile(moment=timezone.now(), first="", heads={}, sequence=1, living=living)

    erasure_replay._delete_rows_erased_since_backup(keys, wrong=[])

    assert [table.title for table in Table.objects.all()] == ["用印"]


def test_an_import_that_journalled_its_rows_as_stops_is_undone(street: NewStreet) -> None:
    mark_as_alone("贺敏")
    table = create_table()
    result = finish_import(choose(preview_list(street, "姓名,门牌,交了没\n甄一心,3-901,已缴费\n"), PAID_CHOICE))
    assert table.rows.filter(person__name="甄一心").exists()
    assert Made.objects.filter(model="rounds.Row").update(model="rounds.Stop") == 1

    undo_import(result)

    assert Import.objects.latest("pk").state == "undone"
    assert not table.rows.filter(person__name="甄一心").exists()


def test_the_steps_of_a_merge_call_a_row_a_stop(street: NewStreet) -> None:
    first_row, second_row = create_table(selection="").rows.order_by("pk")[:2]
    type_payment(first_row, "已缴费")
    attempt = Attempt.objects.get()
    steps: list[merging.UndoStep] = []

    merging.update_with_undo(steps, Attempt.objects.all(), {"row": second_row})
    assert steps == [("rounds.Attempt", "stop", str(second_row.pk), [(str(first_row.pk), [attempt.pk])])]

    merging.undo_stored_steps(json.dumps(steps))
    assert Attempt.objects.get().row == first_row


def test_the_snapshot_that_a_page_keeps_of_a_cell_has_the_first_field_names(street: NewStreet) -> None:
    row = create_table(selection="").rows.earliest("pk")
    type_payment(row, "已缴费")

    (snapshot,) = take_cell_snapshots([(row, PAID)])

    assert snapshot["answers"][0]["fields"]["question"] == "paid"


def test_joined_rows_are_sorted_by_community_under_the_released_address(street: NewStreet) -> None:
    table = create_table(selection="")
    other_table = create_table(selection="")
    other_table.rows.exclude(person__name="贺敏").delete()
    table.rows.exclude(person__name="高立群").delete()
    Table.objects.filter(pk=other_table.pk).update(place_path=add_neighbouring_community(street).path)
    other_table.rows.update(person=None, place=street.community, typed_name="欧阳远")
    Table.objects.update(series=table.uuid)

    def read_names(order: str) -> list[str]:
        page = street.open(f"/desk/rounds/{table.uuid}/?joined=1&sort={order}", "office")
        return [name for name in read_table(page) if not name.endswith("社区")]  # the communities' counts stand above

    assert read_names("round__place_path") == ["高立群", "欧阳远"]
    assert read_names("-round__place_path") == ["欧阳远", "高立群"]


def test_the_full_export_keeps_its_headings(street: NewStreet) -> None:
    type_payment(create_table(selection="").rows.earliest("pk"), "已缴费")
    headings = {
        "登记表": "问题（stored_questions）",
        "上门对象": "登记表（round）",
        "上门记录": "上门对象（stop）",
        "登记表的回答": "问题（question）",
    }

    archive = export_all(street)

    for title, heading in headings.items():
        assert heading in archive.read_table(f"帮扶和互助/{title}.xlsx")[0]


def test_the_column_of_a_superiors_form_keeps_its_key_in_the_json() -> None:
    stored = dump_columns([Column("c1", "text", "车牌", form_column="F")])

    assert json.loads(stored)[0]["column"] == "F"
    assert load_columns(stored)[0].form_column == "F"


@pytest.mark.django_db
def test_the_upgrade_renames_the_content_types_and_can_go_back() -> None:
    operation = import_module("mulin.apps.rounds.migrations.0018_table_row_column").Migration.operations[-1]
    types = [ContentType.objects.get_or_create(app_label="rounds", model=name)[0] for name in ("table", "row")]
    names = ContentType.objects.filter(pk__in=[each.pk for each in types]).values_list("model", flat=True)

    operation.reverse_code(apps, connection.schema_editor())
    assert set(names.all()) == {"round", "stop"}

    operation.code(apps, connection.schema_editor())
    assert set(names.all()) == {"table", "row"}
