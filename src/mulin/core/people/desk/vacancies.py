"""The page of a task to find a successor for an office, a course or another vacant post."""

from __future__ import annotations

from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.people.actions.moves import close_vacancy_without_successor
from mulin.core.people.models import Person, Vacancy
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, serve_record


@declare_page_access(verb="people.read", post=True)
def show_vacancy(request: Request, uuid: UUID) -> HttpResponse:
    """Show a vacant post and since when it is vacant, with a link to name the successor."""
    viewer = request.viewer
    vacancy = gate.get_visible_or_404(Vacancy.objects.select_related("departure"), viewer, "read", uuid=uuid)
    readable = gate.filter_visible(Person.objects.all(), viewer, "read")

    def close_without_successor(_form: forms.Form) -> str:
        close_vacancy_without_successor(vacancy=vacancy, by=viewer, now=timezone.now())
        return reverse("desk")

    def build_context() -> dict[str, object]:
        former = readable.filter(pk=vacancy.departure.person_id).first() if vacancy.departure else None
        concerned = readable.filter(pk=vacancy.person_id).first() if vacancy.person_id else None
        return {
            "vacancy": vacancy,
            "former": former,
            "concerned": concerned,
            "may_fill": viewer.can(vacancy.url_verb, vacancy.place_path),
        }

    record = Record(
        title=vacancy.title,
        url=request.path,
        parent=Link(_("待办"), reverse("desk")),
        template="people/vacancy.html",
        facts="people/vacancy_facts.html",
        context=build_context,
    )
    action = Action(
        _("无需接替"),
        close_without_successor,
        forms.Form,
        note=_("仅结束该待办，不影响其他记录。"),
        success=_("待办已完成。"),
        icon="check",
    )
    return serve_record(request, record, {"close": action})
