"""Staff pages for petitions (formal complaints, 信访)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from functools import partial
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Q
from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.apps.voice.actions import petitions as actions
from mulin.apps.voice.actions.locking import require_active_voice
from mulin.apps.voice.desk.act_days import with_act_day
from mulin.apps.voice.desk.voice_record import build_voice_detail_page, get_staff_voice_or_404
from mulin.apps.voice.forms.petitions import STEPS, PetitionLimitsForm, RecusalForm
from mulin.apps.voice.models import Petition, PetitionRule, Voice
from mulin.apps.voice.queries import petitions as queries
from mulin.apps.voice.rules import petition as rules
from mulin.apps.voice.views.petitions import build_petition_context, get_petition_or_404
from mulin.core import gate
from mulin.core.access.second_person import describe_second_person
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY
from mulin.core.places.queries import get_community_title
from mulin.core.records.calendar import VERB
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    TimelineItem,
    build_any_choice_filter,
    build_due_cell,
    serve_action,
    serve_list,
    serve_record,
)

RECUSE_ACTION = "aside"


def _describe_petition_stage(petition: Petition) -> str:
    return _("本人已撤回") if petition.withdrawn else petition.get_stage_display()


def _build_petition_due_cell(petition: Petition) -> Cell:
    due_on = None if petition.withdrawn else petition.due_on
    return build_due_cell(due_on, timezone.localdate())


@declare_page_access(verb=queries.HANDLE_PERMISSION)
def list_petitions(request: Request) -> HttpResponse:
    """List the petitions that the viewer may handle."""
    petitions = queries.list_petitions_viewer_handles(request.viewer)
    running = Q(due_on__isnull=False) & ~Q(voice__state=Voice.State.WITHDRAWN)
    flags = {"running": running, "late": running & Q(due_on__lt=timezone.localdate())}

    def build_number_cell(petition: Petition) -> Cell:
        return Cell(
            petition.voice.thread.number, href=reverse("voice:petition_desk", args=[petition.voice.thread.number])
        )

    listing = Listing(
        title=_("信访事项"),
        subtitle=_("请先登记诉求，再在诉求页面登记为信访事项"),
        rows=petitions,
        columns=[
            Column(gettext_lazy("编号"), build_number_cell, sort="voice__thread__number"),
            Column(gettext_lazy("状态"), _describe_petition_stage, sort="stage"),
            Column(
                gettext_lazy("社区"),
                lambda petition: get_community_title(petition.voice.place_path),
                sort="voice__place_path",
            ),
            Column(
                gettext_lazy("收到日期"),
                lambda petition: to_local_date(petition.voice.heard_at),
                sort="voice__heard_at",
            ),
            Column(gettext_lazy("送达期限"), _build_petition_due_cell, sort="due_on"),
        ],
        views=[
            ListTab(_("全部")),
            ListTab(_("在办"), "?flag=running", petitions.filter(running).count()),
            ListTab(_("逾期"), "?flag=late", petitions.filter(flags["late"]).count()),
        ],
        filters=[
            SearchFilter(_("编号"), ["voice__thread__number"], storable=True),
            ChoiceFilter("stage", _("状态"), Petition.Stage.choices),
            ChoiceFilter(
                "flag",
                _("标记"),
                [("running", _("在办")), ("late", _("逾期"))],
                apply=build_any_choice_filter(lambda flag: flags[flag]),
            ),
            DateFilter(_("收到日期"), "voice__heard_at__date"),
        ],
        export=Export(discloses=NOBODY),  # the exported file holds nobody's personal data
        empty=_("暂无信访事项"),
    )
    return serve_list(request, listing)


@declare_page_access(verb="matter.open", post=True)
def register_voice_as_petition(request: Request, number: str) -> HttpResponse:
    """Show and process the form that registers a waiting voice as a petition."""
    viewer = request.viewer
    now = timezone.now()
    voice = get_staff_voice_or_404(viewer, number)
    gate.require_permission(viewer, "matter.open", voice)

    def save_petition(form: RecusalForm) -> str:
        petition = actions.receive_petition(number=number, by=viewer, now=now, **form.cleaned_data)
        handler = describe_second_person(
            queries.HANDLE_PERMISSION,
            voice.place_path,
            lambda colleague: not gate.has_permission(colleague, queries.HANDLE_PERMISSION, petition),
            way_out=_("本系统中无人可以办理，请转上一级信访部门。"),
        )
        messages.success(request, _("已登记为信访事项。%(who)s") % {"who": handler})

        may_handle = gate.has_permission(viewer, queries.HANDLE_PERMISSION, petition)
        return reverse("voice:petition_desk", args=[number]) if may_handle else reverse("voice:pile")

    action = Action(
        _("登记为信访事项"),
        save_petition,
        partial(RecusalForm, staff=queries.list_staff_with_permission(voice, "voice.read", timezone.localdate())),
        note=_("信访事项不公开，也不会转给被反映的单位。办理期间不能暂停计时。"),
        success="",
    )
    return serve_action(
        request,
        build_voice_detail_page(viewer, voice, now, provisions=rules.list_petition_provisions()),
        with_act_day(action),
    )


def _build_petition_actions(
    request: Request, petition: Petition, state: rules.PetitionState, staff: dict[str, str]
) -> dict[str, Action]:
    arguments: dict[str, Any] = {"number": petition.voice.thread.number, "by": request.viewer, "now": timezone.now()}

    def run_petition_step(verb: str, form: forms.Form) -> None:
        if verb == rules.SERVED:
            actions.record_petition_letter_delivery(**arguments, **form.cleaned_data)
        else:
            actions.issue_petition_letter(verb=verb, **arguments, **form.cleaned_data)

    def require_step_due(verb: str) -> None:
        require_active_voice(petition.voice)
        rules.require_next_petition_step(state, verb)

    def recuse_staff(form: RecusalForm) -> str:
        actions.recuse_petition_staff(**arguments, **form.cleaned_data)
        return reverse("voice:petitions")

    letter_note = _("文书出具后不能修改。请打印、盖章并送交信访人，再登记送达。")
    petition_actions = {}
    for verb, form_class in STEPS.items():
        is_delivery = verb == rules.SERVED
        petition_actions[verb] = Action(
            getattr(form_class, "title"),  # noqa: B009 - the forms share no class that declares it
            partial(run_petition_step, verb),
            form_class,
            guard=partial(require_step_due, verb),
            note="" if is_delivery else letter_note,
            icon="send" if is_delivery else "file-text",
        )

    petition_actions[RECUSE_ACTION] = Action(
        RecusalForm.title,
        recuse_staff,
        partial(RecusalForm, staff=staff),
        guard=partial(require_active_voice, petition.voice),
        icon="eye-off",
    )
    return petition_actions


def _build_petition_timeline(petition: Petition, letters: Sequence[queries.PetitionLetter]) -> list[TimelineItem]:
    number = petition.voice.thread.number
    items = [
        TimelineItem(
            to_local_date(petition.voice.heard_at), _("收到信访"), quote=petition.voice.shown_words, icon="inbox"
        )
    ]
    for order, letter in enumerate(letters, 1):
        href = reverse("voice:petition_letter", args=[number, order])
        text = "\n".join(letter.paragraphs)
        items.append(TimelineItem(letter.day, letter.title, letter.issue_note, text=text, href=href, icon="file-text"))
        if letter.served_on:
            late_text = ""
            if letter.late:
                late_text = ngettext("逾期 %(n)s 天", "逾期 %(n)s 天", letter.late) % {"n": letter.late}
            tone = "warm" if letter.late else ""
            served = _("已送达")
            way = " · ".join(filter(None, (letter.way, letter.service_note)))
            items.append(TimelineItem(letter.served_on, served, who=way, text=late_text, icon="send", tone=tone))
    return items[::-1]


@declare_page_access(verb=queries.HANDLE_PERMISSION, post=True)
def show_petition(request: Request, number: str) -> HttpResponse:
    """Show a petition's file to staff, with the actions for its next steps."""
    petition = get_petition_or_404(request.viewer, number, queries.HANDLE_PERMISSION)
    petition_context = build_petition_context(petition)
    today: date = petition_context["today"]
    letters: Sequence[queries.PetitionLetter] = petition_context["letters"]  # those issued so far, oldest first
    state: rules.PetitionState = petition_context["state"]

    names_by_ref = queries.list_staff_with_permission(petition.voice, "voice.read", today)
    recused_refs = petition.aside.split()  # `aside` holds the references of the recused staff, separated by spaces
    recused_names = [names_by_ref[ref] for ref in dict.fromkeys(recused_refs) if ref in names_by_ref]
    recusable_staff = {ref: name for ref, name in names_by_ref.items() if ref not in recused_refs}
    status = {
        "aside": recused_names,
        "stage": _describe_petition_stage(petition),
        "due": _build_petition_due_cell(petition),
    }

    def build_context() -> dict[str, Any]:
        timeline = _build_petition_timeline(petition, letters)
        return petition_context | status | {"timeline": timeline}

    record = Record(
        title=_("信访事项 %(number)s") % {"number": number},
        url=request.path,
        parent=Link(_("信访事项"), reverse("voice:petitions")),
        template="voice/petition_desk.html",
        facts="voice/petition_side.html",  # the template of the side panel
        dated=petition,  # lets the page correct the dates that were typed for the petition
        context=build_context,
        default_post=request.POST.get("step", ""),  # earlier versions' forms name their action in `step`, not `do`
    )

    links = [
        Link(
            _("打印%(title)s") % {"title": letter.title},
            reverse("voice:petition_letter", args=[number, order]),
            "printer",
        )
        for order, letter in enumerate(letters, 1)
    ]
    links.append(Link(_("查看信访人及补充内容"), reverse("voice:voice_desk", args=[number]), "user-round"))

    next_verbs = list(state.next)  # the steps that may follow; each is also the name of an action
    return serve_record(
        request,
        record,
        _build_petition_actions(request, petition, state, recusable_staff),
        next_step=next_verbs[0] if next_verbs else "",
        links=links,
    )


