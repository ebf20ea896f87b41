"""The helpers of an imported list who are no residents: known guests, new guests and colleagues."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import datetime

from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core.access.colleagues import describe_colleague, get_or_create_colleague_record, map_colleagues_by_name
from mulin.core.access.models import Login
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.imports.steps.states import ENDED
from mulin.core.people import guests
from mulin.core.people.matching.cells import resolve_cells
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.resolver import MatchDoubt, Resolution, Scope, resolve_mention
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits, parse_imported_phone
from mulin.core.places.actions import clean_place_name
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

# What the step passes on to a row's validation.
OUTSIDER_NAME = "outsider_name"
OUTSIDER_PHONE = "outsider_phone"


def _find_colleague(colleagues_by_name: dict[str, list[Login]], name: str) -> Login | None:
    namesakes = colleagues_by_name.get(build_name_key(name), [])
    return namesakes[0] if len(namesakes) == 1 else None


def _is_outsider(resolution: Resolution) -> bool:
    """Return whether no resident can be meant. An unknown name at one of our own doors is mistyped or unregistered."""
    mention = resolution.mention
    if not mention.name or mention.doubt or mention.place_paths:
        return False
    return resolution.why in {None, MatchDoubt.GUEST} and all(person.guest for person in resolution.candidates)


def _may_be_guest_or_resident(resolution: Resolution) -> bool:
    return {person.guest for person in resolution.candidates} == {True, False}


def _are_strangers_accepted(draft: ImportDraft, names: Iterable[str]) -> bool:
    colleagues_by_name = map_colleagues_by_name(draft.by)
    labels = []
    for name in dict.fromkeys(names):
        colleague = _find_colleague(colleagues_by_name, name)
        labels.append(describe_colleague(colleague) if colleague else name)

    question = ImportQuestion(
        "outsiders",
        _("以下帮扶人没有居民档案，是否登记为来宾？"),
        (("yes", _("是，姓名无误，均不是本辖区居民")), ("no", _("否，我先核对名单"))),
        evidence=_("、").join(labels),
        default="no",
        remember=False,
    )
    return draft.ask_question(question) == "yes"


def ask_about_outside_helpers(draft: ImportDraft, *, name_code: str, door_code: str, phone_code: str) -> None:
    """Note the rows whose helper is no resident. Unknown names may be mistyped, so one question lists them."""
    lines = draft.sheet.lines
    cells = [Mention(draft.get_row_text(line, name_code), draft.get_row_text(line, door_code)) for line in lines]
    scope = Scope(draft.by, draft.community.path if draft.community else "", with_guests=True)
    resolutions = resolve_cells(cells, scope, on=timezone.localdate())

    strangers_by_line = {}
    for line, cell, resolution in zip(lines, cells, resolutions, strict=True):
        marked_guest = guests.parse_marked_guest(cell.name)
        written = marked_guest or resolution.mention
        draft.set_text(line.number, OUTSIDER_PHONE, written.phone or draft.get_row_text(line, phone_code))

        if marked_guest or (_is_outsider(resolution) and resolution.candidates):
            draft.set_text(line.number, OUTSIDER_NAME, written.name)
        elif _is_outsider(resolution) and not draft.get_row_text(line, ENDED):
            strangers_by_line[line.number] = written.name
        elif _may_be_guest_or_resident(resolution) and not cell.address:
            draft.reject_row(
                line.number, name_code, _("有同名的居民和来宾。居民请填写门牌，来宾请在姓名后加“不在册”。")
            )

    if strangers_by_line and _are_strangers_accepted(draft, strangers_by_line.values()):
        for line_number, name in strangers_by_line.items():
            draft.set_text(line_number, OUTSIDER_NAME, name)


class OutsideHelpers:
    """The records of the helpers whom `ask_about_outside_helpers` has noted.

    A preview writes nothing. Until `save_new_records`, somebody new is therefore an unsaved `Person` with a negative
    key, which the checks can compare and look up like any other.
    """

    def __init__(self, *, by: Viewer, now: datetime) -> None:
        self._by = by
        self._now = now
        self._planned_by_name: dict[str, list[Person]] = defaultdict(list)
        self._planned_count = 0

    def get_or_plan_record(self, row: ImportRow, place_path: str) -> Person:
        """Return the guest whom a row names, or else plan one in the community of a place."""
        name = clean_place_name(row.text(OUTSIDER_NAME), guests.LONGEST_NAME)
        phone = parse_imported_phone(row.text(OUTSIDER_PHONE))
        mention = Mention(name, phone=phone, is_unregistered=True)
        resolution = resolve_mention(mention, Scope(self._by, with_guests=True), on=to_local_date(self._now))

        planned = self._planned_by_name[build_name_key(name)]
        digits = extract_phone_digits(phone)
        fitting = [guest for guest in planned if not digits or extract_phone_digits(guest.phone) in {"", digits}]
        fitting += resolution.candidates
        require(len(fitting) < 2, _("有多位同名来宾，请在姓名后加电话。"))
        if fitting:
            return fitting[0]

        self._planned_count += 1
        guest = Person(
            pk=-self._planned_count,
            guest=True,
            name=name,
            name_key=build_name_key(name),
            phone=phone,
            place_path=get_community_path(place_path),
        )
        planned.append(guest)
        return guest

    def save_new_records(self, people: Iterable[Person], journal: ImportJournal) -> dict[Person, Person]:
        """Create the planned records among these people, and return each person's stored record."""
        colleagues_by_name = map_colleagues_by_name(self._by)
        records = {}
        for person in dict.fromkeys(people):
            path = person.place_path
            if person.pk > 0:
                records[person] = person
            elif colleague := _find_colleague(colleagues_by_name, person.name):
                # Her record belongs to her login, and stays if the import is undone.
                records[person] = get_or_create_colleague_record(
                    colleague, place_path=path, now=self._now, phone=person.phone
                )
                del colleagues_by_name[person.name_key]
            else:
                records[person] = guests.create_guest(
                    name=person.name, phone=person.phone, place_path=path, now=self._now
                )
                journal.track_created([records[person]])
        return records
