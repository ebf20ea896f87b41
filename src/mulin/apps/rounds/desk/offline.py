"""Doors without a connection: what a phone may keep of a walk, and receiving the answers that waited on it.

A row is one target of one table, so a door can have several rows, and its page has a section for each. A walk is the
list of doors that a worker goes through. The roll is the residents' records.

A phone keeps door numbers, purposes, columns and the days of known absences. It keeps no name, no other value of the
roll and no table's title.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.core.files.uploadedfile import SimpleUploadedFile, UploadedFile
from django.db.models import Q
from django.http import Http404, HttpResponse, JsonResponse, QueryDict
from django.middleware.csrf import get_token
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import patch_cache_control
from django.utils.datastructures import MultiValueDict
from django.utils.translation import gettext as _

from mulin.apps.rounds.actions.attempts import MAX_AGE, VisitTime, record_door_visit
from mulin.apps.rounds.desk.saving import save_door_and_continue
from mulin.apps.rounds.forms.answers import AnswersForm, AnswerSheet
from mulin.apps.rounds.forms.door import SentDoor, is_one_press_door, list_door_sheets
from mulin.apps.rounds.models import TABLE_PERMISSION, Row
from mulin.apps.rounds.queries.doors import Walk, group_rows_by_door
from mulin.apps.rounds.queries.roll_values import load_roll_values
from mulin.apps.rounds.queries.rows import RELATED, load_people_at_rows
from mulin.apps.rounds.sealing import get_public_key, open_phone_part
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.people.models import TimeAway
from mulin.core.people.queries.absences import load_absences
from mulin.core.refusals import Refusal, require
from mulin.core.web import offline
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS

MOST_KEPT_DOORS = 1000
CLOCK_TOLERANCE = timedelta(hours=1)
_MILLISECOND = timedelta(milliseconds=1)
ROW_PLACEHOLDER = "__stop__"
SHELL = offline.OfflineShell(
    name="doors",
    address="rounds:shell",
    pages="^/desk/rounds/doors/",
    files=("rounds/rounds.css", "rounds/outbox.js", "rounds/doors.js", "js/photos.js"),
    templates=("rounds/shell.html", "rounds/outbox.html", "rounds/offline.html"),
)


def build_outbox_context(walk: Walk, scope: str) -> dict[str, str]:
    """Return what the script of a page of this walk needs; without a `scope`, the pack finds the default one."""
    query = walk.build_query(state="", grid=scope)
    return {"pack_url": reverse("rounds:pack", query=query), "public_key": get_public_key()}


class _SectionTemplates:
    """The distinct sections of a walk as HTML, in which the script puts a row's name for `ROW_PLACEHOLDER`."""

    def __init__(self) -> None:
        self.html: list[str] = []
        self._numbers: dict[object, int] = {}

    def add(self, row: Row, sheet: AnswerSheet) -> int:
        """Return the number of a row's section, rendering it if none like it was."""
        section_key = (
            row.table_id,
            tuple(sheet.columns),
            tuple(sheet.roll_texts),
            sheet.one_press,
            sheet.met_label,
            sheet.presumes_met,
            bool(row.asked_columns),
        )
        if section_key not in self._numbers:
            sheet_without_values = replace(
                sheet, roll_texts=dict.fromkeys(sheet.roll_texts, _("联网后显示")), roll_digests={}
            )
            context = {
                "table": row.table,
                "title": row.table.get_kind_display(),
                "row_key": ROW_PLACEHOLDER,
                "has_columns": bool(row.asked_columns),
            }
            form = AnswersForm(sheet=sheet_without_values, prefix=ROW_PLACEHOLDER)
            self._numbers[section_key] = len(self.html)
            self.html.append(render_to_string("rounds/section.html", {**context, "form": form}))
        return self._numbers[section_key]


def _name_person_without_name(row: Row, door_rows: Sequence[Row]) -> str:
    """Tell the people at one door apart by their order of age, since the phone may keep no name; "" for only one."""
    people = list(dict.fromkeys(other.person_id for other in door_rows if other.person_id))
    if len(people) < 2 or not row.person_id:
        return ""
    return _("第 %(n)s 位（按年龄从大到小）") % {"n": people.index(row.person_id) + 1}


