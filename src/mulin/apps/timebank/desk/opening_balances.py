"""录入原有余额: saving a list of existing cards' balances with one form."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from django.contrib import messages
from django.db import transaction
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.actions.applications import is_involved_in_application
from mulin.apps.timebank.actions.opening_balances import enter_opening_balance
from mulin.apps.timebank.desk.past_help import locate_past_help
from mulin.apps.timebank.forms.opening_balances import OpeningBalancesForm
from mulin.apps.timebank.models import Application
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.access.second_person import describe_second_person
from mulin.core.gate import Viewer
from mulin.core.refusals import require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, paper_sheet


@transaction.atomic
def _enter_balances(form: OpeningBalancesForm, viewer: Viewer) -> list[Application]:
    now = timezone.now()
    row_numbers_by_person: dict[int, int] = {}
    applications = []
    for row in form.rows:
        questions = form.holders[row.number]
        with row.blame_cell("holder"):
            (person,) = questions.get_or_create_people(locate_past_help(questions, None, timezone.localdate(), viewer))
            first_number = row_numbers_by_person.setdefault(person.pk, row.number)
            require(first_number == row.number, _("与第 %(n)s 行重复，请只保留一行。") % {"n": first_number})

        with row.blame_cell("hours"):
            application = enter_opening_balance(person=person, minutes=form.minutes[row.number], by=viewer, now=now)
        if application:
            applications.append(application)
    return applications


def _describe_entered_balances(applications: Sequence[Application]) -> str:
    second_person = describe_second_person(
        MANAGE_HOURS_PERMISSION,
        applications[0].place_path,
        lambda colleague: all(is_involved_in_application(application, colleague) for application in applications),
    )
    total = format_minutes(sum(application.minutes for application in applications))
    message = _("已录入 %(n)s 人的余额，合计 %(time)s，待审核。%(who)s")
    return message % {"n": len(applications), "time": total, "who": second_person}


def build_opening_balances_action(request: Request) -> Action:
    """Return the action that enters a list of old balances."""

    def save_list(form: OpeningBalancesForm) -> str:
        applications = _enter_balances(form, request.viewer)
        if skipped_count := len(form.rows) - len(applications):
            messages.info(request, _("%(n)s 人此前已录入或余额为 0，无需再次审核。") % {"n": skipped_count})
        if not applications:
            return reverse("timebank:find")

        messages.success(request, _describe_entered_balances(applications))
        return reverse("timebank:applications", query={"kind": Application.Kind.CARRY})

    return Action(
        _("录入原有余额"),
        save_list,
        partial(OpeningBalancesForm, viewer=request.viewer),
        note=_("填写纸质卡或原系统的余额，每人一次。由一位同事审核后入账并自动开卡，不计入任何年度的服务时长。"),
        success="",
        icon="list-checks",
        fields=paper_sheet.FIELDS_TEMPLATE,
        buttons=paper_sheet.BUTTONS_TEMPLATE,
    )
