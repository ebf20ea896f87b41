"""Staff pages for banning two people from being paired, whether they are paired now or not."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.care.actions import pair_ending
from mulin.apps.care.actions.assessments import CARE_PERMISSION
from mulin.apps.care.desk.action_subjects import build_pair_action_page_header, build_person_action_page_header
from mulin.apps.care.forms.assessments import AdvanceBanForm, BanForm
from mulin.apps.care.models import Pair
from mulin.core import gate
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, serve_action


def _build_ban_action(run: Callable[[Any], object], form: type[BanForm]) -> Action:
    return Action(
        _("设置回避"),
        run,
        form,
        note=_("如两人正在结对，将立即结束，今后不再配对。如设置有误，您或书记可以撤销。"),
        success=_("已设置回避，两人今后不再配对。"),
        button=_("确认回避"),
    )


@declare_page_access(verb=CARE_PERMISSION, post=True)
def ban_existing_pair(request: Request, uuid: UUID) -> HttpResponse:
    """Let staff ban a pair's helper and resident from being paired, with a confidential (sealed) reason."""
    viewer = request.viewer
    pair = gate.get_visible_or_404(Pair.objects.select_related("person", "helper__person"), viewer, "read", uuid=uuid)
    gate.require_permission(viewer, CARE_PERMISSION, pair)

    def save_ban(form: BanForm) -> str:
        pair_ending.ban_pairing(
            helper=pair.helper, person=pair.person, by=viewer, now=timezone.now(), **form.cleaned_data
        )
        return reverse("care:person", args=[pair.person.uuid])

    return serve_action(request, build_pair_action_page_header(pair, viewer), _build_ban_action(save_ban, BanForm))


@declare_page_access(verb=CARE_PERMISSION, post=True)
def ban_pair_in_advance(request: Request, uuid: UUID) -> HttpResponse:
    """Let staff ban two people who were never proposed to each other from being paired."""
    viewer = request.viewer
    person = gate.get_visible_or_404(Person.with_guests.all(), viewer, "read", uuid=uuid)

    def save_ban(form: AdvanceBanForm) -> None:
        cleaned_data = form.cleaned_data
        other_person = resolve_person_field(form, "name", viewer)
        pair_ending.ban_pairing_between_people(
            one=person,
            other=other_person,
            side=cleaned_data["side"],
            reason=cleaned_data["reason"],
            by=viewer,
            now=timezone.now(),
        )

    return serve_action(request, build_person_action_page_header(person), _build_ban_action(save_ban, AdvanceBanForm))
