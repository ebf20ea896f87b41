"""Access policies for people's data: the person concerned, and the staff of their place.

`viewer.build_scope_filter(verb)` returns a `Q` for the places where the viewer holds a permission. It is empty only if
the permission holds everywhere, and `|` then drops it. That never happens for a signed-in user, whose roles each name
a place, but only for a viewer that is built in code. The policies that do not test for it rely on this.
"""

from __future__ import annotations

from typing import Any

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people import facts
from mulin.core.people.models import (
    SENSITIVE,
    Change,
    Consent,
    DataRequest,
    Delegation,
    DwellingChange,
    Household,
    IdentityNumber,
    Mark,
    MarkKind,
    Person,
    Proof,
    Vacancy,
)
from mulin.core.people.models.residence import Dwelling, RecordReview
from mulin.core.people.queries import build_second_home_filter


class PersonPolicy:
    """Access to people: oneself, and staff of the place of a person's home or second home."""

    def visible(self, rows: QuerySet[Person], viewer: Viewer, purpose: str) -> QuerySet[Person]:
        """Filter people to the viewer and those with a home or second home where the viewer has people.read."""
        own = Q(uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(own | viewer.build_scope_filter("people.read") | self._build_second_home_filter(viewer))

    @staticmethod
    def _build_second_home_filter(viewer: Viewer) -> Q:
        # A second home is known from merging two records of one person. The filter applies to that `Merge` row, whose
        # `other` is the record that was merged away and still has the second address.
        return build_second_home_filter(viewer.build_scope_filter("people.read", "other__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Person) -> bool:
        """Allow reading a visible person; editing needs people.edit, issuing cards card.issue, at their home."""
        if verb == "read":
            if str(row.uuid) == viewer.person or viewer.can("people.read", row.place_path):
                return True
            return Person.objects.filter(self._build_second_home_filter(viewer), pk=row.pk).exists()
        if verb == "card.issue":
            return viewer.can("card.issue", row.place_path)
        return viewer.can("people.edit", row.place_path)


class HouseholdPolicy:
    """Access to households, and to a door's use and owner: staff of their place."""

    def visible(self, rows: QuerySet[Any], viewer: Viewer, purpose: str) -> QuerySet[Any]:
        """Filter households to those at addresses where the viewer has the people.read permission."""
        return rows.filter(viewer.build_scope_filter("people.read", "door__path"))

    def may(self, viewer: Viewer, verb: str, row: Household | Dwelling) -> bool:
        """Check people.read or people.edit at the household's door."""
        permission = "people.read" if verb == "read" else "people.edit"
        return viewer.can(permission, row.door.path)


class PersonOwnedRowPolicy:
    """Access to consents and delegations: the person concerned, and staff of that person's place."""

    def __init__(self, person: str) -> None:
        """Take the name of the row's foreign key to the person concerned."""
        self.person = person

    def visible(self, rows: QuerySet, viewer: Viewer, purpose: str) -> QuerySet:  # type: ignore[type-arg]
        """Filter rows to the viewer's own and those of people whose records the viewer may read."""
        own = Q(**{f"{self.person}__uuid": viewer.person}) if viewer.person else Q(pk__in=[])
        return rows.filter(own | viewer.build_scope_filter("people.read", f"{self.person}__place_path"))

    def may(self, viewer: Viewer, verb: str, row: Consent | Delegation) -> bool:
        """Allow the person concerned anything; staff need people.read to read and people.edit to change."""
        person: Person = getattr(row, self.person)
        is_own = str(person.uuid) == viewer.person
        permission = "people.read" if verb == "read" else "people.edit"
        return is_own or viewer.can(permission, person.place_path)


class DataRequestPolicy:
    """Access to data subject requests: the requester, and the staff who answer them."""

    def visible(self, rows: QuerySet[DataRequest], viewer: Viewer, purpose: str) -> QuerySet[DataRequest]:
        """Filter data subject requests to the viewer's own and those at places where they have people.edit."""
        own = Q(person__uuid=viewer.person) if viewer.person else Q(pk__in=[])
        return rows.filter(own | viewer.build_scope_filter("people.edit"))

    def may(self, viewer: Viewer, verb: str, row: DataRequest) -> bool:
        """Allow reading a visible data request; answering needs the named permission at the request's place."""
        is_own = row.person is not None and str(row.person.uuid) == viewer.person
        if verb == "read":
            return is_own or viewer.can("people.edit", row.place_path)
        return viewer.can(verb, row.place_path)


class CertificatePolicy:
    """Access to certificates: their holder, and staff who manage volunteer hours at their place."""

    def visible(self, rows: QuerySet[Proof], viewer: Viewer, purpose: str) -> QuerySet[Proof]:
        """Return the certificates the viewer manages and, except on staff pages, the viewer's own."""
        in_scope = viewer.build_scope_filter("hours.keep")
        sees_every_place = not in_scope  # an empty Q; joined with `|`, it would leave only the viewer's own rows
        if purpose == "desk" or not viewer.participant or sees_every_place:
            return rows.filter(in_scope)
        return rows.filter(in_scope | Q(person__uuid=viewer.participant))

    def may(self, viewer: Viewer, verb: str, row: Proof) -> bool:
        """Allow staff with hours.keep anything, and the certificate's holder only to read."""
        if viewer.can("hours.keep", row.place_path):
            return True
        return verb == "read" and str(row.person.uuid) == viewer.participant


class SensitivePolicy:
    """Access to residents' tags and identity numbers: the person, and local staff with the sensitive permission."""

    def visible(self, rows: QuerySet[Mark], viewer: Viewer, purpose: str) -> QuerySet[Mark]:
        """Return the sensitive rows within the viewer's permission and, when reading, the viewer's own."""
        in_scope = viewer.build_scope_filter(SENSITIVE, "person__place_path")
        sees_every_place = not in_scope  # an empty Q; joined with `|`, it would leave only the viewer's own rows
        if purpose != "read" or not viewer.person or sees_every_place:
            return rows.filter(in_scope)
        return rows.filter(in_scope | Q(person__uuid=viewer.person))

    def may(self, viewer: Viewer, verb: str, row: Mark | IdentityNumber) -> bool:
        """Allow staff with the sensitive data permission anything, and the person concerned only to read."""
        reads_own = verb == "read" and str(row.person.uuid) == viewer.person
        return reads_own or viewer.can(SENSITIVE, row.person.place_path)


class MarkKindPolicy:
    """Access to kinds of resident tag: approved ones are public, proposals only for local staff managing tags."""

    def visible(self, rows: QuerySet[MarkKind], viewer: Viewer, purpose: str) -> QuerySet[MarkKind]:
        """Filter kinds of resident tag to approved ones and those at places where the viewer manages tags."""
        in_scope = viewer.build_scope_filter(SENSITIVE)
        if not in_scope:  # an empty Q: the permission holds at every place
            return rows
        return rows.filter(in_scope | Q(approved_at__isnull=False))

    def may(self, viewer: Viewer, verb: str, row: MarkKind) -> bool:
        """Allow reading a visible kind of resident tag; anything else needs the named permission at its place."""
        if verb == "read":
            return row.approved_at is not None or viewer.can(SENSITIVE, row.place_path)
        return viewer.can(verb, row.place_path)


class VacancyPolicy:
    """Access to vacancies: holders of the vacancy's permission at its place."""

    VERBS = ("people.edit", "access.manage")

    def visible(self, rows: QuerySet[Vacancy], viewer: Viewer, purpose: str) -> QuerySet[Vacancy]:
        """Filter vacant roles to those whose required permission the viewer holds at their place."""
        permitted = Q(pk__in=[])
        for verb in self.VERBS:
            permitted |= Q(verb=verb) & viewer.build_scope_filter(verb)
        return rows.filter(permitted)

    def may(self, viewer: Viewer, verb: str, row: Vacancy) -> bool:
        """Allow anybody who can see a vacancy to close it."""
        return viewer.can(row.verb, row.place_path)


class RecordReviewPolicy:
    """Access to reviews of a record: staff who edit it and may see its marks, about which some reviews ask."""

    def visible(self, rows: QuerySet[RecordReview], viewer: Viewer, purpose: str) -> QuerySet[RecordReview]:
        """Filter reviews to those of residents whose records and marks the viewer keeps."""
        editable = viewer.build_scope_filter("people.edit", "person__place_path", "below")
        return rows.filter(editable, viewer.build_scope_filter(SENSITIVE, "person__place_path"))

    def may(self, viewer: Viewer, verb: str, row: RecordReview) -> bool:
        """Allow anybody who can see a review to answer it."""
        return viewer.can("people.edit", row.person.place_path) and viewer.can(SENSITIVE, row.person.place_path)


def list_sensitive_fields() -> list[str]:
    """List the values of `Change.field` that need the sensitive data permission, as those of all tags do."""
    return [Change.ID_NUMBER, *(fact.column for fact in facts.list_detail_facts() if fact.verb == SENSITIVE)]


def build_sensitive_change_filter() -> Q:
    return Q(field__startswith=Change.MARK_PREFIX) | Q(field__in=list_sensitive_fields())


class ChangePolicy:
    """Access to the changes of a record: the staff of its place who may see the fact that was changed."""

    def visible(self, rows: QuerySet[Change], viewer: Viewer, purpose: str) -> QuerySet[Change]:
        """Filter changes to those of residents whom the viewer may read, and to facts that the viewer may see."""
        readable_rows = rows.filter(viewer.build_scope_filter("people.read", "person__place_path"))
        in_sensitive_scope = viewer.build_scope_filter(SENSITIVE, "person__place_path")
        if not in_sensitive_scope:  # an empty Q: the permission holds at every place
            return readable_rows
        return readable_rows.filter(~build_sensitive_change_filter() | in_sensitive_scope)

    def may(self, viewer: Viewer, verb: str, row: Change) -> bool:
        """Allow reading a visible change; undoing it or correcting its day also needs people.edit."""
        path = row.person.place_path
        is_sensitive = bool(row.mark_kind) or row.field in list_sensitive_fields()
        if is_sensitive and not viewer.can(SENSITIVE, path):
            return False
        return viewer.can("people.read" if verb == "read" else "people.edit", path)


class DwellingChangePolicy:
    """Access to the changes of a flat: the same as to the flat."""

    def visible(self, rows: QuerySet[DwellingChange], viewer: Viewer, purpose: str) -> QuerySet[DwellingChange]:
        """Filter changes to those at addresses where the viewer has the people.read permission."""
        return rows.filter(viewer.build_scope_filter("people.read", "dwelling__door__path"))

    def may(self, viewer: Viewer, verb: str, row: DwellingChange) -> bool:
        """Check people.read or people.edit at the flat's door."""
        return HouseholdPolicy().may(viewer, verb, row.dwelling)


def register_policies() -> None:
    gate.register(Change, ChangePolicy())
    gate.register(RecordReview, RecordReviewPolicy())
    gate.register(Dwelling, HouseholdPolicy())
    gate.register(DwellingChange, DwellingChangePolicy())
    gate.register(Vacancy, VacancyPolicy())
    gate.register(DataRequest, DataRequestPolicy())
    gate.register(Person, PersonPolicy())
    gate.register(IdentityNumber, SensitivePolicy())
    gate.register(Mark, SensitivePolicy())
    gate.register(MarkKind, MarkKindPolicy())
    gate.register(Proof, CertificatePolicy())
    gate.register(Household, HouseholdPolicy())
    gate.register(Consent, PersonOwnedRowPolicy("person"))
    gate.register(Delegation, PersonOwnedRowPolicy("principal"))
