"""The link from a resident's profile page to the one-person forms."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.models import Person
from mulin.core.workbench import Link


def _build_resident_profile_section(person: Person, viewer: Viewer, now: datetime) -> profile.ProfileSection:
    link = Link(_("填申请表"), reverse("sheets:for_person", args=[person.uuid]), "file-text", _("档案"), frequent=True)
    links = [link] if viewer.can(FILL_PERMISSION, person.place_path) else []
    return profile.ProfileSection(links=links)


def register_resident_profile_section() -> None:
    profile.register("sheets", _build_resident_profile_section)
