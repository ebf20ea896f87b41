"""The page for filling in one form: its preview, correction actions and download.

A higher office sends a form as an Excel or Word file, and a worker has it filled from the residents' records.
`opened.layout` is the form's table, or None for a form about one person or record. `opened.has_rows` means that the
table came with people in it, whose rows are to be completed. `setup.mode` says what a row stands for: residents or
households, counts of them (COUNTS), or another app's records (RECORDS). `setup.query` selects the residents, and is
None until the worker has chosen whom to list.

A gap is a column that the records leave empty for some people. A round is a door-to-door survey that asks for them.
"""

from __future__ import annotations

from dataclasses import replace
from functools import cached_property, partial
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions import collections, fills, submissions
from mulin.apps.sheets.desk.corrections import SheetCorrections
from mulin.apps.sheets.desk.preview.page import FillPreview
from mulin.apps.sheets.desk.preview.values import SHOWN_NAMES
from mulin.apps.sheets.desk.questions import Question, list_other_sheet_questions, list_questions
from mulin.apps.sheets.forms.fills import FileRecipientForm, SendToCommunitiesForm
from mulin.apps.sheets.forms.setup import MODES
from mulin.apps.sheets.models import Answer, Fill
from mulin.apps.sheets.policies import COLLECT_PERMISSION
from mulin.apps.sheets.queries.files import Download
from mulin.apps.sheets.queries.fills import compare_with_previous_list, find_conversion_job, open_stored_form_file
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm
from mulin.apps.sheets.queries.gaps import can_have_gaps, compute_form_key, list_form_gaps
from mulin.apps.sheets.queries.other_sheets import PlannedSheet, open_other_sheets, plan_other_sheets
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.single_forms import FOR_EACH
from mulin.apps.sheets.rules.setup import FormSetup, RowMode
from mulin.apps.sheets.rules.titles import follow_title
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure, mark_as_download
from mulin.core.exports.form_gaps import FormGap, GappedForm, GapRound, get_gap_filler
from mulin.core.people.models import Person
from mulin.core.people.past.limits import list_limits_of_past_roll
from mulin.core.places.models import Kind
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, Link, Record, render_record, serve_record

_FIRST_OTHER_SHEET_NUMBER = 2  # the main sheet is number 1
_NOTHING_LEFT_TO_ASK = ""  # the next step of a form that can be downloaded with one click


def serve_filled_file(download: Download, people: list[UUID], field: str = "name") -> HttpResponse:
    """Return a filled file as a download, declaring the people it names for the access log."""
    disclosure = Disclosure(people, field, gettext_noop("填写上级的表格")) if people else NOBODY
    return mark_as_download(HttpResponse(download.data, download.content_type), download.name, discloses=disclosure)


