"""The link from a resident's record to the resident's time-bank card."""

from __future__ import annotations

from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.people import profile
from mulin.core.people.models import Person
from mulin.core.workbench import Link


def _build_timebank_profile_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    link = Link(_("爱心储蓄卡"), reverse("timebank:account", args=[person.uuid]), "piggy-bank", _("服务"))
    links = [link] if viewer.can("hours.keep", person.place_path) else []
    return profile.ProfileSection(links=links)


def register_profile() -> None:
    profile.register("timebank", _build_timebank_profile_section)
