"""The voice app's checks for `mulin verify`: no voice is lost, and every matter matches its entries."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import batched

from django.db.models import Count

from mulin.apps.voice.actions import recordings, speaker_marks
from mulin.apps.voice.actions.next_steps import find_next_step_mismatches
from mulin.apps.voice.actions.projection import find_projection_mismatches
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries.dispatches import list_dispatches_awaiting_proof
from mulin.apps.voice.rules import matter as rules
from mulin.core.records import checks
from mulin.core.records.checks import Finding, report_thread_differences
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData, group_entries_by_thread

_MATTERS_PER_BATCH = 500  # a whole sub-district's matters with their rounds would fill the memory


def _find_matter_mismatches(matter: Matter, entries: list[EntryData], *, awaits_proof: bool) -> Iterator[str]:
    state = rules.compute_matter_state_from_entries(entries)
    if state is None:
        yield "台账中缺少该事项的受理记录"
        return

    mismatches = (
        *find_projection_mismatches(matter, state),
        *find_next_step_mismatches(matter, state, entries, awaits_proof=awaits_proof),
        *speaker_marks.find_evaluator_flag_mismatches(matter, state),
    )
    for mismatch in mismatches:
        yield f"事项与台账不一致：{mismatch}"


def _verify_matters() -> Iterator[int | Finding]:
    """Recompute every matter from its entries and compare it with the stored rows."""
    all_matters = Matter.objects.select_related("thread").prefetch_related(
        "holder", "rounds__unit", "commitments", "assistance__unit", "next_steps", speaker_marks.FLAGGED_LINKS_PREFETCH
    )
    awaiting_ids = set(list_dispatches_awaiting_proof().values_list("matter", flat=True))
    histories = group_entries_by_thread(Entry.objects.filter(thread__matter__isnull=False))

    for batch in batched(histories, _MATTERS_PER_BATCH, strict=False):
        entries_by_thread = dict(batch)
        for matter in all_matters.filter(thread__in=list(entries_by_thread)).order_by("thread_id"):
            entries = entries_by_thread[matter.thread_id]
            mismatches = _find_matter_mismatches(matter, entries, awaits_proof=matter.pk in awaiting_ids)
            yield from report_thread_differences(matter.thread.number, mismatches)


def _verify_voices() -> Iterator[int | Finding]:
    """Check that every report received is waiting, linked, answered, referred, withdrawn or entered by mistake.

    No report may be lost, so each state needs its evidence: a link to a matter, or the entry that records it.
    Besides its findings, the check yields 1 for each voice examined, to report progress.
    """
    heard_entries = Entry.objects.filter(verb="heard").count()
    count_by_state = dict(Voice.objects.values_list("state").annotate(n=Count("pk")).order_by())
    if heard_entries != sum(count_by_state.values()):
        yield Finding("民声", f"台账记录 {heard_entries} 条诉求，现有 {sum(count_by_state.values())} 条")

    unknown = set(count_by_state) - set(Voice.State.values)
    if unknown:
        yield Finding("民声", f"存在无法识别的状态：{'、'.join(sorted(unknown))}")

    mistaken = count_by_state.get(Voice.State.MISTAKE, 0)
    mistake_entries = Entry.objects.filter(verb="entered_by_mistake").count()
    if mistaken != mistake_entries:
        yield Finding("民声", f"台账记录 {mistake_entries} 条录入有误，现有 {mistaken} 条")

    linked_voices = Voice.objects.filter(links__undone_at__isnull=True, links__isnull=False)
    linked_ids = set(linked_voices.values_list("pk", flat=True))
    for voice in Voice.objects.select_related("thread").only("pk", "state", "thread__number").iterator():
        says_linked = voice.state == Voice.State.LINKED
        has_link = voice.pk in linked_ids
        # Withdrawing a report does not undo its link, so a withdrawn one may or may not have a link.
        if says_linked != has_link and voice.state != Voice.State.WITHDRAWN:
            yield Finding(voice.thread.number, "诉求状态与关联事项不一致")
        yield 1

    yield from recordings.verify_recording_hashes()


def register_checks() -> None:
    checks.register(checks.Check("事项", Matter.objects.count, _verify_matters))
    checks.register(checks.Check("民声", Voice.objects.count, _verify_voices))
