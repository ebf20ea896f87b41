"""Which rows of each table belong to a community, and may be read by whoever exports them."""

from __future__ import annotations

from functools import cached_property, reduce
from operator import or_
from typing import Any

from django.db.models import Model, Q, QuerySet

from mulin.apps.sharing.models import Copy, Item
from mulin.apps.timebank.models import Account, Holder, Posting
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications.models import Notification
from mulin.core.people.models import Change, Consent, DwellingChange, Edit
from mulin.core.places.models import MapPicture, Place
from mulin.core.places.paths import list_path_prefixes
from mulin.core.places.queries import is_community_alone
from mulin.core.records.models import Attachment, Thread
from mulin.portal.full_export.catalogue import Table, get_tables

# Columns that tie a resident to a register number. They would give away the party to a hidden record, or a caller
# who asked for confidentiality afterwards.
_NUMBER_COLUMNS: dict[type[Model], tuple[str, ...]] = {Notification: ("number", "about"), Consent: ("subject",)}


class CommunityRows:
    """The rows that one user's export of one community holds."""

    def __init__(self, community: Place, viewer: Viewer) -> None:
        self.community = community
        self.viewer = viewer
        # Where a community runs Mulin alone, what stands above it is its own too.
        self._path = list_path_prefixes(community.path)[0] if is_community_alone() else community.path

    def select(self, model: type[Model]) -> QuerySet[Any]:
        """Return the exported rows of a model."""
        table = get_tables()[model]
        rows = model._base_manager.filter(self._build_ownership_filter(table))
        if model is Thread:
            rows = rows.exclude(pk__in=self._hidden_thread_ids)
        if model is Attachment:  # a community may draw on a map that it may not pass on
            rows = rows.exclude(role=MapPicture.FILE_ROLE)
        for column in _NUMBER_COLUMNS.get(model, ()):
            withheld_threads = Thread.objects.filter(Q(voice__confidential=True) | Q(pk__in=self._hidden_thread_ids))
            rows = rows.exclude(**{f"{column}__in": withheld_threads.values("number")})
        return self._filter_readable(table, rows)

    def _filter_readable(self, table: Table, rows: QuerySet[Any]) -> QuerySet[Any]:
        """Ask the gate; a row without a policy is as readable as the one that it belongs to."""
        if not table.purposes or table.model not in gate.get_registered_policies():
            return rows

        is_readable = Q()
        for purpose in table.purposes:
            is_readable |= Q(pk__in=gate.filter_visible(rows, self.viewer, purpose).values("pk"))
        return rows.model._base_manager.filter(is_readable)  # type: ignore[no-any-return]

    def _build_ownership_filter(self, table: Table) -> Q:
        """Return what makes a row the community's; four tables cannot say it with a lookup."""
        if table.model is Item:  # a book's title is shared by all stations
            return Q(place_path__startswith=self._path) | Q(pk__in=self.select(Copy).values("item"))
        if table.model is Account:
            return Q(pk__in=self.select(Holder).values("account")) | Q(owner=f"place:{self.community.path}")
        if table.model is Posting:
            accounts = self.select(Account).values("pk")
            return Q(src__in=accounts) | Q(dst__in=accounts)
        if table.model is Edit:
            histories = [self.select(model) for model in (Change, DwellingChange)]
            acts = [Q(pk__in=changes.values(column)) for changes in histories for column in ("edit", "undone")]
            return reduce(or_, acts)

        is_owned = Q()
        for lookup in table.lookups:
            is_owned |= self._build_lookup_filter(table, lookup)
        return is_owned

    def _build_lookup_filter(self, table: Table, lookup: str) -> Q:
        parent_model = None if "__" in lookup else table.model._meta.get_field(lookup).related_model
        if parent_model:
            return Q(**{f"{lookup}__in": self.select(parent_model)})

        is_inside = Q(**{f"{lookup}__startswith": self._path})
        if table.above:
            return is_inside | Q(**{f"{lookup}__in": list_path_prefixes(self._path)})
        return is_inside

    @cached_property
    def _hidden_thread_ids(self) -> list[int]:
        """The threads of records that the gate hides, such as a mediation in which the user is a party."""
        thread_ids: list[int] = []
        for model, table in get_tables().items():
            owns_thread = any(field.one_to_one and field.related_model is Thread for field in table.fields)
            # A part of a thread, such as its write-up, has no say in who reads the whole.
            if owns_thread and table.by != "thread":
                rows = model._base_manager.filter(thread__place_path__startswith=self._path)
                hidden_rows = rows.exclude(pk__in=self._filter_readable(table, rows))
                thread_ids += hidden_rows.values_list("thread", flat=True)
        return thread_ids
