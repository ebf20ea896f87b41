"""Documents for data subject requests: the copy of a person's data as PDF or JSON, and the answer letter."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any

from django.http import HttpResponse
from django.utils.translation import gettext as _

from mulin.core.access.paper import get_letterhead
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.pdf_response import needs_large_print
from mulin.core.i18n.language import is_english_active
from mulin.core.people.actions.data_requests import FIELDS, Correction
from mulin.core.people.models import DataRequest, Person
from mulin.core.people.personal_data import DataCopySection, PersonalDataRow
from mulin.engines import typeset

ErasureSummary = tuple[Any, int, Sequence[tuple[int, str]]]  # a part, how much of it went, how much stayed and why
MAX_CELL_CHARACTERS = 1200  # characters of one cell; longer words run on in the next row


def _format_date(when: date | datetime | None) -> str:
    if when is None:
        return ""
    day = to_local_date(when) if isinstance(when, datetime) else when
    return day.isoformat()


def _split_into_table_rows(row: PersonalDataRow) -> Iterator[tuple[str, str, str, str]]:
    starts = range(0, len(row.text), MAX_CELL_CHARACTERS)
    pieces = [row.text[start : start + MAX_CELL_CHARACTERS] for start in starts]
    first_piece, *later_pieces = pieces or [""]

    yield _format_date(row.when), row.what, first_piece, row.where
    for piece in later_pieces:
        yield "", "", piece, ""


def build_data_copy_document(person: Person, parts: Sequence[DataCopySection], *, today: date) -> typeset.ListSheet:
    """Build the printable copy of a person's data: one table, with a heading for each section."""
    community, phone = get_letterhead(person.place_path)
    rows: list[tuple[str, str, str, str]] = []
    for part in parts:
        rows.append(("", "", f"【{part.holding.title}】", ""))
        rows += [cells for row in part.rows for cells in _split_into_table_rows(row)]

    return typeset.ListSheet(
        title=_("%(name)s的资料副本") % {"name": person.name},
        community=community,
        phone=phone,
        day=today,
        columns=[
            typeset.Column(_("日期"), share=4),
            typeset.Column(_("项目"), share=5),
            typeset.Column(_("内容"), share=11),
            typeset.Column(_("出处"), share=6),
        ],
        rows=rows,
        intro=[_("以下是系统保存的您的全部资料。您可以申请更正或删除。")],
        english=is_english_active(),
    )


def build_data_request_answer_letter(
    data_request: DataRequest, erasures: Sequence[ErasureSummary], *, today: date
) -> typeset.Letter:
    """Build the letter that answers a data request: what was done and kept, or why refused and how to appeal."""
    community, phone = get_letterhead(data_request.place_path)
    person = data_request.person
    name = person.name if person else _("居民")
    if data_request.reason:
        paragraphs = _list_refusal_paragraphs(data_request, phone)
    else:
        paragraphs = _list_completed_request_paragraphs(data_request, erasures)

    return typeset.Letter(
        sender=community,
        phone=phone,
        recipient=[name, person.place.title if person else community],
        day=today,
        greeting=_("%(name)s：") % {"name": name},
        subject=_("您的资料申请 %(number)s") % {"number": data_request.thread.number},
        paragraphs=list(paragraphs),
        signature=[community],
        large=needs_large_print(data_request.person_id),
        english=is_english_active(),
    )


def _list_refusal_paragraphs(data_request: DataRequest, phone: str) -> Iterator[str]:
    yield _("您于 %(day)s 提交的“%(kind)s”申请未获同意，理由如下：") % {
        "day": _format_date(data_request.asked_at),
        "kind": data_request.get_kind_display(),
    }
    yield data_request.reason.text if data_request.reason else ""
    yield _("如有异议，您可以拨打 %(phone)s 咨询，也可以向街道办事处或网信部门投诉，或向法院起诉。") % {"phone": phone}


def _list_completed_request_paragraphs(data_request: DataRequest, erasures: Sequence[ErasureSummary]) -> Iterator[str]:
    yield _("您于 %(asked)s 提交的“%(kind)s”申请，已于 %(answered)s 办理完毕。") % {
        "asked": _format_date(data_request.asked_at),
        "kind": data_request.get_kind_display(),
        "answered": _format_date(data_request.answered_at),
    }
    correction = Correction.from_request(data_request)
    if correction:
        yield _("已更正：%(field)s。") % {"field": dict(FIELDS).get(correction.field, "")}

    for title, erased_count, _retentions in erasures:
        if erased_count:
            yield _("%(part)s：已删除 %(n)s 项。") % {"part": title, "n": erased_count}

    for title, _erased_count, retentions in erasures:
        for retained_count, reason in retentions:
            yield _("%(part)s：保留 %(n)s 项，原因：%(why)s") % {"part": title, "n": retained_count, "why": reason}

    if erasures:
        yield _("备份中的资料会在几周内清除。如果系统从旧备份恢复，我们会再次删除您的资料。")


def _serialize_data_row(row: PersonalDataRow) -> dict[str, str]:
    return {
        "when": row.when.isoformat() if row.when else "",
        "what": row.what,
        "text": row.text,
        "where": row.where,
        "stays": row.stays,
    }


def build_data_copy_json_response(
    person: Person, parts: Sequence[DataCopySection], *, now: datetime, discloses: Disclosure
) -> HttpResponse:
    """Return the copy of a person's data as a JSON download, with each row's date, label, text and location."""
    data_copy = {
        "person": str(person.uuid),
        "made_at": now.isoformat(),
        "parts": [
            {
                "name": part.holding.name,
                "title": str(part.holding.title),
                "rows": [_serialize_data_row(row) for row in part.rows],
            }
            for part in parts
        ],
    }

    text = json.dumps(data_copy, ensure_ascii=False, indent=1)
    response = HttpResponse(text, content_type="application/json; charset=utf-8")
    mark_as_download(response, "my-data.json", discloses=discloses)
    response["Cache-Control"] = "no-store"
    return response
