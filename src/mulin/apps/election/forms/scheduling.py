"""Forms for opening and rescheduling an election, posting its notices, and concluding it."""

from __future__ import annotations

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.forms.joined import JoinedForm
from mulin.apps.election.forms.step_form import StepForm
from mulin.apps.election.queries import count, schedule
from mulin.apps.election.queries.election_file import WRITE_IN_PREFIX
from mulin.apps.election.queries.write_ins import SpellingMerge, suggest_write_in_spelling_merges
from mulin.apps.election.rules.defaults import TITLES
from mulin.core.forms.act_day import ActDayField
from mulin.core.forms.fields import DayField, MomentField, WholeNumberField
from mulin.core.groups.models import Group
from mulin.core.i18n.date_formats import format_short_date
from mulin.engines import tally


def _build_election_venue_field() -> forms.Field:
    return forms.CharField(label=_("投票和计票地点"), max_length=80)


def _build_notice_location_field() -> forms.Field:
    return forms.CharField(label=_("张贴地点"), max_length=200)


class ElectionForm(JoinedForm):
    """The form for opening a new election."""

    group = forms.ModelChoiceField(
        Group.objects.none(),
        label=_("换届的组织"),
        to_field_name="uuid",
        empty_label=_("请选择"),
        help_text=_("仅列出类别为“居（村）委会”或“党支部”的组织；如未列出，请先在“单位与组织”中新增"),
    )
    code = forms.ChoiceField(label=_("选举方式"), choices=list(TITLES.items()), widget=forms.RadioSelect)
    starts_at = MomentField(label=_("投票时间"), planned=True, help_text=_("选民名单须提前 20 天公布，请预留时间"))
    room = _build_election_venue_field()
    deputies = WholeNumberField(label=_("副主任（副书记）名额"), min_value=0, max_value=3, initial=1)
    members = WholeNumberField(
        label=_("委员名额"), min_value=1, max_value=8, initial=3, help_text=_("另有主任（书记）1 名")
    )

    def __init__(self, *args: Any, groups: QuerySet[Group], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["group"].queryset = groups  # type: ignore[attr-defined]
        if len(groups) == 1:
            self.initial["group"] = groups[0]


class BranchElectionForm(ElectionForm):
    """The form for opening a branch's election (公推直选)."""

    code = forms.ChoiceField(choices=[("party", TITLES["party"])], initial="party", widget=forms.HiddenInput)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["group"].help_text = _("如未列出，请先在“单位与组织”中新增党支部")
        self.fields["starts_at"].help_text = _("正式选举的时间；推荐可在此前进行")
        self.fields["deputies"].label = _("副书记名额")
        self.fields["members"].help_text = _("另有书记 1 名")


class RescheduleElectionForm(StepForm):
    """The form for changing an election's time or room."""

    starts_at = MomentField(label=_("投票时间"), planned=True)
    room = _build_election_venue_field()

    def adapt_fields(self) -> None:
        """Prefill the current time and room."""
        self.initial = {"starts_at": self.file.state.starts_at, "room": self.file.state.room}


class NoticeForm(StepForm):
    """The form for recording a posted election notice; `about` is the preselected kind of notice."""

    kind = forms.ChoiceField(label=_("公告"), widget=forms.RadioSelect)
    also = forms.MultipleChoiceField(label=_("同时张贴的公告"), required=False, widget=forms.CheckboxSelectMultiple)
    on = DayField(label=_("张贴日期"), initial=timezone.localdate, help_text=_("此前已张贴的，请填写实际日期"))
    where = _build_notice_location_field()
    photo = forms.FileField(label=_("张贴照片"), required=False, help_text=_("含选民姓名的照片不在网上公开"))

    def adapt_fields(self) -> None:
        """Offer this election's notices, and prefill the place where the last one was posted."""
        state = self.file.state
        notice_dates = [planned for planned in schedule.list_election_dates(state) if planned.notice]
        if not state.votes:
            notice_dates = [planned for planned in notice_dates if planned.notice != "result"]

        label = _("%(title)s（最迟 %(day)s）")
        kind_choices = [
            (planned.notice, label % {"title": planned.title, "day": format_short_date(planned.day)})
            for planned in notice_dates
        ]
        self.set_choices("kind", kind_choices)

        still_to_post = [planned for planned in notice_dates if planned.is_outdated or not planned.done_on]
        also_choices = [(planned.notice, planned.title) for planned in still_to_post if planned.notice != self.about]
        self.set_choices("also", also_choices)

        last_location = state.notices[-1].where if state.notices else ""
        self.initial.update(kind=self.about, where=last_location)


class PostedNoticesForm(StepForm):
    """The notices that were posted before a vote, as a part of another form."""

    kinds = forms.MultipleChoiceField(label=_("公告"), widget=forms.CheckboxSelectMultiple)
    on = DayField(label=_("张贴日期"))
    where = _build_notice_location_field()
    photo = forms.FileField(label=_("张贴照片"), required=False, help_text=_("含选民姓名的照片不在网上公开"))

    def adapt_fields(self) -> None:
        """Offer the notices that are still to be posted, with none ticked."""
        self.set_choices("kinds", [(row.notice, row.title) for row in schedule.list_notices_to_post(self.file.state)])
        self.initial.pop("kinds", None)

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, which name one notice and those posted with it."""
        data = super().build_action_arguments()
        kind, *other_kinds = data.pop("kinds")
        return {**data, "kind": kind, "also": other_kinds}


class AnnounceResultForm(StepForm):
    """The form for announcing a result: facts about write-in names that could matter, and tally sheet photos."""

    joins = forms.MultipleChoiceField(
        label=_("读音相近的姓名（确为同一人的请勾选）"),
        required=False,
        widget=forms.CheckboxSelectMultiple,
        help_text=_("由监票人验票认定，合并的写法会公布"),
    )
    women = forms.MultipleChoiceField(label=_("另选人中的妇女"), required=False, widget=forms.CheckboxSelectMultiple)
    barred = forms.MultipleChoiceField(
        label=_("另选人中没有被选举权的人员"), required=False, widget=forms.CheckboxSelectMultiple
    )
    on = ActDayField(label=_("当场公布日期"))

    def adapt_fields(self) -> None:
        """Offer the similar spellings and the write-ins that could matter; add a photo field for each tally sheet."""
        vote = self.file.state.running_vote
        merges: list[SpellingMerge] = []
        write_in_names: list[str] = []
        if vote:
            sums = count.compute_vote_totals(self.file, vote)
            merges = suggest_write_in_spelling_merges(self.file, sums)
            write_in_names = self._list_notable_write_in_names(sums, merges)
            for table in sorted(vote.on_paper):
                self.fields[f"sheet{table}"] = forms.FileField(label=_("第 %(n)s 桌已签字的计票单照片") % {"n": table})

        self.set_choices("joins", [self._build_merge_choice(merge) for merge in merges])
        for field in ("women", "barred"):
            self.set_choices(field, [(name, name) for name in write_in_names])

    def _list_notable_write_in_names(self, sums: tally.Sums, merges: list[SpellingMerge]) -> list[str]:
        """Return the write-in names on a tenth of the ballots or more, and those that a merge would add votes to."""
        write_in_lines = [line for line in sums.lines if line.name.startswith(WRITE_IN_PREFIX)]
        frequent_keys = [line.name for line in write_in_lines if line.yes * 10 >= sums.papers]
        target_keys = [merge.target for merge in merges if merge.target.startswith(WRITE_IN_PREFIX)]
        return sorted({self.file.get_candidate_name(key) for key in [*frequent_keys, *target_keys]})

    def _build_merge_choice(self, merge: SpellingMerge) -> tuple[str, str]:
        """Return the value and the label of the choice that counts a spelling's votes for another name."""
        label = _("“%(written)s”的 %(votes)s 票计给%(name)s")
        values = {"written": merge.name, "votes": merge.votes, "name": self.file.get_candidate_name(merge.target)}
        return f"{merge.name} {merge.target}", label % values

    def build_action_arguments(self) -> dict[str, Any]:
        """Return the action's arguments, with merged spellings as pairs and the photos keyed by table."""
        data = dict(self.cleaned_data)
        sheet_fields = [name for name in data if name.startswith("sheet")]
        photos = {int(name.removeprefix("sheet")): data.pop(name).read() for name in sheet_fields}
        joins = [tuple(choice.split(" ", 1)) for choice in data.get("joins", [])]  # a choice is "<spelling> <target>"
        return {**data, "photos": photos, "joins": joins}


class InstallOfficersForm(StepForm):
    """The form for recording that the result is posted, so that the elected take office."""

    where = _build_notice_location_field()
    photo = forms.FileField(label=_("张贴照片"), required=False)
    approved_by = forms.CharField(
        label=_("批准单位和文号（公开）"), max_length=80, help_text=_("例如：街道党工委〔2027〕3 号")
    )
    vacant = forms.BooleanField(label=_("缺额以后补选"), required=False)
    on = ActDayField(label=_("张贴日期"))

    def adapt_fields(self) -> None:
        """Ask about vacancies only if seats are open, and for an approval only in a party election."""
        state = self.file.state
        self.initial["where"] = state.notices[-1].where if state.notices else ""
        if not state.open_seats:
            del self.fields["vacant"]
        if not state.rules.party:
            del self.fields["approved_by"]


class OfficeHandoverForm(StepForm):
    """The form for the date on which the outgoing body handed over its work."""

    on = DayField(label=_("移交完成日期"), initial=timezone.localdate)
