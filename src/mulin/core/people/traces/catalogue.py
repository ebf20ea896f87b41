"""What an erasure calls each table, which columns it may edit, and the rules by which it leaves others.

A table that is missing here is searched and listed all the same, and changed only by a take-down.
"""

from __future__ import annotations

from collections.abc import Mapping

from django.utils.functional import Promise
from django.utils.translation import gettext_lazy as _

GUEST_TITLE = _("来宾登记（如网上报名）")
OTHER_TITLE = _("其他记录")
HIDDEN_TITLE = _("不公开的记录或其他社区的记录")
TITLES = {
    "access": _("账号"),
    "access.SavedView": _("列表中保存的视图"),
    "care": _("帮扶记录"),
    "circulars": _("街道下发"),
    "collective": _("集体资产"),
    "collective.Contract": _("合同"),
    "collective.Stake": _("成员名册"),
    "culture": _("活动"),
    "culture.Association": _("社团"),
    "culture.Lesson": _("空中课堂"),
    "culture.Presence": _("活动报名和到场记录"),
    "culture.SignUp": _("活动报名和到场记录"),
    "deliberation": _("会议记录"),
    "diary": _("民情日记"),
    "election": _("选举"),
    "governance": _("居民自治"),
    "groups": _("组织"),
    "imports": _("导入记录"),
    "mediation": _("调解卷宗"),
    "meetings": _("会议记录"),
    "nearby": _("生活圈"),
    "notifications": _("给居民的通知"),
    "people": _("居民登记"),
    "people.Change": _("变动记录"),
    "people.DataRequest": _("资料申请"),
    "people.Mark": _("居民的紧急联系人、备注等"),
    "places": _("地址、网格和设施"),
    "press": _("社区报"),
    "press.Method": _("工作方法"),
    "privacy": _("个人信息保护"),
    "records": _("台账"),
    "records.Attachment": _("照片和附件的说明"),
    "records.Money": _("收支记录"),
    "reports": _("建议和月报"),
    "reports.SummaryLine": _("工作总结"),
    "reports.SummaryOutline": _("工作总结"),
    "rounds": _("登记表"),
    "rounds.Table": _("登记表的名称、列和选项"),
    "sharing": _("借书借物"),
    "sheets": _("填表记录"),
    "surveys": _("问卷"),
    "takedowns": _("隐去记录"),
    "timebank": _("爱心储蓄卡"),
    "voice": _("诉求和事项"),
    "worklog": _("工作台账"),
}

REGISTER = _("台账条目写入后不能改动。隐去的文字不再显示，但数据库中仍有原文")
ACCOUNTS = _("账目、合同和成员名册属于会计档案，须依法保存")
DECISIONS = _("会议纪要和决议须存档。如需不再公开，请在该记录中隐去")
CASE_FILES = _("选举和调解的记录须依法存档")
NEWSPAPER = _("已编排或印发的报纸不随之改动。如需不再公开，请在该期报纸中隐去")
OTHERS_WORDS = _("未记在本人名下的原话已封存，不能改动")
NAMESAKE = _("属于另一位同名的人。如是本人的重复档案，请另行登记删除申请")
LONGER_NAME = _("只是他人姓名的一部分")
OUT_OF_REACH = _("经办人无法查看或核对，可能属于同名的人")
NOT_AUTOMATIC = _("系统不能自动删除。如确是本人，请在该记录中修改")
NOT_CHOSEN = _("经办人未认定为本人")
KEEPING_RULES = {
    "records.Entry": REGISTER,
    "takedowns": REGISTER,
    "collective.Amendment": ACCOUNTS,
    "collective.Contract": ACCOUNTS,
    "collective.Payout": ACCOUNTS,
    "collective.Stake": ACCOUNTS,
    "collective.Statement": ACCOUNTS,
    "records.Money": ACCOUNTS,
    "timebank.Posting": ACCOUNTS,
    "deliberation.Motion": DECISIONS,
    "deliberation.Resolution": DECISIONS,
    "governance.Rating": DECISIONS,
    "meetings.AgendaItem.disposition": DECISIONS,
    "meetings.Minutes": DECISIONS,
    "election": CASE_FILES,
    "mediation": CASE_FILES,
    "press.Correction": NEWSPAPER,
    "press.Issue": NEWSPAPER,
    "press.Slot": NEWSPAPER,
}

