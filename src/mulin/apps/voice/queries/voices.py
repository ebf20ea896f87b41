"""Queries for voices: the staff's waiting list, the speaker's own page, and speakers still to be asked."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from django.db.models import BigIntegerField, Case, Count, Exists, F, OuterRef, Q, QuerySet, When, Window
from django.db.models.functions import Coalesce, Right, RowNumber
from django.shortcuts import get_object_or_404

from mulin.apps.voice.models import CallRequest, Channel, Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.assessment_deadlines import find_late_evaluation_deadline
from mulin.apps.voice.queries.conflicts_of_interest import is_speaker_in_responsible_unit
from mulin.apps.voice.queries.corrections import read_voice_ending
from mulin.apps.voice.queries.matters import PAGE_RELATIONS, can_report_recurrence, to_last_second
from mulin.apps.voice.queries.speaker_input import Supplement, list_voice_supplements
from mulin.apps.voice.queries.timeline import HistoryLine, build_thread_history
from mulin.apps.voice.queries.urgency import URGENCY_RANK, get_urgency_rank
from mulin.apps.voice.queries.withdrawals import require_withdrawal_undoable
from mulin.apps.voice.rules.corrections import VOICE_CORRECTED, list_steps
from mulin.apps.voice.rules.matter import JUDGING
from mulin.apps.voice.rules.state import MatterState, Outcome
from mulin.core import gate
from mulin.core.db.community_paths import select_community_path
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.people.rules import phone
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.models import Kind, list_title_columns
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Entry
from mulin.core.records.search import build_column_search_filter, contains_all_search_words
from mulin.core.records.writing import parse_entry_rows
from mulin.core.refusals import find_refusal

MOBILE_NUMBER_DIGITS = 11  # digits of a number; a country code may stand before them
MAX_BATCH_SIZE = 200  # slips of one print run
MAX_NUMBERS_IN_URL = 80  # voices whose numbers fit into one address
_MAX_SPLITTABLE_VOICES = 100
SPLIT_FORM_COLUMNS = ("thread__number", "words__text", *list_title_columns("place"))
PROBLEM_PLACE_PATH = Coalesce("spot__path", "place_path")  # where it is, else where the speaker lives


def list_unhandled_voices(viewer: Viewer, within: str = "") -> QuerySet[Voice]:
    """Return the waiting voices that the viewer may read, by urgency and then by deadline."""
    voices = Voice.objects.filter(state=Voice.State.WAITING).filter(viewer.build_scope_filter("voice.read"))
    if within:
        voices = voices.filter(place_path__below=within)
    columns = ("due_at", "channel", "words__text", *list_title_columns("place"), "thread__number")
    return voices.select_related("thread", "words", "place").only(*columns).order_by(URGENCY_RANK, "due_at", "pk")


def _select_spot_key() -> Case:
    """Return what identical words must share to be about one problem: the picked place, which no two homes do."""
    return Case(When(at_home=True, then=-F("pk")), default=Coalesce("spot", 0), output_field=BigIntegerField())


def collapse_identical_voices(rows: QuerySet[Voice]) -> QuerySet[Voice]:
    """Keep only the first due of each community's voices with identical text; `same` counts them.

    Filters added later still apply before the collapsing.
    """
    same_text = [F("words__text"), select_community_path(), _select_spot_key()]
    rank = Window(RowNumber(), partition_by=same_text, order_by=[URGENCY_RANK.asc(), "due_at", "pk"])
    return rows.annotate(same=Window(Count("pk"), partition_by=same_text), rank=rank).filter(rank=1)


def list_ticked_voices(viewer: Viewer, numbers: Sequence[str], *, heaps: bool) -> QuerySet[Voice]:
    """Return the waiting voices with these numbers, which a worker has ticked in the staff's list.

    That list can show a community's voices with identical text as one row, a heap. With `heaps`, a ticked number
    stands for its whole heap.
    """
    waiting = gate.filter_visible(list_unhandled_voices(viewer), viewer, "list")
    waiting = waiting.defer(None).select_related("spot")  # undoes the list's `only()`, so that all columns are loaded
    is_ticked = Q(thread__number__in=numbers)
    if not heaps:
        return waiting.filter(is_ticked)

    has_text_of_ticked_voice = _match_same_text_and_community(waiting.filter(is_ticked))
    return waiting.alias(outer_community=select_community_path(), outer_spot=_select_spot_key()).filter(
        is_ticked | has_text_of_ticked_voice
    )


def _match_same_text_and_community(ticked_voices: QuerySet[Voice]) -> Q:
    """Return the condition that a voice has the text and community of a ticked one; an erased text matches nothing.

    The outer query must have the voice's community and spot as the aliases `outer_community` and `outer_spot`.
    """
    identical_voices = ticked_voices.alias(
        ticked_community=select_community_path(), ticked_spot=_select_spot_key()
    ).filter(
        ticked_spot=OuterRef("outer_spot"),
        ticked_community=OuterRef("outer_community"),
        words__text=OuterRef("words__text"),
    )
    return Q(Exists(identical_voices), words__shredded_at=None)


def find_next_waiting_voice_number(voice: Voice, viewer: Viewer) -> str:
    """Return the number of the next waiting voice that the viewer may handle, or "" at the end of the list."""
    later_in_list = Q()
    if voice.due_at:
        due_later = Q(due_at__gt=voice.due_at) | Q(due_at=voice.due_at, pk__gt=voice.pk)
        rank = get_urgency_rank(voice)
        later_in_list = Q(urgency__gt=rank) | (Q(urgency=rank) & due_later)

    later_voices = (
        list_unhandled_voices(viewer)
        .filter(viewer.build_scope_filter("matter.open"))
        .alias(urgency=URGENCY_RANK)
        .filter(later_in_list)
        .exclude(pk=voice.pk)
    )
    return later_voices.values_list("thread__number", flat=True).first() or ""


def list_identical_voices(voice: Voice, viewer: Viewer) -> QuerySet[Voice]:
    """Return the community's other waiting voices with exactly the same text and spot; a home's are its own."""
    if voice.at_home:
        return Voice.objects.none()

    voices = Voice.objects.filter(
        viewer.build_scope_filter("matter.open"),
        state=Voice.State.WAITING,
        place_path__startswith=get_community_path(voice.place_path),
        spot=voice.spot_id,
        at_home=False,
        words__text=voice.unmasked_words,
        words__shredded_at=None,
    )
    return voices.exclude(pk=voice.pk).order_by("pk")


def list_splittable_voices(matter: Matter) -> list[Voice]:
    """Return a matter's first hundred voices that can be split off.

    A matter shares its thread, and so its number, with the voice from which it was opened. That voice cannot be split
    off, so only voices whose thread has no matter are returned.
    """
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None, thread__matter=None)
    voices = voices.filter(state=Voice.State.LINKED)  # a withdrawn one keeps its link
    voices = voices.select_related("thread", "words", "place").only(*SPLIT_FORM_COLUMNS, *Voice.MASKING_COLUMNS)
    return list(voices.order_by("pk")[:_MAX_SPLITTABLE_VOICES])


def list_voices_typed_by(viewer: Viewer) -> QuerySet[Voice]:
    """Return the active voices that the viewer typed in, except hotline tickets and imports."""
    voices = Voice.objects.filter(recorded_by=viewer.ref, ticket="").exclude(state__in=Voice.GONE)
    return voices.exclude(channel=Channel.IMPORT)


def list_voice_numbers_without_receipt(rows: QuerySet[Voice]) -> list[str]:
    """Return one print run's worth of voice numbers without a receipt, so that issued receipts stay valid."""
    waiting = rows.filter(slip_printed_at=None).order_by("pk")
    return list(waiting.values_list("thread__number", flat=True)[:MAX_BATCH_SIZE])


