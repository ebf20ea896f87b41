"""The page for filling in one form: its preview, correction actions and download.

A higher office sends a form as an Excel or Word file, and a worker has it filled from the residents' records.
`opened.layout` is the form's table, or None for a form about one person or record. `opened.has_rows` means that the
table came with people in it, whose rows are to be completed. `setup.mode` says what a row stands for: residents or
households, counts of them (COUNTS), or another app's records (RECORDS). `setup.query` selects the residents, and is
None until the worker has chosen whom to list.

A gap is a column that the records leave empty for some people. A round is a door-to-door survey that asks for them.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from functools import cached_property, partial
from typing import Any, cast
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sheets import encryption
from mulin.apps.sheets.actions import fills, submissions
from mulin.apps.sheets.desk.corrections import SheetCorrections
from mulin.apps.sheets.desk.preview.page import FillPreview
from mulin.apps.sheets.desk.preview.remarks import SHOWN_NAMES
from mulin.apps.sheets.desk.preview.slots import list_slot_rows
from mulin.apps.sheets.desk.questions import Question, list_other_sheet_questions, list_questions
from mulin.apps.sheets.forms.fills import FileRecipientForm
from mulin.apps.sheets.forms.mapping import MappingForm
from mulin.apps.sheets.forms.setup import MODES
from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.files import Download
from mulin.apps.sheets.queries.fills import compare_with_previous_list, find_conversion_job, open_stored_form_file
from mulin.apps.sheets.queries.form_loading import FILL_PERMISSION, OpenForm
from mulin.apps.sheets.queries.gaps import build_gapped_form, can_have_gaps, compute_form_key, list_form_gaps
from mulin.apps.sheets.queries.other_sheets import PlannedSheet, open_other_sheets, plan_other_sheets
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.queries.plan_builders import compute_form_fill_values
from mulin.apps.sheets.queries.single_forms import FOR_EACH
from mulin.apps.sheets.rules.setup import FormSetup, RowMode
from mulin.apps.sheets.rules.titles import follow_title
from mulin.core import gate
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.access.saved_lists import list_saved_resident_lists
from mulin.core.circulars.actions.answers import submit_answer
from mulin.core.circulars.desk.sending import build_sending_url, is_being_sent
from mulin.core.circulars.forms import SubmissionForm
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.policies import SEND_PERMISSION, is_own_answer
from mulin.core.circulars.queries import find_answer_of_community
from mulin.core.dates import to_local_date
from mulin.core.exports.disclosure import NOBODY, Disclosure, mark_as_download
from mulin.core.exports.form_gaps import FormGap, GappedForm, GapRound, get_gap_filler
from mulin.core.forms.concurrent_edits import SNAPSHOT, get_form_snapshot
from mulin.core.people.past.limits import list_limits_of_past_roll
from mulin.core.places.models import Kind
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code
from mulin.core.workbench import Action, Link, Record, render_record, serve_record
from mulin.core.workbench.action_pages import get_requested_action
from mulin.core.workbench.inline_actions import InlineForms

_FIRST_OTHER_SHEET_NUMBER = 2  # the main sheet is number 1
_PAGE_ACTIONS = ("columns", "codes")  # the names under which the page's own form is sent


def serve_filled_file(download: Download, people: list[UUID], field: str = "name") -> HttpResponse:
    """Return a filled file as a download, declaring the people it names for the access log."""
    disclosure = Disclosure(people, field, gettext_noop("填写上级的表格")) if people else NOBODY
    return mark_as_download(HttpResponse(download.data, download.content_type), download.name, discloses=disclosure)


def _find_answer(fill: Fill) -> Answer | None:
    return find_answer_of_community(fill.collection.circular, fill.place_path) if fill.collection else None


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
        return [*list_questions(self.opened, self.plan), *list_other_sheet_questions(self.other_sheets)]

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
        return _("原样下载") if is_empty else _("确认并下载")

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
        return build_gapped_form(
            self.opened,
            self.plan,
            url=self.request.path,
            fill=self.fill,
            keep=lambda until: fills.keep_fill_for_round(
                fill=self.fill, opened=self.opened, plan=self.plan, until=until, by=self.viewer
            ),
        )

    def download_filled_form(self, answers: Mapping[str, Any]) -> HttpResponse:
        """Fill in the form, log the handover and return the file; `answers` are those of a `FileRecipientForm`."""
        download, people = fills.hand_over_filled_form(
            fill=self.fill,
            opened=self.opened,
            recipient=answers.get("recipient", ""),
            purpose=answers.get("purpose", ""),
            by=self.viewer,
            now=self.opened.now,
            in_old_format=answers.get("old_format", False),
        )
        logged_field = self.opened.record_type.field if self.opened.record_type else "name"
        return serve_filled_file(download, people, logged_field)

    @cached_property
    def answer(self) -> Answer | None:
        """Return the community's answer to the circular whose form this is."""
        return _find_answer(self.fill)

    @property
    def sending_url(self) -> str:
        """Return the address of 新增下发 for this form, or "" unless the office fills it for the whole sub-district."""
        is_sendable = self.fill.place.kind == Kind.STREET and self.viewer.can(SEND_PERMISSION, self.fill.place_path)
        return build_sending_url(Circular.Kind.FORM, str(self.fill.uuid)) if is_sendable else ""

    @property
    def is_being_sent(self) -> bool:
        """Return whether the office has come from 新增下发 to check the columns."""
        return is_being_sent(self.request, Circular.Kind.FORM, str(self.fill.uuid))

    def build_actions(self) -> dict[str, Action]:
        """Return all actions that the viewer may take on the form being filled in."""
        actions = SheetCorrections(self.request, self.fill, self.opened, self.plan).build_actions()
        if self.opened.is_other_sheet:
            return actions

        if round_action := get_gap_filler().build_action(self.request, self.build_gapped_form):
            is_being_asked = any(gap_round.is_running for gap_round in self.rounds)
            actions["round"] = replace(round_action, offered=bool(self.gaps) and not is_being_asked)

        actions["download"] = self._build_download_action()
        if self.answer:
            actions["submit"] = self._build_submit_action(self.answer)
        return actions

    @property
    def last_handover(self) -> dict[str, Any]:
        """Return the recipient, purpose and file format as they were last time."""
        default_recipient = _("社区公示栏") if self.setup.wall else ""  # `wall`: the list will be posted publicly
        return {
            "recipient": self.setup.recipient or default_recipient,
            "purpose": self.purpose,
            "old_format": self.setup.returns_old,
        }

    def _build_download_action(self) -> Action:
        """Return the action that asks for the recipient, purpose and file format, then downloads the filled file."""
        handover_note = _("接收单位、用途和所含栏目将记入表中每位居民的查阅记录，居民本人可见。系统不保存填好的文件。")
        return Action(
            _("更换单位或用途后下载") if self.setup.recipient else _("下载"),
            lambda form: self.download_filled_form(form.cleaned_data),
            partial(
                FileRecipientForm,
                initial=self.last_handover,
                names_people=self.names_people,
                needs_confirmation=bool(self.questions),
                old_format=self.setup.old_format,
            ),
            guard=self.plan.require_fillable,
            success="",
            note=handover_note if self.names_people else "",
            intro="sheets/confirm.html",
            icon="download",
            button=self.download_label,
            in_menu=bool(self.setup.recipient or self.setup.old_format or self.fill.collection_id),
        )

    def _build_submit_action(self, answer: Answer) -> Action:
        now = self.opened.now

        def submit(form: SubmissionForm) -> str:
            store = submissions.prepare_form_submission(self.fill, self.opened, now)
            based_on = form.cleaned_data["based_on"]
            submit_answer(
                answer=answer, reply=form.read_reply(), store=store, based_on=based_on, by=self.viewer, now=now
            )
            return answer.url

        if self.setup.is_submission:  # the community uploaded a file that it had completed itself
            note = _("表格将加密保存，供街道汇总，到期后删除。本次报送会记入表中每位居民的查阅记录。")
        else:
            note = _("将报送当前的名单和数据，并记入表中每位居民的查阅记录。如需留底，请先下载。")
        is_own = is_own_answer(self.viewer, answer)
        return Action(
            _("报送街道"),
            submit,
            partial(SubmissionForm, answer=answer, is_own=is_own, needs_confirmation=bool(self.questions)),
            guard=self.plan.require_fillable,
            success=_("已报送。"),
            note=note,
            intro="sheets/confirm.html",
            icon="send",
        )

    def find_next_step(self) -> str:
        """Return the name of the action that has to come before confirming, or "" if the page itself will do."""
        if not self.plan.refusal:
            return "rows" if any(match.is_open for match in self.plan.matches) else ""
        if self.setup.mode == RowMode.ONE:
            return "who" if self.opened.answers.get(FOR_EACH) else "person"
        return "record" if self.setup.mode == RowMode.RECORDS and not self.opened.layout else ""

    def save_choices(self, form: MappingForm) -> HttpResponse | str:
        """Store the page's choices. Once they are confirmed, download the file, unless something is left to ask."""
        SheetCorrections(self.request, self.fill, self.opened, self.plan).save_mapping(form)
        if not form.is_confirmed:
            # The button `open` moves the filters to a count, or with an empty value back to the whole form.
            edited = form.data.get("open", form.data.get("edit"))
            if not form.data.get("open"):
                messages.success(self.request, _("已按您的选择更新，请核对将填入的值后确认。"))
            return f"{self.request.path}?{urlencode({'edit': edited})}" if edited else self.request.path
        if self.opened.is_other_sheet:
            return reverse("sheets:fill", args=[self.fill.uuid])
        if self.answer:
            return f"{self.request.path}?do=submit"
        if self.is_being_sent:
            return self.sending_url

        confirmed = replace(self.opened, setup=form.build_setup(), answers=json.loads(self.fill.answers))
        page = FillPage(self.request, self.fill, confirmed)
        is_handover_known = bool(self.setup.recipient and self.setup.purpose) or not self.names_people
        if not is_handover_known or page.questions:
            return f"{self.request.path}?do=download"
        return page.download_filled_form(self.last_handover)

    def serve(self, record: Record) -> HttpResponse:
        """Show 核对表格 or take its form, or else serve one of the other actions."""
        request = self.request
        if get_requested_action(request) == "send" and self.sending_url:  # it had a form of its own
            return redirect(self.sending_url)
        if get_requested_action(request) not in {"", *_PAGE_ACTIONS}:
            return serve_record(request, replace(record, context=self.build_context), self.build_actions())

        sent = request.POST or request.GET
        page_state = {"seen": request.POST.get(SNAPSHOT, ""), "edited": sent.get("edit", "")}
        build_form = partial(MappingForm, request=request, opened=self.opened, plan=self.plan, **page_state)
        actions = dict.fromkeys(_PAGE_ACTIONS, Action("", self.save_choices, build_form, success="", edits=True))
        page_forms = InlineForms(request, actions, default_post=get_requested_action(request))
        if response := page_forms.submit(record.url):
            return response

        form = cast("MappingForm", page_forms.get_form(page_forms.posted_name or "columns"))
        record = replace(record, context=partial(self._build_preview_context, form))
        links = [Link(_("下发给各社区"), self.sending_url, "send")] if self.sending_url else []
        response = render_record(request, record, self.build_actions(), next_step=self.find_next_step(), links=links)
        response.status_code = get_form_status_code(request)
        return response

    def _list_limits_of_day(self) -> list[str]:
        """Return what the roll of an earlier day cannot know; figures of population change have their questions."""
        opened = self.opened
        today = to_local_date(opened.now)
        reads_roll = self.setup.mode != RowMode.RECORDS and not self.setup.is_submission
        if opened.day >= today or not reads_roll or self.plan.refusal or self.plan.counted_changes:
            return []
        return list_limits_of_past_roll(opened.day, today, lambda path: path.startswith(opened.place.path))

    def build_context(self) -> dict[str, Any]:
        """Return the template context that the page shares with those of its actions."""
        facts = {"fill": self.fill, "day": self.opened.day, "handover": self.setup}
        facts["saved_lists"] = partial(list_saved_resident_lists, self.viewer)
        return facts | {"opened": self.opened, "plan": self.plan, "questions": self.questions}

    def _build_preview_context(self, form: MappingForm) -> dict[str, Any]:
        preview = FillPreview(self.opened, self.plan)
        preview.log_previewed_people()
        return self.build_context() | {
            "form": form,
            "snapshot": get_form_snapshot(form),
            "columns": list_slot_rows(form, preview.table),
            "preview": preview,
            "warnings": [question for question in self.questions if question.action not in {"columns", "notes"}],
            "changes": compare_with_previous_list(self.fill, self.opened, self.plan),
            "limits": self._list_limits_of_day(),
            "others": list(enumerate(self.other_sheets, _FIRST_OTHER_SHEET_NUMBER)),
            "download_label": self.download_label,
            "is_being_sent": self.is_being_sent,
            "kind": self.kind,
            "most": SHOWN_NAMES,
            "rounds": self.rounds,
        }


