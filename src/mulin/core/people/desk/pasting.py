"""The page on which a worker pastes a chat sign-up list (粘贴接龙), checks each match, and confirms."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import date
from functools import partial
from typing import Any, NamedTuple

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, WholeNumberField, read_sent_day
from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_lists import SignUpLine
from mulin.core.people.matching.name_lists import (
    build_candidate_choice,
)
from mulin.core.people.matching.pasted_lists import (
    ALL_NAMED,
    GUEST,
    SKIP,
    NewPastedLine,
    PasteTarget,
    plan_pasted_signups,
)
from mulin.core.records import idempotency
from mulin.core.records.models import Once
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, Unconfirmed, catch_refusal, require
from mulin.core.web.pages import Request
from mulin.core.workbench import Action, ActionSubject, serve_action
from mulin.core.workbench.action_pages import Text, render_action
from mulin.core.workbench.pasting import PasteForm

TITLE = gettext_lazy("粘贴接龙")
LARGEST_PARTY = 20
# A line's token is the start of the form's token or a page's hash, then the line's key; `Once.key` must hold both.
_FORM_TOKEN_PART_LENGTH = 32
_PAGE_HASH_LENGTH = 16


class _LineChange(NamedTuple):
    """One line to add to or remove from the list; `kind` is "added" or "removed"."""

    kind: str
    line_key: str
    text: str
    apply: Callable[[], None]


def _list_choices_for_pasted_line(line: NewPastedLine) -> Iterator[tuple[str, str]]:
    if not line.answer:
        yield "", _("请选择")
    for person in line.match.candidates:
        value, description = build_candidate_choice(person)
        yield value, _("居民：%(who)s") % {"who": description}
    if everybody := line.match.everybody:
        yield ALL_NAMED, _("全部加入：%(who)s") % {"who": _("、").join(member.name for member in everybody)}
    yield GUEST, _("来宾：%(who)s") % {"who": line.guest_name}
    yield SKIP, _("不加入")


class SignUpListForm(PasteForm):
    """The form for a pasted sign-up list: a person and party size per new line, plus the list's `options`.

    `PasteForm` sets `self.pasted` to the text being previewed or confirmed, and to "" before there is one.
    `self.plan` compares that text with the list:

    - `new` has the lines to add. A line's `answer` is its preselected choice, or "" if the worker must choose.
    - `vanished_names` has, by line key, the names of listed people whose line is missing from this paste.
    - `withdrawn` has, by line key, the names of listed people who wrote in a later line that they cannot come.
    """

    on = ActDayField(label=gettext_lazy("报名日期"))
    previewed_on = DayField(required=False, widget=forms.HiddenInput)
    rest_as_guests = forms.BooleanField(label=gettext_lazy("未选择的行暂按来宾登记"), required=False)

    def __init__(
        self,
        *args: Any,
        target: PasteTarget,
        viewer: Viewer,
        options: Mapping[str, forms.Field],
        skipped: Collection[str] = (),
        **kwargs: Any,
    ) -> None:
        super().__init__(*args, **kwargs)
        self.fields["text"].label = _("群接龙内容")
        self.fields["text"].help_text = _("长按接龙消息，复制后整段粘贴。接龙更新后可再次粘贴，只会添加新增的行。")

        today = timezone.localdate()
        day = read_sent_day(self["on"]) or today
        if day != (read_sent_day(self["previewed_on"]) or today):  # on another day a line may mean somebody else
            self.is_previewed = False
            self.pasted = ""

        self.plan = plan_pasted_signups(self.pasted, target, viewer, skipped, on=day) if self.pasted else None
        self.options = list(options) if self.plan else []
        if self.plan is None:
            return

        self.fields.update(options)
        for line in self.plan.new:
            self.fields[f"who{line.position}"] = forms.ChoiceField(
                label=_("登记为"),
                choices=list(_list_choices_for_pasted_line(line)),
                initial=line.answer,
                required=False,
            )
            self.fields[f"size{line.position}"] = WholeNumberField(
                label=_("人数"), min_value=1, max_value=LARGEST_PARTY, initial=line.entry.party.size, required=False
            )

        for key, names in (self.plan.vanished_names | self.plan.withdrawn).items():
            label = _("取消 %(names)s 的报名") % {"names": names}
            self.fields[f"remove{key}"] = forms.BooleanField(label=label, required=False)

    def list_rows(self) -> list[tuple[NewPastedLine, tuple[forms.BoundField, forms.BoundField]]]:
        """Return each new pasted line with its person and size fields."""
        if not self.plan:
            return []
        return [(line, (self[f"who{line.position}"], self[f"size{line.position}"])) for line in self.plan.new]

    def list_vanished(self) -> list[forms.BoundField]:
        """Return a removal checkbox for each line that was pasted before and is missing now."""
        return [self[f"remove{key}"] for key in self.plan.vanished_names] if self.plan else []

    def list_withdrawn(self) -> list[forms.BoundField]:
        """Return a removal checkbox for each signed-up group that withdrew in a later pasted line."""
        return [self[f"remove{key}"] for key in self.plan.withdrawn] if self.plan else []

    def list_options(self) -> list[forms.BoundField]:
        """Return the extra fields defined by the target list."""
        return [self[name] for name in self.options]

    def count_questions(self) -> int:
        """Return how many pasted lines have no preselected choice, so that the worker must decide."""
        return sum(not line.answer for line in self.plan.new) if self.plan else 0

    def clean(self) -> None:
        """Require a choice for each line, or make the unanswered lines guests if `rest_as_guests` is ticked.

        A line that `may_be_void` is possibly not a sign-up at all, or repeats one. It always needs a choice.
        """
        data = self.cleaned_data
        for line, (person_field, _size_field) in self.list_rows():
            if person_field.name in data and not data[person_field.name]:
                if data["rest_as_guests"] and not line.may_be_void:
                    data[person_field.name] = GUEST
                else:
                    self.add_error(person_field.name, _("请为“%(line)s”选择对应的人员。") % {"line": line.entry.text})


def _apply_sign_up_change_once(viewer: Viewer, token: str, change: Callable[[], None]) -> Refusal | None:
    """Apply one line's change in its own transaction; return the refusal, if there was one."""
    now = timezone.now()
    with catch_refusal() as attempt, write_to_register(by=viewer, now=now):
        earlier_result = idempotency.claim_form_token(token, now=now)
        is_first_use = earlier_result is None
        if is_first_use:
            change()
            idempotency.store_form_token_result(token, "done")
    return attempt.refusal


