"""The page for filling in one form: its preview, correction actions and download."""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.http import HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions import collections, fills
from mulin.apps.sheets.desk.preview import SHOWN_NAMES, FillPreview, describe_worksheet_layout_doubts
from mulin.apps.sheets.forms.fills import FileRecipientForm, PersonForm, ResidentSelectionForm, SendToCommunitiesForm
from mulin.apps.sheets.forms.setup import MODES, CodesForm, ColumnsForm, LayoutForm, RowsForm
from mulin.apps.sheets.models import Answer, Fill
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries.files import Download
from mulin.apps.sheets.queries.fills import compare_with_previous_list, open_stored_form_file
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm, parse_form_file
from mulin.apps.sheets.queries.gaps import can_have_gaps, compute_form_key, list_form_gaps
from mulin.apps.sheets.queries.initial_setup import propose_form_setup
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.rules.setup import BY_ROW, FormSetup, RowMode
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.person_lookup import resolve_person_field
from mulin.core.exports.disclosure import NOBODY, Disclosure, mark_as_download
from mulin.core.exports.form_gaps import FormGap, GappedForm, GapRound, get_gap_filler
from mulin.core.places.models import Kind
from mulin.core.places.queries import find_community_of_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, render_record, serve_record


def serve_filled_file(download: Download, people: list[UUID], field: str = "name") -> HttpResponse:
    """Return a filled file as a download, declaring the people it names for the access log."""
    discloses = Disclosure(people, field, gettext_noop("填写上级的表格")) if people else NOBODY
    return mark_as_download(HttpResponse(download.data, download.content_type), download.name, discloses=discloses)


