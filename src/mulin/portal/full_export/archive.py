"""Writing the ZIP of a community's data, a batch of rows at a time."""

from __future__ import annotations

import zipfile
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from itertools import chain
from pathlib import PurePosixPath
from typing import IO, Any
from uuid import UUID

from django.db.models.functions import Coalesce
from django.template.loader import render_to_string
from django.utils import translation

from mulin import __version__
from mulin.apps.care.models import VisitReport
from mulin.apps.culture.models import Lesson
from mulin.apps.culture.recording_storage import get_recording_storage_name
from mulin.apps.diary.models import DiaryPhoto, DiaryRecording
from mulin.apps.rounds.models import Photo, Row, Table
from mulin.apps.voice.models import Voice
from mulin.core import storage
from mulin.core.circulars.models import File as CircularFile
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.spreadsheets import build_xlsx
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records import audio
from mulin.core.records.models import Attachment
from mulin.portal.full_export import roll
from mulin.portal.full_export.catalogue import get_left_out_models, get_tables
from mulin.portal.full_export.cells import TableReader
from mulin.portal.full_export.selection import CommunityRows
from mulin.portal.full_export.table_sheets import TableSheet, format_photo_name

PERMISSION = "data.export"
PURPOSE = translation.gettext_noop("导出社区全部数据")
BATCH = 2000  # rows that are held in memory at once
ROWS_PER_FILE = 200_000  # a longer table continues in another file, which a spreadsheet program can still open
LONGEST_CELL = 32_767  # a spreadsheet would cut a longer text
PLACES_FILE = "可导入的名单/1 楼栋房屋名单"
ROLL_FILE = "可导入的名单/2 居民名单"

Progress = Callable[[int, int], None]  # gets the rows and files that are done, and how many there are
RowReader = Callable[[Sequence[Any]], list[list[object]]]


@dataclass
class ExportSummary:
    """What an export holds: the rows of each file, the attachments, and the uuids of the people concerned."""

    row_counts: dict[str, int] = field(default_factory=dict)
    file_count: int = 0
    missing_files: list[str] = field(default_factory=list)
    people: list[UUID] = field(default_factory=list)


def build_disclosure(people: Iterable[UUID]) -> Disclosure:
    """Return what the access log says to the people in an export."""
    return Disclosure(people, "everything", PURPOSE)