def _load_absences_by_row(rows: Sequence[Row], viewer: Viewer, now: datetime) -> dict[int, list[TimeAway]]:
    people_by_row = load_people_at_rows(rows)
    absences = load_absences((person for people in people_by_row.values() for person in people), viewer, now)
    return {
        pk: [absences[person.pk] for person in people if person.pk in absences] for pk, people in people_by_row.items()
    }


def _pack_absences(door_rows: Sequence[Row], absences: Mapping[int, list[TimeAway]]) -> list[str]:
    """Return each absence at a door once. The pack is not encrypted, so it does not tell who is in hospital."""
    subjects: dict[TimeAway, str] = {}
    for row in door_rows:  # people's own rows come first
        subject = _name_person_without_name(row, door_rows) or _("走访对象")
        for absence in absences[row.pk]:
            subjects.setdefault(absence, subject if row.person_id else _("一位住户"))

    notes = []
    for absence, subject in subjects.items():
        words = {
            "who": subject,
            "first": format_short_date(absence.starts_on),
            "last": format_short_date(absence.ends_on),
        }
        notes.append(_("%(who)s已登记外出或住院：%(first)s至%(last)s") % words)
    return notes


def _get_pack_key(row: Row) -> tuple[str, int | None]:
    _door_id, doorless_id = row.door_key
    return row.home.path, doorless_id


def _has_known_door(row: Row) -> bool:
    _door_id, doorless_person_id = row.door_key
    return bool(row.typed_door) or not doorless_person_id


@declare_page_access(verb=TABLE_PERMISSION)
def download_pack(request: Request) -> HttpResponse:
    """Return the open doors of a walk for the phone to keep; a resident without a door is left out."""
    viewer = request.viewer
    walk = Walk(viewer, request.GET)
    # A `Door` with a positive `person_id` stands for a resident whose door is unknown.
    open_doors = [door for door in walk.list_open_doors() if door.person_id is None or door.person_id < 0]
    states = {(door.path, door.person_id): door.state for door in open_doors[:MOST_KEPT_DOORS]}

    # Targets without a door share the path of a larger place, so the rows at these paths are narrowed once more.
    nearby_rows = walk.select_asked_rows().filter(Q(path__in={path for path, _doorless_id in states}))
    rows = [
        row for row in nearby_rows.select_related(*RELATED) if _get_pack_key(row) in states and _has_known_door(row)
    ]
    roll = load_roll_values(rows, viewer, timezone.now(), log=False)
    absences = _load_absences_by_row(rows, viewer, timezone.now())
    templates = _SectionTemplates()

    packed_doors = []
    for door_rows in group_rows_by_door(rows):
        sections = [
            {
                "stop": row.uuid.hex,
                "who": _name_person_without_name(row, door_rows),
                "template": templates.add(row, sheet),
                # Sent back with the answers, so that the server can tell if the roll has changed since this download.
                "shown": sheet.roll_digests,
            }
            for row, sheet in zip(door_rows, list_door_sheets(door_rows, roll), strict=True)
        ]
        packed_doors.append(
            {
                "label": door_rows[0].door_title,
                "url": walk.build_door_url(door_rows[0].uuid),
                "state": states[_get_pack_key(door_rows[0])],
                "onePress": is_one_press_door(door_rows),
                "isPremises": not door_rows[0].table.visits_residents,
                "asksNothing": not any(row.asked_columns for row in door_rows),
                "absences": _pack_absences(door_rows, absences),
                "sections": sections,
            }
        )

    owner = offline.get_draft_owner(viewer.ref)
    return JsonResponse({"owner": owner, "key": get_public_key(), "doors": packed_doors, "templates": templates.html})


class EnvelopeForm(forms.Form):
    """What a phone says about the answers that it sends; the times are milliseconds by its own clock.

    `key` is empty where the browser cannot encrypt. `walk` is sent while the worker is still at the door.
    """

    uuid = forms.UUIDField()
    key = forms.CharField(required=False, max_length=200)
    heard_at = forms.IntegerField()
    sent_at = forms.IntegerField()
    live = forms.BooleanField(required=False)
    walk = forms.CharField(required=False, max_length=5000)

    def compute_moment(self, earliest: datetime, now: datetime) -> datetime | None:
        """Return when the answers were given, by the server's clock; None if the phone's was reset since."""
        waited_ms: int = self.cleaned_data["sent_at"] - self.cleaned_data["heard_at"]
        longest_ms = (now - earliest) // _MILLISECOND
        tolerance_ms = CLOCK_TOLERANCE // _MILLISECOND
        if not -tolerance_ms <= waited_ms <= longest_ms + tolerance_ms:
            return None
        return now - _MILLISECOND * max(min(waited_ms, longest_ms), 0)