def list_intake_batch_voices(viewer: Viewer, stack: uuid.UUID) -> QuerySet[Voice]:
    """Return the active voices that the viewer typed in one intake batch, latest first."""
    voices = list_voices_typed_by(viewer).filter(stack=stack)
    voices = gate.filter_visible(voices, viewer, "list")
    return voices.select_related("thread", "words", "place", "speaker", "speaker_group", "spoken_by").order_by("-pk")


def match_speaker_phone(number: str) -> Q:
    """Return the condition that a voice's or its speaker's phone number contains these digits."""
    voices = (
        Voice.objects.filter(confidential=False)
        .exclude(speaker_phone="")
        .alias(bare=phone.build_phone_digits_expression("speaker_phone"))
    )
    people = (
        Person.objects.exclude(phone="")
        .alias(bare=phone.build_phone_digits_expression("phone"))
        .filter(bare__contains=number)
    )
    return Q(pk__in=voices.filter(bare__contains=number).values("pk")) | Q(speaker__in=people.values("pk"))


def filter_voices_by_shown_text(voices: QuerySet[Voice], text: str) -> QuerySet[Voice]:
    """Keep the voices that have every search word in their numbers or in their words as staff see them.

    The stored words may still name a confidential caller, and a hit for that name would give the caller away.
    """
    has_search_words = build_column_search_filter(text, ["words__text", "thread__number", "ticket"])
    confidential_hits = Voice.objects.filter(has_search_words, confidential=True).select_related("thread", "words")
    masked_hits = [
        voice.pk
        for voice in confidential_hits
        if not contains_all_search_words(text, [voice.shown_words, voice.thread.number, voice.ticket])
    ]
    return voices.filter(has_search_words).exclude(pk__in=masked_hits)


