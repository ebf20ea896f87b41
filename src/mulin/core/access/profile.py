"""The cards and data request links that `core.access` adds to a resident's record page."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access import queries, tokens
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.models import DataRequest, Person
from mulin.core.workbench import Link
from mulin.core.workbench.action_pages import Text

CARDS = 20  # the most cards shown on the page


def get_data_request_labels() -> dict[str, Text]:
    """Return the name of the action that records each kind of data request."""
    kind = DataRequest.Kind
    return {kind.COPY: _("申请资料副本"), kind.CORRECTION: _("申请更正资料"), kind.ERASURE: _("申请删除资料")}


def _build_access_profile_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    section = profile.ProfileSection()
    rights_heading = _("授权与权利")
    if gate.has_permission(viewer, "card.issue", person):
        section.context["cards"] = [
            (card, tokens.format_code_in_groups(card.number)) for card in queries.list_person_cards(person)[:CARDS]
        ]
        section.folds.append("access/cards.html")
        if not person.died:
            url = reverse("access:cards", args=[person.uuid])
            section.links.append(Link(_("发放或补办邻里卡"), url, "qr-code", _("服务"), frequent=True))

    if person.guest:  # her record has its own links for her rights
        return section

    if gate.has_permission(viewer, "people.edit", person):
        url = reverse("access:rights", args=[person.uuid])
        section.links += [
            Link(label, f"{url}?kind={kind}", "file-text", rights_heading)
            for kind, label in get_data_request_labels().items()
        ]

    section.links.append(
        Link(_("打印查阅记录"), reverse("access:looks_sheet_for", args=[person.uuid]), "printer", rights_heading)
    )
    return section


def register_profile_section() -> None:
    profile.register("access", _build_access_profile_section)