# Private texts that no entry repeats and no digest covers. Public ones are changed by a take-down.
EDITABLE = {
    "access.Login": ("sentences",),
    "access.SavedView": ("name", "query"),
    "care.Assessment": ("tips",),
    "care.VisitReport": ("words",),
    "circulars.Answer": ("words", "returned_for"),
    "circulars.Circular": ("title", "text"),
    "circulars.File": ("name",),
    "culture.Presence": ("name",),
    "culture.SignUp": ("name", "excused", "line_key", "line_name", "door"),
    "deliberation.ResolutionObjection": ("name", "phone"),
    "diary.DiaryAddition": ("text",),
    "diary.DiaryEntry": ("text", "door", "versions"),
    "diary.DiaryThing": ("what", "whom"),
    "imports.Changed": ("old", "new", "why"),
    "imports.Import": ("name", "sheet"),
    "meetings.Attendance": ("name",),
    "meetings.Listed": ("name", "line_key"),
    "nearby.Report": ("words",),
    "notifications.Notification": ("text", "short", "dates"),
    "notifications.Setback": ("title",),
    "notifications.Wish": ("address",),
    "people.Change": ("old", "new", "old_key", "undo_values"),
    "people.Departure": ("done",),
    "people.Mark": ("value",),
    "people.Merge": ("steps",),
    "people.Person": ("phone", "hukou_address"),
    "people.Vacancy": ("title",),
    "press.Photo": ("names",),
    "press.Review": ("note",),
    "reports.MonthNote": ("text",),
    "reports.SummaryLine": ("text", "former_text", "wording"),
    "reports.SummaryOutline": ("signature",),
    "reports.Topic": ("words",),
    "rounds.Answer": ("value", "note", "problem"),
    "rounds.Reply": ("name", "door"),
    "rounds.Table": ("title", "period_name", "purpose", "selection", "stored_columns", "stored_deleted_columns"),
    "rounds.Reminder": ("label", "done_value"),
    "rounds.Row": ("prefilled", "typed_name", "typed_door"),
    "sharing.Loan": ("words", "answer", "look_out", "look_back"),
    "sheets.Fill": ("answers", "file_name"),
    "surveys.SurveyAnswer": ("name",),
    "surveys.SurveyWords": ("text",),
    "timebank.Application": ("words", "why"),
    "timebank.Help": ("words", "why", "late_why", "objection_words", "answer"),
    "voice.CallRequest": ("text", "outcome"),
    "voice.Posted": ("address", "email", "attributes"),
    "voice.Voice": ("address", "where", "speaker_name", "speaker_phone", "unit_warning"),
    "worklog.Note": ("text", "report_words"),
    "worklog.Writeup": ("agreed", "proceedings", "deleted_facts"),
}

# Copies of a person's name that their own app erases, unless it gives a reason to keep the row.
NAME_COPIES = (
    "access.Login.display_name",
    "election.Custody.keepers",
    "election.Seat.name",
    "election.Voter.name",
    "groups.Office.holder_name",
    "mediation.Party.name",
    "meetings.Attendance.name",
)
# A bare name in one of these says whose the whole row is, so the row is erased with it.
ROW_NAMES = ("rounds.Reply.name", "rounds.Row.typed_name")
# By model, a column that shows only the ending of a text, and the one with that text as an encrypted JSON list. The
# text is searched in the ending's place, in the rows that meet the condition; both go together.
ENCRYPTED = {"rounds.Answer": ("value", "sealed", {"state": ""})}
# A row is deleted if one of these would equal another row's once the name is gone.
UNIQUE_TITLES = ("access.SavedView.name",)
# The tables whose traces are offered for a copy of the data; their app answers `signals.trace_lines_wanted`.
COPIED = ("rounds.Row", "rounds.Answer")
# The gate's purpose where "read" leaves out rows that the viewer could restore, or could ask a colleague about.
READING_PURPOSES = {"access.SavedView": "erasure", "rounds.Row": "deleted"}
# Rows that stay, while their app erases the sealed words in them.
REQUEST = "voice.Voice"
OWN_WORDS = (
    REQUEST,
    "deliberation.Opinion",
    "deliberation.Speech",
    "people.DataRequest",
    "voice.Correction",
    "voice.Evaluation",
)
# Where a person gives a number as their own: the model, its key to the person, and the column.
OWN_NUMBERS = ((REQUEST, "speaker", "speaker_phone"), ("notifications.Wish", "person", "address"))
# One resident's rows of these are one question, under the model named here: a contact's name and number are two rows,
# the journal repeats them, and so do reminders.
DECIDED_BY_PERSON = {
    "people.Mark": "people.Mark",
    "people.Change": "people.Mark",
    "notifications.Notification": "notifications.Notification",
}
# Whoever asks for a child's erasure may be the one who was reported.
CONFIDENTIAL = ("reporting.Report",)
# The search index and the masks of entries only repeat columns that are searched.
DERIVED = ("records.Findable", "records.EntryMask")


def find_wording(wordings: Mapping[str, str | Promise], label: str) -> str:
    """Return the wording for `app.Model.field`, else for its model, else for its app, else ""."""
    while label and label not in wordings:
        label, _dot, _last_part = label.rpartition(".")
    return str(wordings.get(label, ""))


def is_editable(label: str) -> bool:
    """Return whether the column `app.Model.field` can be changed in place."""
    model_label, _dot, column = label.rpartition(".")
    return column in EDITABLE.get(model_label, ())
