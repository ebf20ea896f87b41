"""The rows of a model as cells that can be read without Mulin, with confidential callers hidden."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db.models import F, JSONField, OuterRef, Subquery

from mulin.apps.sheets.models import Fill
from mulin.apps.voice.models import Petition, Voice
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.circulars.models import Answer
from mulin.core.db.labels import get_stored_field_name
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.people.queries.mark_kinds import get_resident_mark_kinds_by_code
from mulin.core.places.models import Place
from mulin.core.places.picture_frames import has_invented_position
from mulin.core.places.real_points import strip_invented_points
from mulin.core.records.models import SHOWN_PAYLOAD, Entry, Sealed, Thread
from mulin.core.takedowns.models import Takedown
from mulin.portal.full_export.catalogue import Table
from mulin.portal.full_export.rough_dates import reduce_to_known_dates
from mulin.portal.full_export.selection import CommunityRows

Record = dict[str, Any]  # a row's values by the key of their column

UNNAMED = "（不具名）"
# What a foreign key is written as, in place of the other row's number.
_NATURAL_KEYS = {Thread: "number", Place: "path", Sealed: "text"}
_ACTOR = re.compile(r"(?:login|unit|link|key):[0-9a-f-]{36}")
_SEALED_REFERENCE = re.compile(r'"sealed":"([0-9a-f-]{36})"')
_CALLER_COLUMNS = (
    "speaker_name", "speaker_phone", "address", "where", "spot", "lat_e7", "lon_e7", "email", "media_url",
    "attributes", "same_as", "payload", "draft", "confirmed_text",
)  # fmt: skip
_COLUMNS_WITH_POINTS = ("points", "asked", "answer", "payload")  # JSON text of a mark, a study or an entry
_THREAD = "thread_pk"
_TEXTS = "texts"


@dataclass(frozen=True)
class _Column:
    key: str
    heading: str
    field: Any = None  # None for a column that is added for the reader


def _list_columns(table: Table) -> list[_Column]:
    columns = []
    for field in table.fields:
        title = table.get_column_title(field)
        # The field's name stands beside the Chinese one, for programs and for `docs/register-entries.md`.
        released_name = get_stored_field_name(table.label, field.name)
        columns.append(_Column(field.name, f"{title}（{released_name}）", field))
        if field.related_model is Person:
            columns.append(_Column(f"{field.name}.name", f"{title}姓名"))
        elif field.related_model is Group:
            columns.append(_Column(f"{field.name}.name", f"{title}名称"))

    if table.model is Entry:
        columns.append(_Column(_TEXTS, "文字"))
    if table.label == "people.Mark":
        columns.append(_Column("kind.name", "标签名称"))
    if table.model is Answer:  # a released column, whose link is now stored on the other side
        columns.append(_Column("fill", "填表记录（fill）"))
    return columns


def _format_value(field: Any, value: Any, labels: dict[Any, Any]) -> object:
    if isinstance(field, JSONField):
        return json.dumps(value, ensure_ascii=False)
    if isinstance(value, bool):
        return "是" if value else "否"
    if value in labels:
        return str(labels[value])
    return str(value) if isinstance(value, UUID) else value


def _drop_invented_points(record: Record) -> None:
    if has_invented_position(record.get("lon_e7"), record.get("lat_e7")):
        record.update(lon_e7=None, lat_e7=None)
    for key in _COLUMNS_WITH_POINTS:
        if isinstance(record.get(key), str):
            record[key] = strip_invented_points(record[key])


class TableReader:
    """A reader of exported rows, which notes in `person_ids` whom they refer to."""

    def __init__(self, rows: CommunityRows) -> None:
        self.person_ids: set[int] = set()
        self._names = {
            # Somebody of another community stays a bare number.
            Person: dict(rows.select(Person).values_list("pk", "name")),
            Group: dict(Group.objects.values_list("pk", "name")),
        }
        self._mark_kinds = get_resident_mark_kinds_by_code()
        self._actor_names: dict[str, str] = {}

        confidential_voices = Voice.objects.filter(confidential=True)
        caller_columns = ("thread", *Voice.MASKING_COLUMNS)
        self.confidential_voices = {voice.thread_id: voice for voice in confidential_voices.only(*caller_columns)}
        hidden_petitions = Petition.objects.exclude(pk__in=rows.select(Petition))
        self._hidden_petition_threads = set(hidden_petitions.values_list("voice__thread", flat=True))

    @staticmethod
    def list_headings(table: Table) -> list[str]:
        """Return the first row of a table's file."""
        return [column.heading for column in _list_columns(table)]

    def read_rows(self, table: Table, pks: Sequence[Any]) -> list[list[object]]:
        """Return the cells of some rows of a table."""
        records = self._load_records(table, pks)
        if table.model is Entry:
            self._complete_entries(records)
        if table.thread:
            for record in records:
                self._hide_confidential_caller(record)
        for record in records:
            reduce_to_known_dates(table.label, record)
            _drop_invented_points(record)
        self._add_names(table, records)
        self._name_actors(table, records)

        columns = _list_columns(table)
        labels = {column.key: dict(column.field.flatchoices) if column.field else {} for column in columns}
        return [
            [_format_value(column.field, record[column.key], labels[column.key]) for column in columns]
            for record in records
        ]

    @staticmethod
    def _load_records(table: Table, pks: Sequence[Any]) -> list[Record]:
        sources: dict[str, Any] = {}
        for field in table.fields:
            natural_key = _NATURAL_KEYS.get(field.related_model)
            sources[field.name] = F(f"{field.name}__{natural_key}" if natural_key else field.name)
        if table.model is Entry:
            sources["payload"] = SHOWN_PAYLOAD  # without the words that were taken down
        if table.model is Answer:
            sources["fill"] = Subquery(Fill.objects.filter(answer=OuterRef("pk")).values("pk"))
        if table.thread:
            sources[_THREAD] = F(table.thread)

        rows = table.model._base_manager.filter(pk__in=pks).order_by("pk").values_list(*sources.values())
        return [dict(zip(sources, row, strict=True)) for row in rows]

    def _complete_entries(self, entries: Sequence[Record]) -> None:
        """Add the private texts that only a request's entries refer to, such as its answer."""
        request_threads = Voice.objects.filter(thread__in={entry[_THREAD] for entry in entries})
        readable_threads = set(request_threads.values_list("thread", flat=True)) - self._hidden_petition_threads
        uuids_by_entry = {
            entry["id"]: _SEALED_REFERENCE.findall(entry["payload"])
            for entry in entries
            if entry[_THREAD] in readable_threads
        }

        sealed_rows = Sealed.objects.filter(uuid__in=[uuid for uuids in uuids_by_entry.values() for uuid in uuids])
        sealed_rows = sealed_rows.exclude(pk__in=Takedown.objects.exclude(words=None).values("words"))
        texts = {str(uuid): text for uuid, text in sealed_rows.exclude(text="").values_list("uuid", "text")}

        for entry in entries:
            uuids = uuids_by_entry.get(entry["id"], ())
            entry[_TEXTS] = "\n".join(texts[uuid] for uuid in uuids if uuid in texts)
            if entry[_THREAD] in self._hidden_petition_threads:
                entry["payload"] = ""

    def _hide_confidential_caller(self, record: Record) -> None:
        voice = self.confidential_voices.get(record[_THREAD])
        if voice is None:
            return

        for key, value in record.items():
            if key in _CALLER_COLUMNS:
                record[key] = None
            elif isinstance(value, str) and not _ACTOR.fullmatch(value):
                record[key] = voice.mask_confidential_caller(value)

    def _add_names(self, table: Table, records: Sequence[Record]) -> None:
        for field in table.fields:
            if field.related_model is Person:
                self.person_ids.update(record[field.name] for record in records if record[field.name])
            if field.related_model in self._names:
                names = self._names[field.related_model]
                for record in records:
                    record[f"{field.name}.name"] = names.get(record[field.name])

        if table.model is Person:
            self.person_ids.update(record["id"] for record in records)
        if table.label == "people.Mark":
            for record in records:
                kind = self._mark_kinds.get(record["kind"])
                record["kind.name"] = kind.name if kind else None

    def _name_actors(self, table: Table, records: Sequence[Record]) -> None:
        """Replace references to staff and units with their names."""
        refs = {
            value
            for record in records
            for value in record.values()
            if isinstance(value, str) and _ACTOR.fullmatch(value)
        }
        unknown_refs = refs - self._actor_names.keys()
        self._actor_names |= dict.fromkeys(unknown_refs, UNNAMED) | get_public_actor_names(unknown_refs)

        for record in records:
            for key, value in record.items():
                # The register cannot be changed, so it still refers to a resident who has since become confidential.
                is_register_actor = table.model is Entry and key in {"actor", "on_behalf_of"}
                if isinstance(value, str) and value and (value in refs or is_register_actor):
                    record[key] = self._actor_names.get(value, UNNAMED)