@declare_page_access(verb=VERB, post=True)
def edit_petition_time_limits(request: Request) -> HttpResponse:
    """Show the statutory time limits for petitions and let the office set shorter local ones."""
    current = queries.get_petition_time_limits(timezone.localdate())

    def save_petition_time_limits(form: PetitionLimitsForm) -> None:
        data = form.cleaned_data
        by = request.viewer
        limits = rules.PetitionLimits(*(data[name] for name in rules.PetitionLimits._fields))
        actions.set_petition_time_limits(
            limits=limits, starts_on=data["starts_on"], source=data["source"], by=by, now=timezone.now()
        )

    sentence = _("%(tell_days)s 天告知，%(answer_days)s 天办结，最多延长 %(extra_days)s 天")
    versions = PetitionRule.objects.order_by("-starts_on", "-pk")
    record = Record(
        title=_("信访期限"),
        url=request.path,
        parent=Link(_("规则设置"), reverse("voice:rules")),
        template="voice/rule.html",
        facts="voice/petition_side.html",
        context=lambda: {
            "current": sentence % current._asdict(),
            "provisions": rules.list_petition_provisions(),
            "timeline": [
                TimelineItem(version.starts_on, sentence % vars(version), text=version.source) for version in versions
            ],
        },
        default_post="set",
    )

    action = Action(
        _("设定本地期限"),
        save_petition_time_limits,
        partial(PetitionLimitsForm, initial=current._asdict()),
        note=_("适用于生效日期起收到的信访事项，此前的不变。"),
        button=_("保存"),
        icon="pencil-line",
        edits=True,
    )
    return serve_record(request, record, {"set": action}, next_step="set")
