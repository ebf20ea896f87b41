"""PDFs of a diary: a year's bound volume, and the excerpts about one person."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import date, datetime

from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.diary.models import DiaryEntry, DiaryThing, Way
from mulin.apps.diary.personal_data import REDACTED_NAME
from mulin.core.dates import ZONE, drop_unknown_time, to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_full_date, format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.people.models import Person
from mulin.core.places.models import Kind
from mulin.core.places.queries import choose_duty_phone, find_subdistrict, get_community_path, list_communities
from mulin.engines import typeset

_LONGEST_LINE = 120  # characters of a heading or a place; the typesetter refuses more


def render_diary_volume(
    entries: Sequence[DiaryEntry], *, writer: str, year: int, part: int, until: datetime | None
) -> HttpResponse:
    """Render a year's diary entries, or one part of them, as a book."""
    first_day = to_local_date(entries[0].heard_at)
    last_day = to_local_date(entries[-1].heard_at)
    span_values = {"from": format_short_date(first_day), "to": format_short_date(last_day), "count": len(entries)}
    cover_notes = [_("%(from)s至%(to)s，共 %(count)s 条") % span_values]
    if until:
        cover_notes.append(_("交接副本，内容截至 %(day)s") % {"day": format_short_date(to_local_date(until))})

    community, phone = _get_community_and_phone(entries[-1])
    period = _("%(year)s年") % {"year": year}
    if part:
        period = _("%(period)s 第 %(part)s 册") % {"period": period, "part": part}

    piece = typeset.Volume(
        title=_("民情日记"),
        writer=writer,
        community=community,
        period=period,
        phone=phone,
        notes=[_build_printed_diary_entry(entry) for entry in entries],
        about=cover_notes,
        found=_("本册为个人工作笔记。如有拾获，请勿翻阅，请来电告知，我们会前来领取。"),
        english=is_english_active(),
    )

    people = [person.uuid for entry in entries for person in entry.people.all()]
    disclosure = Disclosure(people, "diary", gettext_noop("民情日记装订本"))
    return render_pdf_response(
        "volume", piece, file=f"diary-{year}", place_path=entries[-1].place.path, discloses=disclosure
    )


def render_diary_excerpts_for_person(
    person: Person, entries: Sequence[DiaryEntry], *, writer: str, today: date
) -> HttpResponse:
    """Render the diary entries about one person in large print, hiding the names of other tagged people."""
    blocks: list[typeset.Heading | typeset.Paragraph | typeset.Steps] = [
        typeset.Paragraph(
            _("%(name)s：以下是%(writer)s的日记中与您有关的内容。") % {"name": person.name, "writer": writer}
        )
    ]

    for entry in entries:
        other_names = [
            other.name for other in entry.people.all() if other.pk != person.pk and other.name != person.name
        ]
        heard_on = entry.heard_at.astimezone(ZONE).date()
        place_name = redact_names(_format_diary_entry_place(entry), other_names)
        heading = f"{format_full_date(heard_on)}　{place_name}"
        blocks.append(typeset.Heading(heading[:_LONGEST_LINE]))
        blocks.append(typeset.Paragraph(redact_names(entry.text, other_names)))

        for issue in entry.things.all():
            description = _describe_diary_issue_resolution(issue)
            blocks.append(typeset.Paragraph(redact_names(description, other_names)))

        for addition in entry.additions.all():
            label = _format_diary_addition_label(addition.at)
            blocks.append(typeset.Paragraph(f"{label}\n{redact_names(addition.text, other_names)}"))

    community, phone = _get_community_and_phone(entries[-1])
    piece = typeset.LargePrint(
        title=_("日记中与您有关的内容"),
        blocks=blocks,
        community=community,
        phone=phone,
        printed=today,
        points=20,
        english=is_english_active(),
    )

    disclosure = Disclosure([person.uuid], "diary", gettext_noop("把日记抄给本人"))
    return render_pdf_response(
        "large_print", piece, file="diary-copy", place_path=entries[-1].place.path, discloses=disclosure
    )


def redact_names(text: str, names: Iterable[str]) -> str:
    """Replace names in a text with 某人 (somebody), longest name first.

    >>> redact_names("王芳说王芳芳病了", ["王芳", "王芳芳"])
    '某人说某人病了'
    """
    for name in sorted(names, key=len, reverse=True):
        text = text.replace(name, REDACTED_NAME)
    return text


def _build_printed_diary_entry(entry: DiaryEntry) -> typeset.Noted:
    heard_at = entry.heard_at.astimezone(ZONE)
    has_time = isinstance(drop_unknown_time(heard_at), datetime)
    names = _("、").join(person.name for person in entry.people.all())
    issue_lines = [_describe_diary_issue_resolution(issue) for issue in entry.things.all()]
    # `drawn` links the entry to the residents' reports (voices) that were filed from it.
    report_numbers = [link.voice.thread.number for link in entry.drawn.all()]
    result = entry.get_visit_result_display() if entry.has_words or not entry.text else ""  # else it is the text
    margin = [names, result, *issue_lines, *report_numbers]
    if entry.follow_on and entry.followed_at:
        margin.append(_("已跟进"))
    elif entry.follow_on:
        margin.append(_("%(day)s跟进") % {"day": format_short_date(entry.follow_on)})

    return typeset.Noted(
        day=heard_at.date(),
        time=f"{heard_at:%H:%M}" if has_time else "",
        place=_format_diary_entry_place(entry),
        text=entry.text,
        margin=[line for line in margin if line],
        later=[(_format_diary_addition_label(addition.at), addition.text) for addition in entry.additions.all()],
    )


def _format_diary_entry_place(entry: DiaryEntry) -> str:
    """Return an entry's door or building by its official name, so that each gets one line in the index."""
    place_name: str = entry.place.chinese_title
    if entry.place.kind == Kind.COMMUNITY and entry.door:
        place_name = entry.door
    return place_name[:_LONGEST_LINE]


def _format_diary_addition_label(at: datetime) -> str:
    return _("补记 %(day)s") % {"day": format_short_date(to_local_date(at))}


def _describe_diary_issue_resolution(thing: DiaryThing) -> str:
    parts = [thing.get_way_display(), thing.what, thing.whom]
    if thing.due_on:
        parts.append(_("%(day)s前") % {"day": format_short_date(thing.due_on)})
    if thing.way == Way.WATCHED and thing.done_at:
        parts.append(_("已办理"))
    return " ".join(part for part in parts if part)


def _get_community_and_phone(entry: DiaryEntry) -> tuple[str, str]:
    """Return the name and the duty phone of a diary entry's community."""
    subdistrict = find_subdistrict()
    community = list_communities(ended=True).filter(path=get_community_path(entry.place.path)).first() or subdistrict
    name = community.title if community else ""
    return name, choose_duty_phone(community, subdistrict)
