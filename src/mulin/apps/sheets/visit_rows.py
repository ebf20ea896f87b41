"""Filling a superior's log of visits (走访记录表) from the contact record, which holds nobody's words."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from uuid import UUID

from django.urls import reverse
from django.utils import timezone, translation
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.rules.setup import VISITS
from mulin.core import gate
from mulin.core.access.actor_names import parse_ref_uuids
from mulin.core.dates import to_local_date
from mulin.core.exports import row_sources
from mulin.core.exports.row_sources import RowQuery, RowSource, SourceColumn, SourceRow
from mulin.core.people import facts
from mulin.core.people.changes.contacts import CONTACT_PERMISSION, MADE, Channel, Finding
from mulin.core.people.entry_text import get_actor_names
from mulin.core.people.models import ContactRecord, Person

_COLUMNS = (
    SourceColumn("day", gettext_lazy("走访日期"), ("走访日期", "走访时间", "探访日期", "探访时间", "日期", "时间")),
    SourceColumn("name", gettext_lazy("走访对象"), ("走访对象", "探访对象", "被走访人", "姓名")),
    SourceColumn("address", gettext_lazy("住址"), ("家庭住址", "住址", "地址", "走访地点"), private=True),
    SourceColumn("sex", gettext_lazy("性别"), ("性别",), optional=True),
    SourceColumn("age", gettext_lazy("年龄"), ("年龄",), optional=True),
    SourceColumn("phone", gettext_lazy("电话"), ("联系电话", "联系方式", "电话"), optional=True, private=True),
    SourceColumn("visitor", gettext_lazy("走访人"), ("走访人", "走访人员", "探访人", "探访人员")),
    SourceColumn("channel", gettext_lazy("走访方式"), ("走访方式", "探访方式")),
    SourceColumn("finding", gettext_lazy("走访结果"), ("走访结果", "探访结果"), private=True),
)


def _load_visits(query: RowQuery) -> list[list[ContactRecord]]:
    """Return the visits at which somebody was met, by the place where they were made; each has a record a person."""
    records = ContactRecord.objects.filter(
        channel__in=(Channel.VISIT, Channel.HOUSEHOLD, Channel.HELPER),
        at__date__range=(query.first_day, query.last_day),
        place__path__startswith=query.path,
        private=False,
    ).exclude(finding=Finding.MISSED)

    visits = defaultdict[tuple[UUID, int | None], list[ContactRecord]](list)
    for record in (
        gate.filter_visible(records, query.viewer, MADE).select_related("person", "place").order_by("at", "pk")
    ):
        visits[record.source_uuid, record.place_id].append(record)
    # The other members of the household are named only if nobody was met in person.
    return [[record for record in visit if record.is_in_person] or visit for visit in visits.values()]


def _build_row(visit: Sequence[ContactRecord], visitor: str | None, details: Mapping[str, facts.Value]) -> SourceRow:
    record = visit[0]
    names = "、".join(contact.person.name for contact in visit)
    values = {
        **(details if len(visit) == 1 else {}),
        "day": to_local_date(record.at),
        "name": names,
        "address": record.place.exported_address if record.place else None,
        "visitor": visitor,
        "channel": record.get_channel_display(),
        "finding": "、".join(dict.fromkeys(contact.finding_text for contact in visit)),
    }
    values["sex"] = {"male": "男", "female": "女"}.get(str(values.get("sex")))
    url = reverse("people:person", args=[record.person.uuid]) if details else ""
    return SourceRow(names, url, values, tuple(contact.person.uuid for contact in visit))


def _list_visit_rows(query: RowQuery) -> list[SourceRow]:
    visits = _load_visits(query)
    actors = {visit[0].actor for visit in visits}
    people = gate.filter_visible(Person.objects.all(), query.viewer, "list")
    helpers = people.in_bulk(parse_ref_uuids(actors, ""), field_name="uuid")
    visitors = get_actor_names(actors) | {str(uuid): helper.name for uuid, helper in helpers.items()}

    residents = people.in_bulk({visit[0].person_id for visit in visits}).values()
    details = facts.load_fact_values(
        residents, ("sex", "age", "phone"), viewer=query.viewer, now=timezone.now(), day=query.last_day, log=False
    )  # the preview and the download log those whom they show
    with translation.override("zh-hans"):
        return [
            _build_row(visit, visitors.get(visit[0].actor), details.get(visit[0].person_id, {})) for visit in visits
        ]


def register_visit_rows() -> None:
    title = gettext_lazy("走访记录")
    row_sources.register(RowSource(VISITS, title, CONTACT_PERMISSION, _COLUMNS, "day", _list_visit_rows, "dealings"))
