"""Actions to start filling in a form, change its setup and hand over the filled file."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime
from pathlib import PurePosixPath
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.sheets import encryption
from mulin.apps.sheets.models import Fill, Listed, RememberedForm
from mulin.apps.sheets.queries import files, initial_setup
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm, may_contain_personal_data, parse_form_file
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.row_subjects import list_withheld_form_fields
from mulin.apps.sheets.rules.setup import (
    LISTS,
    FormSetup,
    RowMode,
    hash_form_headings,
    list_fillable_form_fields,
    strip_dates_from_title,
)
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.data_handovers import log_data_handover
from mulin.core.people.encryption import encrypt_file
from mulin.core.people.models import Person
from mulin.core.people.sensitive_reads import split_into_batches
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import catch_refusal, require
from mulin.engines.workbook import empty_form


@dataclass(frozen=True)
class Upload:
    """An uploaded form file. `secret` is the browser's key, used to encrypt a file that may name people."""

    name: str
    data: bytes
    secret: str = ""
    head_row: int | None = None  # where the worker says that the headings stand


def _parse_uploaded_form(upload: Upload, place: Place, viewer: Viewer, now: datetime) -> OpenForm:
    """Parse an upload; if it matches no remembered form, retry with remembered sheets and header rows."""
    setup = FormSetup(head_rows=(upload.head_row, upload.head_row) if upload.head_row else None)
    first = OpenForm(
        upload.data, parse_form_file(upload.data, setup, viewer), setup, place, to_local_date(now), viewer, now
    )
    if first.layout is None or upload.head_row or initial_setup.find_remembered_form(first, ""):
        return first
    stored = map(
        FormSetup.from_json, RememberedForm.objects.order_by("-saved_at", "-pk").values_list("setup", flat=True)
    )
    for sheet, rows in dict.fromkeys((one.sheet, tuple(one.head_rows or ())) for one in stored):
        if (sheet or rows) and sheet in {"", *first.layout.sheets}:
            with catch_refusal():
                setup = FormSetup(sheet=sheet, head_rows=rows or None)
                other = replace(first, form=parse_form_file(upload.data, setup, viewer), setup=setup)
                if initial_setup.find_remembered_form(other, ""):
                    return other
    return first


def _apply_remembered_setup(opened: OpenForm, form: RememberedForm, title: str, last: Fill | None) -> OpenForm:
    """Apply a form's saved setup; if the title differs, keep only its columns, not its selection or recipient."""
    setup = FormSetup.from_json(last.setup if last else form.setup)
    # Which rows are examples, and whether old rows are to go, must be judged anew for a file with people in it.
    came_filled = opened.layout is not None and opened.layout.kind == "rows"
    if setup.sheet and setup.sheet != opened.form.sheet:  # another sheet with the same headings lists other people
        setup = replace(setup, query=None)
    setup = replace(setup, sheet=opened.setup.sheet, head_rows=opened.setup.head_rows, first_day="")
    if came_filled and setup.example_rows:
        examples = [row for row in (opened.layout.rows if opened.layout else ()) if row.number in setup.example_rows]
        setup = replace(setup, checked=setup.checked and not examples, example_rows=None)
    if opened.layout and "example" in opened.layout.doubts:
        setup = replace(setup, checked=False)
    if form.title_key != strip_dates_from_title(title):
        slots = setup.strip_local_values().slots
        setup = replace(setup, slots=slots, query=None, wall=False, recipient="", purpose="", replace_rows=False)
    titles = initial_setup.list_form_title_candidates(opened, title)
    query = setup.query if setup.query is not None else initial_setup.propose_resident_query(opened, *titles)
    setup = replace(setup, query=query, wall=setup.wall or initial_setup.is_for_public_posting(opened, title))
    return replace(opened, setup=setup, form=parse_form_file(opened.data, setup, opened.viewer))


