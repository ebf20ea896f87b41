"""Forms of associations."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import date
from typing import Any

from django import forms
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.actions.associations import AssociationProfile
from mulin.apps.culture.models import Association, FilingRule
from mulin.apps.culture.queries import associations as queries
from mulin.apps.culture.rules import associations
from mulin.core.access.participants import ParticipantQuestions
from mulin.core.dates import UNKNOWN_DAY
from mulin.core.forms.act_day import ActDayField, ActDayForm
from mulin.core.forms.fields import AmountField, DayField, PhoneField, RoughDayField, TokenField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.gate import Viewer
from mulin.core.groups.models import Membership
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.people.forms.person_field import PersonField
from mulin.core.people.models import Person
from mulin.core.places.form_mixins import PlaceChoicesMixin
from mulin.core.places.models import Place
from mulin.core.refusals import require

MOST_PAPERS = 20


class AssociationProfileForm(forms.Form):
    """The fields shown on an association's public page."""

    name = forms.CharField(label=_("名称"), max_length=60)
    kind = forms.ChoiceField(label=_("类别"), choices=Association.Kind.choices)
    field = forms.ChoiceField(
        label=_("备案表上的领域"),
        choices=[("", _("请选择")), *Association.Field.choices],
        initial=Association.Field.LEISURE,
    )
    purpose = PublicTextField(label=_("宗旨和活动内容"), max_length=300, widget=forms.Textarea(attrs={"rows": 3}))
    meets = PublicTextField(
        label=_("日常活动时间和地点"), max_length=120, required=False, help_text=_("例如：每周二上午九点，活动室")
    )
    open_to = PublicTextField(label=_("加入条件"), max_length=120, required=False)
    phone = PhoneField(
        label=_("入会联系电话"),
        help_text=_("号码将公开，私人号码须先征得本人同意。留空则显示社区电话。"),
    )

    def to_association_profile(self) -> AssociationProfile:
        """Return the cleaned data as an association profile."""
        return AssociationProfile(**{name: self.cleaned_data[name] for name in AssociationProfileForm.base_fields})


class EditAssociationForm(AssociationProfileForm):
    """The form for editing an association's profile, with the version that the edit is based on."""

    based_on = forms.CharField(required=False, max_length=40, widget=forms.HiddenInput)


class LeaderForm(forms.Form):
    """The form that names an association's leader."""

    leader = PersonField(
        label=_("负责人"),
        day="on",
        help_text=_("填写姓名、门牌或卡号。姓名将公开，负责人可凭邻里卡自行组织活动。"),
    )


class LeaderChangeForm(LeaderForm):
    """The form that names an association's next leader, and the day of taking over."""

    on = ActDayField(label=_("变更日期"))


class FoundAssociationForm(PlaceChoicesMixin, AssociationProfileForm, LeaderForm):
    """The form for founding an association."""

    place = forms.ModelChoiceField(
        label=_("所属社区"), queryset=Place.objects.none(), empty_label=None, to_field_name="path"
    )
    founders = forms.ChoiceField(
        label=_("发起方"),
        choices=list(associations.FOUNDERS.items()),
        widget=forms.RadioSelect,
        initial=associations.NEIGHBOURS,
    )
    on = RoughDayField(label=_("成立日期"))
    key = TokenField()
    field_order = ("name", "place", "founders", "leader", "on")

    def clean_on(self) -> date:
        """Return the day of founding, which the action would take for today if it were None."""
        return self.cleaned_data["on"] or UNKNOWN_DAY