def _show_unavailable_form_fill(request: Request, fill: Fill, record: Record) -> HttpResponse:
    """Show the page for a form being filled in whose file has expired or belongs to another worker."""
    if answer := _find_answer(fill):
        next_step = Link(_("查看填报任务"), answer.url)
    else:
        next_step = Link(_("上传表格"), reverse("sheets:forms", query={"do": "upload"}), "upload")

    context = {
        "fill": fill,
        "day": fill.day,
        "handover": FormSetup.from_json(fill.setup) if fill.done_at else None,
        "by": get_public_actor_names([fill.made_by]).get(fill.made_by, ""),
        "reported": fill.answer_id is not None,
        "job": find_conversion_job(fill, request.viewer),
    }
    template = "sheets/fill_converting.html" if context["job"] else "sheets/fill_closed.html"
    closed_record = replace(record, template=template, facts="", context=lambda: context)
    return render_record(request, closed_record, next_step=next_step)


@declare_page_access(verb=FILL_PERMISSION, post=True)
def show_form_fill(request: Request, uuid: UUID, number: int | None = None) -> HttpResponse:
    """Show the preview of a form, or of its further sheet of this `number`, or serve one of its actions."""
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
    if opened is None:
        return _show_unavailable_form_fill(request, fill, record)

    if number is not None:
        opened = dict(enumerate(open_other_sheets(opened), _FIRST_OTHER_SHEET_NUMBER)).get(number)
        if opened is None:
            raise Http404
        title = opened.setup.title or opened.parsed.title or opened.parsed.sheet
        record = replace(record, title=title, parent=Link(record.title, reverse("sheets:fill", args=[fill.uuid])))
    return FillPage(request, fill, opened).serve(record)
