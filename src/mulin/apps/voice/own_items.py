"""A resident's reports under 我的事: those of her card, and those that this phone remembers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import F
from django.http import HttpResponse
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Evaluation, Matter, Petition, Voice
from mulin.apps.voice.queries.standing import Standing, map_voice_matters, map_voice_standings
from mulin.apps.voice.queries.voices import build_speaker_page, find_voice_ids_awaiting_evaluation
from mulin.apps.voice.rules.rounds import UNTOLD_DAYS
from mulin.apps.voice.rules.state import JUDGING, Outcome, Phase
from mulin.apps.voice.views import receipt_session
from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage, build_past_item, register_own_items
from mulin.core.access.phone_memory import register_phone_forgetter
from mulin.core.clock import is_today_doubted
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.web.pages import Request

MAX_CHECKED_RATINGS = 5  # each costs queries of its own; the next ones appear as these are answered


def _find_rated_voice_ids(voices: Sequence[Voice]) -> set[int]:
    """Return the reports through which she has rated the present round of their matter."""
    ratings = Evaluation.objects.filter(voice__in=voices, round=F("matter__round"))
    return set(ratings.values_list("voice", flat=True))


def _may_be_rated_late(matter: Matter, now: datetime) -> bool:
    """Return whether a closed matter may still be rated: a speaker's time begins when the request reaches her."""
    if matter.closed_at is None:
        return False
    return matter.judged_count < matter.speaker_count and (now - matter.closed_at).days <= UNTOLD_DAYS


def _find_voice_ids_to_rate(
    voices: Sequence[Voice], matters: dict[int, Matter], rated_ids: set[int], now: datetime
) -> set[int]:
    unrated_voices = [voice for voice in voices if voice.pk in matters and voice.pk not in rated_ids]
    is_any_judged = any(matter.phase in JUDGING for matter in matters.values())
    awaited_ids = find_voice_ids_awaiting_evaluation(unrated_voices) if is_any_judged else set()

    candidates = [voice for voice in unrated_voices if voice.pk in awaited_ids]
    candidates += [voice for voice in unrated_voices if _may_be_rated_late(matters[voice.pk], now)]
    return {voice.pk for voice in candidates[:MAX_CHECKED_RATINGS] if build_speaker_page(voice, now=now).may_judge}


def _get_public_title(voice: Voice, matter: Matter | None) -> str:
    if matter:
        return matter.title
    return _("%(day)s反映的事") % {"day": format_short_date(to_local_date(voice.heard_at))}


def _build_rating_item(matter: Matter, url: str) -> OwnItem:
    is_explained = matter.phase == Phase.EXPLAINED or matter.outcome == Outcome.EXPLAINED
    title = _("有答复了，请您评一评") if is_explained else _("办完了，请您评一评")
    last_day = to_deadline_day(matter.window_ends) if matter.window_ends else None
    return OwnItem(Stage.WAITING, title, matter.title, url, "star", last_day)


def _build_progress_item(
    voice: Voice, matter: Matter | None, standing: Standing, url: str, *, has_rated: bool
) -> OwnItem:
    title = _get_public_title(voice, matter)
    if standing.is_ended:
        ended_at = matter.closed_at if matter else None
        return build_past_item(title, standing.headline, url, to_local_date(ended_at or voice.thread.changed_at))

    headline = _("您已评价，在等其他邻居评价") if has_rated and standing.awaits_rating else standing.headline
    due = matter.due_at if matter and not is_today_doubted() else voice.reply_promised_by
    return OwnItem(Stage.COMING, headline, title, url, "wrench", to_deadline_day(due) if due else None)


def _build_petition_item(petition: Petition, url: str) -> OwnItem:
    title = _get_public_title(petition.voice, None)
    stage = str(petition.get_stage_display())
    if petition.stage in {Petition.Stage.DECLINED, Petition.Stage.ANSWERED}:
        return build_past_item(title, stage, url, to_local_date(petition.voice.thread.changed_at))
    return OwnItem(Stage.COMING, stage, title, url, "file-text", petition.due_on)


def list_own_report_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List one row for each of the visitor's matters, and one for each report that has no matter."""
    voices = receipt_session.list_visitor_voices(request)
    if not voices:
        return

    matters = map_voice_matters(voices)
    standings = map_voice_standings(voices, matters, now)
    rated_ids = _find_rated_voice_ids(voices)
    ids_to_rate = _find_voice_ids_to_rate(voices, matters, rated_ids, now)

    own_petitions = Petition.objects.filter(voice__in=voices).select_related("voice__thread")
    petitions = {petition.voice_id: petition for petition in own_petitions}

    listed_matters = set()
    # Of several reports about one matter, the one through which she can rate, or has rated, stands for all.
    for voice in sorted(voices, key=lambda voice: voice.pk not in ids_to_rate | rated_ids):
        matter = matters.get(voice.pk)
        if matter and matter in listed_matters:
            continue

        listed_matters.add(matter)
        url = reverse("voice:slip", args=[voice.thread.number])
        # Only the petitioner herself reads its stage, not whoever picks up her phone.
        if voice.pk in petitions and gate.has_permission(request.viewer, "own", voice):
            yield _build_petition_item(petitions[voice.pk], url)
        elif matter and voice.pk in ids_to_rate:
            yield _build_rating_item(matter, url)
        else:
            yield _build_progress_item(voice, matter, standings[voice.pk], url, has_rated=voice.pk in rated_ids)


def _forget_reports(request: Request, _response: HttpResponse) -> None:
    receipt_session.forget_reports_on_phone(request)


def register_own_reports() -> None:
    register_own_items("voice", list_own_report_items)
    register_phone_forgetter("voice", _forget_reports)