def match_unregistered_speaker(words: str, communities: Iterable[str]) -> Q:
    """Return the condition that a voice's unregistered speaker gave this name or door."""
    paths = tuple(communities)
    places = load_gazetteer(paths[0] if len(paths) == 1 else "").find_places(words) if paths else []
    doors = [place for place in places if place.kind == Kind.DOOR and place.path.startswith(paths)]
    return Q(speaker=None, confidential=False) & (Q(speaker_name=words) | Q(address=words) | Q(place__in=doors))


def list_speakers_by_given_phone(number: str) -> QuerySet[Voice, Any]:
    """Return the keys of the people who gave this phone number with a voice."""
    voices = (
        Voice.objects.exclude(speaker_phone="")
        .exclude(speaker=None)
        .alias(bare=phone.build_phone_digits_expression("speaker_phone"))
    )
    return voices.filter(bare__contains=number).values("speaker")


@dataclass(frozen=True)
class UnprintedBatch:
    """An intake batch that was interrupted before its receipts were printed."""

    stack: uuid.UUID
    voice_count: int


def list_batches_with_unprinted_receipts(viewer: Viewer) -> list[UnprintedBatch]:
    """Return the viewer's intake batches that have unprinted receipts."""
    unprinted = Voice.objects.filter(recorded_by=viewer.ref, stack__isnull=False, slip_printed_at__isnull=True)
    stacks = unprinted.exclude(state__in=Voice.GONE).values_list("stack").annotate(typed=Count("pk")).order_by("stack")
    return [UnprintedBatch(stack, typed) for stack, typed in stacks]


def read_direct_answer(voice: Voice) -> str:
    """Return the answer given to a voice on the spot, or "" if there was none or it was taken back."""
    entries = Entry.objects.filter(thread_id=voice.thread_id, verb__in=("answered", VOICE_CORRECTED)).order_by("seq")
    answers = [step for step in list_steps(parse_entry_rows(entries)) if step.entry.verb == "answered"]
    if not answers or answers[-1].undone:
        return ""
    return read_voice_ending(answers[-1])


@dataclass(frozen=True)
class SpeakerPage:
    """The data that a speaker sees with a receipt or card."""

    voice: Voice
    added: list[Supplement]  # by the speaker, the newest first
    answer: str
    story: list[HistoryLine]
    matter: Matter | None
    window_ends: datetime | None  # the last moment to judge
    told_late: bool  # the window is over, but the speaker's own time is not
    evaluation: Evaluation | None  # the speaker's evaluation, given with any of their receipts
    only_follows: bool  # the speaker joined from an unverified telephone and may not evaluate yet
    is_unit_staff: bool  # the speaker works for a responsible unit and never evaluates
    needs_other_credential: bool  # the receipt does not prove enough to give or read an evaluation
    is_active: bool  # neither taken back nor entered by mistake
    may_judge: bool
    may_say_again: bool
    may_undo_withdrawal: bool
    called_link: VoiceLink | None  # what came of ringing the speaker in this round

    @property
    def has_photos(self) -> bool:
        """Return whether the speaker has sent a photo that still counts."""
        return any(supplement.photos for supplement in self.added)


