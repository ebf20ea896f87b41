"""Keeping what a worker has corrected when an older list of residents is imported again."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator

from django.utils.translation import gettext as _

from mulin.core.imports.questions import ImportDraft, ImportQuestion, join_first_names
from mulin.core.imports.roll.dwelling_columns import DWELLING_TEXTS
from mulin.core.imports.roll.fact_columns import get_viewer_for_resident_lookups
from mulin.core.people.changes import former_values
from mulin.core.people.matching.registered_people import select_people_ever_named
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.normalization import build_name_key
from mulin.core.spreadsheet import Sheet

QUESTION = "corrections"
KEEP = "keep"
TAKE_LIST = "list"


def _names_changed_people(draft: ImportDraft) -> bool:
    """Return whether the list names anybody in whose record a value has ever been replaced."""
    names = sorted({build_name_key(draft.get_row_text(line, "name")) for line in draft.sheet.lines})
    scope = get_viewer_for_resident_lookups(draft.by).build_scope_filter("people.read", "person__place_path")
    changes = former_values.select_replacing_changes().filter(scope)
    return any(
        changes.filter(record__in=select_people_ever_named(batch).values("pk")).exists()
        for batch in split_into_batches(names)
    )


def _may_overwrite_corrected_dwellings(draft: ImportDraft) -> bool:
    has_dwellings = any(draft.get_row_text(line, code) for line in draft.sheet.lines for code in DWELLING_TEXTS)
    return has_dwellings and Dwelling.objects.filter(corrected_by_hand=True).exists()


def ask_about_newer_corrections(draft: ImportDraft) -> None:
    """Ask whether the list or the stored records win where they differ, if the list may be the older of the two.

    It may be older if it names somebody whose record has been changed, or if it gives uses or owners of doors while
    a worker has corrected any door by hand. The answer is not used here: `NewerCorrections` reads it from the sheet.
    """
    if draft.open_questions:
        return

    if _names_changed_people(draft) or _may_overwrite_corrected_dwellings(draft):
        text = _("部分档案后来有过修改。名单与修改后的内容不一致时，以哪个为准？")
        choices = ((KEEP, _("以档案为准")), (TAKE_LIST, _("名单较新，以名单为准")))
        draft.ask_question(ImportQuestion(QUESTION, text, choices, preselected=KEEP, remember=False))


class NewerCorrections:
    """The judge of whether a listed value is older than the record's, and the list of those that were not taken."""

    def __init__(self, sheet: Sheet, person_ids: Iterable[int]) -> None:
        answers = sheet.answers or {}
        self.takes_list = answers.get(QUESTION) == TAKE_LIST
        self._history: dict[int, list[former_values.FormerValue]] = defaultdict(list)
        self._kept: list[str] = []
        self._handed_over: list[str] = []
        if self.takes_list:
            return

        for batch in split_into_batches(sorted(person_ids)):
            changes = former_values.select_replacing_changes().filter(record__in=batch)
            for former_value in former_values.list_former_values(changes):
                self._history[former_value.person_id].append(former_value)

    def keeps_stored_value(self, person_id: int, field: str, listed: object, subject: str, label: object) -> bool:
        """Return whether the record keeps its value although the list gives another, and note that for the user."""
        is_outdated = former_values.is_outdated_value(self._history.get(person_id, ()), field, listed)
        if is_outdated:
            self.note_kept_value(subject, label)
        return is_outdated

    def note_kept_value(self, subject: str, label: object) -> None:
        """Note that something about a person or a door stays as it is stored."""
        self._kept.append(_("%(who)s的%(what)s") % {"who": subject, "what": label})

    def note_handed_over(self, name: str) -> None:
        """Note that a row is skipped because its person now belongs to another community."""
        self._handed_over.append(name)

    def list_notes(self) -> Iterator[str]:
        """Yield the messages that say what was not taken from the list."""
        kept_values = list(dict.fromkeys(self._kept))
        if kept_values:
            text = _("%(n)s 处内容已在档案中修改过，未按名单更新：%(names)s。")
            yield text % {"n": len(kept_values), "names": join_first_names(kept_values)}
        if self._handed_over:
            text = _("%(n)s 人的档案已转至其他社区，本次跳过：%(names)s。如已迁回，请联系该社区转回档案。")
            yield text % {"n": len(self._handed_over), "names": join_first_names(self._handed_over)}