class FillPage:
    """The actions and context of the page on which a form is filled in, while its file can be opened."""

    def __init__(self, request: Request, fill: Fill, opened: OpenForm) -> None:
        self.request = request
        self.fill = fill
        self.opened = opened
        self.setup = opened.setup
        self.viewer = request.viewer

    @cached_property
    def plan(self) -> FillPlan:
        """Return the cell values that the form would be filled with now."""
        return compute_form_fill_values(self.opened)

    @property
    def names_people(self) -> bool:
        """Return whether the filled file names people, which makes its download a logged handover."""
        return any(setup.mode != RowMode.COUNTS for setup in (self.setup, *self.setup.others.values()))

    @cached_property
    def other_sheets(self) -> list[PlannedSheet]:
        """Return the further sheets that are filled in the same go."""
        return plan_other_sheets(self.opened)

    @cached_property
    def questions(self) -> list[Question]:
        """Return what is unsure, or makes no sense, in any sheet."""
        other_sheet_questions = (
            question for sheet in self.other_sheets for question in list_other_sheet_questions(sheet)
        )
        return [*list_questions(self.opened, self.plan), *other_sheet_questions]

    @property
    def needs_confirmation(self) -> bool:
        """Return whether any question or guessed code still needs a worker's confirmation."""
        return bool(self.questions or self.plan.new_codes or any(sheet.plan.new_codes for sheet in self.other_sheets))

    @property
    def purpose(self) -> str:
        """Return what the file is handed over for, with any month in it changed to that of the form's new title.

        For example, the purpose "11月津贴" becomes "12月津贴" once the title names December.
        """
        return follow_title(self.setup.purpose or self.fill.title, self.setup.title, self.opened.day)

    @property
    def download_label(self) -> str:
        """Return the words on the download button; a form left empty is not called filled."""
        other_plans = (sheet.plan for sheet in self.other_sheets)
        is_empty = all(plan.is_empty and not plan.update for plan in (self.plan, *other_plans))
        return _("原样下载") if is_empty else _("下载填好的表")

    @property
    def kind(self) -> str:
        """Return what a row or a copy of the form stands for."""
        if self.opened.record_type:
            return str(self.opened.record_type.title)
        if self.setup.mode == RowMode.ONE and self.setup.is_about_household:
            return _("一户一表")
        return str(MODES.get(RowMode(self.setup.mode), ""))

    @cached_property
    def gaps(self) -> list[FormGap]:
        """Return the columns that could be asked at the doors."""
        return list(list_form_gaps(self.opened, self.plan.rows))

    @cached_property
    def rounds(self) -> list[GapRound]:
        """Return the rounds that have asked, or are asking, for this form."""
        if not can_have_gaps(self.opened):
            return []
        return get_gap_filler().list_rounds(compute_form_key(self.opened), self.opened.place.path, self.viewer)

    def build_gapped_form(self) -> GappedForm:
        """Return the description of this form and its gaps from which a round is started."""
        opened = self.opened
        # The plan has the homes of the reference date, and a round goes to the present ones.
        listed_ids = [person.pk for person in self.plan.listed_residents]
        present_people = gate.filter_visible(Person.objects.all(), self.viewer, "list").in_bulk(listed_ids)
        people = [present_people[pk] for pk in listed_ids if pk in present_people]
        # `heads` are a column's headings; one without any is not counted.
        visible_columns = [slot for slot in opened.slots if slot.column and slot.heads and not slot.column.hidden]
        # The people of a sheet that came with rows are those in the file, not the result of a query.
        selection = "" if opened.has_rows else (self.setup.query or "")
        return GappedForm(
            key=compute_form_key(opened),
            url=self.request.path,
            title=self.fill.title,
            file_name=self.fill.file_name,
            column_count=len(visible_columns),
            people={person.pk: person.place_path for person in people if person.left_on is None},
            selection=selection,
            gaps=self.gaps,
            keep=lambda until: fills.keep_fill_for_round(
                fill=self.fill, opened=opened, plan=self.plan, until=until, by=self.viewer
            ),
        )

    def download_filled_form(self, form: FileRecipientForm) -> HttpResponse:
        """Fill in the form, log the handover and return the file."""
        download, people = fills.hand_over_filled_form(
            fill=self.fill,
            opened=self.opened,
            recipient=form.cleaned_data.get("recipient", ""),
            purpose=form.cleaned_data.get("purpose", ""),
            by=self.viewer,
            now=self.opened.now,
            in_old_format=form.cleaned_data.get("old_format", False),
        )
        logged_field = self.opened.record_type.field if self.opened.record_type else "name"
        return serve_filled_file(download, people, logged_field)

    def send(self, form: SendToCommunitiesForm) -> str:
        """Send the form to the chosen communities and return the new collection's URL."""
        values = {**form.cleaned_data, "communities": list(form.cleaned_data["communities"])}
        collection = collections.send_form_to_communities(
            fill=self.fill, opened=self.opened, by=self.viewer, now=self.opened.now, **values
        )
        return reverse("sheets:collection", args=[collection.uuid])

    def submit_to_office(self, _form: FileRecipientForm) -> None:
        """Submit the filled form to the sub-district office as the community's answer."""
        submissions.submit_requested_form_to_office(
            fill=self.fill, opened=self.opened, by=self.viewer, now=self.opened.now
        )

    def build_actions(self) -> dict[str, Action]:
        """Return all actions that the viewer may take on the form being filled in."""
        actions = SheetCorrections(self.request, self.fill, self.opened, self.plan).build_actions()
        if self.opened.is_other_sheet:
            return actions

        if round_action := get_gap_filler().build_action(self.request, self.build_gapped_form):
            is_being_asked = any(gap_round.is_running for gap_round in self.rounds)
            actions["round"] = replace(round_action, offered=bool(self.gaps) and not is_being_asked)

        actions["download"] = self._build_download_action()
        if self.fill.collection_id is not None:
            actions["submit"] = self._build_submit_action()
        elif self.fill.place.kind == Kind.STREET and self.viewer.can(COLLECT_PERMISSION, self.fill.place_path):
            actions["send"] = self._build_send_action()
        return actions

    def _build_download_action(self) -> Action:
        """Return the action that asks for the recipient, purpose and file format, then downloads the filled file.

        When nothing is left to ask, the page has its own button that downloads with one click. This action is then
        labelled as the way to change the remembered answers, and is left out of the menu if there are none to change.
        """
        setup = self.setup
        default_recipient = _("社区公示栏") if setup.wall else ""  # `wall`: the list will be posted publicly
        converted_from = setup.old_format  # "xls" or "doc" if the upload was converted from that, and otherwise ""
        initial = {
            "recipient": setup.recipient or default_recipient,
            "purpose": self.purpose,
            "old_format": setup.returns_old,  # the checkbox to convert it back, as it was left last time
        }
        has_answers_to_change = self.names_people or bool(converted_from)
        is_one_click = self.find_next_step() == _NOTHING_LEFT_TO_ASK
        handover_note = _("接收单位、用途和所含栏目将记入表中每位居民的查阅记录，居民本人可见。系统不保存填好的文件。")
        return Action(
            _("更换单位或用途后下载") if is_one_click else self.download_label,
            self.download_filled_form,
            partial(
                FileRecipientForm,
                initial=initial,
                names_people=self.names_people,
                needs_confirmation=self.needs_confirmation,
                old_format=converted_from,
            ),
            offered=not self.plan.refusal,
            success="",
            note=handover_note if self.names_people else "",
            intro="sheets/confirm.html",
            icon="download",
            button=self.download_label,
            in_menu=has_answers_to_change or not is_one_click,
        )

    def _build_submit_action(self) -> Action:
        if self.setup.is_submission:  # the community uploaded a file that it had completed itself
            note = _("表格将加密保存，供街道汇总，到期后删除。本次报送会记入表中每位居民的查阅记录。")
        else:
            note = _("将报送当前的名单和数据，并记入表中每位居民的查阅记录。如需留底，请先下载。")
        return Action(
            _("报送街道"),
            self.submit_to_office,
            partial(FileRecipientForm, names_people=False, needs_confirmation=self.needs_confirmation),
            offered=not self.plan.refusal,
            success=_("已报送。"),
            note=note,
            intro="sheets/confirm.html",
            icon="send",
        )

    def _build_send_action(self) -> Action:
        note = _("每个社区将收到一条待办，按当前的各列设置、条件和日期填报。")
        if self.setup.others:
            note += _("仅收集工作表“%(sheet)s”。") % {"sheet": self.opened.parsed.sheet}

        # The uploaded file itself is sent out, not the filled one that `names_people` describes. An upload that may
        # contain personal data is stored encrypted (`sealed`), and must not go to other communities.
        is_shareable_table = not self.fill.sealed and self.opened.layout is not None
        return Action(
            _("下发给社区"),
            self.send,
            SendToCommunitiesForm,
            offered=is_shareable_table,
            success=_("已下发。"),
            note=note,
            intro="sheets/confirm.html",
            icon="send",
        )

    def find_next_step(self) -> str:
        """Return the name of the next action, or "" if the file can be downloaded with one click."""
        if self.plan.refusal:
            return self._find_remedy()
        if any(match.is_open for match in self.plan.matches):
            return "rows"
        if self.opened.is_other_sheet:
            return _NOTHING_LEFT_TO_ASK
        if self.fill.collection_id is not None:
            return "submit"

        is_handover_known = bool(self.setup.recipient and self.setup.purpose) or not self.names_people
        if is_handover_known and not self.needs_confirmation:
            return _NOTHING_LEFT_TO_ASK
        return "download"

    def _find_remedy(self) -> str:
        """Return the name of the action that supplies what the form still lacks before it can be filled.

        The actions are those of `SheetCorrections`: "record" asks for a record's number, "person" picks one resident,
        "who" selects residents by conditions, and "columns" assigns a data source to each column.
        """
        has_table = self.opened.layout is not None
        is_about_one_subject = not has_table and self.setup.mode != RowMode.COUNTS
        if is_about_one_subject:
            if self.setup.mode == RowMode.RECORDS:
                return "record"
            wants_copy_for_everybody = self.opened.answers.get(FOR_EACH)
            return "who" if wants_copy_for_everybody else "person"

        # A `fact` is a field of a resident's record. If no column takes one, the columns are what is missing.
        fills_facts = any(assignment.fact for assignment in self.setup.slots.values())
        reads_resident_records = self.setup.mode == RowMode.COUNTS or fills_facts
        if not reads_resident_records:
            return "columns"

        # An empty table gets its people from the selection, so that is the thing to choose or change.
        if not self.opened.has_rows:
            return "who"

        # A table that came with people needs a selection only if its list is to be updated by adding and removing rows.
        lacks_selection_for_update = self.setup.update_rows and self.setup.query is None
        return "who" if lacks_selection_for_update else "columns"

    def _list_limits_of_day(self) -> list[str]:
        """Return what the roll of an earlier day cannot know; figures of population change have their questions."""
        opened = self.opened
        today = to_local_date(opened.now)
        reads_roll = self.setup.mode != RowMode.RECORDS and not self.setup.is_submission
        if opened.day >= today or not reads_roll or self.plan.refusal or self.plan.counted_changes:
            return []
        return list_limits_of_past_roll(opened.day, today, lambda path: path.startswith(opened.place.path))

    def build_context(self) -> dict[str, Any]:
        """Return the template context of the form-filling page and of its action pages' side panel."""
        opened = self.opened
        preview = FillPreview(opened, self.plan)
        numbered_sheets = enumerate(self.other_sheets, _FIRST_OTHER_SHEET_NUMBER)
        context = {
            "fill": self.fill,
            "opened": opened,
            "plan": self.plan,
            "preview": preview,
            "questions": self.questions,
            "limits": self._list_limits_of_day(),
            "others": [(number, sheet, FillPreview(sheet.opened, sheet.plan)) for number, sheet in numbered_sheets],
            "purpose": self.purpose,
            "download_label": self.download_label,
            "kind": self.kind,
            "one_press": self.find_next_step() == _NOTHING_LEFT_TO_ASK and not opened.is_other_sheet,
            "most": SHOWN_NAMES,
            "rounds": self.rounds,
        }
        shows_preview = self.request.method != "POST" and "do" not in self.request.GET
        if shows_preview:
            context["changes"] = compare_with_previous_list(self.fill, opened, self.plan)
            preview.log_previewed_people()

        return context