class FillPage:
    """The actions and context of the page on which a form is filled in, while its file can be opened."""

    def __init__(self, request: Request, fill: Fill, opened: OpenForm) -> None:
        self.request = request
        self.fill = fill
        self.opened = opened
        self.setup = opened.setup
        self.viewer = request.viewer
        self.change = partial(fills.update_form_fill, fill=fill, by=request.viewer)

    @cached_property
    def plan(self) -> FillPlan:
        """Return the cell values that the form would be filled with now."""
        return compute_form_fill_values(self.opened)

    @property
    def names_people(self) -> bool:
        """Return whether the filled file names people, which makes its download a logged handover."""
        return self.setup.mode != RowMode.COUNTS

    @property
    def asks(self) -> bool:
        """Return whether any guessed code or layout still needs a worker's confirmation."""
        return bool(self.plan.new_codes or self.opened.doubts)

    @cached_property
    def gaps(self) -> list[FormGap]:
        """Return the columns that could be asked at the doors."""
        return list(list_form_gaps(self.opened, self.plan.lines))

    @cached_property
    def rounds(self) -> list[GapRound]:
        """Return the rounds that have asked, or are asking, for this form."""
        if not can_have_gaps(self.opened):
            return []
        return get_gap_filler().list_rounds(compute_form_key(self.opened), self.opened.place.path, self.viewer)

    def build_gapped_form(self) -> GappedForm:
        """Return what a round needs to know of the form."""
        opened = self.opened
        people = [line.item.person for line in self.plan.lines if line.item.person]
        return GappedForm(
            key=compute_form_key(opened),
            url=self.request.path,
            title=self.fill.title,
            file_name=self.fill.file_name,
            column_count=sum(bool(slot.column and slot.heads and not slot.column.hidden) for slot in opened.slots),
            people={person.pk: person.place_path for person in people if person.left_on is None},
            selection="" if opened.has_rows else self.setup.query or "",
            gaps=self.gaps,
            keep=lambda until: fills.keep_fill_for_round(
                fill=self.fill, opened=opened, plan=self.plan, until=until, by=self.viewer
            ),
        )

    def save_selection(self, form: ResidentSelectionForm) -> None:
        """Store the selection of residents, the reference date and the place."""
        self.change(setup=form.build_setup(), day=form.cleaned_data["day"], place=form.cleaned_data.get("place"))

    def save_person(self, form: PersonForm) -> None:
        """Store the resident that a one-person form is about, and use that resident's community."""
        person = resolve_person_field(form, "name", self.viewer)
        self.change(
            setup=self.setup, place=find_community_of_path(person.place_path), answers={"person": str(person.uuid)}
        )

    def save_layout(self, form: LayoutForm) -> None:
        """Re-read the worksheet with the chosen layout; unchanged columns keep their data unless row type changes."""
        setup = form.build_setup()
        opened = replace(self.opened, setup=setup, form=parse_form_file(self.opened.data, setup, self.viewer))
        moved = {"sheet", "first", "last"} & set(form.changed_data) and "mode" not in form.changed_data
        title = self.fill.title
        if "sheet" in form.changed_data:  # another sheet lists other people
            title = opened.form.title or title
            opened = replace(opened, setup=replace(setup, query=None))
        setup = propose_form_setup(opened, title, mode="" if moved else form.cleaned_data["mode"])
        lists = {RowMode.PEOPLE, RowMode.HOUSEHOLDS, RowMode.MEMBERS}
        if setup.mode == self.setup.mode or {setup.mode, self.setup.mode} <= lists:
            kept = {key: one for key, one in self.setup.slots.items() if key in setup.slots or key.startswith("blank:")}
            setup = replace(setup, slots={**setup.slots, **kept})
        stale = dict.fromkeys(self.opened.answers, "") if moved else {}
        self.change(setup=setup, answers=stale)

    def save_row_answers(self, form: RowsForm) -> str:
        """Store the worker's answers to questions on the form's rows; return the next batch's URL, if any."""
        self.change(setup=self.setup, answers=form.answers)
        return f"{self.request.path}?do=rows&start={form.next_start}" if form.next_start else ""

    def download_filled_form(self, form: FileRecipientForm) -> HttpResponse:
        """Fill in the form, log the handover and return the file."""
        download, plan = fills.hand_over_filled_form(
            fill=self.fill,
            opened=self.opened,
            recipient=form.cleaned_data.get("recipient", ""),
            purpose=form.cleaned_data.get("purpose", ""),
            by=self.viewer,
            now=self.opened.now,
        )
        return serve_filled_file(download, plan.people, self.opened.source.field if self.opened.source else "name")

    def send(self, form: SendToCommunitiesForm) -> str:
        """Send the form to the chosen communities and return the new collection's URL."""
        given = {**form.cleaned_data, "communities": list(form.cleaned_data["communities"])}
        sent = collections.send_form_to_communities(
            fill=self.fill, opened=self.opened, by=self.viewer, now=self.opened.now, **given
        )
        return reverse("sheets:collection", args=[sent.uuid])

    def submit_to_office(self, _form: FileRecipientForm) -> None:
        """Submit the filled form to the sub-district office as the community's answer."""
        collections.submit_requested_form_to_office(
            fill=self.fill, opened=self.opened, by=self.viewer, now=self.opened.now
        )

    def build_correction_actions(self) -> dict[str, Action]:
        """Return the actions that change what is filled in."""
        opened = self.opened
        collected = self.fill.collection_id is not None
        start = self.request.GET.get("start", "")
        by_row = any(one.source == BY_ROW for one in self.setup.slots.values())
        listing = self.setup.mode not in {RowMode.ONE, RowMode.COUNTS, RowMode.SOURCE}
        actions = {
            "who": Action(
                _("选人和日期") if listing else _("范围和日期"),
                self.save_selection,
                partial(ResidentSelectionForm, opened=opened, fixed_place=collected),
                button=_("保存"),
                note=_("什么条件都不选，就是全部居民。") if listing and not opened.has_rows else "",
                icon="funnel",
                edits=True,
            ),
            "columns": Action(
                _("调整各列"),
                lambda form: self.change(setup=replace(self.setup, slots=form.assignments)),
                partial(ColumnsForm, opened=opened),
                button=_("保存"),
                note=_("下载以后，全街道再填这张表都会沿用；统一填写的内容只留给本社区。"),
                fields="sheets/columns_fields.html",
                icon="layout-list",
                edits=True,
            ),
            "codes": Action(
                _("核对写法"),
                lambda form: self.change(setup=form.build_setup()),
                partial(CodesForm, opened=opened, plan=self.plan),
                offered=bool(self.plan.codes),
                button=_("保存"),
                note=_("档案里的每种说法在这张表里怎么写。核对一次，以后不再问。"),
                icon="list-checks",
            ),
        }
        if self.setup.mode == RowMode.ONE:
            actions["person"] = Action(_("选择居民"), self.save_person, PersonForm, button=_("保存"), icon="user-round")
        if opened.has_rows:
            actions["rows"] = Action(
                _("逐行核对"),
                self.save_row_answers,
                partial(
                    RowsForm,
                    opened=opened,
                    plan=self.plan,
                    start=int(start) if start.isdecimal() and len(start) < 7 else 0,
                ),
                offered=by_row or any(match.candidates for match in self.plan.matches),
                button=_("保存"),
                note=_("没有确认的行不会填。"),
                icon="check",
                edits=True,
            )
        if opened.layout and not collected:
            layout = partial(LayoutForm, opened=opened)
            actions["layout"] = Action(
                _("调整表头"), self.save_layout, layout, button=_("保存"), icon="layers", edits=True
            )
        return actions

    def build_actions(self) -> dict[str, Action]:
        """Return all actions that the viewer may take on the form being filled in."""
        setup = self.setup
        ready = not self.plan.refusal
        initial = {
            "recipient": setup.recipient or (_("社区公示栏") if setup.wall else ""),
            "purpose": setup.purpose or self.fill.title,
        }
        actions = self.build_correction_actions()
        if asking := get_gap_filler().build_action(self.request, self.build_gapped_form):
            is_being_asked = any(gap_round.is_running for gap_round in self.rounds)
            actions["round"] = replace(asking, offered=bool(self.gaps) and not is_being_asked)

        one_press = not self.find_next_step()
        actions["download"] = Action(
            _("换个单位或用途下载") if one_press else _("下载填好的表"),
            self.download_filled_form,
            partial(FileRecipientForm, initial=initial, names_people=self.names_people, asks=self.asks),
            offered=ready,
            success="",
            note=_("交给谁、做什么用、有哪些栏目，会记入表上每位居民的查阅记录，本人看得到。填好的文件系统不保存。")
            if self.names_people
            else "",
            intro="sheets/confirm.html",
            icon="download",
            button=_("下载填好的表"),
            in_menu=self.names_people or not one_press,
        )
        if self.fill.collection_id is not None:
            actions["submit"] = Action(
                _("报送街道"),
                self.submit_to_office,
                partial(FileRecipientForm, names_people=False, asks=self.asks),
                offered=ready,
                success=_("已报送。"),
                note=_("名单和数字以现在为准，并记入每位居民的查阅记录。要留底的话，请先下载。"),
                intro="sheets/confirm.html",
                icon="send",
            )
        elif self.fill.place.kind == Kind.STREET and self.viewer.can(COLLECT_PERMISSION, self.fill.place_path):
            actions["send"] = Action(
                _("下发给社区"),
                self.send,
                SendToCommunitiesForm,
                offered=ready and not self.fill.sealed and setup.mode != RowMode.ONE,
                success=_("已下发。"),
                note=_("每个社区会收到一条待办，按现在的各列、条件和日期填。报齐以后可以下载汇总表。"),
                intro="sheets/confirm.html",
                icon="send",
            )
        return actions

    def find_next_step(self) -> str:
        """Return the name of the next action, or "" if the file can be downloaded with one click."""
        if self.plan.refusal:
            if self.setup.mode == RowMode.ONE:
                return "person"
            reads = any(one.fact for one in self.setup.slots.values())
            return "who" if reads and not self.opened.has_rows else "columns"
        if any(match.is_open for match in self.plan.matches):
            return "rows"
        if self.fill.collection_id is not None:
            return "submit"
        known = bool(self.setup.recipient and self.setup.purpose) or not self.names_people
        return "" if known and not self.asks else "download"

    def build_context(self) -> dict[str, Any]:
        """Return the template context of the form-filling page and of its action pages' side panel."""
        opened = self.opened
        source = self.opened.source
        context = {
            "fill": self.fill,
            "opened": opened,
            "plan": self.plan,
            "preview": FillPreview(opened, self.plan),
            "doubts": describe_worksheet_layout_doubts(opened),
            "kind": source.title if source else MODES.get(RowMode(self.setup.mode), ""),
            "one_press": not self.find_next_step(),
            "most": SHOWN_NAMES,
            "rounds": self.rounds,
        }
        if self.request.method != "POST" and "do" not in self.request.GET:
            context["changes"] = compare_with_previous_list(self.fill, opened, self.plan)
            context["preview"].log_previewed_people()  # type: ignore[attr-defined]
        return context


