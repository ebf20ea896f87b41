"""Correcting an election's typed dates: notices posted, objections received, and handovers of boxes and work."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from copy import copy
from datetime import datetime
from functools import partial
from operator import attrgetter
from typing import Any

from django.utils.text import format_lazy
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.actions.election_transaction import build_election_column_values
from mulin.apps.election.models import Custody, Election
from mulin.apps.election.queries.election_file import compute_ballot_box_custody_digest
from mulin.apps.election.rules import fold
from mulin.apps.election.rules.preparation import NOTICES
from mulin.core import gate
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    Text,
    list_entry_dates,
    register,
)
from mulin.core.records.writing import EntryData, RegisterWriter, load_thread_entries
from mulin.core.refusals import require

OBJECTIONS = ("list_objected", "result_objected")
HANDED = "box_handed"


def _get_notice_title(line: EntryData) -> Text:
    return NOTICES[line.payload["kind"]]


def _pair_box_handovers_with_entries(election: Election, entries: list[EntryData]) -> list[tuple[Custody, EntryData]]:
    """Pair each ballot box handover with its entry by position: both are written together and never deleted."""
    handovers = Custody.objects.filter(box__election=election).select_related("box").order_by("pk")
    return list(zip(handovers, (entry for entry in entries if entry.verb == HANDED), strict=False))


def _compute_corrected_custody_digest(handover: Custody, at: datetime) -> dict[str, str]:
    """Return the digest that a handover will have once its time is corrected to `at`.

    A handover's entry holds a digest that covers its time. When the time is corrected, `day_corrections` calls this
    as the date's `derive` and writes the returned key into the correcting entry, together with the new time.
    """
    corrected_handover = copy(handover)
    corrected_handover.at = at
    return {"digest": compute_ballot_box_custody_digest(corrected_handover)}


def _save_corrected_custody_times(election: Election, entries: list[EntryData]) -> None:
    """Copy corrected times from the entries to the handovers; those of one box and vote must stay in order."""
    previous_times: dict[tuple[int, int], datetime] = {}
    for handover, entry in _pair_box_handovers_with_entries(election, entries):
        if "at" in entry.payload:  # only a correction puts the time into an entry
            handover.at = datetime.fromisoformat(entry.payload["at"])
            handover.save(update_fields=["at"])

        box_and_vote = (handover.box_id, handover.vote)
        previous_time = previous_times.get(box_and_vote)
        require(previous_time is None or previous_time <= handover.at, _("时间不能早于上一次交接时间。"))
        # A typed time has no seconds, so a handover typed as 10:05 may follow one that was recorded at 10:05:30.
        previous_times[box_and_vote] = handover.at.replace(second=0, microsecond=0)


def _list_correctable_days(election: Election) -> Iterator[CorrectableDate]:
    handovers_by_box = Counter[int]()
    entries = load_thread_entries(election.thread)
    for index, (handover, handover_entry) in enumerate(_pair_box_handovers_with_entries(election, entries)):
        handovers_by_box[handover.box_id] += 1
        label = format_lazy("{} {} {}", handover.box.name, _("交接时间"), handovers_by_box[handover.box_id])
        yield CorrectableDate(
            name=f"{HANDED}_{index}",
            label=label,
            value=handover.at,
            entry=(HANDED, index, "at"),  # the entry's type, its place among that type, and the payload's key
            typed_at=handover_entry.at,
            derive=partial(_compute_corrected_custody_digest, handover),
        )

    # For each type of entry: the payload's key that holds the date, and the date's label in the form. There are
    # several kinds of notice, so their label is a function of the entry.
    key_and_label_by_verb: dict[str, tuple[str, Text | Callable[[EntryData], Text]]] = {
        "notice_hung": ("on", _get_notice_title),
        "list_objected": ("on", _("收到名单申诉的日期")),
        "result_objected": ("on", _("收到结果异议的日期")),
        "candidate_nominated": ("on", _("提名日期")),
        "candidate_checked": ("on", _("审查日期")),
        "voters_changed": ("on", _("变更日期")),
        "result_announced": ("on", _("当场公布日期")),
        "recount_ordered": ("on", _("决定日期")),
        "election_annulled": ("on", _("决定日期")),
        "list_ruled": ("on", _("处理日期")),
        "result_ruled": ("on", _("处理日期")),
        "candidate_withdrew": ("on", _("发生日期")),
        "work_handed_over": ("on", _("移交完成日期")),
    }
    yield from list_entry_dates(entries, key_and_label_by_verb)


def _update_election_after_date_correction(row: Election, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    entries = writer.list_thread_entries(row.thread)
    _save_corrected_custody_times(row, entries)

    column_values = build_election_column_values(fold.compute_election_state(entries))
    Election.objects.filter(pk=row.pk).update(**column_values)
    writer.update_thread(row.thread, state=column_values["phase"])

    objection_entries = [entry for entry in entries if entry.verb in OBJECTIONS]
    for order, entry in enumerate(objection_entries, 1):
        row.objections.filter(order=order).update(on=entry.payload["on"])


register(
    Election,
    CorrectableDateSource(
        may_correct=lambda row, by: gate.has_permission(by, "run", row),
        list_days=lambda row: () if row.phase == Election.Phase.CANCELLED else _list_correctable_days(row),
        follow=_update_election_after_date_correction,
        note=_("公告请填写实际张贴日期。更正后将重新计算申诉期和各项期限，更正记录会公开。"),
        thread=attrgetter("thread"),
    ),
)