def start_form_fill(*, upload: Upload, place: Place, by: Viewer, now: datetime, person: UUID | None = None) -> Fill:
    """Start filling in an uploaded form with a proposed setup; `person` is whom a one-person form is about."""
    if not by.can(FILL_PERMISSION, place.path):
        raise Http404
    opened = _parse_uploaded_form(upload, place, by, now)
    name = mask_identity_numbers_in_text(collapse_whitespace(upload.name))[-120:]
    stem = re.sub(r"^\d{1,3}[-_.、 ]", "", PurePosixPath(name).stem)
    title = (mask_identity_numbers_in_text(collapse_whitespace(opened.form.title)) or stem or name)[:120]
    known = initial_setup.find_remembered_form(opened, title)
    form = known if known and known.title_key == strip_dates_from_title(title) else None
    last = initial_setup.list_completed_form_fills(form, place).first()
    if known:
        opened = _apply_remembered_setup(opened, known, title, last)
        setup = opened.setup
    else:
        setup = initial_setup.propose_form_setup(opened, title)
    sealed = may_contain_personal_data(upload.data, opened.form)
    require(upload.secret or not sealed, _("这个文件里可能有居民信息，请重新上传。"))
    return Fill.objects.create(
        form=form,
        place=place,
        place_path=place.path,
        title=title,
        file_name=name,
        file=encryption.encrypt_upload(upload.data, upload.secret) if sealed else upload.data,
        sealed=sealed,
        setup=setup.to_json(),
        answers=json.dumps({"person": str(person)}) if person else "",
        day=initial_setup.propose_next_reference_date(opened.form.day, last, now),
        made_by=by.ref,
        made_at=now,
    )


def update_form_fill(
    *,
    fill: Fill,
    setup: FormSetup,
    by: Viewer,
    day: date | None = None,
    place: Place | None = None,
    answers: Mapping[str, str] | None = None,
) -> None:
    """Store the setup of a form being filled in and, optionally, its date, place or answers about rows."""
    gate.require_permission(by, "change", fill)
    if place is not None:
        if not by.can(FILL_PERMISSION, place.path):
            raise Http404
        fill.place = place
        fill.place_path = place.path
    fill.setup = setup.to_json()
    fill.day = day or fill.day
    fill.answers = json.dumps({**json.loads(fill.answers or "{}"), **(answers or {})}, ensure_ascii=False)
    fill.save(update_fields=["setup", "day", "place", "place_path", "answers"])


def keep_fill_for_round(*, fill: Fill, opened: OpenForm, plan: FillPlan, until: date, by: Viewer) -> None:
    """Hold a form's file until a day, so that any colleague can download it once its gaps have been asked."""
    gate.require_permission(by, "change", fill)
    with transaction.atomic():
        fill.file = encrypt_file(opened.data)
        fill.kept_until = until
        fill.save(update_fields=["file", "kept_until"])

        # The file may name them, and has to go when one of them is erased.
        named = {line.item.person for line in plan.lines if line.item.person} if fill.sealed else set()
        Listed.objects.bulk_create([Listed(fill=fill, person=person) for person in named], ignore_conflicts=True)


def _extract_blank_form(fill: Fill, opened: OpenForm) -> bytes:
    """Return the form's file without any personal data, or empty bytes if that cannot be ensured."""
    data = opened.data
    form = opened.form
    if fill.sealed and opened.setup.kind == "counts":  # what names its rows may be people after all
        return b""
    if opened.layout and opened.came_filled and (opened.setup.replace_rows or opened.layout.kind == "counts"):
        if not (data := empty_form(data, opened.layout) or b""):
            return b""
        form = parse_form_file(data, replace(opened.setup, kind=""), opened.viewer)
    return b"" if may_contain_personal_data(data, form) else data


