"""The public pages of the skills that residents of all communities offer."""

from __future__ import annotations

from uuid import UUID

from django.contrib import messages
from django.core.paginator import Paginator
from django.forms import Form
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.timebank.actions import skills
from mulin.apps.timebank.actions.accounts import MANAGE_HOURS_PERMISSION
from mulin.apps.timebank.forms.skills import SkillOfferForm, SkillRequestForm
from mulin.apps.timebank.models import Service, Skill
from mulin.apps.timebank.queries.open_requests import list_unmet_requests
from mulin.apps.timebank.views.danger import advise_on_danger
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.forms.person_field import resolve_person_field
from mulin.core.people.models import Person
from mulin.core.places.queries import get_community_title
from mulin.core.refusals import Refusal
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code, refusal_as_form_error, refusal_as_message

ROWS = 20


def _build_skill_form(request: Request, form_class: type[SkillOfferForm | SkillRequestForm]) -> Form | None:
    """Build a skill form for a resident or a worker; return None for anybody else."""
    is_worker = request.viewer.can_somewhere(MANAGE_HOURS_PERMISSION)
    if is_worker or request.viewer.person:
        return form_class(request.POST or None, worker=is_worker)
    if request.method == "POST":
        raise Http404
    return None


def _get_person_acted_for(form: Form, viewer: Viewer) -> Person:
    """Return the resident whom a worker named in the form; a resident's own form has no `who` field."""
    if "who" in form.fields:
        return resolve_person_field(form, "who", viewer)
    return Person.objects.get(uuid=viewer.person)


def _handle_volunteer_button(request: Request) -> HttpResponse:
    """Record the viewer's offer to meet an open request (the 我来帮 button)."""
    viewer = request.viewer
    if not viewer.person:
        raise Http404

    with refusal_as_message(request):
        demand = next((demand for demand in list_unmet_requests() if demand.key == request.POST["wanted"]), None)
        if demand is None:
            raise Refusal(_("已经有人帮忙了，谢谢您。"))

        volunteer = Person.objects.get(uuid=viewer.person)
        offer = skills.volunteer_for_service(
            person=volunteer, service=demand.service, path=demand.path, by=viewer, now=timezone.now()
        )
        messages.success(request, _("谢谢您。%(place)s的社工会和您约时间。") % {"place": demand.community})
        return redirect("timebank:own_help", offer.uuid)

    return redirect("timebank:skills")


@declare_page_access(everybody=True, post=True)
def list_skills(request: Request) -> HttpResponse:
    """List the open help requests and the offered skills, with a form to offer one."""
    if "wanted" in request.POST:
        return _handle_volunteer_button(request)

    viewer = request.viewer
    form = _build_skill_form(request, SkillOfferForm)
    service = request.GET.get("service", "")
    if form and form.is_valid():
        with refusal_as_form_error(form):
            skill_fields = {name: form.cleaned_data[name] for name in ("called", "service", "words", "agreed", "key")}
            skills.publish_skill(
                person=_get_person_acted_for(form, viewer), by=viewer, now=timezone.now(), **skill_fields
            )
            messages.success(request, _("已发布。有邻居需要帮忙时，社区会联系安排。"))
            return redirect("timebank:skills")

    visible_skills = gate.filter_visible(Skill.objects.select_related("person"), viewer, "list").order_by("-pk")
    if service in Service.values:
        visible_skills = visible_skills.filter(service=service)
    page = Paginator(visible_skills, ROWS).get_page(request.GET.get("page"))
    skills_with_communities = [(skill, get_community_title(skill.person.place_path)) for skill in page]

    demands = list_unmet_requests(viewer.home)
    if service in Service.values:
        demands = [demand for demand in demands if demand.service == service]

    context = {
        "form": form,
        "page": page,
        "rows": skills_with_communities,
        "services": Service.choices,
        "service": service,
        "wanted": demands,
    }
    return render(request, "timebank/skills.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True, post=True)
def show_skill(request: Request, uuid: UUID) -> HttpResponse:
    """Show an offered skill, which can be requested or withdrawn here."""
    viewer = request.viewer
    skill = gate.get_visible_or_404(Skill.objects.select_related("person"), viewer, "read", uuid=uuid)
    if "withdraw" in request.POST:
        skills.withdraw_skill(skill=skill, by=viewer)
        messages.success(request, _("已撤下。"))
        return redirect("timebank:skills")

    is_own_skill = str(skill.person.uuid) == viewer.person
    form = None if is_own_skill else _build_skill_form(request, SkillRequestForm)
    if form and form.is_valid():
        with refusal_as_form_error(form):
            request_fields = {name: form.cleaned_data[name] for name in ("words", "key")}
            help_request = skills.request_skill(
                skill=skill, person=_get_person_acted_for(form, viewer), by=viewer, now=timezone.now(), **request_fields
            )
            messages.success(request, _("已收到。社区会和您约时间，服务完成后时长记入对方的爱心储蓄卡。"))
            advise_on_danger(request, form.cleaned_data["words"])
            is_entered_by_worker = "who" in form.fields
            page_name = "timebank:help" if is_entered_by_worker else "timebank:own_help"
            return redirect(page_name, help_request.uuid)

    community_title = get_community_title(skill.person.place_path)
    may_withdraw = gate.has_permission(viewer, "withdraw", skill)
    context = {"row": skill, "form": form, "home": community_title, "may_withdraw": may_withdraw}
    return render(request, "timebank/skill.html", context, status=get_form_status_code(request))
