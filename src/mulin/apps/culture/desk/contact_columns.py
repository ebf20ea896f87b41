"""Address and telephone columns of the sign-up export, filled only for staff who may edit that person."""

from __future__ import annotations

from datetime import datetime
from functools import cache

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Activity, SignUp
from mulin.core.gate import Viewer
from mulin.core.people.queries import find_people_refusing_calls
from mulin.core.workbench import Column


def build_contact_columns(activity: Activity, viewer: Viewer, now: datetime) -> list[Column]:
    """Build the address and telephone columns; the telephone is blank for somebody who died or refuses calls."""

    @cache
    def list_opted_out_people() -> set[int]:
        is_signed_up = Q(person__in=activity.sign_ups.values("person"))
        return find_people_refusing_calls(is_signed_up, now=now, subject=activity.number)

    def get_address(sign_up: SignUp) -> str:
        if not (sign_up.person and viewer.can("people.edit", sign_up.person.place_path)):
            return ""
        if sign_up.person.guest:
            return sign_up.door
        return sign_up.person.place.exported_address

    def get_phone_number(sign_up: SignUp) -> str:
        if not (sign_up.person and viewer.can("people.edit", sign_up.person.place_path)):
            return ""
        is_withheld = sign_up.person.died or sign_up.person.pk in list_opted_out_people()
        return "" if is_withheld else sign_up.person.phone

    return [Column(_("门牌"), get_address, shown=False), Column(_("电话"), get_phone_number, shown=False)]
