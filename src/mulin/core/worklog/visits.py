"""The log of visits (走访台账), read from the contact record: who went to whom, when, and with what result."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any
from uuid import UUID

from django.db.models import QuerySet
from django.utils import timezone, translation
from docx.shared import Pt

from mulin.core import gate
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.exports import word
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.people.changes.contacts import CONTACT_PERMISSION, MADE, Channel
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.models import ContactRecord, Person
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path
from mulin.core.worklog.periods import Period
from mulin.core.worklog.signals import findings_wanted

CHANNELS = (Channel.VISIT, Channel.HOUSEHOLD, Channel.HELPER, Channel.CALL)
MAX_PRINTED_VISITS = 2000


@dataclass(frozen=True)
class LoggedVisit:
    """A line of the log; the community and the address are those of its day."""

    contact: ContactRecord
    day: date
    community: str
    address: str
    visitor: str


def select_visits(viewer: Viewer, period: Period) -> QuerySet[ContactRecord]:
    """Return the visits and calls that were made in the viewer's places in a period, the latest first."""
    contacts = gate.filter_visible(ContactRecord.objects.all(), viewer, MADE).filter(
        viewer.build_scope_filter(CONTACT_PERMISSION, "place__path"),
        channel__in=CHANNELS,
        at__gte=start_of_day(period.first),
        at__lt=end_of_day(period.last),
    )
    return contacts.select_related("person", "place").order_by("-at", "-pk")


def _map_visitor_names(contacts: Sequence[ContactRecord]) -> dict[str, str]:
    helper_uuids = {contact.actor for contact in contacts if contact.channel == Channel.HELPER and contact.actor}
    helpers = Person.objects.filter(uuid__in=helper_uuids).values_list("uuid", "name")
    staff_names = get_actor_names({contact.actor for contact in contacts} - helper_uuids)
    return staff_names | {str(uuid): name for uuid, name in helpers}


def build_logged_visits(contacts: Sequence[ContactRecord]) -> list[LoggedVisit]:
    """Return the lines of some contacts, looking up all names at once."""
    visitors = _map_visitor_names(contacts)
    paths = [get_community_path(contact.place.path) if contact.place else "" for contact in contacts]
    communities = {place.path: place.title for place in Place.objects.filter(path__in=set(paths))}
    return [
        LoggedVisit(
            contact=contact,
            day=to_local_date(contact.at),
            community=communities.get(path, ""),
            address=contact.place.exported_address if contact.place else "",
            visitor=visitors.get(contact.actor, ""),
        )
        for contact, path in zip(contacts, paths, strict=True)
    ]


def _map_findings(contacts: Sequence[ContactRecord], viewer: Viewer) -> dict[UUID, str]:
    responses: list[Any] = findings_wanted.send(sender=None, contacts=contacts, viewer=viewer)
    return {uuid: text for _receiver, findings in responses for uuid, text in findings.items()}


@translation.override("zh-hans")
def render_visit_log(contacts: Sequence[ContactRecord], period: Period, viewer: Viewer) -> bytes:
    """Render the log as a Word file, the earliest visit first."""
    visits = build_logged_visits(sorted(contacts, key=lambda contact: (contact.at, contact.pk)))
    communities = {visit.community for visit in visits}
    only_community = communities.pop() if len(communities) == 1 else ""
    title = word.clean_document_text(f"{only_community}{period.name}走访台账")
    document = word.create_official_document(title, author=only_community, made_at=timezone.now())
    document.add_heading(title, level=0)

    findings = _map_findings(contacts, viewer)
    rows = [
        (
            str(position),
            format_full_chinese_date(visit.day),
            visit.contact.person.name,
            visit.address if only_community else visit.community + visit.address,
            visit.visitor,
            visit.contact.get_channel_display(),
            visit.contact.finding_text,
            word.clean_document_text(findings.get(visit.contact.source_uuid, "")),
        )
        for position, visit in enumerate(visits, 1)
    ]
    headings = ("序号", "日期", "居民", "住址", "走访人", "方式", "结果", "走访情况")
    cells = [[word.DocxCell(text) for text in row] for row in rows]
    word.add_table(document, headings, cells, (10, 32, 14, 21, 14, 17, 20, 28), small=True)

    closing = document.add_paragraph(f"共{len(visits)}条记录。　　　　负责人（签字）：", style=word.IN_TABLES)
    closing.paragraph_format.space_before = Pt(12)
    return word.save_document(document)
