"""Filling an office's own forms from the work log: a table of events, or the record sheet of one event."""

from __future__ import annotations

from dataclasses import replace

from django import forms
from django.http import HttpResponse
from django.utils import timezone, translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.sheets.queries.files import TYPES
from mulin.apps.sheets.queries.form_loading import REFUSALS
from mulin.core import storage
from mulin.core.exports import row_sources
from mulin.core.exports.disclosure import Disclosure, mark_as_download
from mulin.core.exports.row_sources import RowQuery, RowSource, SourceColumn, SourceRow
from mulin.core.forms.fields import TokenForm
from mulin.core.gate import Viewer
from mulin.core.records.attachments import BadFile
from mulin.core.refusals import require
from mulin.core.spreadsheet.vocabulary import normalize_heading
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject
from mulin.core.workbench.action_pages import render_action
from mulin.core.worklog import documents, queries, sources
from mulin.core.worklog.files import list_temporary_files, store_temporary_file
from mulin.core.worklog.models import TemporaryFile
from mulin.core.worklog.sources import Event, EventQuery
from mulin.engines.workbook import Layout, ReadBackError, fill_document, read_form
from mulin.engines.workbook.package import BadWorkbookError
from mulin.engines.workbook.sheet import CellRefusedError

_SUBJECTS = ("活动", "会议")


def _list_headings(*words: str) -> tuple[str, ...]:
    """Return each word as a heading of an activity, of a meeting, and on its own."""
    return tuple(subject + word for word in words for subject in (*_SUBJECTS, ""))


COLUMNS = (
    SourceColumn(
        "title", gettext_lazy("主题"), (*_list_headings("主题"), "活动名称", "会议名称", "会议议题", "党课题目")
    ),
    SourceColumn("day", gettext_lazy("日期"), (*_list_headings("时间", "日期"), "召开时间", "开展时间")),
    SourceColumn("room", gettext_lazy("地点"), _list_headings("地点"), optional=True),
    SourceColumn(
        "group", gettext_lazy("组织"), ("组织单位", "主办单位", "党支部", "支部名称", "党支部名称", "党组织名称")
    ),
    SourceColumn("category", gettext_lazy("类型"), ("活动类型", "会议类型", "活动形式", "会议形式", "活动类别")),
    SourceColumn("headcount", gettext_lazy("参加人数"), ("参加人数", "参与人数", "实到人数", "参会人数", "实到")),
    SourceColumn("members", gettext_lazy("应到人数"), ("应到人数", "应到", "党员人数"), optional=True),
    SourceColumn(
        "attendees",
        gettext_lazy("参加人员"),
        ("参加人员", "参会人员", "出席人员", "参加人"),
        optional=True,
        private=True,
    ),
    SourceColumn(
        "absentees", gettext_lazy("未到人员"), ("未到人员", "缺席人员", "缺席人员及原因"), optional=True, private=True
    ),
    SourceColumn(
        "content",
        gettext_lazy("主要内容"),
        ("主要内容", "活动内容", "会议内容", "活动记录", "会议记录"),
        optional=True,
        private=True,
    ),
    SourceColumn(
        "agreed",
        gettext_lazy("议定事项"),
        ("议定事项", "会议决议", "会议决定", "决定事项"),
        optional=True,
        private=True,
    ),
    SourceColumn("recorder", gettext_lazy("记录人"), ("记录人",), optional=True),
)
KEYS_BY_HEADING = {heading: column.key for column in COLUMNS for heading in column.headings}


def _build_row(event: Event, viewer: Viewer) -> SourceRow:
    details = queries.load_event_details(event)
    members = queries.list_expected_members(event, details, viewer)
    is_for_whole_group = queries.is_for_whole_branch(event)

    with translation.override("zh-hans"):
        values: dict[str, row_sources.Value] = {
            "title": event.title,
            "day": event.day,
            "room": event.room,
            "group": event.group.name if event.group else event.place.name,
            "category": "、".join(event.counts_as_labels) or str(event.category.label),
            "headcount": event.headcount,
            "members": queries.count_expected_members(event, members) if is_for_whole_group else None,
            "attendees": documents.format_attendees(event, details),
            "absentees": "、".join(queries.list_absentees(event, details, members)),
            "content": "\n".join(documents.list_content_lines(event, details)),
            "agreed": "\n".join([*details.votes, *documents.list_agreed_lines(event, details), *details.ratings]),
            "recorder": queries.get_recorder_name(event),
        }

    people = tuple(attendee.person.uuid for attendee in details.attendees if attendee.person)
    cell_values = {key: value or None for key, value in values.items()}  # an empty text or 0 leaves the cell empty
    return SourceRow(event.title, event.url, cell_values, people)


