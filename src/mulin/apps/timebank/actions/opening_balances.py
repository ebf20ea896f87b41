"""Entering the balance of a card that was kept on paper or in another system; a second person credits it."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION, get_or_open_account
from mulin.apps.timebank.actions.applications import create_card_application
from mulin.apps.timebank.models import Account, Application, Holder
from mulin.apps.timebank.queries.cards import find_carried_minutes
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require


def enter_opening_balance(*, person: Person, minutes: int, by: Viewer, now: datetime) -> Application | None:
    """Return the application to credit an old balance, or None if it is zero or was entered before."""
    require_permission_at(by, MANAGE_HOURS_PERMISSION, person.place_path)
    with transaction.atomic():
        Person.with_guests.select_for_update(no_key=True).get(pk=person.pk)  # two may enter the same list at once
        waiting = Application.objects.filter(person=person, kind=Application.Kind.CARRY, state=Application.State.ASKED)
        entered_minutes = find_carried_minutes(person) or waiting.values_list("minutes", flat=True).first()
        if entered_minutes:
            message = _("已录入过原有余额 %(time)s。如有错误，待审核的请先退回，已入账的请先在卡上冲正。")
            require(minutes == entered_minutes, message % {"time": format_minutes(entered_minutes)})
            return None

        if not minutes:
            get_or_open_account(person, by=by, now=now)
            return None

        cards = Account.objects.filter(pk__in=Holder.objects.filter(person=person).values("account"))
        require(not cards.filter(status="closed").exists(), _("该卡已注销。"))
        return create_card_application(person=person, kind=Application.Kind.CARRY, minutes=minutes, by=by, now=now)