@cache
def _get_active_voice_links_queryset() -> QuerySet[VoiceLink]:
    """Return the base queryset of active report-to-matter links, with two annotations.

    `first` is the speaker's first voice in the matter, and `said` whether the speaker has evaluated this round.
    """
    links = VoiceLink.objects.filter(undone_at=None).annotate(first=Coalesce("same_as", "voice"))
    has_evaluated = _match_speaker_already_evaluated(matter_field="matter", first_voice_field="first")
    related = (f"matter__{name}" for name in PAGE_RELATIONS)
    return links.annotate(said=has_evaluated).select_related(*related)


def _list_speaker_evaluations(matter: int, first_voice: int, round_number: int) -> QuerySet[Evaluation]:
    """Return a speaker's evaluations of one round, through any of that speaker's voices, latest first."""
    repeat_voices = VoiceLink.objects.filter(matter=matter, same_as=first_voice).values("voice")
    evaluations = Evaluation.objects.filter(
        Q(voice=first_voice) | Q(voice__in=repeat_voices), matter=matter, round=round_number
    )
    return evaluations.select_related("comment").order_by("-pk")


def get_own_voice_or_404(viewer: Viewer, number: str) -> Voice:
    """Return the voice with this number if the viewer is its speaker or holds its receipt."""
    voices = Voice.objects.select_related("thread", "place", "spot", "words", "speaker", "speaker_group", "petition")
    voice = get_object_or_404(voices, thread__number=number)
    gate.require_permission(viewer, "own", voice)
    return voice


def _claims_registered_speaker_identity(voice: Voice, matter: Matter) -> bool:
    """Return whether a voice has the name and phone number of a registered speaker in the same matter."""
    # Voices that count as one speaker are already grouped: `same_as` points from the later ones to the first. They
    # therefore have the same `first`, and no names or numbers need to be compared here.
    links = VoiceLink.objects.filter(matter=matter, undone_at=None).annotate(first=Coalesce("same_as", "voice"))
    first_voice = links.filter(voice=voice).values("first")
    return links.filter(first__in=first_voice, voice__speaker__isnull=False).exists()


def needs_other_credential(voice: Voice, matter: Matter, state: MatterState | None = None) -> bool:
    """Return whether the receipt of a voice that was sent online is not enough to evaluate a matter.

    Anybody can type any name and number. If they are those of another speaker or of the unit's employee, the receipt
    must not evaluate. Its holder is not told which, as that would tell a stranger who has complained or works there.
    """
    is_verified = voice.speaker_id or voice.speaker_group_id or voice.by_another_hand
    if is_verified:
        return False
    return _claims_registered_speaker_identity(voice, matter) or is_speaker_in_responsible_unit(voice, matter, state)


def _is_evaluation_window_open(matter: Matter, now: datetime) -> bool:
    if matter.phase not in JUDGING:
        return False
    return matter.window_ends is None or now < matter.window_ends


class _EvaluationChance(NamedTuple):
    """Whether a speaker may evaluate now, and what bars them; the defaults mean that there is nothing to evaluate."""

    late_deadline: datetime | None = None  # the speaker's own last moment, after the matter's window is over
    is_staff: bool = False  # the speaker works for a responsible unit
    needs_other_credential: bool = False
    may_judge: bool = False


def _find_evaluation_chance(voice: Voice, matter: Matter, *, follows: bool, now: datetime) -> _EvaluationChance:
    """Return the chance of a speaker who has not evaluated this round; one who only `follows` may not."""
    late_deadline = None if follows else find_late_evaluation_deadline(matter, voice.thread.number, now=now)
    if not late_deadline and not _is_evaluation_window_open(matter, now):
        return _EvaluationChance()

    is_staff = is_speaker_in_responsible_unit(voice, matter)
    is_unproven = needs_other_credential(voice, matter)
    may_judge = not (follows or is_staff or is_unproven)
    return _EvaluationChance(late_deadline, is_staff, is_unproven, may_judge)


