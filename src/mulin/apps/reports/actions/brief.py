"""Actions on a brief (a written proposal to an authority): create, edit, choose matters, publish, answer.

A draft is not public, so only its creation is entered in the register. Quotations are never stored:
they are read afresh each time from the voices whose speakers consent.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin import canon
from mulin.apps.reports.models import Brief
from mulin.apps.reports.queries.brief import compute_brief_evidence, list_cited_register_entries
from mulin.apps.reports.rules import brief as rules
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import Phase
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.records import idempotency
from mulin.core.records.locking import lock_row_or_404
from mulin.core.records.models import Chain
from mulin.core.records.writing import REGISTER, write_to_register
from mulin.core.refusals import Changed, Refusal

KIND = "brief"
WRITE = "brief.write"


@dataclass(frozen=True)
class BriefText:
    """The typed parts of a proposal to an authority (brief): its title, addressee and request."""

    title: str
    asked: str  # the addressee
    ask: str  # the request


def _clean_brief_text(text: BriefText) -> BriefText:
    text = BriefText(title=" ".join(text.title.split()), asked=" ".join(text.asked.split()), ask=text.ask.strip())
    if not text.title or not text.asked or not text.ask:
        raise Refusal(_("请填写标题、主送单位和建议内容。"))
    if len(text.ask) > rules.LONGEST_ASK:
        raise Refusal(_("建议内容不能超过 %(n)s 个字。") % {"n": rules.LONGEST_ASK})
    return text


def require_brief_state(brief: Brief, *states: str) -> None:
    """Refuse a brief that is in none of these states."""
    if brief.state not in states:
        raise Refusal(_("该建议当前状态为“%(state)s”，无法执行此操作。") % {"state": brief.get_state_display()})


def _lock_brief_in_state(number: str, by: Viewer, *states: str) -> Brief:
    brief = lock_row_or_404(Brief, "thread", "place", thread__number=number)
    gate.require_permission(by, "write", brief)
    require_brief_state(brief, *states)
    return brief


def create_brief(*, asking: BriefText, place: Place, by: Viewer, now: datetime, key: str = "") -> Brief:
    """Create a draft brief with a reference number that is not yet public."""
    if not by.can(WRITE, place.path):
        raise Http404

    asking = _clean_brief_text(asking)
    with write_to_register(by=by, now=now) as writer:
        earlier_number = idempotency.claim_form_token(key, now=now)
        if earlier_number is not None:
            return Brief.objects.select_related("thread", "place").get(thread__number=earlier_number)

        subdistrict_code, *lower_codes = place.path.strip("/").split("/")
        community_code = lower_codes[0] if lower_codes else subdistrict_code
        thread = writer.open_thread(
            kind=KIND,
            place_code=community_code,
            place_path=place.path,
            state=Brief.State.DRAFT,
            year=to_local_date(now).year,
            title=asking.title,
        )
        brief = Brief.objects.create(
            thread=thread,
            title=asking.title,
            asked=asking.asked,
            ask=asking.ask,
            place=place,
            place_path=place.path,
            made_by=by.ref,
            made_at=now,
        )
        writer.add_entry(thread, "brief_made", {})
        idempotency.store_form_token_result(key, thread.number)

    return brief


def update_brief_text(*, number: str, asking: BriefText, version: int, by: Viewer, now: datetime) -> Brief:
    """Change a draft brief's text; refuse if a colleague has saved it since `version`."""
    asking = _clean_brief_text(asking)
    with write_to_register(by=by, now=now) as writer:
        brief = _lock_brief_in_state(number, by, Brief.State.DRAFT)
        if brief.version != version:
            raise Changed(_("该建议已被他人修改，请查看最新内容后重新保存。"))

        brief.title = asking.title
        brief.asked = asking.asked
        brief.ask = asking.ask
        brief.version = version + 1
        brief.save(update_fields=["title", "asked", "ask", "version"])
        writer.update_thread(brief.thread, title=asking.title)

    return brief


def add_matters_to_brief(*, number: str, matters: Iterable[str], by: Viewer) -> int:
    """Add matters to a draft brief by reference number; return its new number of matters."""
    with transaction.atomic():
        brief = _lock_brief_in_state(number, by, Brief.State.DRAFT)
        visible_matters = gate.filter_visible(Matter.objects.exclude(phase=Phase.MERGED), by, "read")
        # One more than the limit, so that an oversized selection is refused below instead of silently cut.
        requested_numbers = list(matters)[: rules.MOST_MATTERS + 1]
        brief.matters.add(*visible_matters.filter(thread__number__in=requested_numbers))
        matter_count = brief.matters.count()
        if matter_count > rules.MOST_MATTERS:
            raise Refusal(_("每份建议最多选择 %(n)s 件事项。") % {"n": rules.MOST_MATTERS})

    return matter_count


def remove_matter_from_brief(*, number: str, matter: str, by: Viewer) -> None:
    with transaction.atomic():
        brief = _lock_brief_in_state(number, by, Brief.State.DRAFT)
        brief.matters.remove(*Matter.objects.filter(thread__number=matter))


def publish_brief(*, number: str, by: Viewer, now: datetime) -> Brief:
    """Publish a proposal (brief), freezing its figures, the register's latest hash, each matter's last entry."""
    with write_to_register(by=by, now=now) as writer:
        brief = _lock_brief_in_state(number, by, Brief.State.DRAFT)
        evidence = compute_brief_evidence(brief, now=now)
        if not evidence.matters:
            raise Refusal(_("请至少选择一件依据事项。"))

        # Each rate is stored as its good cases, all its cases, and those without an answer.
        rates = {str(kind): [rate.good, rate.n, rate.silent] for kind, rate in evidence.rates.list_rates_with_kinds()}
        numbers = [matter.thread.number for matter in evidence.matters]

        chain = Chain.objects.filter(name=REGISTER).first()
        brief.head = chain.head if chain else canon.GENESIS  # the register's latest hash
        brief.figures = canon.to_canonical_json(
            {
                "figures": evidence.figures,
                "rates": rates,
                "matters": numbers,
                "cited": list_cited_register_entries(brief),
            }
        )

        brief.state = Brief.State.PUBLISHED
        brief.published_at = now
        brief.save(update_fields=["head", "figures", "state", "published_at"])
        writer.add_entry(
            brief.thread,
            "brief_published",
            {"asked": brief.asked, "content": brief.digest, "head": brief.head, "matters": numbers},
        )
        writer.update_thread(brief.thread, state=Brief.State.PUBLISHED, public=True)

    return brief


def record_brief_answer(*, number: str, text: str, on: date, by: Viewer, now: datetime) -> Brief:
    """Record the addressee's answer to a published brief, with its date."""
    text = text.strip()
    if not text or len(text) > rules.LONGEST_ANSWER:
        raise Refusal(_("请填写答复内容，不超过 %(n)s 个字。") % {"n": rules.LONGEST_ANSWER})

    with write_to_register(by=by, now=now) as writer:
        brief = _lock_brief_in_state(number, by, Brief.State.PUBLISHED)
        if brief.published_at is None or not to_local_date(brief.published_at) <= on <= to_local_date(now):
            raise Refusal(_("答复日期不能早于公布日期，也不能晚于今天。"))

        brief.answer = text
        brief.answered_on = on
        brief.state = Brief.State.ANSWERED
        brief.save(update_fields=["answer", "answered_on", "state"])
        writer.add_entry(brief.thread, "brief_answered", {"asked": brief.asked, "on": str(on), "text": text})
        writer.update_thread(brief.thread, state=Brief.State.ANSWERED)

    return brief
