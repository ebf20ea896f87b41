"""PDFs of a diary: a year's bound volume, and the excerpts about one person."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime

from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary.models import DiaryEntry, DiaryThing, Way
from mulin.apps.diary.personal_data import REDACTED_NAME
from mulin.core.dates import ZONE, to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.language import format_short_date, is_english_active
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path, list_communities
from mulin.engines import typeset
from mulin.engines.typeset.dates import format_chinese_date, format_english_date


def render_diary_volume(
    rows: Sequence[DiaryEntry], *, writer: str, year: int, part: int, until: datetime | None
) -> HttpResponse:
    """Render a year's diary entries, or one part of them, as a book."""
    first = to_local_date(rows[0].heard_at)
    last = to_local_date(rows[-1].heard_at)
    said = {"from": format_short_date(first), "to": format_short_date(last), "count": len(rows)}
    about = [_("%(from)s至%(to)s，共 %(count)s 条") % said]
    if until:
        about.append(_("交接副本，内容截至 %(day)s") % {"day": format_short_date(to_local_date(until))})
    community, phone = _get_community_and_phone(rows[-1])
    period = _("%(year)s年") % {"year": year}
    piece = typeset.Volume(
        title=_("民情日记"),
        writer=writer,
        community=community,
        period=_("%(period)s 第 %(part)s 册") % {"period": period, "part": part} if part else period,
        phone=phone,
        notes=[_build_printed_diary_entry(row) for row in rows],
        about=about,
        found=_("本册为个人工作笔记。如有拾获，请勿翻阅，请来电告知，我们会前来领取。"),
        english=is_english_active(),
    )
    people = [person.uuid for row in rows for person in row.people.all()]
    discloses = Disclosure(people, "diary", gettext_noop("民情日记装订本"))
    return render_pdf_response(
        "volume", piece, file=f"diary-{year}", place_path=rows[-1].place.path, discloses=discloses
    )


def render_diary_excerpts_for_person(
    person: Person, rows: Sequence[DiaryEntry], *, writer: str, today: date
) -> HttpResponse:
    """Render the diary entries about one person in large print, hiding the names of other tagged people."""
    blocks: list[typeset.Heading | typeset.Paragraph | typeset.Steps] = [
        typeset.Paragraph(
            _("%(name)s：以下是%(writer)s的日记中与您有关的内容。") % {"name": person.name, "writer": writer}
        )
    ]
    for row in rows:
        others = [one.name for one in row.people.all() if one.pk != person.pk and one.name != person.name]
        heard = row.heard_at.astimezone(ZONE)
        blocks.append(typeset.Heading(f"{_format_full_date(heard.date())}　{_format_diary_entry_place(row)}"[:120]))
        blocks.append(typeset.Paragraph(redact_names(row.text, others)))
        blocks += [
            typeset.Paragraph(redact_names(_describe_diary_issue_resolution(thing), others))
            for thing in row.things.all()
        ]
        for more in row.additions.all():
            blocks.append(
                typeset.Paragraph(f"{_format_diary_addition_label(more.at)}\n{redact_names(more.text, others)}")
            )
    community, phone = _get_community_and_phone(rows[-1])
    piece = typeset.LargePrint(
        title=_("日记中与您有关的内容"),
        blocks=blocks,
        community=community,
        phone=phone,
        printed=today,
        points=20,
        english=is_english_active(),
    )
    discloses = Disclosure([person.uuid], "diary", gettext_noop("把日记抄给本人"))
    return render_pdf_response(
        "large_print", piece, file="diary-copy", place_path=rows[-1].place.path, discloses=discloses
    )


def redact_names(text: str, names: Iterable[str]) -> str:
    """Replace names in a text with 某人 (somebody), longest name first.

    >>> redact_names("王芳说王芳芳病了", ["王芳", "王芳芳"])
    '某人说某人病了'
    """
    for name in sorted(names, key=len, reverse=True):
        text = text.replace(name, REDACTED_NAME)
    return text


def _format_full_date(day: date) -> str:
    return format_english_date(day) if is_english_active() else format_chinese_date(day)


def _build_printed_diary_entry(row: DiaryEntry) -> typeset.Noted:
    heard = row.heard_at.astimezone(ZONE)
    who = _("、").join(person.name for person in row.people.all())
    margin = [
        who,
        *map(_describe_diary_issue_resolution, row.things.all()),
        *(one.voice.thread.number for one in row.drawn.all()),
    ]
    if row.follow_on:
        margin.append(_("已跟进") if row.followed_at else _("%(day)s跟进") % {"day": format_short_date(row.follow_on)})
    return typeset.Noted(
        day=heard.date(),
        time=f"{heard:%H:%M}",
        place=_format_diary_entry_place(row),
        text=row.text,
        margin=[line for line in margin if line],
        later=[(_format_diary_addition_label(more.at), more.text) for more in row.additions.all()],
    )


def _format_diary_entry_place(row: DiaryEntry) -> str:
    """Return an entry's door or building by its official name, so that each gets one line in the index."""
    named: str = row.place.name
    return (row.door or named if row.place.kind == Kind.COMMUNITY else named)[:120]


def _format_diary_addition_label(at: datetime) -> str:
    return _("补记 %(day)s") % {"day": format_short_date(to_local_date(at))}


def _describe_diary_issue_resolution(thing: DiaryThing) -> str:
    told = [thing.get_way_display(), thing.what, thing.whom]
    if thing.due_on:
        told.append(_("%(day)s前") % {"day": format_short_date(thing.due_on)})
    if thing.way == Way.WATCHED and thing.done_at:
        told.append(_("已办理"))
    return " ".join(part for part in told if part)


def _get_community_and_phone(row: DiaryEntry) -> tuple[str, str]:
    """Return the name and the duty phone of a diary entry's community."""
    whole = find_subdistrict()
    place = list_communities().filter(path=get_community_path(row.place.path)).first() or whole
    return place.title if place else "", choose_duty_phone(place, whole)