def _find_active_link(voice: Voice) -> VoiceLink | None:
    """Return the link from a voice to its matter, if it has one; should there be several, the oldest matter's."""
    active_links = _get_active_voice_links_queryset().filter(voice=voice)
    return min(active_links, key=lambda active_link: active_link.matter_id, default=None)


def _find_speaker_evaluation(voice: Voice, link: VoiceLink) -> Evaluation | None:
    """Return the evaluation that a voice's speaker gave in the matter's current round, through any of their voices."""
    has_evaluated = getattr(link, "said", False)  # annotated by `_get_active_voice_links_queryset`
    if not has_evaluated:
        return None
    first_voice_id = link.same_as_id or voice.pk  # `same_as` is empty on the link of the first voice itself
    return _list_speaker_evaluations(link.matter_id, first_voice_id, link.matter.round).first()


def build_speaker_page(voice: Voice, *, now: datetime) -> SpeakerPage:
    """Build the data of a voice's page for its speaker.

    A voice without a matter shows its own history and any direct answer. A voice that is linked to a matter shows
    whether and until when its speaker may evaluate that matter.
    """
    link = _find_active_link(voice)
    matter = link.matter if link else None
    evaluation = _find_speaker_evaluation(voice, link) if link else None

    live = voice.state not in Voice.GONE
    # `link.judges` is False for an unverified speaker who joined the matter: they follow it, but may not evaluate.
    follows = live and link is not None and not link.judges
    added = list_voice_supplements(voice, matter)

    chance = _EvaluationChance()
    if matter and live and evaluation is None:
        chance = _find_evaluation_chance(voice, matter, follows=follows, now=now)
    elif matter and evaluation and evaluation.voice_id != voice.pk:  # it may be the verdict of somebody else
        chance = _EvaluationChance(needs_other_credential=needs_other_credential(voice, matter))

    if matter is None:
        answer = read_direct_answer(voice)
        story = build_thread_history(voice.thread, private=True)
        window_ends = None
        may_say_again = False
    else:
        answer = ""
        story = []
        window_ends = to_last_second(chance.late_deadline or matter.window_ends)
        may_say_again = live and not follows and can_report_recurrence(matter, now=now)

    was_rung_this_round = link is not None and link.rung_round == link.matter.round
    return SpeakerPage(
        voice=voice,
        added=added,
        answer=answer,
        story=story,
        matter=matter,
        window_ends=window_ends,
        told_late=chance.late_deadline is not None,
        evaluation=evaluation,
        only_follows=follows,
        is_unit_staff=chance.is_staff,
        needs_other_credential=chance.needs_other_credential,
        is_active=live,
        may_judge=chance.may_judge,
        may_say_again=may_say_again,
        may_undo_withdrawal=not live and not find_refusal(lambda: require_withdrawal_undoable(voice, matter, now)),
        called_link=link if was_rung_this_round else None,
    )


def _match_speaker_already_evaluated(*, matter_field: str, first_voice_field: str) -> Exists:
    """Return the condition that a resident evaluated a matter's current round, through any of their reports.

    A resident may have several voices in one matter. The links of the later ones point to the first with `same_as`. For
    example, if the links of voices 7 and 9 have `same_as=4`, the resident has evaluated if 4, 7 or 9 has an evaluation.

    The arguments name the outer query's fields that hold the matter and that first voice.
    """
    # The innermost query: does the evaluation's voice have a link that points to the speaker's first voice?
    is_repeat_voice = Exists(
        VoiceLink.objects.filter(
            matter=OuterRef("matter"),  # of the evaluation
            voice=OuterRef("voice"),  # of the evaluation
            same_as=OuterRef(OuterRef(first_voice_field)),  # of the caller's query, two levels up
        )
    )

    # The query around it: the speaker's evaluations. Here every OuterRef is a field of the caller's query.
    is_first_voice = Q(voice=OuterRef(first_voice_field))
    evaluations = Evaluation.objects.filter(matter=OuterRef(matter_field), round=OuterRef(f"{matter_field}__round"))
    return Exists(evaluations.filter(is_first_voice | is_repeat_voice))