def _build_skipped_line_token_prefix(request: Request) -> str:
    """Return the prefix of the form tokens that record which pasted lines were left out of this list."""
    return "skip:" + hashlib.sha256(request.path.encode()).hexdigest()[:_PAGE_HASH_LENGTH]


def _list_skipped_line_keys(prefix: str) -> set[str]:
    tokens = Once.objects.filter(key__startswith=prefix).values_list("key", flat=True)
    return {token.removeprefix(prefix) for token in tokens}


def _record_skipped_lines(request: Request, form: SignUpListForm) -> None:
    """Store which pasted lines the worker left out (不加入), so that a later paste leaves them out too.

    Skipped lines have no table of their own. Each is a row of `Once`, the table of used form tokens, whose key is this
    list's prefix and the line's key. A line that was left out before and is taken now loses its row.

    Somebody may sign up on one line and withdraw on a later one. The first line stays in the chat, so if the worker
    removed that sign-up, its line is recorded as left out too.
    """
    prefix = _build_skipped_line_token_prefix(request)
    now = timezone.now()
    taken_keys = []
    newly_skipped_keys = []
    for line, (person_field, _size_field) in form.list_rows():
        # A line is preselected as skipped if it has a row already, which it keeps, or if it looks like the organiser's
        # line or a duplicate. Leaving it so is not a new decision of the worker's.
        was_preselected_as_skipped = line.answer == SKIP
        if form.cleaned_data[person_field.name] != SKIP:
            taken_keys.append(line.key)
        elif not was_preselected_as_skipped:
            newly_skipped_keys.append(line.key)

    withdrawn_keys = []
    if form.plan:
        withdrawn_keys = [key for key in form.plan.withdrawn if form.cleaned_data[f"remove{key}"]]

    with write_to_register(by=request.viewer, now=now):
        Once.objects.filter(key__in=[prefix + key for key in taken_keys]).delete()
        for key in [*withdrawn_keys, *newly_skipped_keys]:
            idempotency.claim_form_token(prefix + key, now=now)  # creates the row of `Once`


def _list_line_changes(form: SignUpListForm, target: PasteTarget) -> list[_LineChange]:
    data = form.cleaned_data
    changes = []
    if form.plan:
        for key, names in (form.plan.vanished_names | form.plan.withdrawn).items():
            if data[f"remove{key}"]:
                changes.append(_LineChange("removed", key, text=names, apply=partial(target.remove_party, key)))

    for line, (person_field, size_field) in form.list_rows():
        answer = data[person_field.name]
        if answer != SKIP:
            size = data[size_field.name] or line.entry.party.size
            add_party = partial(target.add_party, line.build_party(answer, size), line.key, data)
            changes.append(_LineChange("added", line.key, text=line.entry.text, apply=add_party))

    return changes


