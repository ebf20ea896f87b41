"""The two kinds of 填表, a blank form and a table, which their apps register here.

A source names what is to be filled before it is sent. Only its kind reads it.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from django.http import Http404, HttpResponse

from mulin.core.circulars.models import Answer, Circular
from mulin.core.gate import Viewer
from mulin.core.places.models import Place
from mulin.core.registry import Registry
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, Cell, Link
from mulin.core.workbench.action_pages import Text

PREVIEW_ROWS = 8
# These run in the transaction that sends or submits. What is slow has been done before.
Delivery = Callable[[Circular, Sequence[Place]], None]
Submission = Callable[[Answer], None]


@dataclass(frozen=True, kw_only=True)
class Workload:
    """What a source would ask of the communities; `row_counts` go by their paths, and are empty if they add all rows.

    If the records fill everything, it `is_complete`. `recipient` is then proposed for a download that names people.
    `questions` are doubts and notes, which the office confirms before anything leaves.
    """

    title: str
    name: str
    description: str
    row_counts: Mapping[str, int]
    added_columns: Sequence[str]
    filled_column_count: int
    warnings: Sequence[str] = ()
    questions: Sequence[str] = ()
    is_complete: bool = False
    recipient: str | None = None


@dataclass(frozen=True)
class PreviewColumn:
    """A column with its first cells; the community `is_asked` for it unless the records have filled it."""

    label: Text
    cells: Sequence[Cell]
    is_asked: bool = False


@dataclass(frozen=True, kw_only=True)
class Work:
    """What a community's form or table holds now, and the buttons that lead on; each has an `href` or a `post`.

    `refusal` says why there is nothing to submit yet, and `warnings` are confirmed before submitting. It `is_upload` if
    the rows are those of a file that the community has completed.
    """

    columns: Sequence[PreviewColumn] = ()
    row_count: int = 0
    gap_count: int = 0
    warnings: Sequence[str] = ()
    refusal: str = ""
    is_upload: bool = False
    fill: Cell | None = None
    share: Cell | None = None
    links: Sequence[Link] = ()
    actions: Mapping[str, Action] = field(default_factory=dict)


@dataclass(frozen=True)
class Figures:
    """The size of a submission and what it lacks. `changed_at` is its last edit, where edits reach the office."""

    row_count: int = 0
    gap_count: int = 0
    remark: str = ""
    changed_at: datetime | None = None


class CircularKind:
    """What a kind of circular adds to words and files. As it stands, it is that of notices and tasks."""

    def is_offered(self, viewer: Viewer) -> bool:
        """Return whether the office can choose such a source at present."""
        return False

    def list_sources(self, viewer: Viewer) -> Mapping[Text, Mapping[str, Text]]:
        """Return by group the labels of the sources that can be chosen from a list."""
        return {}

    def hold_upload(self, name: str, data: bytes, viewer: Viewer, now: datetime) -> str:
        """Keep an uploaded file for its form, and return it as a source."""
        raise Http404

    def find_source(self, circular: Circular) -> str:
        """Return the source with which a circular is sent again, or ""."""
        return ""

    def measure_workload(self, source: str, viewer: Viewer, now: datetime) -> Workload:
        """Return what a source would ask, or refuse one that cannot be sent."""
        raise Http404

    def open_check(self, source: str, viewer: Viewer, now: datetime) -> tuple[str, str]:
        """Return the source to go on with after checking its columns, and the page on which that is done."""
        raise Http404

    def download_filled(self, source: str, recipient: str, purpose: str, viewer: Viewer, now: datetime) -> HttpResponse:
        """Return a source as the records fill it for the whole sub-district."""
        raise Http404

    def prepare_delivery(self, source: str, viewer: Viewer, now: datetime) -> Delivery:
        """Return the function that gives a source to the communities."""
        raise Http404

    def add_communities(self, circular: Circular, communities: Sequence[Place], viewer: Viewer, now: datetime) -> None:
        """Give further communities what the others have."""

    def excuse_answers(self, answers: Sequence[Answer], viewer: Viewer, now: datetime) -> None:
        """Put away what was given to communities that need not answer after all."""

    def load_work(self, request: Request, answer: Answer, now: datetime) -> Work:
        """Return what a community would submit now."""
        return Work()

    def prepare_submission(self, answer: Answer, viewer: Viewer, now: datetime) -> Submission | None:
        """Return the function that stores what `load_work` shows, if anything needs storing."""
        return None

    def release_submission(self, answer: Answer) -> None:
        """Forget what a community had submitted, except what it needs to correct a returned answer."""

    def measure_answers(self, answers: Sequence[Answer], viewer: Viewer) -> Mapping[int, Figures]:
        """Return the figures of one circular's submitted answers by primary key."""
        return {}

    def build_join_action(self, request: Request, circular: Circular, now: datetime) -> Action | None:
        """Return the action that downloads the joined submissions; it names the missing communities in its file."""
        return None

    def find_joined_url(self, circular: Circular, viewer: Viewer) -> str:
        """Return the page of all submitted rows, or ""."""
        return ""


_kinds: Registry[str, CircularKind] = Registry()


def register(code: str, kind: CircularKind) -> None:
    """Register what an app does for the circulars of one `Circular.Kind`."""
    _kinds.add(code, kind)


def get_circular_kind(code: str) -> CircularKind:
    """Return what an app does for the circulars of one `Circular.Kind`."""
    return _kinds.get(code) or CircularKind()
