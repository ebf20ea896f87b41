"""The buttons and sign-up forms on an activity's public page."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.db import transaction
from django.http import Http404
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import attendance, sign_ups
from mulin.apps.culture.forms.sign_ups import ShiftSignUpForm, SignUpForm
from mulin.apps.culture.queries.activities import ActivityDetails
from mulin.apps.culture.rules.codes import parse_sign_up_code
from mulin.core.people.models import Person
from mulin.core.web.pages import Request
from mulin.core.workbench import Action


def build_activity_buttons(request: Request, details: ActivityDetails) -> dict[str, Action]:
    """Build the actions that accept an offered seat, cancel a sign-up and request a certificate."""
    viewer = request.viewer
    code = parse_sign_up_code(request.POST.get("code", ""))
    arguments: dict[str, Any] = {"number": details.row.number, "by": viewer, "now": details.now}

    def issue_own_certificate(_form: object) -> str:
        if not viewer.person:
            raise Http404
        attendance.issue_course_certificates(person=Person.objects.get(uuid=viewer.person), **arguments)
        return reverse("culture:paper", args=[details.row.number, "certificate"])

    def cancel_sign_up(_form: object) -> None:
        # The people who signed up together share one code. A button that cancels just one of them posts the uuid of
        # that person's sign-up as `only`. Without it, the whole party is cancelled.
        sign_ups.cancel_sign_up(code=code, only=request.POST.get("only", ""), **arguments)

    return {
        "accept": Action(
            _("确认参加"),
            lambda _form: sign_ups.accept_offered_seat(code=code, **arguments),
            success=_("名额已确认。"),
        ),
        "give_back": Action(_("取消报名"), cancel_sign_up, success=_("报名已取消，感谢您的告知。")),
        "certify": Action(_("我的学习证明"), issue_own_certificate, success=""),
    }


def build_sign_up_actions(request: Request, details: ActivityDetails, *, is_organiser: bool) -> dict[str, Action]:
    """Build the actions that sign up to attend and to help; each leads to its receipt."""
    arguments: dict[str, Any] = {"number": details.row.number, "by": request.viewer, "now": details.now}
    # The forms take the activity's details as `file`, and whether the viewer runs the activity as `runs`.
    form_options: dict[str, Any] = {"file": details, "viewer": request.viewer, "runs": is_organiser}

    @transaction.atomic  # naming a colleague creates her record
    def sign_up_to_attend(form: SignUpForm) -> str:
        code = sign_ups.sign_up_party(**(arguments | form.build_action_arguments()))
        return f"{request.path}?code={code}"

    @transaction.atomic
    def sign_up_to_help(form: ShiftSignUpForm) -> str:
        codes = sign_ups.sign_up_helpers(**(arguments | form.build_action_arguments()))

        # A festival's page also offers the shifts of its parts, and the receipt is on the part's page.
        shift = next(slot for slot in details.slots if str(slot.row.uuid) == form.cleaned_data["shift"])
        return f"{reverse('culture:activity', args=[shift.activity.number])}?code={codes[0]}"

    attend_form = partial(SignUpForm, auto_id="come-%s", **form_options)
    help_form = partial(ShiftSignUpForm, auto_id="help-%s", **form_options)
    return {
        "come": Action(_("报名参加"), sign_up_to_attend, attend_form, success=_("报名成功。")),
        "help": Action(_("志愿者报名"), sign_up_to_help, help_form, success=_("报名成功。")),
    }