def remember_form_setup(*, fill: Fill, opened: OpenForm, by: Viewer, now: datetime) -> RememberedForm:
    """Save a form's setup for reuse across the sub-district, with its file if that is blank."""
    gate.require_permission(by, "change", fill)
    kept = {
        "title": fill.title,
        "setup": opened.setup.strip_local_values().to_json(),
        "one_person": opened.setup.mode == RowMode.ONE,
    }
    blank = _extract_blank_form(fill, opened)
    # An uploaded file may be named after a resident.
    file = {"blank": blank, "file_name": fill.title[:110] + PurePosixPath(fill.file_name).suffix[:8]} if blank else {}
    fill.form, _new = RememberedForm.objects.update_or_create(
        headings_key=hash_form_headings(list_fillable_form_fields(opened.form)),
        title_key=strip_dates_from_title(fill.title),
        defaults={**kept, **file, "saved_by": by.ref, "saved_at": now},
    )
    fill.save(update_fields=["form"])
    return fill.form


def confirm_proposed_value_codes(setup: FormSetup, plan: FillPlan) -> FormSetup:
    """Return the setup marked as checked, with the value codes that the worker was shown in the preview."""
    slots = dict(setup.slots)
    for (key, word), spelt in plan.new_codes.items():
        code = spelt.value[0] if isinstance(spelt.value, list) else str(spelt.value)
        slots[key] = replace(slots[key], codes={**slots[key].codes, word: code})
    return replace(setup, slots=slots, checked=True)


def log_form_handover(opened: OpenForm, plan: FillPlan, recipient: str, purpose: str) -> None:
    """Log, for each person in a filled form, that their data was handed over, and in which columns."""
    used = {key for line in plan.lines for key, value in line.cells.items() if value is not None}
    used -= list_withheld_form_fields(opened)
    columns = [slot.label for slot in opened.slots if slot.key in used]
    people = [
        one for some in split_into_batches(plan.people) for one in Person.objects.filter(uuid__in=some).only("pk")
    ]
    if people:
        log_data_handover(
            people, recipient=recipient, purpose=purpose, columns=columns, viewer=opened.viewer, now=opened.now
        )


def mark_form_fill_done(fill: Fill, opened: OpenForm, plan: FillPlan) -> None:
    """Mark a form as filled in and record which residents it listed."""
    fill.setup = opened.setup.to_json()
    fill.done_at = opened.now
    fill.rows = len(plan.lines)
    fill.save(update_fields=["setup", "done_at", "rows"])
    listed = {line.item.person for line in plan.lines if line.item.person} if opened.setup.mode in LISTS else set()
    fill.listed.all().delete()
    Listed.objects.bulk_create(Listed(fill=fill, person=one) for one in listed)


def hand_over_filled_form(
    *, fill: Fill, opened: OpenForm, recipient: str, purpose: str, by: Viewer, now: datetime
) -> tuple[files.Download, FillPlan]:
    """Fill in the file, log the handover and remember the form. The file is returned and never stored."""
    gate.require_permission(by, "change", fill)
    plan = compute_form_fill_values(opened, log=True)
    require(not plan.refusal, plan.refusal)
    name = f"{PurePosixPath(fill.file_name).stem}-{plan.who}.x" if opened.setup.mode == RowMode.ONE else fill.file_name
    download = files.build_file_download(opened, files.write_filled_file(opened, plan), name.replace("/", " "))
    setup = replace(confirm_proposed_value_codes(opened.setup, plan), recipient=recipient, purpose=purpose)
    opened = replace(opened, setup=setup)
    with transaction.atomic():
        Fill.objects.select_for_update().filter(pk=fill.pk).values("pk").first()  # two presses write one list
        log_form_handover(opened, plan, recipient, purpose)
        mark_form_fill_done(fill, opened, plan)
        if fill.collection_id is None:  # the office's setup is not for a community to replace
            remember_form_setup(fill=fill, opened=opened, by=by, now=now)
    return download, plan


def delete_remembered_form(*, form: RememberedForm, by: Viewer) -> None:
    """Delete a remembered form with its blank file."""
    gate.require_permission(by, "forget", form)
    form.delete()