def _open_envelope(parts: MultiValueDict[str, UploadedFile[bytes]], phone_key: str) -> SentDoor:
    """Return the door's form from its parts: `fields`, and a part for each photo."""
    contents = {name: files[-1].read() for name, files in parts.lists()}
    if phone_key:
        contents = {name: open_phone_part(sealed, phone_key) for name, sealed in contents.items()}

    fields = QueryDict(contents.pop("fields", b""))
    photos: dict[str, Any] = {name: [SimpleUploadedFile("photo", data)] for name, data in contents.items()}
    return SentDoor(fields, MultiValueDict(photos))


def _record_envelope(request: Request, envelope: EnvelopeForm) -> dict[str, str]:
    """Record the answers that a phone sent; return the next page's URL, or remarks on a visit that was queued."""
    now = timezone.now()
    require(envelope.is_valid(), _("回答不完整，未保存。"))
    values = envelope.cleaned_data
    sent_door = _open_envelope(request.FILES, values["key"])

    # A worker who is still at the door can correct a wrong answer, so it is refused.
    is_worker_at_door = values["live"]
    if is_worker_at_door:
        require(sent_door.is_valid(), _("回答不完整，未保存。"))
        walk = Walk(request.viewer, QueryDict(values["walk"]))
        return {"url": save_door_and_continue(request, sent_door, walk, now, values["uuid"])}

    # These answers waited on the phone, and the worker has moved on. With `strict=False`, an answer that cannot be
    # stored does not make the whole visit fail. None of them is older than its table.
    earliest = max([now - MAX_AGE, *(section.row.table.made_at for section in sent_door.sections)])
    moment = envelope.compute_moment(earliest, now)
    visit = sent_door.build_visit(moment or now, values["uuid"])

    remarks = []
    if moment is None and visit.time.at == now:  # otherwise the form names its day
        visit = replace(visit, time=VisitTime(at=now, known_at=earliest))
        remarks.append(_("手机时间有误，已按上传时间登记。"))

    remarks += record_door_visit(visit=visit, by=request.viewer, now=now, strict=False)
    return {"remarks": " ".join(remarks)}


@declare_page_access(verb=TABLE_PERMISSION, get=False, post=True)
def receive_visit(request: Request) -> HttpResponse:
    """Accept a door's answers from a phone: 200 when saved, 422 with the reason, 409 if they are another worker's."""
    if request.POST.get("owner") != offline.get_draft_owner(request.viewer.ref):
        return JsonResponse({"error": _("该记录属于其他同事，未上传。")}, status=409)

    try:
        return JsonResponse(_record_envelope(request, EnvelopeForm(request.POST)))
    except Refusal as refusal:
        return JsonResponse({"error": str(refusal)}, status=INVALID_FORM_STATUS)
    except Http404:  # a 404 would make the phone wait for a sign-in, and hold back the doors behind this one
        return JsonResponse({"error": _("您已不在该社区任职，回答未保存。")}, status=INVALID_FORM_STATUS)


@declare_page_access(everybody=True)
def show_signed_in_worker(request: Request) -> HttpResponse:
    """Tell the phone who is signed in before it sends; the owner is empty if no worker is."""
    viewer = request.viewer
    payload = {"owner": ""}
    if viewer.can_somewhere(TABLE_PERMISSION):
        payload = {"owner": offline.get_draft_owner(viewer.ref), "token": get_token(request)}

    response = JsonResponse(payload)
    patch_cache_control(response, private=True, no_store=True)
    return response


@declare_page_access(everybody=True)
def show_offline_page(request: Request) -> HttpResponse:
    """Return the page that a phone caches for when there is no connection; it holds no personal data."""
    return render(request, "rounds/shell.html")


@declare_page_access(everybody=True)
def serve_service_worker(request: Request) -> HttpResponse:
    """Return the service worker of the doors' pages."""
    return offline.serve_service_worker(request, SHELL)
