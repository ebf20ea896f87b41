"""A resident's access log as a PDF in large print."""

from __future__ import annotations

from datetime import datetime, timedelta
from itertools import groupby

from django.http import HttpResponse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.access.actor_names import get_access_log_field_labels, get_actor_names_with_residents
from mulin.core.access.models import Look
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import Disclosure
from mulin.core.exports.pdf_response import render_pdf_response
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.language import is_english_active
from mulin.core.people.changes.data_handovers import describe_handover, list_data_handovers
from mulin.core.people.models import Person
from mulin.core.people.queries.sensitive_reads import FIELDS
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.engines import typeset

PRINTED_PERIOD = timedelta(days=183)
MOST = 60  # headings and paragraphs in one printout


def _build_handover_blocks(person: Person, now: datetime) -> list[typeset.Heading | typeset.Paragraph]:
    """Return a section on the resident's data that went to other organisations; empty if none did."""
    handovers = list(list_data_handovers(person).filter(made_at__gte=now - PRINTED_PERIOD)[:MOST])
    if not handovers:
        return []

    lines = (f"{to_local_date(handover.made_at)} {describe_handover(handover)}" for handover in handovers)
    return [typeset.Heading(_("向其他单位提供的记录")), *map(typeset.Paragraph, lines)]


def _build_look_blocks(looks: list[Look]) -> list[typeset.Heading | typeset.Paragraph]:
    """Return a heading for each day and a line for each of its looks, without repeats."""
    actor_names = get_actor_names_with_residents(look.viewer for look in looks)
    field_labels = get_access_log_field_labels()

    blocks: list[typeset.Heading | typeset.Paragraph] = []
    for day, days_looks in groupby(looks, key=lambda look: to_local_date(look.at)):
        lines = []
        for look in days_looks:
            placeholders = {
                "who": actor_names.get(look.viewer, _("已删除的账号")),
                "field": field_labels.get(look.field, look.field),
                "purpose": _(look.purpose),
            }
            lines.append(_("%(who)s查看了%(field)s，用途：%(purpose)s") % placeholders)

        heading = format_full_date(day)
        blocks += [typeset.Heading(heading), *map(typeset.Paragraph, dict.fromkeys(lines))]
    return blocks


def render_access_log_pdf(person: Person, *, now: datetime, complete: bool = True) -> HttpResponse:
    """Render the last half year of a resident's access log by day, with repeats on one day as one line.

    Unless it is `complete`, it leaves out the looks at sensitive fields and the handovers, and says so.
    """
    own_log = Look.objects.filter(subject=person.uuid, at__gte=now - PRINTED_PERIOD)
    # Looks at marks and the purposes of handovers can tell that the resident has a mark.
    printable_log = own_log if complete else own_log.exclude(field__in=FIELDS)
    recent_looks = list(printable_log.order_by("-pk")[: MOST * 4])  # more than are printed, as repeats are merged
    look_blocks = _build_look_blocks(recent_looks)

    if complete:
        blocks = [*_build_handover_blocks(person, now), *look_blocks]
    else:
        notice = _("身份证号和登记情况被谁查看过、资料提供给了谁，本页未列出。如需打印，请联系社工。")
        blocks = [typeset.Paragraph(notice), *look_blocks]

    if not blocks:
        blocks = [typeset.Paragraph(_("近半年没有人查看过您的资料。"))]

    community = find_community_of_path(person.place_path)
    subdistrict = find_subdistrict()
    community_title = community.title if community else _("社区")
    document = typeset.LargePrint(
        title=_("%(name)s的资料查阅记录") % {"name": person.name},
        blocks=blocks[:MOST],
        community=community_title,
        phone=choose_duty_phone(community, subdistrict),
        printed=to_local_date(now),
        english=is_english_active(),
    )
    disclosure = Disclosure([person.uuid], "looks", gettext_noop("打印给本人"))
    return render_pdf_response(
        "large_print", document, file="looks", place_path=person.place_path, discloses=disclosure
    )
