"""What an app may tell the take-down about its texts; an app that tells nothing is covered all the same."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from datetime import datetime

from django.db.models import Model

from mulin.core.records.models import Sealed, Thread
from mulin.core.registry import Registry
from mulin.core.takedowns.masking import Rewrite


@dataclass(frozen=True)
class TextChange:
    """A take-down, its restoration or a correction, as told to an app that keeps public texts outside any thread.

    `rewrite` is for a text that is about one of the threads in `numbers`. `rewrite_copy` is for any other text: it
    changes only quotations of those threads. `hidden_files` are the uuids of the attachments that are no longer public.
    """

    numbers: Collection[str]
    place_path: str
    rewrite: Rewrite
    rewrite_copy: Rewrite
    hidden_files: Collection[str]
    now: datetime


@dataclass(frozen=True)
class Directory:
    """A model whose public rows belong to a place and to no thread, such as facilities.

    `model` is its `app.Model`, `fields` are its typed texts, and `place` is the lookup of its place's path.
    `thread_kind` names the place's thread whose entries repeat these texts. The views in `pages` link staff to the
    take-down.
    """

    model: str
    fields: tuple[str, ...]
    place: str = "place_path"
    thread_kind: str = ""
    pages: tuple[str, ...] = ()


@dataclass(frozen=True)
class PublicTexts:
    """An app's exceptions to the rule that every typed text in a public row or an entry can be taken down.

    Attributes
    ----------
    untouched
        `app.Model`, `app.Model.field` or `verb.key`: what is private although it belongs to a public row, and what
        a result was computed from, such as the words that seed a draw.
    decisions
        `app.Model.field`: texts that are themselves a decision, of which only a part may be hidden.
    quotes
        The residents' own words that a thread's public page shows, each with the row that owns them.
    digests
        Entries may hold a hash of public texts, and a take-down replaces it with the hash of the masked texts. It
        finds a column's SHA-256 and a row's `digest` or `compute_digest()` by itself. This function computes any other
        such hashes of a thread, such as one over a candidate and their pledges. It is called before and after the
        texts change, and must keep its order.
    copies
        Returns texts that are stored outside a thread's rows but are taken down under its number, such as the printed
        issues of a place's newspaper. Words that stand only there would otherwise be refused as not found.
    rewrite_copies
        Applies a `TextChange` to the texts that the app keeps outside the thread, in the same transaction.
    directories
        The models whose public rows have no register number.
    """

    untouched: Collection[str] = ()
    decisions: Collection[str] = ()
    quotes: Callable[[Thread], Iterable[tuple[Model, Sealed]]] | None = None
    digests: Callable[[Thread], Iterable[str]] | None = None
    copies: Callable[[Thread], Iterable[str]] | None = None
    rewrite_copies: Callable[[TextChange], None] | None = None
    directories: Collection[Directory] = ()


_declarations: Registry[str, PublicTexts] = Registry()


def register(app: str, texts: PublicTexts) -> None:
    """Register an app's exceptions for taking down its public texts."""
    _declarations.add(app, texts)


def list_declarations() -> list[PublicTexts]:
    return list(_declarations.values())


def list_directories() -> list[Directory]:
    return [directory for declaration in _declarations.values() for directory in declaration.directories]


def list_untouched_labels() -> set[str]:
    return {label for declaration in _declarations.values() for label in declaration.untouched}


def list_decision_labels() -> set[str]:
    return {label for declaration in _declarations.values() for label in declaration.decisions}