def _show_unavailable_form_fill(request: Request, fill: Fill, record: Record) -> HttpResponse:
    """Show the page for a form being filled in whose file has expired or belongs to another worker."""
    answer = Answer.objects.filter(collection=fill.collection_id, place=fill.place).first()
    if answer:
        next_step = Link(_("查看填报任务"), reverse("sheets:answer", args=[answer.uuid]))
    else:
        next_step = Link(_("上传表格"), reverse("sheets:forms", query={"do": "upload"}), "upload")

    context = {
        "fill": fill,
        "setup": FormSetup.from_json(fill.setup),
        "by": get_public_actor_names([fill.made_by]).get(fill.made_by, ""),
        "reported": answer is not None and answer.fill_id == fill.pk,
        "job": find_conversion_job(fill, request.viewer),
    }
    template = "sheets/fill_converting.html" if context["job"] else "sheets/fill_closed.html"
    closed_record = replace(record, template=template, facts="", context=lambda: context)
    return render_record(request, closed_record, next_step=next_step)


def _open_fill(request: Request, uuid: UUID) -> tuple[Fill, OpenForm | None, Record]:
    fill = gate.get_visible_or_404(Fill.objects.select_related("place"), request.viewer, "read", uuid=uuid)
    opened = open_stored_form_file(fill, request.viewer, timezone.now(), request.COOKIES.get(encryption.COOKIE, ""))
    new_title = opened.setup.title if opened else ""
    record = Record(
        title=new_title or fill.title,
        url=request.path,
        parent=Link(_("填表"), reverse("sheets:forms")),
        template="sheets/fill.html",
        facts="sheets/fill_facts.html",
    )
    return fill, opened, record


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_form_fill(request: Request, uuid: UUID) -> HttpResponse:
    """Show the preview of a form being filled in, or serve one of its actions."""
    fill, opened, record = _open_fill(request, uuid)
    if opened is None:
        return _show_unavailable_form_fill(request, fill, record)

    page = FillPage(request, fill, opened)
    record = replace(record, context=page.build_context)
    return serve_record(request, record, page.build_actions(), next_step=page.find_next_step())


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_other_sheet(request: Request, uuid: UUID, number: int) -> HttpResponse:
    """Show the preview of a further sheet, counted from 2, or serve one of its corrections."""
    fill, first_sheet, record = _open_fill(request, uuid)
    if first_sheet is None:
        return _show_unavailable_form_fill(request, fill, record)

    sheets_by_number = dict(enumerate(open_other_sheets(first_sheet), _FIRST_OTHER_SHEET_NUMBER))
    opened = sheets_by_number.get(number)
    if opened is None:
        raise Http404

    page = FillPage(request, fill, opened)
    first_url = reverse("sheets:fill", args=[fill.uuid])
    title = opened.setup.title or opened.parsed.title or opened.parsed.sheet
    record = replace(record, title=title, parent=Link(record.title, first_url), context=page.build_context)
    next_step = page.find_next_step() or Link(_("返回并下载整个文件"), first_url)
    return serve_record(request, record, page.build_actions(), next_step=next_step)
