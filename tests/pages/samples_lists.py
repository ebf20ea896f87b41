"""Pages of places and of importing lists.

A sample is named by its URL name and its query. Names need not be unique, but a query may serve only to tell samples
apart. A `page` that is no number, as in "?page=long", shows the first page, just as "?page=1" does.
"""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django.test import Client
from django.utils import timezone

from mulin.core.access.models import Login
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.dates import to_local_date
from mulin.core.imports import history, staging
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.undo import undoing
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.pages.samples import not_a_page, page
from tests.pages.samples_meetings import as_secretary
from tests.pages.samples_voice import as_worker

GOOD = "姓名,门牌,手机\n赵建国,3-201,13800001234\n阿依古丽·买买提,3-202,\n"
ASSETS = "单位：万元\n名称,类别,原值\n" + "".join(f"{index}号仓库,仓库,{index}.5\n" for index in range(7))
# There is no building 99, so a row with a door in it has a problem.
_ALL_DOORS_UNKNOWN = GOOD.replace("3-20", "99-")
_ONE_DOOR_UNKNOWN = GOOD.replace("3-201", "99-1")
LONG = "姓名,门牌,手机\n" + "".join(f"住户{index},3-{index},\n" for index in range(600))


def _stage_list(text: str, kind: str = "people") -> str:
    """Upload a list as the secretary, and return the upload's uuid."""
    as_secretary(Client())  # creates the secretary's login, "gh-colleague", if it is not there yet
    owner = f"login:{Login.objects.get(username='gh-colleague').uuid}"
    staged = staging.stage_upload(text.encode(), kind=kind, owner=owner, name="名单.csv", now=timezone.now())
    return staged.uuid


def upload_arguments_for(text: str, kind: str = "people") -> Any:
    """Return a function that uploads a list and gives the URL arguments of that upload."""
    return lambda: {"uuid": _stage_list(text, kind)}


def import_arguments_for(*, undone: bool = False) -> Any:
    """Return a function that imports a list of two residents and gives the URL arguments of that import.

    Only 钱多多 is imported, because `leave_out` skips the row with the unknown door 99-1. With `undone`, the import is
    then undone, but 钱多多 stays because the record was edited meanwhile.
    """

    def arguments() -> dict[str, Any]:
        uuid = _stage_list("姓名,门牌\n钱多多,3-203\n孙小小,99-1\n")
        now = timezone.now()
        owner = Login.objects.get(username="gh-colleague")
        by = get_viewer_by_ref(f"login:{owner.uuid}", today=to_local_date(now))
        staged = staging.find_staged_upload(UUID(uuid), owner=by.ref, now=now)

        assert staged

        sheet = read_spreadsheet(staged.data)
        common_kwargs = {"upload": UUID(uuid), "by": by, "now": now}
        source = history.create_import_record(kind="people", name="名单.csv", data=staged.data, **common_kwargs)
        community = Place.objects.get(path="BG/GH/")
        plan = import_list(
            IMPORT_TYPES["people"],
            sheet,
            guess_column_mapping(PEOPLE, sheet.head),
            by=by,
            now=now,
            community=community,
            leave_out=True,
            source=source,
        )

        history.mark_import_done(source)
        staging.save_upload_problems(uuid, plan.problems)
        if undone:
            Person.objects.filter(name="钱多多").update(phone="13800001234")
            undoing.undo_whole_import(source, by=by, now=now)

        return {"uuid": source.uuid}

    return arguments


def place_arguments_for(path: str) -> Any:
    return lambda: {"uuid": Place.objects.get(path=path).uuid}


page("places:list", sign_in=as_secretary, desk=True)
page("places:list", query="?q=没有的", sign_in=as_secretary, desk=True)
page("places:place", place_arguments_for("BG/GH/"), sign_in=as_secretary, desk=True)
page("places:place", place_arguments_for("BG/GH/3/201/"), query="?do=edit", sign_in=as_secretary, desk=True)
page("place-changes", place_arguments_for("BG/GH/3/"), sign_in=as_secretary, desk=True)
page("place-changes", place_arguments_for("BG/GH/3/"), query="?do=end", sign_in=as_secretary, desk=True)
page("places:add", place_arguments_for("BG/GH/3/"), sign_in=as_secretary, desk=True)
page("people:building", place_arguments_for("BG/GH/3/"), sign_in=as_secretary, desk=True)
page("people:household", place_arguments_for("BG/GH/3/201/"), sign_in=as_secretary, desk=True)
for _kind in ("places", "people", "units", "voices"):
    page(f"imports:{_kind}", sign_in=as_secretary, desk=True)
page("imports:staged", upload_arguments_for(GOOD), sign_in=as_secretary, desk=True)
_WITH_VALUES = "姓名,门牌,性别,特殊人群\n王桂芳,3-201,女,独居、五保\n"
page("imports:staged", upload_arguments_for(_WITH_VALUES), query="?page=values", sign_in=as_secretary, desk=True)
page("imports:staged", upload_arguments_for(LONG), query="?page=long", sign_in=as_secretary, desk=True)
page("imports:staged", upload_arguments_for(_ALL_DOORS_UNKNOWN), query="?page=1", sign_in=as_secretary, desk=True)
for _kind in ("facilities", "helpers", "homes", "pairs"):
    page(f"imports:{_kind}", sign_in=as_worker, desk=True)
page("imports:staged", upload_arguments_for(_ONE_DOOR_UNKNOWN), query="?page=1", sign_in=as_secretary, desk=True)
page("imports:staged", upload_arguments_for(ASSETS, "assets"), query="?page=units", sign_in=as_secretary, desk=True)
page("imports:past", sign_in=as_secretary, desk=True)
page("imports:one", import_arguments_for(), sign_in=as_secretary, desk=True)
page("imports:one", import_arguments_for(undone=True), query="?page=1", sign_in=as_secretary, desk=True)
not_a_page("imports:people_form", "a CSV file")
not_a_page("imports:facilities_form", "a CSV file")
not_a_page("imports:form", "a CSV file")
not_a_page("imports:care_form", "a CSV file")
not_a_page("imports:pairs_form", "a CSV file")
not_a_page("imports:voices_form", "a CSV file")
not_a_page("imports:left_out", "a CSV file")