def _save_pasted_lines(request: Request, form: SignUpListForm, target: PasteTarget) -> bool:
    """Remove the ticked lines, then add the new ones in order; return whether none was refused.

    What the actions ask about is raised as one question, after the other lines have been saved.
    """
    counts = {"added": 0, "removed": 0}
    refused = []
    questions = []

    form_token = form.cleaned_data["key"]
    for change in _list_line_changes(form, target):
        # Each line has its own form token and transaction, so one refused line does not block the others.
        token = f"{form_token[:_FORM_TOKEN_PART_LENGTH]}{change.line_key}" if form_token else ""
        refusal = _apply_sign_up_change_once(request.viewer, token, change.apply)
        if isinstance(refusal, Unconfirmed):
            questions.append(refusal)
        elif refusal:
            refused.append(_("%(line)s：%(why)s") % {"line": change.text, "why": refusal})
        else:
            counts[change.kind] += 1

    _record_skipped_lines(request, form)
    messages.success(request, _("已加入 %(added)s 行，取消 %(removed)s 行。") % counts)
    if refused:
        messages.error(request, _("以下各行处理失败：") + " ".join(refused))
    if questions:
        confirmations = tuple(confirmation for question in questions for confirmation in question.confirmations)
        raise Unconfirmed(" ".join(map(str, questions)), confirmations)
    return not refused


@dataclass(frozen=True, kw_only=True)
class _PastePage:
    """The form and the action of one request to the paste page; see `serve_signup_paste_page` for the fields."""

    request: Request
    subject: ActionSubject
    target: PasteTarget
    note: Text
    options: Mapping[str, forms.Field]
    record_lines: Callable[[Mapping[str, SignUpLine]], None] | None

    def build_form(self, *sent: Any, pasted: str = "", on: date | None = None) -> SignUpListForm:
        """Build the form from the data and files of a POST (`sent`), or unbound for the preview of `pasted`."""
        skipped: set[str] = set()
        if sent or pasted:
            skipped = _list_skipped_line_keys(_build_skipped_line_token_prefix(self.request))
        return SignUpListForm(
            *sent,
            pasted=pasted,
            target=self.target,
            viewer=self.request.viewer,
            options=self.options,
            skipped=skipped,
            initial={"on": on, "previewed_on": on} if on else {},
        )

    def build_action(self, *, is_confirmation: bool) -> Action:
        """Build the page's action, whose button either confirms the preview or leads to it."""
        return Action(
            label=TITLE,
            run=self.save_or_preview,
            form=self.build_form,
            note=self.note,
            success="",  # `_save_pasted_lines` adds its own message
            button=_("确认加入名单") if is_confirmation else _("下一步：核对"),
            fields="people/sign_up_list_fields.html",
        )

    def save_or_preview(self, form: SignUpListForm) -> HttpResponse | None:
        """Save a valid form that was previewed; show the preview of a new text, or again if a line was refused."""
        # `is_previewed` is false if the worker edited the text in the preview, so that text is previewed in its turn.
        if form.is_previewed:
            all_saved = _save_pasted_lines(self.request, form, self.target)
            if self.record_lines and form.plan:
                self.record_lines(form.plan.lines)
            if all_saved:
                return None  # `serve_action` then redirects to the subject

        return self.render_preview(form.cleaned_data["text"], form.cleaned_data["on"])

    def render_preview(self, text: str, on: date) -> HttpResponse:
        """Render the form with a row for each new line of the text; refuse a text without sign-ups."""
        preview = self.build_form(pasted=text, on=on)
        has_sign_ups = preview.plan and (preview.plan.new or preview.plan.earlier_lines)
        require(has_sign_ups, _("未识别到报名信息，请粘贴完整的接龙内容。"))

        confirmation = self.build_action(is_confirmation=True)
        # `name` tells apart the actions of a page that has several; this page has only one.
        return render_action(self.request, self.subject, confirmation, name="", form=preview)


def serve_signup_paste_page(
    request: Request,
    subject: ActionSubject,
    target: PasteTarget,
    *,
    note: Text,
    options: Mapping[str, forms.Field] | None = None,
    record_lines: Callable[[Mapping[str, SignUpLine]], None] | None = None,
) -> HttpResponse:
    """Serve the page that pastes a chat sign-up list into a list; the caller has checked the permission.

    The page has two steps: posting the text shows a preview, and posting the preview saves it.

    `note` is shown with the form, and `options` are extra fields for it. `record_lines` is given every line of a saved
    paste by its key, also those that were pasted before.
    """
    page = _PastePage(
        request=request, subject=subject, target=target, note=note, options=options or {}, record_lines=record_lines
    )
    # Only the preview fills the hidden field `previewed`.
    action = page.build_action(is_confirmation=bool(request.POST.get("previewed")))
    subject_without_sidebar = replace(subject, facts="")  # `facts` is the template that is shown beside the form
    return serve_action(request, subject_without_sidebar, action)