def _exclude_departed_speakers(voices: QuerySet[Voice]) -> QuerySet[Voice]:
    """Leave out the voices whose name and phone number are those of a person who has died or moved away."""
    voice_digits = Right(phone.build_phone_digits_expression("speaker_phone"), MOBILE_NUMBER_DIGITS)
    person_digits = Right(phone.build_phone_digits_expression("phone"), MOBILE_NUMBER_DIGITS)
    departed = Person.objects.filter(left_on__isnull=False, name_key=OuterRef("speaker_name")).exclude(phone="")
    departed_with_same_phone = departed.alias(bare=person_digits).filter(bare=OuterRef("given_digits"))
    return voices.alias(given_digits=voice_digits).filter(~Exists(departed_with_same_phone))


def list_voices_awaiting_evaluation(viewer: Viewer) -> QuerySet[Voice]:
    """Return one voice per speaker who has yet to evaluate, with its matter's title as `about`."""
    return _get_unevaluated_voices_queryset().filter(viewer.build_scope_filter("voice.judge"))


@cache
def _get_unevaluated_voices_queryset() -> QuerySet[Voice]:
    """Return the voices whose speaker is still to be asked for an evaluation, the earliest end of a window first.

    A speaker is asked once, through their first voice in the matter, whose link has no `same_as`. A link without
    `judges` belongs to a mere follower, who is not asked.

    The staff's call list shows these voices. It searches `about`, the matter's title, and `open_name`, the speaker's
    name. That is null for a confidential caller, who must not be found by name.
    """
    is_asked = Q(links__undone_at=None, links__matter__phase__in=[*JUDGING], links__same_as=None, links__judges=True)
    has_evaluated = _match_speaker_already_evaluated(matter_field="links__matter", first_voice_field="pk")
    # A second `filter()` on `links` would join it anew. `annotate` and `order_by` below reuse this join.
    voices = Voice.objects.filter(is_asked, ~has_evaluated, speaker__left_on=None).exclude(state__in=Voice.GONE)
    return (
        _exclude_departed_speakers(voices)
        .alias(open_name=Case(When(confidential=False, then="speaker_name")))
        .annotate(about=F("links__matter__title"))
        .select_related("thread", "speaker", "place")
        .order_by("links__matter__window_ends", "pk")
    )


def list_open_call_requests(viewer: Viewer) -> QuerySet[CallRequest]:
    """Return units' open requests to contact speakers, oldest first."""
    requests = CallRequest.objects.filter(done_at__isnull=True).filter(
        viewer.build_scope_filter("voice.record", "matter__place_path")
    )
    # Nobody is left to ring in a matter that is held back or has ended as withdrawn.
    requests = requests.filter(matter__ends_at=None).exclude(matter__outcome=Outcome.WITHDRAWN)
    return requests.select_related("matter__thread", "unit").order_by("asked_at")


def _list_voice_links_awaiting_evaluation() -> QuerySet[VoiceLink]:
    links = VoiceLink.objects.filter(undone_at=None, judges=True, matter__phase__in=[*JUDGING])
    has_evaluated = _match_speaker_already_evaluated(matter_field="matter", first_voice_field="first")
    return links.annotate(first=Coalesce("same_as", "voice")).filter(~has_evaluated)


def find_voice_ids_awaiting_evaluation(rows: Sequence[Voice]) -> set[int]:
    """Return the primary keys of those voices whose matter awaits their speaker's evaluation."""
    return set(_list_voice_links_awaiting_evaluation().filter(voice__in=rows).values_list("voice_id", flat=True))


def list_unit_voices(unit: Group) -> QuerySet[Voice]:
    """Return the voices that a unit submitted itself, latest first."""
    voices = Voice.objects.filter(speaker_group=unit).exclude(state__in=Voice.GONE)
    return voices.select_related("thread", "words").order_by("-recorded_at", "-pk")
