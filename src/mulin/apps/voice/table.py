"""Spreadsheet exports of matters, commitments and voices, in the terms of the staff lists."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import QuerySet

from mulin.apps.voice.models import Commitment, Matter, Voice
from mulin.apps.voice.queries import categories
from mulin.apps.voice.queries.matters import to_last_second
from mulin.apps.voice.queries.status_labels import get_staff_status
from mulin.core.dates import to_local_date
from mulin.core.places.queries import get_community_title


def iter_matter_export_rows(rows: QuerySet[Matter]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per matter, with its status and its numbers of voices and speakers."""
    yield (
        "台账号",
        "事项",
        "说明",
        "类别",
        "在哪个社区",
        "到哪一步",
        "时限",
        "谁在办",
        "第几轮",
        "几条民声",
        "哪天立的",
        "几位反映人",
    )
    for matter in rows.select_related("thread", "holder").iterator(chunk_size=500):
        community = get_community_title(matter.place_path)
        status = get_staff_status(matter.phase, matter.outcome, matter.holder.kind).label
        due = to_last_second(matter.due_at)
        opened = to_local_date(matter.opened_at)
        description_cells = (
            matter.thread.number,
            matter.title,
            matter.description,
            categories.get_category_name(matter.category),
        )
        yield (
            *description_cells,
            community,
            status,
            due,
            matter.holder.name,
            matter.round,
            matter.voice_count,
            opened,
            matter.speaker_count,
        )


COMMITMENT_HEADINGS = ("谁答应的", "答应了什么", "哪天答应的", "哪天前办好", "到哪一步", "哪天办好的")
DATE_CHANGE_HEADINGS = ("先前答应哪天", "想改到哪天")


def iter_commitment_export_rows(rows: QuerySet[Matter]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per commitment of these matters, earliest due first."""
    yield "台账号", "事项", "在哪个社区", *COMMITMENT_HEADINGS, *DATE_CHANGE_HEADINGS
    promised = Commitment.objects.filter(matter__in=rows.order_by().values("pk"))
    commitments = promised.select_related("matter__thread", "owner").order_by("due_on", "pk")
    for commitment in commitments.iterator(chunk_size=500):
        if commitment.delivered_at:
            status = "已办结"
        elif commitment.dropped_at:
            status = "已终止"
        else:
            status = "办理中"

        delivered_on = to_local_date(commitment.delivered_at) if commitment.delivered_at else ""
        matter_cells = (
            commitment.matter.thread.number,
            commitment.matter.title,
            get_community_title(commitment.matter.place_path),
        )
        promised_on = to_local_date(commitment.promised_at) if commitment.promised_at else ""
        yield (
            *matter_cells,
            commitment.owner.name,
            commitment.what,
            promised_on,
            commitment.due_on,
            status,
            delivered_on,
            commitment.first_on or "",
            commitment.wanted_on or "",
        )


def iter_waiting_voice_rows(rows: QuerySet[Voice]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per waiting voice; its number identifies it if the file is imported again."""
    yield "台账号", "时限", "什么时候说的", "社区", "在哪里", "说了什么", "来路"
    for voice in rows.defer(None).iterator(chunk_size=500):  # `defer(None)` loads the columns that the list left out
        community = get_community_title(voice.place_path)
        location = "" if voice.confidential else voice.where
        yield (
            voice.thread.number,
            voice.due_at,
            voice.heard_at,
            community,
            location or voice.place.title,
            voice.exported_words,
            voice.get_channel_display(),
        )


def iter_call_list_rows(rows: QuerySet[Voice]) -> Iterator[tuple[object, ...]]:
    """Yield a header and one row per speaker to call, without phone numbers, which the page shows one at a time."""
    yield "台账号", "谁说的", "社区", "哪里", "什么事"
    for voice in rows.iterator(chunk_size=500):
        name = voice.listed_name
        yield voice.thread.number, name, get_community_title(voice.place_path), voice.place.title, voice.about  # type: ignore[attr-defined]
