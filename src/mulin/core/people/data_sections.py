"""The sections of a person's data, which hand each declared model to copies, erasure, merges and retention."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial
from typing import Any

from django.db.models import DateTimeField, Model, Q, QuerySet
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import life_events, merging, personal_data
from mulin.core.people.life_events import LifeEventHandlers, OnDeparture, OnMerge, OnUndo, PersonLink
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow, Text
from mulin.core.people.personal_models import DepartureHooks, Link, PersonalModel, Retention
from mulin.core.records import retention


class DataSection:
    """A heading of a person's copy, with the models declared under it.

    A copy is read from the highest `rank` down, and within a section in the order of declaration. An erasure goes the
    opposite way. So a model whose rows are found through another's is declared after it, or has a lower rank.
    `name` is stored with the result of each erasure and must never change.
    """

    def __init__(self, name: str, title: Text, *, rank: int) -> None:
        self.name = name
        self.title = title
        self.rank = rank
        self._declarations: list[PersonalModel[Any]] = []
        self._model_labels: list[str] = []

    def declare[Declaration: PersonalModel[Any]](self, declaration_class: type[Declaration]) -> type[Declaration]:
        """Add a model to the section; a class decorator."""
        declaration = declaration_class()
        self._declarations.append(declaration)
        self.include(declaration.model._meta.label, *declaration.includes)

        _register_merge_rules(f"{self.name}:{declaration_class.__name__}", declaration)
        _register_links(declaration)
        for period in declaration.retention:
            retention.register(_build_retention_category(declaration, period))
        return declaration_class

    def include(self, *model_labels: str) -> None:
        """Record that the section lists and erases what these models (`app.Model`) hold about a person."""
        self._model_labels += model_labels
        holds_records = any(declaration.holds_record_when is not None for declaration in self._declarations)
        personal_data.register(
            self.name,
            self.title,
            lines=self._list_lines,
            fates=self._list_outcomes,
            erase=self._erase_person,
            covers=dict.fromkeys(self._model_labels),
            rank=self.rank,
            busy=self._select_held_people if holds_records else None,
        )

    def _list_lines(self, person: Person) -> Iterator[PersonalDataRow]:
        today = to_local_date(timezone.now())
        for declaration in self._declarations:
            yield from declaration.list_lines(person, today)

    def _list_outcomes(self, person: Person, now: datetime | None = None) -> Iterator[ErasureOutcome]:
        today = to_local_date(now or timezone.now())
        for declaration in self._declarations:
            yield from declaration.list_outcomes(person, today)

    def _erase_person(self, person: Person, by: Viewer, now: datetime) -> ErasureResult:
        result = personal_data.sum_erasure_results(map(_count_outcome, self._list_outcomes(person, now)))

        for declaration in reversed(self._declarations):
            erased_rows, _kept_rows = declaration.split_rows(person, to_local_date(now))
            if (notices := declaration.select_notices(erased_rows)) is not None:
                notices.delete()

            # By primary key, because erasing changes the columns by which the rows were found.
            row_ids = list(erased_rows.values_list("pk", flat=True))
            declaration.erase(declaration.select_by_ids(row_ids), person, by, now)
            _unlink_person(declaration, person)
        return result

    def _select_held_people(self) -> QuerySet[Any, Any]:
        is_held = Q(pk__in=[])
        for declaration in self._declarations:
            if declaration.holds_record_when is not None:
                rows = declaration.model._base_manager.filter(declaration.holds_record_when)
                for lookup in declaration.list_person_lookups():
                    is_held |= Q(pk__in=rows.values(lookup))
        return Person.records.filter(is_held).values("pk")


def _count_outcome(outcome: ErasureOutcome) -> ErasureResult:
    count = outcome.rows.count() if isinstance(outcome.rows, QuerySet) else int(outcome.rows)
    if count and outcome.stays:
        return ErasureResult(gone=0, kept=((count, outcome.stays),))
    return ErasureResult(gone=count)


def _unlink_person(declaration: PersonalModel[Any], person: Person) -> None:
    """Take a person out of the rows that are left: those that are kept, and those about somebody else."""
    for link in declaration.links:
        if declaration.model._meta.get_field(link.field).null:
            declaration.model._base_manager.filter(**{link.field: person.pk}).update(**{link.field: None})


def _format_foreign_key(model: type[Model], link: Link) -> str:
    """Return a link as `app.Model.field`; the foreign key of a many-to-many field is in its table of pairs."""
    if model._meta.get_field(link.field).many_to_many:
        return f"{getattr(model, link.field).through._meta.label}.person"
    return f"{model._meta.label}.{link.field}"


def _register_merge_rules(name: str, declaration: PersonalModel[Any]) -> None:
    model = declaration.model
    uuid_fields = [f"{model._meta.label}.{field}" for field in declaration.uuid_fields]
    rules = replace(
        declaration.on_merge,
        moves=tuple(_format_foreign_key(model, link) for link in declaration.links if link.follows_merge),
        stays=tuple(_format_foreign_key(model, link) for link in declaration.links if not link.follows_merge),
        names=(*declaration.on_merge.names, *uuid_fields),
    )
    merging.register(name, rules)


def _build_person_link(model: type[Model], link: Link) -> PersonLink:
    on_move = OnMerge.ONE if link.once else OnMerge.MOVES
    return PersonLink(
        key=_format_foreign_key(model, link),
        left=link.left,
        died=link.died,
        back=OnUndo.RESTORED if link.died is OnDeparture.ENDS else OnUndo.UNTOUCHED,
        merged=on_move if link.follows_merge else OnMerge.STAYS,
        why=link.why,
        running=link.running,
        once=link.once,
        open_to_guests=link.open_to_guests,
    )


def _register_links(declaration: PersonalModel[Any]) -> None:
    hooks = declaration.on_departure or DepartureHooks(declaration.model._meta.label)
    links = tuple(_build_person_link(declaration.model, link) for link in declaration.links)

    # Hooks that several models share run once, for the links of them all.
    if shared_handlers := life_events.list_life_event_handlers().get(hooks.name):
        links = shared_handlers.links + links

    handlers = LifeEventHandlers(
        links, end=hooks.end, undo=hooks.undo, dated=hooks.dated, returns=hooks.returns, preview=hooks.preview
    )
    life_events.register(hooks.name, handlers)


def _is_time_column(model: type[Any], lookup: str) -> bool:
    *relations, column = lookup.split("__")
    for relation in relations:
        model = model._meta.get_field(relation).related_model
    return isinstance(model._meta.get_field(column), DateTimeField)


def _select_expired_rows(declaration: PersonalModel[Any], since: str, now: datetime, days: int) -> QuerySet[Any]:
    cutoff = retention.compute_retention_cutoff(now, days)
    limit = cutoff if _is_time_column(declaration.model, since) else to_local_date(cutoff)
    rows: QuerySet[Any] = declaration.model._base_manager.filter(**{f"{since}__lt": limit})

    # A row that is not deleted must not expire again and again.
    has_personal_data = ~Q(**declaration.blanked) if declaration.blanked else Q()
    for field in declaration.sealed_texts:
        has_personal_data |= Q(**{f"{field}__text__gt": ""})
    return rows.filter(has_personal_data).order_by("pk")


def _build_retention_category(declaration: PersonalModel[Any], period: Retention) -> retention.RetentionCategory:
    return retention.RetentionCategory(
        name=period.name,
        title=period.title,
        days=period.days,
        source=period.source,
        due=period.due or partial(_select_expired_rows, declaration, period.since),
        remove=period.remove or declaration.remove_expired,
        floor=period.floor,
        floor_source=period.floor_source,
        most=period.most,
        archive=period.archive,
        exempt=period.exempt,
    )