def _list_event_rows(query: RowQuery) -> list[SourceRow]:
    events = queries.list_events(
        EventQuery(viewer=query.viewer, first_day=query.first_day, last_day=query.last_day, path=query.path)
    )
    return [
        _build_row(event, query.viewer) for event in reversed(events) if query.keys is None or event.title in query.keys
    ]


class OwnFormForm(TokenForm):
    """The form that takes an office's blank record sheet."""

    file = forms.FileField(
        label=gettext_lazy("空白记录表"), required=False, help_text=gettext_lazy("Word（.docx）或 Excel（.xlsx）")
    )


def _fill_record_sheet(data: bytes, record: SourceRow) -> tuple[bytes, str, list[tuple[str, str]]]:
    """Return a filled record sheet, its content type, and each of its blanks with what was written there."""
    try:
        parsed = read_form(data)
        require(not isinstance(parsed, Layout), _("这是多行汇总表，请在“填表”中填写。"))
        blanks = [blank for blank in parsed.blanks if not blank.reserved]
        column_keys = {blank.key: KEYS_BY_HEADING.get(normalize_heading(blank.heading), "") for blank in blanks}
        values = {blank_key: record.values.get(column_key) for blank_key, column_key in column_keys.items()}
        answers = {key: value for key, value in values.items() if value is not None}
        require(answers, _("未识别到可填写的栏目。表中须有“活动主题”“时间”“地点”等栏目名。"))
        filled = fill_document(data, answers)
    except BadWorkbookError as error:
        raise BadFile(str(REFUSALS[error.reason])) from error
    except (ReadBackError, CellRefusedError) as error:
        raise BadFile(_("填写后的文件校验未通过，无法下载。请用 Excel 或 WPS 另存后重新上传。")) from error

    unwritten_keys = {problem.cell for problem in filled.problems}
    written_answers = {key: answer for key, answer in answers.items() if key not in unwritten_keys}
    written_values = [(blank.heading, str(written_answers.get(blank.key, ""))) for blank in blanks]
    return filled.files[0], TYPES[f".{parsed.extension}"], written_values


def _download_filled_sheet(request: Request, event: Event, token: str) -> HttpResponse:
    file = list_temporary_files(token, request.viewer).filter(role="form").last()
    content = storage.read_file(file.path) if file else None
    if file is None or content is None:
        raise BadFile(_("请选择文件。"))

    extension = next(extension for extension, content_type in TYPES.items() if content_type == file.content_type)
    disclosure = Disclosure(_build_row(event, request.viewer).people, "name", gettext_noop("导出工作台账"))
    response = HttpResponse(content, content_type=file.content_type)
    return mark_as_download(response, documents.format_file_stem(event) + extension, discloses=disclosure)


def _build_own_form_action(request: Request, event: Event) -> dict[str, Action]:
    def fill_or_download(form: OwnFormForm) -> HttpResponse:
        """Fill an uploaded sheet and show what was written; sent again without a file, download it."""
        token = form.cleaned_data["key"]
        upload = form.cleaned_data["file"]
        if upload is None:
            return _download_filled_sheet(request, event, token)

        content, content_type, written_values = _fill_record_sheet(upload.read(), _build_row(event, request.viewer))
        file = TemporaryFile(
            owner=request.viewer.ref, token=token, role="form", content_type=content_type, stored_at=timezone.now()
        )
        store_temporary_file(file, content)

        subject = ActionSubject(title=event.title, url=event.url, context=lambda: {"written": written_values})
        preview = replace(action, fields="sheets/filled_event_form.html", button=_("下载"))
        return render_action(request, subject, preview, "own_form", form)

    action = Action(
        _("填入本单位表格"), fill_or_download, OwnFormForm, success="", button=_("填入"), icon="clipboard-list"
    )
    return {"own_form": action}


def register_event_forms() -> None:
    row_sources.register(
        RowSource(
            name="events",
            title=gettext_lazy("会议和活动"),
            verb=queries.PERMISSION,
            columns=COLUMNS,
            key="title",
            list_rows=_list_event_rows,
            field="name",
        )
    )
    sources.register_event_actions("sheets", _build_own_form_action)
