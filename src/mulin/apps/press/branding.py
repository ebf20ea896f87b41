"""Registration of community logos and signs with core: permissions, entry texts and checks."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from typing import Any

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.press.actions import street_signs
from mulin.apps.press.actions.branding import PUBLISH_PERMISSION, build_logo_payload
from mulin.apps.press.actions.branding_thread import KIND
from mulin.apps.press.models import Identity, Sign, SignKind
from mulin.apps.press.paper.branding import build_pdf_style
from mulin.core import gate
from mulin.core.exports import pdf_response
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.places.queries import get_community_path
from mulin.core.records import checks, entry_text
from mulin.core.records.checks import Finding
from mulin.core.records.day_corrections import append_late_entry
from mulin.core.records.models import Entry
from mulin.core.records.writing import EntryData
from mulin.engines import typeset


class SignPolicy:
    """The access policy for street signs: public to read, managed by those who edit the local map."""

    def visible(self, rows: QuerySet[Sign], viewer: Viewer, purpose: str) -> QuerySet[Sign]:
        """Return all signs, or for the `desk` purpose only those the viewer manages."""
        if purpose == "desk":
            return rows.filter(viewer.build_scope_filter(street_signs.MAP_EDIT_PERMISSION))
        return rows

    def may(self, viewer: Viewer, verb: str, row: Sign) -> bool:
        """Allow anybody to read a sign, and only map editors or the system to change it."""
        return (
            verb == "read" or viewer.ref == SYSTEM.ref or viewer.can(street_signs.MAP_EDIT_PERMISSION, row.place_path)
        )


def _build_street_sign_text_params(payload: dict[str, Any]) -> dict[str, Any]:
    return {"name": payload["name"], "what": SignKind(payload["kind"]).label}


ENTRY_TEXTS: dict[str, Callable[[dict[str, Any]], tuple[str, str]]] = {
    "face_chosen": lambda fact: (_("已设定社区标识"), fact["name"]),
    "home_photo_set": lambda _fact: (_("已更换首页照片"), ""),
    "redacted": lambda _fact: (_("已删除首页照片"), ""),
    "sign_planned": lambda fact: (_("计划在%(name)s安装%(what)s") % _build_street_sign_text_params(fact), ""),
    "sign_put_up": lambda fact: (_("已在%(name)s安装%(what)s") % _build_street_sign_text_params(fact), ""),
    "sign_renewed": lambda fact: (_("已更换%(name)s的%(what)s") % _build_street_sign_text_params(fact), ""),
    "sign_taken_down": lambda fact: (_("已拆除%(name)s的%(what)s") % _build_street_sign_text_params(fact), ""),
}


def describe_branding_entry(line: EntryData) -> tuple[str, str]:
    """Return the sentence and detail text for a register entry about a logo, home photo or sign."""
    sentence, detail = ENTRY_TEXTS[line.verb](line.payload)
    return sentence, append_late_entry(detail, line)


def _verify_logos() -> Iterator[int | Finding]:
    """Compare each community's logo with its latest register entry; yield the faults, and 1 for each logo checked."""
    latest_payloads = {}
    entries = Entry.objects.filter(thread__kind=KIND, verb="face_chosen").order_by("seq")
    for path, payload in entries.values_list("thread__place_path", "payload"):
        latest_payloads[path] = json.loads(payload)

    for logo in Identity.objects.order_by("pk"):
        if latest_payloads.get(logo.place_path) != build_logo_payload(logo):
            yield Finding(logo.name, "社区标识与台账不一致")
        yield 1


def find_community_pdf_style(path: str) -> typeset.Look | None:
    """Return the logo and colours for a community's PDFs, or None if it has chosen none."""
    logo = Identity.objects.filter(place_path=get_community_path(path)).first()
    return build_pdf_style(logo.face) if logo else None


def register_branding() -> None:
    """Register the PDF style, policies, entry texts and check of logos and signs."""
    pdf_response.register_theme_provider(find_community_pdf_style)
    gate.register(Identity, gate.PublicPolicy(PUBLISH_PERMISSION))
    gate.register(Sign, SignPolicy())
    entry_text.register((KIND,), describe_branding_entry)
    checks.register(checks.Check("社区标识", Identity.objects.count, _verify_logos))