class AddMembersForm(forms.Form):
    """The form for adding members to an association."""

    names = forms.CharField(
        label=_("新成员"),
        max_length=6000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=_("每行一人，或用顿号分隔。同名的请加门牌，例如：王桂芳 3-201"),
    )
    on = RoughDayField(label=_("加入日期"))

    def __init__(self, *args: Any, viewer: Viewer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.questions = ParticipantQuestions.for_field(self, "names", viewer)


class AdmitMembersForm(forms.Form):
    """The form on which an association's officer adds members, without any search of the roll."""

    names = forms.CharField(
        label=_("新成员"),
        max_length=6000,
        widget=forms.Textarea(attrs={"rows": 4}),
        help_text=_("每行一人，写姓名和电话；有邻里卡的，只写卡号就行。不住在本社区的也可以加入。"),
    )
    on = RoughDayField(label=_("加入日期"), initial=timezone.localdate)


class MemberChoiceForm(forms.Form):
    """The base of the forms that choose one member. Namesakes are told apart by what the viewer may know of them."""

    member = forms.ChoiceField(label=_("成员"))

    def __init__(self, *args: Any, memberships: Sequence[Membership], viewer: Viewer, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.members = {str(membership.person.uuid): membership.person for membership in memberships}
        name_counts = Counter(member.name for member in self.members.values())

        labels: dict[str, str] = {}
        for membership in memberships:
            member = membership.person
            label = member.name
            if name_counts[member.name] > 1:
                label = f"{member.name} {_describe_namesake(membership, viewer)}"
            labels.setdefault(str(member.uuid), label)
        self.fields["member"].choices = [("", _("请选择")), *labels.items()]  # type: ignore[attr-defined]

    def get_member(self) -> Person:
        """Return the member whom the valid form names."""
        return self.members[self.cleaned_data["member"]]


def _describe_namesake(membership: Membership, viewer: Viewer) -> str:
    member = membership.person
    if member.birth_year and viewer.can("people.read", member.place_path):
        return str(member.birth_year)
    return gettext("（%(day)s登记）") % {"day": format_full_date(membership.added_at or membership.starts_on)}


class RemoveMemberForm(MemberChoiceForm):
    """The form for removing a member from an association."""

    member = forms.ChoiceField(label=_("退出的成员"))
    on = ActDayField(label=_("退出日期"))


class HandOverForm(MemberChoiceForm):
    """The form on which an association's leader names her successor."""

    member = forms.ChoiceField(label=_("新负责人"), help_text=_("姓名将公开，请先征得本人同意。"))
    on = ActDayField(label=_("变更日期"))


class AssociationReasonForm(forms.Form):
    """The public reason for a step of an association, such as returning its filing request."""

    why = PublicTextField(label=_("原因"), max_length=200, help_text=_("内容将公开，请勿填写居民姓名。"))


class StoppingForm(ActDayForm, AssociationReasonForm):
    """The public reason for suspending or closing an association, and the day."""


class AccountYearForm(forms.Form):
    """The hidden year of the annual account to post."""

    year = forms.IntegerField(widget=forms.HiddenInput)


class FilingForm(forms.Form):
    """The form for recording a filing or registration, under the requirements of the typed day or today."""

    papers = forms.MultipleChoiceField(label=_("已核对的材料"), widget=forms.CheckboxSelectMultiple)
    fen = AmountField(label=_("活动资金（元）"))
    code = forms.CharField(label=_("统一社会信用代码"), max_length=40, help_text=_("见登记证书，共 18 位"))
    on = DayField(label=_("办理日期"), initial=timezone.localdate)

    def __init__(self, *args: Any, step: str, rules: Iterable[FilingRule], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # `DayField.prepare_value` parses the submitted text, so this is a date unless the text is empty or unreadable.
        typed_day = self["on"].value()
        day = typed_day if isinstance(typed_day, date) else timezone.localdate()
        terms = queries.get_filing_requirements(step, day, rules)
        self.terms = terms

        papers = dict.fromkeys(terms.papers)
        if self.is_bound:
            # The blank form offered today's documents, so a submitted form accepts those too.
            todays_terms = queries.get_filing_requirements(step, timezone.localdate(), rules)
            papers |= dict.fromkeys(todays_terms.papers)
        self.fields["papers"].choices = [(paper, translate_stored_text(paper)) for paper in papers]  # type: ignore[attr-defined]
        self.fields["papers"].required = bool(terms.papers)

        if not terms.fen:
            del self.fields["fen"]
        if step != associations.REGISTERED:
            del self.fields["code"]


class FilingRequirementsForm(forms.Form):
    """The form for the local requirements for filing or registering an association."""

    step = forms.ChoiceField(label=_("适用环节"), choices=FilingRule.Step.choices)
    starts_on = DayField(label=_("起始日期"), initial=timezone.localdate)
    members = WholeNumberField(label=_("最少成员人数"), min_value=1, max_value=10_000)
    fen = AmountField(label=_("最低活动资金（元）"), required=False)
    papers = forms.CharField(label=_("所需材料（每行一项）"), max_length=800, widget=forms.Textarea(attrs={"rows": 5}))
    source = forms.CharField(label=_("文件依据"), max_length=200, help_text=_("文件名称、文号和条款"))
    key = TokenField()

    def to_filing_requirements(self) -> associations.FilingRequirements:
        """Return the cleaned data as filing requirements."""
        cleaned = self.cleaned_data
        lines = [" ".join(line.split()) for line in cleaned["papers"].splitlines() if line.strip()]
        papers = tuple(dict.fromkeys(lines))
        require(len(papers) <= MOST_PAPERS, _("材料最多 %(n)s 项。") % {"n": MOST_PAPERS})
        return associations.FilingRequirements(
            starts_on=cleaned["starts_on"],
            members=cleaned["members"],
            fen=cleaned["fen"] or 0,
            papers=papers,
            source=cleaned["source"],
        )
