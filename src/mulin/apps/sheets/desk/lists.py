"""Staff lists for form filling: remembered forms, past fills and the forms for one resident."""

from __future__ import annotations

from functools import partial
from uuid import UUID

from django.contrib import messages
from django.db.models import Max, OuterRef, QuerySet, Subquery
from django.db.models.functions import Length
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions.fills import delete_remembered_form, update_form_fill
from mulin.apps.sheets.actions.uploads import Upload, start_form_fill
from mulin.apps.sheets.forms.fills import UploadForm
from mulin.apps.sheets.forms.setup import MODES
from mulin.apps.sheets.models import Fill, RememberedForm
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION
from mulin.apps.sheets.rules.setup import FormSetup, RowMode
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import parse_uuid
from mulin.core.people.desk.resident_record import get_person_or_404
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.places.queries import find_community_of_path, list_permitted_places
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import refusal_as_message
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    Column,
    Link,
    Listing,
    ListTab,
    SearchFilter,
    serve_list,
)


def list_form_tabs() -> list[ListTab]:
    """Return the tabs shared by the form-filling lists."""
    return [
        ListTab(_("已存表格"), reverse("sheets:forms")),
        ListTab(_("填表记录"), reverse("sheets:fills")),
    ]


def build_upload_action(request: Request, person: Person | None = None) -> Action:
    """Return the action that uploads a form and starts filling it in."""

    def start_fill_from_upload(form: UploadForm) -> HttpResponse:
        file = form.cleaned_data["file"]
        secret = encryption.get_browser_secret(request)
        fill = start_form_fill(
            upload=Upload(file.name, file.read(), secret, form.cleaned_data["head_row"]),
            place=form.cleaned_data["place"],
            person=person.uuid if person else None,
            by=request.viewer,
            now=timezone.now(),
        )
        return encryption.set_secret_cookie(redirect("sheets:fill", fill.uuid), secret)

    home = find_community_of_path(person.place_path) if person else None
    return Action(
        _("上传表格"),
        start_fill_from_upload,
        partial(UploadForm, viewer=request.viewer, home=home),
        note=_("下载前可先预览。含名单的文件仅加密暂存一天，且只能在当前浏览器打开。"),
        success="",
        icon="upload",
    )


def _list_remembered_forms(viewer: Viewer) -> QuerySet[RememberedForm]:
    own_fills = (
        Fill.objects.filter(viewer.build_scope_filter(FILL_PERMISSION), form=OuterRef("pk"))
        .values("form")
        .annotate(at=Max("done_at"))
    )
    remembered_forms = RememberedForm.objects.defer("blank").annotate(
        size=Length("blank"), filled_at=Subquery(own_fills.values("at"))
    )
    return gate.filter_visible(remembered_forms.order_by("-saved_at", "-pk"), viewer, "list")


def _describe_form_row_meaning(remembered: RememberedForm) -> str:
    mode = RowMode(FormSetup.from_json(remembered.setup).mode)
    return str(MODES.get(mode, _("一事一行")))


def _build_fill_again_button_cell(remembered: RememberedForm, query: dict[str, str] | None = None) -> Cell:
    has_blank_file = getattr(remembered, "size", 0)  # annotated by `_list_remembered_forms`
    if not has_blank_file:
        return Cell(_("上传新表"), href=reverse("sheets:forms", query={"do": "upload"}), style="button")
    label = _("填写此表") if query else _("再次填写")
    return Cell(label, post=reverse("sheets:again", args=[remembered.uuid], query=query))


def _build_bulk_delete_action(viewer: Viewer, ticked: list[RememberedForm]) -> Action:
    def delete_ticked_forms(_form: object) -> None:
        may_delete = all(gate.has_permission(viewer, "forget", ticked_form) for ticked_form in ticked)
        require(may_delete, _("只有街道办和最后保存者可以删除。"))
        for ticked_form in ticked:
            delete_remembered_form(remembered=ticked_form, by=viewer)

    return Action(
        _("删除"),
        delete_ticked_forms,
        note=_("删除后，所有社区都无法再使用这些表格的填写设置，下次上传时须重新核对。"),
        success=_("已删除。"),
    )


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_remembered_forms(request: Request) -> HttpResponse:
    """List the forms whose setup has been saved for reuse in the sub-district."""
    viewer = request.viewer
    listing = Listing(
        title=gettext_lazy("填表"),
        subtitle=_("上传上级表格，按居民档案自动填写，按原格式下载"),
        rows=_list_remembered_forms(viewer),
        views=list_form_tabs(),
        filters=[SearchFilter(_("表格名称"), ["title"])],
        columns=[
            Column(gettext_lazy("表格"), "title", sort="title"),
            Column(gettext_lazy("表格类型"), _describe_form_row_meaning),
            Column(gettext_lazy("上次填写"), "filled_at", sort="filled_at"),
            Column(gettext_lazy("操作"), _build_fill_again_button_cell),
        ],
        key="uuid",
        bulk={"forget": BulkAction(_("删除"), partial(_build_bulk_delete_action, viewer))},
        actions={"upload": build_upload_action(request)},
        primary="upload",
        default_post="upload",
        export=None,
        empty=_("暂无表格。上传并填写一次后会自动保存。"),
    )
    return serve_list(request, listing)


