"""Staff pages for writing, copying, publishing and importing working methods (工作法)."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.contrib import messages
from django.db import transaction
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.apps.press.actions import working_methods as actions
from mulin.apps.press.actions.articles import PUBLISH, WRITE
from mulin.apps.press.forms.working_methods import (
    MethodForm,
    MethodImportForm,
    NewMethodForm,
    PublishableMethodForm,
    TargetPlaceForm,
)
from mulin.apps.press.models import Method
from mulin.apps.press.queries import working_methods as queries
from mulin.apps.press.rules import working_methods as rules
from mulin.apps.press.views.working_methods import get_working_method_or_404
from mulin.core import gate
from mulin.core.exports.disclosure import NOBODY
from mulin.core.gate import Viewer
from mulin.core.places.list_filters import build_community_filter
from mulin.core.places.queries import list_permitted_places
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    ActionSubject,
    Cell,
    ChoiceFilter,
    Column,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_action,
    serve_list,
    serve_record,
)
from mulin.core.workbench.action_pages import Text
from mulin.core.workbench.register_history import build_register_timeline

STATES: dict[str, tuple[Text, str]] = {
    rules.DRAFT: (gettext_lazy("草稿"), "state"),
    rules.SHOWN: (gettext_lazy("已公开"), "state state--done"),
    rules.WITHDRAWN: (gettext_lazy("已撤回"), "state"),
}
STEPS = {
    "method_written": (pgettext_lazy("history", "新建工作法"), "plus"),
    "method_shown": (pgettext_lazy("history", "公开"), "megaphone"),
    "method_withdrawn": (pgettext_lazy("history", "撤回"), "eye-off"),
    "method_brought": (pgettext_lazy("history", "导入工作法"), "upload"),
}


def _build_working_method_state_cell(method: Method) -> Cell:
    label, style = STATES.get(method.state, ("", ""))
    return Cell(label, style=style)


@declare_page_access(verb=WRITE, post=True)
def list_staff_working_methods(request: Request) -> HttpResponse:
    """List the working methods written or copied at the viewer's places, and offer the import."""
    viewer = request.viewer

    def import_uploaded_working_method(form: MethodImportForm) -> str:
        method = actions.import_working_method_file(
            data=form.cleaned_data["file"], place=form.cleaned_data["place"], by=viewer, now=timezone.now()
        )
        return reverse("press:method", args=[method.thread.number])

    import_action = Action(
        _("导入工作法"),
        import_uploaded_working_method,
        partial(MethodImportForm, places=list_permitted_places(viewer, PUBLISH)),
        icon="upload",
        success=_("已导入。"),
        note=_("导入后即公开，并注明来源。"),
    )
    listing = Listing(
        title=gettext_lazy("工作法"),
        rows=queries.list_editable_working_methods(viewer),
        views=[ListTab(_("全部")), *(ListTab(label, f"?state={code}") for code, (label, _style) in STATES.items())],
        filters=[
            SearchFilter(_("内容或编号"), ["content", "thread__number"], storable=True),
            ChoiceFilter("state", _("状态"), [(code, label) for code, (label, _style) in STATES.items()]),
            build_community_filter(viewer, WRITE),
        ],
        columns=[
            Column(
                gettext_lazy("名称"),
                lambda method: Cell(str(method), reverse("press:method_desk", args=[method.thread.number])),
            ),
            Column(gettext_lazy("编号"), "thread__number", sort="thread__number"),
            Column(gettext_lazy("来源"), "whose", sort="place_path"),
            Column(gettext_lazy("状态"), _build_working_method_state_cell),
            Column(gettext_lazy("最近更新"), "thread__changed_at", sort="thread__changed_at"),
        ],
        export=Export(NOBODY),
        actions={"bring": import_action} if viewer.can_somewhere(PUBLISH) else {},
        default_post="bring",
        links=[Link(_("借鉴其他做法"), reverse("press:methods"), "book-open")],
        primary=Link(_("新建工作法"), reverse("press:method_new"), "plus"),
        empty=_("暂无工作法"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=WRITE, post=True)
def start_working_method(request: Request) -> HttpResponse:
    """Show the form for a new working method and save it as a draft."""

    def save_new_working_method(form: NewMethodForm) -> str:
        cleaned = form.cleaned_data
        method = actions.create_working_method(
            card=form.to_method_card(),
            place=cleaned["place"],
            by=request.viewer,
            now=timezone.now(),
            key=cleaned["key"],
        )
        return reverse("press:method_desk", args=[method.thread.number])

    action = Action(
        _("新建工作法"),
        save_new_working_method,
        partial(NewMethodForm, places=list_permitted_places(request.viewer, WRITE)),
        button=_("保存草稿"),
        note=_("草稿不公开。"),
    )
    return serve_action(request, ActionSubject(title=_("工作法"), url=reverse("press:methods_desk")), action)


def _list_filled_card_parts(method: Method) -> list[tuple[Text, str]]:
    """Return the label and text of each written part of a working method, apart from its title."""
    parts = []
    for name, (label, _max_length) in rules.PARTS.items():
        text = getattr(method.card, name)
        if text and name != "title":
            parts.append((label, text))
    return parts


def _build_working_method_staff_page(method: Method) -> Record:
    return Record(
        title=str(method),
        number=method.thread.number,
        url=reverse("press:method_desk", args=[method.thread.number]),
        parent=Link(_("工作法"), reverse("press:methods_desk")),
        template="press/method_desk.html",
        facts="press/method_facts.html",
        default_post="edit",
        context=lambda: {
            "method": method,
            "state": _build_working_method_state_cell(method),
            "texts": _list_filled_card_parts(method),
            "history": partial(build_register_timeline, method.thread, STEPS),
        },
    )


def _build_working_method_actions(viewer: Viewer, method: Method) -> dict[str, Action]:
    action_kwargs: dict[str, Any] = {"number": method.thread.number, "by": viewer, "now": timezone.now()}
    may_publish = gate.has_permission(viewer, PUBLISH, method)
    is_public = method.state == rules.SHOWN

    @transaction.atomic
    def save_working_method_changes(form: MethodForm) -> None:
        actions.update_working_method(
            card=form.to_method_card(), based_on=form.cleaned_data["based_on"] or 0, **action_kwargs
        )
        if form.cleaned_data.get("show"):
            actions.publish_working_method(**action_kwargs)

    offers_publishing = may_publish and not is_public
    form_class = PublishableMethodForm if offers_publishing else MethodForm
    build_form = partial(
        form_class,
        initial=MethodForm.build_initial_data(method.card, method.revision),
        copied=bool(method.copied),
    )
    note = _("该工作法已公开，修改后立即可见。") if is_public else _("草稿不公开。")
    method_actions = {
        "edit": Action(
            _("编辑"),
            save_working_method_changes,
            build_form,
            guard=partial(actions.require_own_working_method, method),
            note=note,
            button=_("保存"),
            icon="pencil-line",
            edits=True,
        )
    }
    if may_publish:
        method_actions["show"] = Action(
            _("公开"),
            lambda _form: actions.publish_working_method(**action_kwargs),
            offered=not is_public,
            success=_("已公开。"),
            icon="megaphone",
            note=_("公开后所有人可见，其他社区可以借鉴。"),
        )
        method_actions["withdraw"] = Action(
            _("撤回"),
            lambda _form: actions.withdraw_working_method(**action_kwargs),
            offered=is_public,
            icon="eye-off",
            note=_("撤回后不再公开，已被借鉴的不受影响。"),
        )

    return method_actions


@declare_page_access(verb=WRITE, post=True)
def show_working_method_record(request: Request, number: str) -> HttpResponse:
    """Show the staff page of a working method."""
    method = get_working_method_or_404(request, number, "desk")
    method_actions = _build_working_method_actions(request.viewer, method)
    links = [
        Link(_("预览公开页面"), reverse("press:method", args=[number]), "eye"),
        Link(_("打印"), reverse("press:method_pdf", args=[number]), "printer"),
    ]

    # A copied method should say why it was changed, and what came of it, before it is published.
    is_incomplete = method.copied and not (method.card.why and method.card.result)
    can_publish = "show" in method_actions and method_actions["show"].is_offered
    is_ready_to_publish = can_publish and not is_incomplete
    next_step = "show" if is_ready_to_publish else "edit"
    return serve_record(
        request, _build_working_method_staff_page(method), method_actions, next_step=next_step, links=links
    )


@declare_page_access(verb=WRITE, get=False, post=True)
def adopt_working_method(request: Request, number: str) -> HttpResponse:
    """Copy another place's working method to one of the viewer's places."""
    viewer = request.viewer
    form = TargetPlaceForm(request.POST, places=list_permitted_places(viewer, WRITE))
    if not form.is_valid():
        messages.error(request, _("请选择借鉴单位。"))
        return redirect("press:method", number)

    with refusal_as_message(request):
        method = actions.copy_working_method(
            number=number, place=form.cleaned_data["place"], by=viewer, now=timezone.now()
        )
        messages.success(request, _("已借鉴。请按本地情况调整，填写调整原因和本地成效后再公开。"))
        return redirect("press:method_desk", method.thread.number)

    return redirect("press:method", number)


@declare_page_access(verb=PUBLISH, post=True)
def serve_working_method_action(request: Request, number: str, what: str) -> HttpResponse:
    """Serve one action of a working method's staff page at its own URL."""
    method = get_working_method_or_404(request, number, "desk")
    if (action := _build_working_method_actions(request.viewer, method).get(what)) is None:
        raise Http404
    return serve_action(request, _build_working_method_staff_page(method), action)
