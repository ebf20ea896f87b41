"""Starting a fill from an uploaded file; one in an old Office format is first converted by a job."""

from __future__ import annotations

import base64
import json
import re
from dataclasses import asdict, dataclass, replace
from datetime import datetime
from pathlib import PurePosixPath
from uuid import UUID

from django.db import transaction
from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets import encryption
from mulin.apps.sheets.models import Collection, Fill
from mulin.apps.sheets.queries import upload_setup
from mulin.apps.sheets.queries.fills import CONVERSION
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm, find_old_format, may_contain_personal_data
from mulin.apps.sheets.queries.initial_setup import find_printed_record_key
from mulin.apps.sheets.rules.setup import FormSetup
from mulin.core import gate, jobs
from mulin.core.access.viewers import get_viewer_by_ref
from mulin.core.circulars.models import Answer
from mulin.core.circulars.rules import require_running
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.jobs.models import Job
from mulin.core.jobs.work import JobRun
from mulin.core.parsing.identity_numbers import mask_identity_numbers_in_text
from mulin.core.people.encryption import decrypt_file, encrypt_file
from mulin.core.places.models import Place
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet import libreoffice

_LEADING_NUMBER = re.compile(r"^\d{1,3}[-_.、 ]")  # as in "03-名册"


@dataclass(frozen=True)
class Upload:
    """An uploaded form file. `secret` is the browser's key, used to encrypt a file that may name people."""

    name: str
    data: bytes
    secret: str = ""
    head_row: int | None = None  # where the worker says that the headings stand
    is_stored_blank: bool = False  # 再填一次: its title names the month in which it first came
    old_format: str = ""  # from which `data` has been converted


def start_form_fill(*, upload: Upload, place: Place, by: Viewer, now: datetime, person: UUID | None = None) -> Fill:
    """Start filling in an uploaded form with a proposed setup; `person` is whom a one-person form is about."""
    if not by.can(FILL_PERMISSION, place.path):
        raise Http404

    answers = json.dumps({"person": str(person)}) if person else ""
    fill = Fill(place=place, place_path=place.path, answers=answers)
    return _store_upload(fill, upload, by, now)


def start_completed_form_fill(*, answer: Answer, upload: Upload, by: Viewer, now: datetime) -> Fill:
    """Take a community's completed copy of a form that the office asked for, to be checked and submitted."""
    gate.require_permission(by, "answer", answer)
    require_running(answer.circular, to_local_date(now))

    community = answer.community
    fill = Fill(place=community, place_path=community.path, collection=Collection.objects.get(circular=answer.circular))
    return _store_upload(fill, upload, by, now)


def _store_upload(fill: Fill, upload: Upload, by: Viewer, now: datetime) -> Fill:
    clean_name = mask_identity_numbers_in_text(collapse_whitespace(upload.name))
    fill.file_name = clean_name[-120:]  # as much as the column holds, with the extension
    stem = _LEADING_NUMBER.sub("", PurePosixPath(fill.file_name).stem)
    fill.title = stem or fill.file_name
    fill.setup = FormSetup().to_json()
    fill.day = to_local_date(now)
    fill.made_by = by.ref
    fill.made_at = now

    if find_old_format(upload.data) and libreoffice.find_libreoffice():
        _queue_conversion(fill, upload, by, now)
    else:
        _read_upload(fill, upload, by, now)
        fill.save()
    return fill


def _propose_setup(fill: Fill, upload: Upload, by: Viewer, now: datetime) -> upload_setup.Proposal:
    """Parse an uploaded file and propose how to fill it in."""
    if fill.collection:
        return upload_setup.propose_completed_form(upload.data, fill.collection, fill.place, by, now)

    upload_as_read = upload_setup.parse_uploaded_form(upload.data, upload.head_row, fill.place, by, now)
    return upload_setup.propose_uploaded_form(upload_as_read, fill.title, is_stored_blank=upload.is_stored_blank)


def _choose_old_format(upload: Upload, opened: OpenForm) -> str:
    """Return the old format, "xls" or "doc", in which the filled file can be handed back, or "" for none.

    That is the format from which the upload was converted. An upload that needed no conversion may inherit one with its
    setup, as a community's copy does from the office's blank form. That must fit the file: a .docx cannot become "xls".
    """
    old_format = upload.old_format or opened.setup.old_format
    fits_file = libreoffice.NEW_FORMATS.get(old_format) == opened.parsed.extension
    return old_format if fits_file else ""


def _may_name_people(upload: Upload, opened: OpenForm) -> bool:
    # `opened.record_type` is set if the form is about records other than residents, such as hotline tickets. A form on
    # which one record's number is already printed is treated like one that names people.
    names_a_record = opened.record_type is not None and bool(find_printed_record_key(opened, opened.record_type))
    return names_a_record or may_contain_personal_data(upload.data, opened.parsed)


def _read_upload(fill: Fill, upload: Upload, by: Viewer, now: datetime) -> None:
    """Give a fill its file, and the title, setup and reference date that are proposed for it."""
    proposal = _propose_setup(fill, upload, by, now)
    opened = proposal.opened  # the parsed file with its proposed setup
    setup = replace(opened.setup, old_format=_choose_old_format(upload, opened))

    fill.sealed = _may_name_people(upload, opened)  # a sealed file is stored encrypted under the browser's key
    require(upload.secret or not fill.sealed, _("该文件可能含有居民信息，请重新上传。"))
    fill.file = encryption.encrypt_upload(upload.data, upload.secret) if fill.sealed else upload.data
    fill.form = proposal.remembered
    fill.title = proposal.title
    fill.setup = setup.to_json()
    fill.day = opened.day


def _queue_conversion(fill: Fill, upload: Upload, by: Viewer, now: datetime) -> None:
    # The job needs the browser's key to seal the result, so both wait under the server's key until it has run.
    upload_fields = asdict(upload) | {"data": base64.b64encode(upload.data).decode()}
    fill.unconverted = encrypt_file(json.dumps(upload_fields).encode())
    with transaction.atomic():
        fill.save()
        jobs.enqueue_job(CONVERSION, by=by, now=now, key=f"{CONVERSION}:{fill.uuid}", facts={"fill": str(fill.uuid)})


def _convert_upload(work: JobRun) -> None:
    fill = Fill.objects.filter(uuid=work.facts["fill"]).exclude(unconverted=b"").first()
    if fill is None:
        raise Refusal(_("上传的文件已删除，请重新上传。"))

    upload_fields = json.loads(decrypt_file(bytes(fill.unconverted)))
    upload = Upload(**{**upload_fields, "data": base64.b64decode(upload_fields["data"])})
    old_format = find_old_format(upload.data)

    fill.unconverted = b""
    try:
        converted_data = libreoffice.convert_office_file(upload.data, old_format, libreoffice.NEW_FORMATS[old_format])
        by = get_viewer_by_ref(work.job.asked_by, today=to_local_date(work.now()))
        _read_upload(fill, replace(upload, data=converted_data, old_format=old_format), by, work.now())
    finally:  # a file that is refused does not stay either
        with work.step():
            fill.save()


def _link_to_fill(job: Job) -> tuple[str, str]:
    return reverse("sheets:fill", args=[job.asked["fill"]]), _("查看")


def register_conversion_job() -> None:
    """Register the job that converts an upload."""
    title = gettext_lazy("转换旧格式表格")
    jobs.register(CONVERSION, _convert_upload, title=title, leads_to=_link_to_fill, attempts=1)