@declare_page_access(verb=FILL_PERMISSION, post=True)
def list_forms_for_resident(request: Request, uuid: UUID) -> HttpResponse:
    """List the remembered one-person forms that can be filled in for a resident."""
    person = get_person_or_404(request.viewer, uuid, FILL_PERMISSION)
    listing = Listing(
        title=_("填申请表"),
        subtitle=person.name,
        parent=Link(person.name, reverse("people:person", args=[person.uuid])),
        rows=_list_remembered_forms(request.viewer).filter(one_person=True, size__gt=0),  # type: ignore[misc]
        columns=[
            Column(gettext_lazy("表格"), "title"),
            Column(gettext_lazy("操作"), partial(_build_fill_again_button_cell, query={"person": str(person.uuid)})),
        ],
        actions={"upload": build_upload_action(request, person)},
        primary="upload",
        default_post="upload",
        export=None,
        empty=_("暂无一人一表的表格。上传 Word 表格并填写一次后会自动保存。"),
    )
    return serve_list(request, listing)


def _choose_place_for_form_fill(viewer: Viewer, remembered: RememberedForm, person: Person | None) -> Place:
    """Return the resident's community, else where the viewer last filled the form, else the first place."""
    places = list_permitted_places(viewer, FILL_PERMISSION)
    if person:
        place = find_community_of_path(person.place_path)
    else:
        own_fills = remembered.fills.filter(made_by=viewer.ref, place__in=places, done_at__isnull=False)
        last_place_ids = list(own_fills.order_by("-done_at", "-pk").values_list("place", flat=True)[:1])
        place = places.filter(pk__in=last_place_ids).first()

    place = place or places.first()
    if place is None:
        raise Refusal(_("填表需要整个社区的权限，请联系管理员开通。"))
    return place


@declare_page_access(verb=FILL_PERMISSION, get=False, post=True)
def refill_remembered_form(request: Request, uuid: UUID) -> HttpResponse:
    """Start filling in a blank form that was saved for reuse; with `?fill=`, for the day and place of that fill."""
    viewer = request.viewer
    person_param = request.GET.get("person")
    remembered = gate.get_visible_or_404(RememberedForm.objects.all(), viewer, "read", uuid=uuid)
    person = get_person_or_404(viewer, parse_uuid(person_param), FILL_PERMISSION) if person_param else None
    earlier = None
    if "fill" in request.GET:
        earlier = gate.get_visible_or_404(remembered.fills.all(), viewer, "read", uuid=parse_uuid(request.GET["fill"]))

    with refusal_as_message(request, messages.WARNING):
        require(remembered.blank, _("上次上传的文件含有名单，系统未保存。请重新上传，原来的填写设置仍可使用。"))
        secret = encryption.get_browser_secret(request)
        fill = start_form_fill(
            upload=Upload(remembered.file_name, bytes(remembered.blank), secret, is_stored_blank=True),
            place=earlier.place if earlier else _choose_place_for_form_fill(viewer, remembered, person),
            person=person.uuid if person else None,
            by=viewer,
            now=timezone.now(),
        )
        if earlier:
            update_form_fill(fill=fill, setup=FormSetup.from_json(earlier.setup), day=earlier.day, by=viewer)
        return encryption.set_secret_cookie(redirect("sheets:fill", fill.uuid), secret)

    return redirect("sheets:forms")


@declare_page_access(verb=FILL_PERMISSION)
def list_form_fills(request: Request) -> HttpResponse:
    """List the forms that were filled in at the viewer's places, and the viewer's own drafts."""
    viewer = request.viewer
    all_fills = (
        Fill.objects.select_related("place").defer("file", "unconverted", "submitted_rows").order_by("-made_at", "-pk")
    )
    listing = Listing(
        title=gettext_lazy("填表"),
        rows=gate.filter_visible(all_fills, viewer, "list"),
        views=list_form_tabs(),
        filters=[SearchFilter(_("表格名称"), ["title"])],
        columns=[
            Column(gettext_lazy("表格"), lambda fill: Cell(fill.title, href=reverse("sheets:fill", args=[fill.uuid]))),
            Column(gettext_lazy("填报范围"), "place__title"),
            Column(gettext_lazy("统计日期"), "day", sort="day"),
            Column(gettext_lazy("行数"), lambda fill: fill.rows if fill.done_at else "", numeric=True),
            Column(
                gettext_lazy("接收单位"),
                lambda fill: FormSetup.from_json(fill.setup).recipient if fill.done_at else "",
            ),
            Column(gettext_lazy("完成时间"), lambda fill: fill.done_at or Cell(_("草稿"), style="tag"), sort="done_at"),
        ],
        links=[Link(_("上传表格"), reverse("sheets:forms", query={"do": "upload"}), "upload")],
        export=None,
    )
    return serve_list(request, listing)
