"""Address and telephone columns of the sign-up export, filled only for staff who may edit that person."""

from __future__ import annotations

from datetime import datetime
from functools import cache

from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Activity, SignUp
from mulin.core.gate import Viewer
from mulin.core.people.models import Consent, Purpose
from mulin.core.people.queries import has_withdrawn_consent
from mulin.core.workbench import Column


def build_contact_columns(activity: Activity, viewer: Viewer, now: datetime) -> list[Column]:
    """Build the address and telephone columns; the telephone is blank if consent to contact was withdrawn."""

    @cache
    def list_opted_out_people() -> set[int]:
        withdrawn = Consent.objects.filter(purpose=Purpose.CONTACT, withdrawn_at__isnull=False)
        participants_consents = withdrawn.filter(person__in=activity.sign_ups.values("person")).select_related("person")
        # A consent's `subject` is the number of the one thing that it is for, or empty if it is general. A withdrawn
        # row stays even if the person consents again, so `has_withdrawn_consent` checks that no valid one is left.
        return {
            consent.person_id
            for consent in participants_consents
            if consent.subject in ("", activity.number)
            and has_withdrawn_consent(consent.person, Purpose.CONTACT, now=now, subject=consent.subject)
        }

    def get_address(sign_up: SignUp) -> str:
        if not (sign_up.person and viewer.can("people.edit", sign_up.person.place_path)):
            return ""
        if sign_up.person.guest:
            return sign_up.door
        return sign_up.person.place.exported_address

    def get_phone_number(sign_up: SignUp) -> str:
        if not (sign_up.person and viewer.can("people.edit", sign_up.person.place_path)):
            return ""
        return "" if sign_up.person.pk in list_opted_out_people() else sign_up.person.phone

    return [Column(_("门牌"), get_address, shown=False), Column(_("电话"), get_phone_number, shown=False)]
