"""The registry of draft documents that await a meeting's vote; each supplies the motion that can adopt it."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date

from mulin.core.meetings.models import Meeting
from mulin.core.registry import Registry

DRAFT_MEETING_KINDS = (Meeting.Kind.COLLECTIVE, Meeting.Kind.OWNERS)


@dataclass(frozen=True)
class DraftProposal:
    """The motion by which a draft document is put to a meeting's vote.

    `subject` is a key of `rules.powers.SUBJECTS`; `duty` is the task that arises once the motion passes. It
    falls to the group whose uuid is `owner`, if the source names one and reports the draft's outcome.
    """

    motion: str
    subject: str
    duty: str
    due: date
    owner: str = ""


@dataclass(frozen=True)
class DraftNextStep:
    """The next step on a draft document once the resolution on it is in force."""

    label: str
    href: str
    text: str


@dataclass(frozen=True)
class DraftOutcome:
    """How far an adopted draft has been carried out; `duty` is that of its proposal, and `text` says it in public.

    A draft that `needs_work` has to be signed or paid. Any other is carried out by its resolution's taking effect.
    """

    number: str
    duty: str
    text: str = ""
    done_on: date | None = None
    is_dropped: bool = False
    needs_work: bool = True


@dataclass(frozen=True)
class DraftSource:
    """An app's lookups for draft documents: `find` by the draft's register number, the others by its resolution's."""

    find: Callable[[str], DraftProposal | None]
    follow: Callable[[str], DraftNextStep | None]
    find_outcome: Callable[[str], DraftOutcome | None] | None = None


_sources: Registry[str, DraftSource] = Registry()


def register(name: str, source: DraftSource) -> None:
    """Register an app's provider of draft documents on which meetings decide."""
    _sources.add(name, source)


def find_undecided_draft(kind: str, number: str) -> DraftProposal | None:
    """Return the draft document, not yet voted on, that an agenda item of this kind of meeting is about."""
    if kind not in DRAFT_MEETING_KINDS or not number:
        return None

    for source in _sources.values():
        if proposal := source.find(number):
            return proposal
    return None


def find_draft_next_step(kind: str, resolution: str) -> DraftNextStep | None:
    """Return the next step for the draft document that a resolution of this kind of meeting decided."""
    if kind not in DRAFT_MEETING_KINDS:
        return None

    for source in _sources.values():
        if next_step := source.follow(resolution):
            return next_step
    return None


def find_draft_outcome(resolution: str) -> DraftOutcome | None:
    """Return what has become of the draft document that a resolution adopted; None if it adopted none."""
    for source in _sources.values():
        if source.find_outcome and (outcome := source.find_outcome(resolution)):
            return outcome
    return None