def _show_unavailable_form_fill(request: Request, fill: Fill, record: Record) -> HttpResponse:
    """Show the page for a form being filled in whose file has expired or belongs to another worker."""
    answer = Answer.objects.filter(collection=fill.collection_id, place=fill.place).first()
    links = [Link(_("上传表格"), reverse("sheets:forms", query={"do": "upload"}), "upload")]
    if answer:
        links = [Link(_("查看填报任务"), reverse("sheets:answer", args=[answer.uuid]))]
    context = {
        "fill": fill,
        "setup": FormSetup.from_json(fill.setup),
        "by": get_public_actor_names([fill.made_by]).get(fill.made_by, ""),
    }
    context["reported"] = answer is not None and answer.fill_id == fill.pk
    closed = replace(record, template="sheets/fill_closed.html", facts="", context=lambda: context)
    return render_record(request, closed, next_step=links[0])


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_form_fill(request: Request, uuid: UUID) -> HttpResponse:
    """Show the preview of a form being filled in, or serve one of its actions."""
    fill = gate.get_visible_or_404(Fill.objects.select_related("place"), request.viewer, "read", uuid=uuid)
    record = Record(
        title=fill.title,
        url=request.path,
        parent=Link(_("填表"), reverse("sheets:forms")),
        template="sheets/fill.html",
        facts="sheets/fill_facts.html",
    )
    opened = open_stored_form_file(fill, request.viewer, timezone.now(), request.COOKIES.get(encryption.COOKIE, ""))
    if opened is None:
        return _show_unavailable_form_fill(request, fill, record)
    shown = FillPage(request, fill, opened)
    record = replace(record, context=shown.build_context)
    return serve_record(request, record, shown.build_actions(), next_step=shown.find_next_step())
