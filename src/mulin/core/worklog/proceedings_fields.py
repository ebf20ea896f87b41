"""The part of the write-up form for a meeting's opinions, votes and ratings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import Any
from uuid import uuid4

from django import forms
from django.utils.translation import gettext as _

from mulin.core.forms.fields import AreaField, DayField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.meetings.forms.scheduling import group_procedure_choices
from mulin.core.meetings.rules import NO_PROCEDURE, Procedure
from mulin.core.meetings.rules.powers import SUBJECTS
from mulin.core.meetings.rules.procedure_text import CHANNEL
from mulin.core.people.forms.person_field import NamesField
from mulin.core.worklog.proceedings import (
    ANSWERS,
    GRADES,
    SIDES,
    Proceedings,
    RatingTotals,
    Sitting,
    SittingQuestions,
    WrittenOpinion,
    WrittenVote,
)

MAX_ROWS = 60
_FIGURES = ("yes", "no", "abstain", "invalid")

Fields = dict[str, forms.Field]
Row = dict[str, forms.BoundField]


@dataclass(frozen=True)
class Section:
    """Rows of like fields under a heading."""

    title: str
    hint: str
    rows: list[Row]
    is_expected: bool = False
    can_grow: bool = True

    @property
    def is_open(self) -> bool:
        """Return whether the section is shown unfolded."""
        return self.is_expected or any(_is_filled(row) for row in self.rows)


def _is_filled(row: Row) -> bool:
    """Return whether a row was begun; the method of voting has a value even in one that nobody touched."""
    typed_fields = [field for name, field in row.items() if name != "channel" and not field.field.disabled]
    return any(str(field.value() or "").strip() for field in typed_fields)


def _build_count_field(label: Any) -> forms.Field:
    return WholeNumberField(label=label, required=False, min_value=0, max_value=100_000)


def _build_name_field(label: str) -> forms.Field:
    return NamesField(label=label, required=False, max_length=120)


def _build_words_field(label: str, max_length: int, *, is_public: bool) -> forms.Field:
    field_class = PublicTextField if is_public else forms.CharField
    return field_class(label=label, required=False, max_length=max_length, widget=forms.Textarea(attrs={"rows": 2}))


class ProceedingsFields:
    """Adds the fields to a form and reads them back. A row's fields are named like `opinion-side-0`.

    `questions` are those of a meeting that was called in Mulin. Any other chooses among the `procedures`.
    """

    def __init__(
        self, form: forms.Form, stored: Proceedings, questions: SittingQuestions, procedures: Sequence[Procedure]
    ) -> None:
        self.form = form
        self.stored = stored
        self.questions = questions
        self.procedure = questions.procedure or self._add_procedure_fields(procedures)
        self.publishes_opinions = questions.opinions is not None
        self.publishes_votes = bool(questions.procedure and questions.procedure.majority)

        self.formalities = self._add_formalities()
        self.opinions = self._add_opinions()
        self.votes = self._add_binding_votes() if self.publishes_votes else self._add_recorded_votes()
        self.ratings = self._add_ratings()
        self.roles = self._add_roles()
        self.sections = [section for section in (self.roles, self.opinions, self.votes, self.ratings) if section.rows]

    def _add_procedure_fields(self, procedures: Sequence[Procedure]) -> Procedure:
        if not procedures:
            return NO_PROCEDURE

        choices = [("", _("未指定")), *group_procedure_choices(procedures)]
        self.form.fields["procedure"] = forms.ChoiceField(label=_("会议类别"), required=False, choices=choices)
        self.form.fields["entitled"] = _build_count_field(_("应到人数"))
        self.form.initial.update(procedure=self.stored.procedure, entitled=self.stored.entitled or None)

        chosen_code = self.form["procedure"].value()
        return next((procedure for procedure in procedures if procedure.code == chosen_code), NO_PROCEDURE)

    def _add_formalities(self) -> Row:
        fields: Fields = {
            "posted_on": DayField(label=_("通知在公开栏张贴的日期"), required=False),
            "material_on": DayField(label=_("纸质材料送达日期"), required=False),
            "party_on": DayField(label=_("党组织研究日期"), required=False),
            "party_record": PublicTextField(label=_("研究记录出处（公开）"), max_length=120, required=False),
            "chair": _build_name_field(_("主持人")),
            "postponed": forms.TypedMultipleChoiceField(
                label=_("留待下次"),
                required=False,
                coerce=int,
                choices=list(self.questions.agenda.items()),
                widget=forms.CheckboxSelectMultiple,
            ),
            "is_informal": forms.BooleanField(
                label=_("未按规程召开"),
                required=False,
                help_text=_(
                    "通知期或人数不足时勾选：如实记录，表决不形成决议；法定会议改记为恳谈会，党员大会和支委会不计次数"
                ),
            ),
        }
        self.form.fields.update({name: fields[name] for name in self.questions.formalities})
        return {name: self.form[name] for name in self.questions.formalities}

    def _add_roles(self) -> Section:
        fields = {
            "chair": _build_name_field(_("主持人")),
            "recorder": _build_name_field(_("记录人")),
            "absent": _build_name_field(_("缺席人员")),
        }
        if "chair" in self.formalities:
            del fields["chair"]
        row = self._add_row("role", 0, fields, vars(self.stored))
        return Section(_("主持、记录和缺席"), "", [row], can_grow=False)

    def _add_row(self, prefix: str, index: int | str, fields: Fields, initial: Mapping[str, Any]) -> Row:
        row = {}
        for column, field in fields.items():
            name = f"{prefix}-{column}-{index}"
            self.form.fields[name] = field
            self.form.initial[name] = initial.get(column) or field.initial
            row[column] = self.form[name]
        return row

    def _add_rows(self, prefix: str, build_fields: Callable[[], Fields], stored_rows: Sequence[Any]) -> list[Row]:
        """Add the rows that are stored or were sent, and an empty one after them."""
        sent_counts = [index + 1 for index in range(MAX_ROWS) if f"{prefix}-text-{index}" in self.form.data]
        initials = {index: asdict(stored_row) for index, stored_row in enumerate(stored_rows[:MAX_ROWS])}
        count = max(1, len(initials), *sent_counts)

        rows = [self._add_row(prefix, index, build_fields(), initials.get(index, {})) for index in range(count)]
        if _is_filled(rows[-1]) and count < MAX_ROWS:
            rows.append(self._add_row(prefix, count, build_fields(), {}))
        return rows

    def _build_opinion_fields(self) -> Fields:
        fields: Fields = {
            "speaker": _build_name_field(_("发言人")),
            "side": forms.ChoiceField(label=_("立场"), required=False, choices=[("", _("未指定")), *SIDES.items()]),
            "text": _build_words_field(_("意见"), 4000, is_public=self.publishes_opinions),
            "answer": forms.ChoiceField(
                label=_("处理结果"), required=False, choices=[("", _("待答复")), *ANSWERS.items()]
            ),
            "reason": _build_words_field(_("理由"), 4000, is_public=self.publishes_opinions),
            "uuid": forms.CharField(required=False, max_length=36, widget=forms.HiddenInput),
        }
        agenda = self.questions.agenda
        if self.publishes_opinions and len(agenda) > 1:
            fields["item"] = forms.TypedChoiceField(
                label=_("议题"), required=False, coerce=int, choices=[("", _("请选择")), *agenda.items()]
            )
        return fields

    def _add_opinions(self) -> Section:
        hint = _("仅记入台账。保存后可用“写成报道”向居民公开已答复的意见，不显示发言人。")
        if self.publishes_opinions:
            hint = _("意见和答复保存后公开，不显示发言人。")

        # A stored row is named by its uuid, so that an answer stays with its opinion if a colleague removes another.
        rows = [
            self._add_row("opinion", opinion.uuid, self._build_opinion_fields(), asdict(opinion))
            for opinion in self.questions.opinions or self.stored.opinions
        ]
        rows += self._add_rows("opinion", self._build_opinion_fields, ())
        return Section(_("意见和答复"), hint, rows, is_expected=self.publishes_opinions)

    def _build_vote_fields(self) -> Fields:
        fields: Fields = {
            "text": _build_words_field(_("表决内容"), 200, is_public=self.publishes_votes),
            "yes": _build_count_field(_("赞成")),
            "no": _build_count_field(_("反对")),
            "abstain": _build_count_field(_("弃权")),
            "invalid": _build_count_field(_("无效票")),
            "recused": _build_name_field(_("回避人员")),
        }
        if self.publishes_votes:
            channels = [(code, CHANNEL[code]) for code in self.procedure.channels]
            fields["mover"] = _build_name_field(_("动议人"))
            fields["seconder"] = _build_name_field(_("附议人"))
            fields["channel"] = forms.ChoiceField(label=_("表决方式"), required=False, choices=channels)
        if self.procedure.by_area:
            fields["area"] = AreaField(label=_("参与表决的面积（平方米）"), required=False)
            fields["area_yes"] = AreaField(label=_("赞成的面积（平方米）"), required=False)
            if not self.publishes_votes:
                fields["area_all"] = AreaField(label=_("全体业主的专有部分面积（平方米）"), required=False)
        return fields

    def _add_binding_votes(self) -> Section:
        rows = []
        for order, draft_text in self.questions.motions.items():
            fields = self._build_vote_fields()
            fields["item"] = forms.IntegerField(disabled=True, widget=forms.HiddenInput)
            if order in self.questions.unclassified:
                subjects = [("", _("请选择")), *SUBJECTS.items()]
                fields["subject"] = forms.ChoiceField(label=_("议题类别"), required=False, choices=subjects)
            if draft_text:
                fields["text"] = forms.CharField(
                    disabled=True, max_length=len(draft_text), widget=fields["text"].widget
                )
            fields["text"].label = _("议题“%(title)s”的表决内容") % {"title": self.questions.agenda[order]}
            rows.append(self._add_row("vote", order, fields, {"text": draft_text, "item": order}))

        hint = _("内容和票数会公开，通过后形成决议。到会未表决的计为弃权，回避人员请填写姓名。")
        return Section(_("表决情况"), hint, rows, is_expected=True, can_grow=False)

    def _add_recorded_votes(self) -> Section:
        hint = _("仅记入台账，不形成公示的决议。到会未表决的计为弃权，回避人员请填写姓名。")
        return Section(_("表决情况"), hint, self._add_rows("vote", self._build_vote_fields, self.stored.votes))

    def _add_ratings(self) -> Section:
        def build_fields() -> Fields:
            grade_fields = {grade: _build_count_field(label) for grade, label in GRADES.items()}
            return {"text": _build_words_field(_("评议内容"), 200, is_public=False), **grade_fields}

        rows = self._add_rows("rating", build_fields, self.stored.ratings)
        hint = _("只填各档人数，不记姓名，也不代替反映人本人的评价。")
        if self.questions.procedure and self.procedure.supervisor_chairs:
            hint = _("各位成员的称职票数不在此填写。保存后，请由被评议人以外的人在“民主评议计票”中登记。")
        return Section(_("评议情况"), hint, rows, is_expected=self.procedure.phase == "appraise")

    def _read_row(self, row: Row) -> dict[str, Any]:
        values = {column: self.form.cleaned_data.get(field.name) for column, field in row.items()}
        return {column: value for column, value in values.items() if value}

    def _iter_filled_rows(self, section: Section) -> Iterator[tuple[Row, dict[str, Any]]]:
        return ((row, self._read_row(row)) for row in section.rows if _is_filled(row))

    def _require_columns(self, row: Row, *columns: str) -> None:
        for field in (row[column] for column in columns if column in row):
            if not field.errors and not self.form.cleaned_data.get(field.name):
                self.form.add_error(field.name, field.field.error_messages["required"])

    def _validate_opinions(self) -> None:
        if any(name.startswith("opinion-uuid-") and name not in self.form.fields for name in self.form.data):
            self.form.add_error(None, _("同事刚修改或删除了部分意见，请核对“意见和答复”后重新保存。"))

        for row, values in self._iter_filled_rows(self.opinions):
            is_taken_back = "uuid" in values and "text" not in values
            if not is_taken_back:
                self._require_columns(row, "text", *(("speaker", "side", "item") if self.publishes_opinions else ()))
            if values.keys() & {"answer", "reason"}:
                self._require_columns(row, "answer", "reason")

    def _refuse_outdated_answers(self) -> None:
        """Point out what was sent for a field that a colleague's step has since removed."""
        unasked_names = self.form.data.keys() - self.form.fields.keys()
        if "is_informal" in unasked_names and self.questions.procedure:
            message = _("会议记录已有变化，不能再记为“未按规程召开”。请先到会议详情页核对；再次保存将按规程登记。")
            self.form.add_error(None, message)
        if any(name.startswith("vote-yes-") and self.form.data[name] for name in unasked_names):
            self.form.add_error(None, _("该议题已有结果，本次填写的票数未保存，请到会议详情页核对。"))
        for name in sorted(unasked_names):
            if name.startswith("result-") and (text := self.form.data[name]):
                self.form.add_error(None, _("该议题已有结果，本次填写的“%(text)s”未保存。") % {"text": text[:200]})

    def validate(self) -> None:
        """Add an error to each field that a begun row lacks."""
        self._validate_opinions()
        self._refuse_outdated_answers()

        for row, values in self._iter_filled_rows(self.votes):
            self._require_columns(row, "text", "area", "area_all")
            if not self.form.cleaned_data.get("is_informal"):
                self._require_columns(row, "mover", "seconder", "subject")
            if values.keys().isdisjoint(_FIGURES):
                self._require_columns(row, "yes")
            if any(name[0].isdigit() or len(name) == 1 for name in WrittenVote(**values).recused_names):
                self.form.add_error(row["recused"].name, _("请填写姓名，多人用顿号分隔；无人回避请留空。"))

        for row, values in self._iter_filled_rows(self.ratings):
            self._require_columns(row, "text")
            if values.keys().isdisjoint(GRADES):
                self._require_columns(row, "good")

    def _list_opinions(self) -> list[WrittenOpinion]:
        return [WrittenOpinion(**values) for _row, values in self._iter_filled_rows(self.opinions)]

    def _list_votes(self, *, binding: bool) -> list[WrittenVote]:
        are_binding = self.publishes_votes and not self.form.cleaned_data.get("is_informal")
        if binding != are_binding:
            return []
        return [WrittenVote(**values) for _row, values in self._iter_filled_rows(self.votes)]

    def build_sitting(self) -> Sitting:
        """Return what goes into the public record of a meeting that was called in Mulin."""
        opinions = self._list_opinions() if self.publishes_opinions else []
        return Sitting(opinions=opinions, votes=self._list_votes(binding=True), **self._read_row(self.formalities))

    def build_proceedings(self) -> Proceedings:
        """Return what stays in the write-up."""
        opinions = [] if self.publishes_opinions else self._list_opinions()
        return Proceedings(
            procedure=self.form.cleaned_data.get("procedure", ""),
            entitled=self.form.cleaned_data.get("entitled") or 0,
            opinions=[replace(opinion, uuid=opinion.uuid or str(uuid4())) for opinion in opinions if opinion.text],
            votes=self._list_votes(binding=False),
            ratings=[RatingTotals(**values) for _row, values in self._iter_filled_rows(self.ratings)],
            **self._read_row(self.roles.rows[0]),
        )
