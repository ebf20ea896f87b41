"""The list of a period's visits, and its Word file."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.word import DOCX_CONTENT_TYPE
from mulin.core.gate import Viewer
from mulin.core.people.changes.contacts import CONTACT_PERMISSION
from mulin.core.people.models import ContactRecord
from mulin.core.people.note_parts import build_note_url
from mulin.core.places.list_filters import build_compound_filters
from mulin.core.refusals import catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import ChoiceFilter, Column, DateFilter, Export, Link, Listing, serve_list
from mulin.core.workbench.list_request import ListRequest
from mulin.core.worklog import visits
from mulin.core.worklog.periods import MONTH, Period, get_period_of_day, is_period_requested, parse_requested_period
from mulin.core.worklog.views.listing import list_period_links
from mulin.core.worklog.views.writeup import TITLE


def _disclose_residents(contacts: Iterable[ContactRecord]) -> Disclosure:
    return Disclosure((contact.person.uuid for contact in contacts), "dealings", gettext_noop("导出工作台账"))


def _download_visit_log(list_request: ListRequest, period: Period, viewer: Viewer) -> HttpResponse:
    limit = visits.MAX_PRINTED_VISITS
    contacts = list(list_request.select_rows(list_request.listing.rows)[: limit + 1])
    require(contacts, _("没有符合条件的记录。"))
    require(len(contacts) <= limit, _("Word 台账最多 %(n)s 条，请缩短时间范围，或导出 Excel。") % {"n": limit})

    response = HttpResponse(visits.render_visit_log(contacts, period, viewer), content_type=DOCX_CONTENT_TYPE)
    return mark_as_download(response, f"{period.name}走访台账.docx", discloses=_disclose_residents(contacts))


@declare_page_access(verb=CONTACT_PERMISSION)
def list_visit_log(request: Request) -> HttpResponse:
    """List the visits and calls of a period, or download them as a Word file."""
    today = timezone.localdate()
    period = get_period_of_day(today, MONTH)
    if is_period_requested(request.GET):
        with catch_refusal():  # the date filter shows what is wrong
            period = parse_requested_period(request.GET, today)

    listing = Listing(
        title=_("走访台账"),
        subtitle=period.format_title_so_far(today),
        parent=Link(TITLE, reverse("worklog:list", query=period.query)),
        rows=visits.select_visits(request.viewer, period),
        prepare=visits.build_logged_visits,
        columns=[
            Column(_("姓名"), "contact__person__name"),
            Column(_("日期"), "day", sort="at"),
            Column(_("社区"), "community"),
            Column(_("住址"), "address"),
            Column(_("走访人"), "visitor"),
            Column(_("方式"), lambda visit: visit.contact.get_channel_display()),
            Column(_("结果"), "contact__finding_text"),
        ],
        filters=[
            DateFilter(_("自选日期"), "at__date"),
            ChoiceFilter("channel", _("方式"), [(channel.value, channel.label) for channel in visits.CHANNELS]),
            *build_compound_filters(request.viewer, CONTACT_PERMISSION, "place__path"),
        ],
        export=Export(_disclose_residents),
        links=[Link(_("补记走访"), build_note_url(how="visit"), "door-open")],
        empty=_("该时段暂无记录"),
    )
    list_request = ListRequest(request, listing)
    if "word" in request.GET:
        with refusal_as_message(request):
            return _download_visit_log(list_request, period, request.viewer)
        return redirect(list_request.build_url("word"))

    listing = replace(listing, primary=Link(_("下载台账"), list_request.build_url(word="1"), "download"))
    return serve_list(request, listing, "worklog/list.html", {"periods": list_period_links(list_request, period)})
