"""The forms that send and correct a circular, and those that give, record and return an answer."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, cast
from uuid import UUID

from django import forms
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.circulars.actions.answers import Reply
from mulin.core.circulars.actions.sending import CircularTerms
from mulin.core.circulars.models import Answer, Circular, File
from mulin.core.forms.dependent_fields import DependentFieldsForm, Needs
from mulin.core.forms.fields import ManyFilesInput, PlannedDayField, TokenForm
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import list_communities
from mulin.core.workbench.action_pages import Text

FILL = "fill"  # what the office asks, for a form as for a table
EVERYBODY = "all"
CHOSEN = "chosen"
NIL = "nil"
DONE = "done"
LONGEST_TEXT = 5000


def _get_choice_field(form: forms.BaseForm, name: str) -> forms.ChoiceField:
    return cast("forms.ChoiceField", form.fields[name])


class FilesForm(forms.Form):
    """A form with files. Its page stores uploads before binding it, so they arrive as ticks in `kept_files`."""

    kept_files = forms.TypedMultipleChoiceField(
        label=gettext_lazy("附件"), required=False, coerce=UUID, widget=forms.CheckboxSelectMultiple
    )
    new_files = forms.FileField(label=gettext_lazy("添加附件"), required=False, widget=ManyFilesInput)

    def __init__(
        self, *args: Any, kept_files: Sequence[File] = (), problems: Mapping[str, str] | None = None, **kwargs: Any
    ) -> None:
        """Offer these files to keep; `problems` say by field why an upload was refused."""
        super().__init__(*args, **kwargs)
        self.problems = problems or {}
        self.has_files = bool(kept_files)
        _get_choice_field(self, "kept_files").choices = [(str(file.uuid), file.name) for file in kept_files]

    def clean(self) -> dict[str, Any] | None:
        """Add the refusals of uploads."""
        for name, problem in self.problems.items():
            self.add_error(name, problem)
        return super().clean()


class CircularForm(FilesForm):
    """What a circular says, to whom and by when."""

    title = forms.CharField(label=gettext_lazy("标题"), max_length=120)
    text = forms.CharField(
        label=gettext_lazy("内容"),
        help_text=gettext_lazy("可直接粘贴上级的通知。"),
        max_length=LONGEST_TEXT,
        required=False,
        widget=forms.Textarea({"rows": 4}),
    )
    due_on = PlannedDayField(label=gettext_lazy("截止日期"), required=False)
    communities = forms.MultipleChoiceField(
        label=gettext_lazy("下发社区"), required=False, widget=forms.CheckboxSelectMultiple
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.places = list(list_communities().defer("shape"))
        _get_choice_field(self, "communities").choices = [(place.path, place.title) for place in self.places]

    def list_chosen_communities(self) -> list[Place]:
        """Return the communities of a valid form."""
        return [place for place in self.places if place.path in self.cleaned_data["communities"]]

    def read_terms(self) -> CircularTerms:
        """Return the terms of a valid form."""
        return CircularTerms(
            title=self.cleaned_data["title"],
            text=self.cleaned_data["text"].replace("\r\n", "\n"),
            due_on=self.cleaned_data.get("due_on"),
            communities=self.list_chosen_communities(),
            file_uuids=self.cleaned_data["kept_files"],
        )


class NewCircularForm(DependentFieldsForm, TokenForm, CircularForm):
    """A new circular. `upload` is the source that a blank file has become, and `seen` the one whose work was shown."""

    want = forms.ChoiceField(label=gettext_lazy("要社区做什么"), initial=Circular.Kind.NOTICE, widget=forms.RadioSelect)
    blank = forms.FileField(label=gettext_lazy("上传空白表"), required=False)
    table = forms.ChoiceField(label=gettext_lazy("选登记表"), required=False)
    upload = forms.CharField(required=False, max_length=80, widget=forms.HiddenInput)
    seen = forms.CharField(required=False, max_length=80, widget=forms.HiddenInput)
    audience = forms.ChoiceField(label=gettext_lazy("发给"), initial=EVERYBODY, widget=forms.RadioSelect)
    recipient = forms.CharField(
        label=gettext_lazy("接收单位"),
        help_text=gettext_lazy("直接下载时填写，将记入表中每位居民的查阅记录。"),
        max_length=120,
        required=False,
    )
    confirm = forms.BooleanField(label=gettext_lazy("已核对以上内容"), required=False)

    field_conditions = {
        "table": Needs("want", [FILL]),
        "due_on": Needs("want", [Circular.Kind.TASK, FILL]),
        "communities": Needs("audience", [CHOSEN]),
    }

    def __init__(self, *args: Any, tables: Mapping[Text, Mapping[str, Text]], takes_blank: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.takes_blank = takes_blank
        self.takes_table = bool(tables)
        groups = [(group, list(labels.items())) for group, labels in tables.items()]
        _get_choice_field(self, "table").choices = [("", _("请选择")), *groups]

        wants: list[tuple[str, Text]] = [(kind, kind.label) for kind in (Circular.Kind.NOTICE, Circular.Kind.TASK)]
        if takes_blank or tables:
            wants.append((FILL, Circular.Kind.FORM.label))
        _get_choice_field(self, "want").choices = wants
        _get_choice_field(self, "audience").choices = self._list_audiences()

    def _list_audiences(self) -> list[tuple[str, str]]:
        village_count = sum(place.kind == Kind.VILLAGE for place in self.places)
        audiences = [(EVERYBODY, _("全部 %(n)s 个") % {"n": len(self.places)})]
        if 0 < village_count < len(self.places):
            audiences.append((Kind.COMMUNITY, _("%(n)s 个社区") % {"n": len(self.places) - village_count}))
            audiences.append((Kind.VILLAGE, ngettext("%(n)s 个村", "%(n)s 个村", village_count) % {"n": village_count}))
        return [*audiences, (CHOSEN, _("自选"))]

    def list_chosen_communities(self) -> list[Place]:
        """Return the communities as the form has them, valid or not."""
        audience = self["audience"].value()
        if audience == CHOSEN:
            return [place for place in self.places if place.path in (self["communities"].value() or ())]
        return [place for place in self.places if audience in {EVERYBODY, place.kind}]


class VersionForm(forms.Form):
    """A form about an answer, with the version that its page showed."""

    based_on = forms.IntegerField(required=False, min_value=0, widget=forms.HiddenInput)

    def __init__(self, *args: Any, answer: Answer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial = {"based_on": answer.version, "words": answer.words, **self.initial}


class WordsForm(VersionForm):
    """The words that come with an answer; the office also says who has told it."""

    told_by = forms.CharField(
        label=gettext_lazy("告知人"), help_text=gettext_lazy("来电或发微信的社区同事。"), max_length=40
    )
    words = forms.CharField(
        label=gettext_lazy("想说明的"), max_length=500, required=False, widget=forms.Textarea({"rows": 2})
    )

    def __init__(self, *args: Any, is_own: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if is_own:
            del self.fields["told_by"]

    def read_reply(self) -> Reply:
        """Return the reply of a valid form."""
        return Reply(
            is_nil=self.cleaned_data.get("outcome") == NIL,
            words=self.cleaned_data["words"],
            told_by=self.cleaned_data.get("told_by", ""),
            file_uuids=self.cleaned_data.get("kept_files"),
        )


class SubmissionForm(WordsForm):
    """The words with which a checked form is submitted to the office. `confirm` is required if anything was guessed."""

    confirm = forms.BooleanField(label=gettext_lazy("已核对以上内容"))

    def __init__(self, *args: Any, needs_confirmation: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not needs_confirmation:
            del self.fields["confirm"]


class AnswerForm(WordsForm, FilesForm):
    """An answer. The community presses its `outcome`, and the office chooses it."""

    outcome = forms.ChoiceField(label=gettext_lazy("社区的回复"), widget=forms.RadioSelect)
    confirm = forms.BooleanField(label=gettext_lazy("已核对以上内容"), required=False)
    field_order = ("outcome", "told_by", "words")

    def __init__(self, *args: Any, answer: Answer, **kwargs: Any) -> None:
        super().__init__(*args, answer=answer, **kwargs)
        done_label = _("按社区现有的内容报送") if answer.circular.asks_for_rows else _("已办好")
        _get_choice_field(self, "outcome").choices = [(DONE, done_label), (NIL, _("无此情况"))]


class ReturnForm(VersionForm):
    """The reason why an answer is sent back."""

    reason = forms.CharField(
        label=gettext_lazy("退回原因"), help_text=gettext_lazy("请勿填写居民姓名和号码。"), max_length=200
    )
