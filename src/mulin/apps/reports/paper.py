"""The printed brief: figures, timeline, past attempts, quotations, matters and a QR code."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext

from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries.brief import Attempt, BriefEvidence, TimelineEvent
from mulin.apps.reports.queries.brief_sentences import build_brief_sentences
from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.state import RoundResult
from mulin.apps.voice.views.rates import format_month_so_far
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_full_date, format_short_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import choose_duty_phone, find_subdistrict
from mulin.core.web.colleague_links import build_colleague_or_own_url
from mulin.engines import typeset

MAX_QUOTE_LENGTH = 300
QUOTES = 8
MAX_TIMELINE_EVENTS = 24
PRINTED_HASH_LENGTH = 12


def _describe_round_result(result: str) -> str:
    return {
        RoundResult.SOLVED: _("反映人确认已解决"),
        RoundResult.NOT_SOLVED: _("反映人评为未解决"),
        RoundResult.EXPLAINED: _("已解释，未解决"),
        RoundResult.UNJUDGED: _("未评价"),
        RoundResult.AGAIN: _("问题复发"),
    }.get(RoundResult(result), _("仍在办理"))


def _describe_timeline_event(event: TimelineEvent) -> str:
    number = event.matter.thread.number
    if event.kind == "heard":
        return _("首次反映（%(number)s）") % {"number": number}

    placeholders = {"what": event.text, "number": number}
    if event.kind == "promised":
        return _("承诺办理：%(what)s（%(number)s）") % placeholders
    if event.kind == "delivered":
        return _("办结：%(what)s（%(number)s）") % placeholders

    return _("%(what)s（%(number)s）") % {"what": _describe_round_result(event.text), "number": number}


def _describe_attempt_to_solve_matter(attempt: Attempt) -> str:
    promise = attempt.promise
    if promise is None:
        return _("%(unit)s：%(result)s。") % {"unit": attempt.unit, "result": _describe_round_result(attempt.result)}

    if promise.delivered_at:
        progress = _("%(day)s办结") % {"day": format_short_date(to_local_date(promise.delivered_at))}
    elif promise.dropped_at:
        progress = _("承诺已取消")
    else:
        progress = _("尚未办结")

    if promise.promised_at:
        sentence = _("%(unit)s：%(what)s（%(days)s），%(done)s；%(result)s。")
    else:
        sentence = _("%(unit)s：%(done)s；%(result)s。")

    return sentence % {
        "unit": attempt.unit,
        "what": promise.what,
        "days": promise.days,
        "done": progress,
        "result": _("待反映人评价") if attempt.awaits_evaluation else _describe_round_result(attempt.result),
    }


def _truncate_quote(words: str) -> str:
    words = " ".join(words.split())
    return words if len(words) <= MAX_QUOTE_LENGTH else words[:MAX_QUOTE_LENGTH] + "……"


def _format_quote_source(voice: Voice) -> str:
    return f"{voice.get_channel_display()} · {format_full_date(to_local_date(voice.heard_at))} · {voice.thread.number}"


def _format_voice_count(count: int) -> str:
    return ngettext("%(n)d 次", "%(n)d 次", count) % {"n": count}


def _build_brief_sections(brief: Brief, evidence: BriefEvidence) -> Iterator[typeset.Section]:
    community_names = {path: name for path, name, _count in evidence.places}

    def get_community_name(path: str) -> str:
        for community_path, name in community_names.items():
            if path.startswith(community_path):
                return name
        return ""

    yield typeset.Section(
        _("总体情况"),
        "figures",
        [[sentence.figure, sentence.words] for sentence in build_brief_sentences(brief, evidence)],
    )

    if evidence.places:
        yield typeset.Section(
            _("地点分布（件）"), "bars", [[name, str(count)] for _path, name, count in evidence.places]
        )

    if evidence.months:
        today = timezone.localdate()
        rows = [[format_month_so_far(month.number, today), str(count)] for month, count in evidence.months]
        yield typeset.Section(_("每月反映次数"), "bars", rows)

    if evidence.events:
        rows = [
            [format_full_date(event.day), _describe_timeline_event(event)]
            for event in evidence.events[:MAX_TIMELINE_EVENTS]
        ]
        yield typeset.Section(_("办理经过"), "events", rows)

    if evidence.attempts_by_matter:
        rows = [
            [history.matter.title, "\n".join(map(_describe_attempt_to_solve_matter, history.attempts))]
            for history in evidence.attempts_by_matter
        ]
        yield typeset.Section(_("已采取的措施"), "tried", rows)

    if evidence.quotes:
        rows = [
            [
                _truncate_quote(voice.public_words),
                _format_quote_source(voice),
            ]
            for voice in evidence.quotes[:QUOTES]
        ]
        yield typeset.Section(_("居民原话"), "quotes", rows, note=_("经本人同意公开。"))

    rows = [
        [
            matter.thread.number,
            matter.title,
            get_community_name(matter.counted_in),
            _format_voice_count(matter.voice_count),
        ]
        for matter in evidence.matters
    ]
    if rows:
        yield typeset.Section(_("依据事项"), "matters", rows)


def _format_brief_status_line(brief: Brief) -> str:
    parts = [brief.place.title]
    if brief.published_at:
        parts.append(_("%(day)s公布") % {"day": format_full_date(to_local_date(brief.published_at))})
    return " · ".join([*parts, str(brief.get_state_display())])


def build_brief_document(brief: Brief, evidence: BriefEvidence, *, link: str, now: datetime) -> typeset.Brief:
    """Build the typesetter's input for a printed brief."""
    answered = ""
    if brief.answered_on:
        answered = _("%(asked)s %(day)s答复") % {"asked": brief.asked, "day": format_full_date(brief.answered_on)}

    hashes = {"head": brief.head[:PRINTED_HASH_LENGTH], "digest": brief.digest[:PRINTED_HASH_LENGTH]}
    return typeset.Brief(
        kind=pgettext("brief", "建议"),
        number=brief.thread.number,
        title=brief.title,
        standing=_format_brief_status_line(brief),
        asked=_("提请%(asked)s办理") % {"asked": brief.asked},
        ask=brief.ask,
        answered=answered,
        answer=brief.answer,
        sections=[*_build_brief_sections(brief, evidence)],
        scan=_("扫码查看数据明细"),
        proof=_("数据来自公开台账。公布时台账的校验值为 %(head)s，本建议的校验值为 %(digest)s。") % hashes,
        community=brief.place.title,
        phone=choose_duty_phone(brief.place, find_subdistrict()),
        day=to_local_date(now),
        link=link,
        english=is_english_active(),
    )


def render_brief_pdf(request: HttpRequest, brief: Brief, evidence: BriefEvidence, *, now: datetime) -> HttpResponse:
    """Return a brief as an A4 PDF response."""
    number = brief.thread.number
    link = build_colleague_or_own_url(request, reverse("reports:brief", args=[number]))
    document = build_brief_document(brief, evidence, link=link, now=now)
    return render_pdf_response("brief", document, file=f"{number}-brief", place_path=brief.place.path, discloses=NOBODY)
