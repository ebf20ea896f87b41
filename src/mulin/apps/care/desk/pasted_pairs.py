"""批量登记结对: one form for a list of existing pairs. It runs their import, and is undone like one."""

from __future__ import annotations

from dataclasses import asdict, replace

from django import forms
from django.contrib import messages
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.desk.existing_pairs import ExistingPairForm
from mulin.apps.care.forms.assessments import CONSENT_WORDING
from mulin.apps.care.imports.import_types import PAIRS
from mulin.apps.care.imports.pairs import AGREED
from mulin.apps.care.imports.pasted_pairs import parse_pasted_pairs
from mulin.core.gate import Viewer
from mulin.core.imports import history
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.questions import ImportDraft, ImportQuestion
from mulin.core.refusals import Refusal, require
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.core.web.pages import Request
from mulin.core.workbench import Action
from mulin.core.workbench.pasting import LONGEST, PasteField


class PastedPairsForm(forms.Form):
    """The list, what holds for the rows that do not say it, and any question that the import has."""

    text = PasteField(
        label=gettext_lazy("结对名单"),
        max_length=LONGEST,
        widget=forms.Textarea(attrs={"rows": 10}),
        help_text=gettext_lazy(
            "每行一对，依次为帮扶人、帮扶对象、结对日期（不详可不填），如：贺敏，王桂芳 3-201，2021年3月。"
            "也可从表格连同列名一起粘贴。"
        ),
    )
    kind = ExistingPairForm.base_fields["kind"]
    every = ExistingPairForm.base_fields["every"]
    agreed = forms.BooleanField(
        label=gettext_lazy("名单上的帮扶对象均已同意登记"), required=False, help_text=CONSENT_WORDING
    )

    def _fill_empty_cells(self, draft: ImportDraft) -> None:
        for line in draft.sheet.lines:
            for code in ("kind", "every"):
                if not draft.get_row_text(line, code):
                    draft.set_text(line.number, code, str(self.cleaned_data[code]))

    def _ask_question(self, question: ImportQuestion) -> str:
        """Add a question's field and return its answer, which counts only for the evidence that was shown."""
        name = f"answer_{question.memory_key}"
        self.fields[name] = forms.ChoiceField(
            label=question.text, help_text=question.evidence, choices=question.choices, widget=forms.RadioSelect
        )
        answer = question.find_choice(self.data.get(name, ""))
        require(answer, _("尚未保存，请先回答下方的问题。"))
        return answer

    def prepare_draft(self, viewer: Viewer) -> ImportDraft:
        """Return the valid form's list with all questions answered, or refuse with the next one added to the form."""
        sheet = parse_pasted_pairs(self.cleaned_data["text"])
        mapped = guess_column_mapping(PAIRS.fields, sheet.head)
        import_type = replace(PAIRS, last_steps=(*PAIRS.last_steps, self._fill_empty_cells))
        answers = {AGREED: "yes" if self.cleaned_data["agreed"] else "no"}

        while True:  # an answer can raise a further question
            draft = prepare_import_draft(import_type, sheet, mapped, by=viewer, given=answers)
            questions = [asked.question for key, asked in draft.asked_questions.items() if key not in answers]
            if not questions:
                return draft
            answers[questions[0].key] = self._ask_question(questions[0])


def build_pasted_pairs_action(request: Request) -> Action:
    """Return the action that enters a list of pairs, all or none."""
    viewer = request.viewer

    @transaction.atomic
    def save_pairs(form: PastedPairsForm) -> None:
        now = timezone.now()
        draft = form.prepare_draft(viewer)
        source = history.create_import_record(
            kind=PAIRS.code, name=_("批量登记结对"), data=form.cleaned_data["text"].encode(), by=viewer, now=now
        )
        plan = import_list(PAIRS, draft.sheet, draft.mapped, by=viewer, now=now, source=source)
        faults = [_("第 %(line)s 行，%(column)s：%(what)s") % asdict(problem) for problem in plan.problems]
        if faults:
            for fault in faults[:-1]:
                form.add_error(None, fault)
            raise Refusal(faults[-1])  # which also rolls back the import's record
        history.mark_import_done(source)

        counts = {"new": plan.new, "same": plan.same}
        messages.success(request, _("已登记 %(new)s 对，%(same)s 对无需登记。如有误，可在“导入记录”中撤销。") % counts)
        for note in (*draft.sheet.told, *plan.notes):
            messages.info(request, note)
        if draft.unread_columns:
            messages.info(request, _("以下列未保存：%(names)s。") % {"names": _("、").join(draft.unread_columns)})

    return Action(
        _("批量登记结对"),
        save_pairs,
        PastedPairsForm,
        note=_("名单中已写明身份或频次的，以名单为准。登记不发通知，也不产生待办。"),
        success="",
        button=_("保存"),
        icon="clipboard-list",
    )