class _ArchiveWriter:
    def __init__(self, archive: zipfile.ZipFile, rows: CommunityRows, now: datetime, progress: Progress) -> None:
        self._archive = archive
        self._rows = rows
        self._now = now
        self._progress = progress
        self._summary = ExportSummary()
        self._long_texts = 0
        self._done = 0
        self._size = 0

    def write(self) -> ExportSummary:
        # Only the keys are loaded at first. So no query stays open, and the size of the work is known.
        pks_by_table = {
            model: list(self._rows.select(model).order_by("pk").values_list("pk", flat=True).distinct())
            for model in get_tables()
        }
        table_reader = TableReader(self._rows)
        roll_reader = roll.RollReader(self._rows, to_local_date(self._now))
        person_ids = roll_reader.list_person_ids()
        files = dict(self._iter_files(table_reader))
        self._size = sum(map(len, pks_by_table.values())) + len(person_ids) + len(files)
        models_with_files = (Photo, Row, DiaryPhoto, DiaryRecording, VisitReport, CircularFile)
        self._size += sum(len(pks_by_table[model]) for model in models_with_files)

        headings, *places = roll.iter_place_rows(self._rows)
        self._write_sheet(PLACES_FILE, headings, places)
        people = self._read_in_batches(roll_reader.read_rows, person_ids)
        other_rows = [*roll_reader.list_empty_flat_rows(), *roll_reader.list_own_column_rows()]
        self._write_sheet(ROLL_FILE, roll_reader.headings, chain(people, other_rows))
        self._write_table_sheets()

        for model, table in get_tables().items():
            pks = pks_by_table[model]
            for part, start in enumerate(range(0, len(pks), ROWS_PER_FILE), 1):
                name = f"{table.folder}/{table.title}" + (f" {part}" if part > 1 else "")
                rows = self._read_in_batches(partial(table_reader.read_rows, table), pks[start : start + ROWS_PER_FILE])
                self._write_sheet(name, table_reader.list_headings(table), rows)

        for name, stored_name in files.items():
            self._copy_file(name, stored_name)
        for pk in pks_by_table[Photo]:
            self._copy_table_photo(pk)
        self._copy_note_files(pks_by_table[DiaryPhoto], pks_by_table[DiaryRecording])
        for pk in pks_by_table[VisitReport]:
            self._copy_helpers_recording(pk)
        for pk in pks_by_table[CircularFile]:
            self._copy_circular_file(pk)

        self._summary.people = self._list_people(table_reader)
        self._write_description()
        return self._summary

    def _write_table_sheets(self) -> None:
        row_ids = defaultdict(list)
        for table_id, row_id in self._rows.select(Row).order_by("pk").values_list("table", "pk"):
            row_ids[table_id].append(row_id)

        for table in self._rows.select(Table).order_by("pk"):
            sheet = TableSheet(table, self._rows, self._now)
            self._write_sheet(sheet.name, sheet.headings, self._read_in_batches(sheet.read_rows, row_ids[table.pk]))

    def _advance(self, count: int) -> None:
        self._done += count
        self._progress(self._done, self._size)

    def _read_in_batches(self, read_rows: RowReader, pks: Sequence[Any]) -> Iterator[list[object]]:
        for start in range(0, len(pks), BATCH):
            batch = pks[start : start + BATCH]
            yield from read_rows(batch)
            self._advance(len(batch))

    def _write_sheet(self, name: str, headings: Sequence[object], rows: Iterable[Sequence[object]]) -> None:
        file_name = f"{name}.xlsx"
        self._summary.row_counts[file_name] = 0

        def iter_rows() -> Iterator[Sequence[object]]:
            yield headings
            for row in rows:
                self._summary.row_counts[file_name] += 1
                yield [self._move_long_text(cell) for cell in row]

        self._archive.writestr(file_name, build_xlsx(iter_rows()))

    def _move_long_text(self, cell: object) -> object:
        """Return a cell, or for a text that no cell can hold the name of the file that it was written to."""
        if not isinstance(cell, str) or len(cell) <= LONGEST_CELL // 2:  # a rare character counts twice
            return cell

        self._long_texts += 1
        name = f"长文本/{self._long_texts}.txt"
        self._archive.writestr(name, cell, zipfile.ZIP_DEFLATED)
        return f"见 {name}"

    def _iter_files(self, table_reader: TableReader) -> Iterator[tuple[str, str]]:
        """Yield each file's name in the ZIP and in the storage."""
        attachments = self._rows.select(Attachment).order_by("pk").values_list("pk", "thread", "thread__number", "path")
        for pk, thread_id, number, path in attachments:
            # A recording has the caller's voice, and a photo may show her home.
            if thread_id not in table_reader.confidential_voices:
                yield f"附件/{number}/{pk}{PurePosixPath(path).suffix}", path

        for number, *recordings in self._rows.select(Lesson).values_list("thread__number", "film", "sound"):
            for recording in filter(None, recordings):
                yield f"附件/{number}/{recording}", get_recording_storage_name(recording)

    def _copy_file(self, name: str, stored_name: str) -> None:
        chunks = storage.read_file_chunks(stored_name)
        try:
            first_chunk = next(chunks, b"")
        except FileNotFoundError:
            self._summary.missing_files.append(name)
        else:
            member = zipfile.ZipInfo(name, self._archive.infolist()[0].date_time)
            with self._archive.open(member, "w", force_zip64=True) as target:
                target.writelines(chain([first_chunk], chunks))
            self._summary.file_count += 1
        self._advance(1)

    def _copy_table_photo(self, pk: int) -> None:
        if photo := Photo.objects.filter(pk=pk).first():
            self._archive.writestr(format_photo_name(pk), bytes(photo.content))
            self._summary.file_count += 1
        self._advance(1)

    def _copy_helpers_recording(self, pk: int) -> None:
        if report := VisitReport.objects.filter(pk=pk).exclude(content_type="").first():
            extension = audio.SUFFIXES[report.content_type]
            self._archive.writestr(f"附件/帮扶人的录音/{report.uuid}{extension}", bytes(report.sound))
            self._summary.file_count += 1
        self._advance(1)

    def _copy_circular_file(self, pk: int) -> None:
        if file := CircularFile.objects.filter(pk=pk).first():
            self._archive.writestr(f"附件/街道下发/{pk}{PurePosixPath(file.name).suffix}", bytes(file.content))
            self._summary.file_count += 1
        self._advance(1)

    def _copy_note_files(self, photo_ids: Iterable[int], recording_ids: Iterable[int]) -> None:
        for pk in photo_ids:
            if photo := DiaryPhoto.objects.filter(pk=pk).first():
                self._write_note_file(f"{photo.uuid}.jpg", bytes(photo.picture))
        for pk in recording_ids:
            if recording := DiaryRecording.objects.filter(pk=pk).first():
                extension = recording.content_type.partition("/")[2]
                self._write_note_file(f"{recording.uuid}.{extension}", bytes(recording.sound))

    def _write_note_file(self, name: str, content: bytes) -> None:
        self._archive.writestr(f"居民/随手记的附件/{name}", content)
        self._summary.file_count += 1
        self._advance(1)

    def _list_people(self, table_reader: TableReader) -> list[UUID]:
        """Return everybody whom a row refers to; a requester who is not registered goes by the request's uuid."""
        uuids = set(self._rows.select(Voice).filter(speaker=None).values_list("uuid", flat=True))
        for person_ids in split_into_batches(list(table_reader.person_ids)):
            uuids.update(
                Person.records.filter(pk__in=person_ids).values_list(Coalesce("merged_into__uuid", "uuid"), flat=True)
            )
        return sorted(uuids)

    def _write_description(self) -> None:
        context = {
            "community": self._rows.community,
            "exporter": self._rows.viewer.name,
            "now": self._now,
            "version": __version__,
            "summary": self._summary,
            "reasons": get_left_out_models(),
        }
        text = render_to_string("portal/full_export.txt", context)
        # With a byte order mark and Windows' line ends, the oldest Notepad shows it.
        self._archive.writestr("说明.txt", text.replace("\n", "\r\n").encode("utf-8-sig"))


def write_archive(
    target: IO[bytes], community: Place, *, viewer: Viewer, now: datetime, progress: Progress
) -> ExportSummary:
    """Write all of a community's data that the viewer may read; the caller logs the disclosure."""
    require_permission_at(viewer, PERMISSION, community.path)
    with translation.override("zh-hans"), zipfile.ZipFile(target, "w") as archive:
        return _ArchiveWriter(archive, CommunityRows(community, viewer), now, progress).write()


def format_archive_name(community: Place, now: datetime) -> str:
    """Return the name of an export's file."""
    return f"{community.name}全部数据-{to_local_date(now)}.zip"
