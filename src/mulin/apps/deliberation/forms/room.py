"""Forms of the meeting room page; each carries a uuid and a time, so that it can safely be resent."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from django import forms
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Count as StoredCount
from mulin.apps.deliberation.models import Side
from mulin.core.forms.fields import AreaField, MomentField, WholeNumberField
from mulin.core.forms.public_text import PublicTextField
from mulin.core.meetings.rules import ChannelCount
from mulin.core.meetings.rules.procedure import CHANNELS

SIGNS = {"+": Side.FOR, "-": Side.AGAINST, "?": Side.ASK}
_TRAILING_SIGN = re.compile(r"\s*([+＋\-－?？])\s*$")
_TO_HALF_WIDTH = str.maketrans("＋－？", "+-?")
MAX_VOTES = 1_000_000
COUNT_FIELD_LABELS = {
    "issued": _("发出"),
    "yes": _("赞成"),
    "no": _("反对"),
    "abstain": _("弃权"),
    "invalid": _("废票"),
}


class ActForm(forms.Form):
    """The base form of a meeting room action; `item` is the agenda item it concerns, if any."""

    act = forms.UUIDField(required=False)
    at = MomentField(required=False)
    item = WholeNumberField(required=False, min_value=0, max_value=999)


class AttendeeForm(ActForm):
    """A form that identifies a meeting's attendee by number or name, or by a hidden id (`seat`)."""

    who = forms.CharField(label=_("参会人"), required=False, max_length=120)
    seat = forms.UUIDField(required=False)


class ProxyForm(AttendeeForm):
    """The form that names an attendee and the absent person whom the attendee represents."""

    absent = forms.CharField(label=_("委托人"), max_length=120, error_messages={"required": _("请填写委托人。")})
    pick = forms.CharField(required=False, max_length=60)


class MeetingSignInForm(ActForm):
    """The form for signing in by name, initials, door or card; `pick` chooses among several matches."""

    who = forms.CharField(label=_("姓名、门牌或卡号"), required=False, max_length=300)
    pick = forms.CharField(required=False, max_length=60)
    guest = forms.BooleanField(required=False)

    def clean(self) -> dict[str, Any]:
        """Require a name unless a person was picked from a list."""
        data = super().clean() or {}
        has_picked_person = ":" in data.get("pick", "")  # a match's key, such as `person:<uuid>`
        if not data.get("who") and not has_picked_person and "who" not in self.errors:
            self.add_error("who", _("请填写签到人。"))
        return data


class UnitSignInForm(ActForm):
    """The form for signing in a unit's representative."""

    who = forms.CharField(label=_("姓名"), max_length=120, error_messages={"required": _("请填写签到人。")})
    pick = forms.CharField(required=False, max_length=60)
    unit = forms.UUIDField(label=_("单位"), error_messages={"required": _("请选择所代表的单位。")})


class SignInSheetForm(ActForm):
    """The form for typing in a paper sign-in sheet."""

    sheet = forms.CharField(
        label=_("纸质签到表"), max_length=20_000, error_messages={"required": _("请至少填写一个姓名。")}
    )


class CardPhotoForm(ActForm):
    """The form for signing in with a photo of a neighbour card."""

    photo = forms.FileField(label=_("邻里卡照片"), error_messages={"required": _("请先拍照。")})


class ContributionForm(AttendeeForm):
    """The form for an attendee's contribution; `how` stores it as a speech, opinion, remark or raised hand."""

    words = forms.CharField(label=_("发言内容"), required=False, max_length=20_000, strip=True)
    side = forms.ChoiceField(label=_("立场"), required=False, choices=[("", ""), *Side.choices])
    how = forms.ChoiceField(
        required=False, choices=[(kind, kind) for kind in ("", "speech", "opinion", "remark", "hand")]
    )
    usual = forms.ChoiceField(required=False, choices=[(kind, kind) for kind in ("", "speech", "opinion", "remark")])
    seconds = WholeNumberField(required=False, min_value=0, max_value=86_400)
    pick = forms.CharField(required=False, max_length=4000)  # the answer to a question about personal details

    def clean(self) -> dict[str, Any]:
        """Read the speaker's side from a trailing sign: `7+` is for, `7-` against, `7?` a question."""
        data = self.cleaned_data
        sign = _TRAILING_SIGN.search(data.get("who") or "")
        if sign:
            data["who"] = data["who"][: sign.start()]
            data["side"] = data.get("side") or SIGNS[sign.group(1).translate(_TO_HALF_WIDTH)]
        return data


class SpeechForm(ActForm):
    """The form that identifies one request to speak in a meeting's speaking queue."""

    speech = forms.UUIDField()


class MotionForm(AttendeeForm):
    """The form for acting on a meeting's motion; if it names none, the agenda item's pending motion is used."""

    motion = forms.UUIDField(required=False)
    text = forms.CharField(label=_("动议原文"), required=False, max_length=2000)
    pick = forms.CharField(required=False, max_length=4000)  # the answer to a question about personal details


class VoteCountForm(ActForm):
    """The form for a count of hands and ballots; `pick` confirms that the missing voters cast no vote."""

    motion = forms.UUIDField(required=False)
    pick = forms.CharField(required=False, max_length=60)
    area = AreaField(label=_("参与表决的面积（平方米）"))
    area_yes = AreaField(label=_("赞成的面积（平方米）"))

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for channel in CHANNELS:
            for name, label in COUNT_FIELD_LABELS.items():
                error_messages = {
                    "invalid": _("票数请填写数字。"),
                    "min_value": _("票数不能小于 0。"),
                    "max_value": _("票数过大，请核对。"),
                }
                field = WholeNumberField(
                    label=label, required=False, min_value=0, max_value=MAX_VOTES, error_messages=error_messages
                )
                self.fields[f"{channel}_{name}"] = field

    def clean(self) -> dict[str, Any]:
        """Build a `ChannelCount` for each voting method that has a figure."""
        data = self.cleaned_data

        def get_entered_vote_count(channel: str, name: str) -> int:
            return data.get(f"{channel}_{name}") or 0

        counts = []
        for channel in CHANNELS:
            has_figure = any(data.get(f"{channel}_{name}") is not None for name in COUNT_FIELD_LABELS)
            if not has_figure:
                continue

            issued = None if channel == "hand" else get_entered_vote_count(channel, "issued")
            count = ChannelCount(
                channel,
                yes=get_entered_vote_count(channel, "yes"),
                no=get_entered_vote_count(channel, "no"),
                abstain=get_entered_vote_count(channel, "abstain"),
                invalid=get_entered_vote_count(channel, "invalid"),
                issued=issued,
            )
            counts.append(count)

        # Floor areas are entered once for the whole vote, so the first count carries them.
        if counts:
            counts[0] = replace(counts[0], area=data.get("area", 0), area_yes=data.get("area_yes", 0))
        data["counts"] = counts
        return data


class CountCorrectionForm(VoteCountForm):
    """The form for a vote's corrected figures and the reason; `based_on` counts corrections at page load."""

    based_on = forms.IntegerField(required=False, min_value=0, widget=forms.HiddenInput)
    reason = PublicTextField(label=_("更正原因（公开）"), max_length=200)

    def __init__(self, *args: Any, channels: Sequence[str], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.channels = channels
        self.choices: list[dict[str, str]] = []  # what the page asks when votes are missing

    def list_channels(self) -> list[tuple[str, list[forms.BoundField]]]:
        """Return each voting method with its fields; a show of hands has only yes, no and abstain."""
        channels = []
        for channel in self.channels:
            names = ("yes", "no", "abstain") if channel == "hand" else tuple(COUNT_FIELD_LABELS)
            fields = [self[f"{channel}_{name}"] for name in names]
            channels.append((str(StoredCount.Channel(channel).label), fields))
        return channels


class OptionBallotsForm(ActForm):
    """The form for ballots on spending options, one per line."""

    text = forms.CharField(max_length=20_000, error_messages={"required": _("请填写勾选的选项。")})


class BallotCorrectionForm(OptionBallotsForm):
    """The form for correcting one ballot on spending options."""

    slip = WholeNumberField(
        min_value=1, max_value=MAX_VOTES, error_messages={"required": _("请填写要更正的勾选票序号。")}
    )


class SpendingOptionsForm(ActForm):
    """The form for a budget and the options it could pay for."""

    money = forms.CharField(max_length=40, error_messages={"required": _("请填写总额。")})
    text = forms.CharField(required=False, max_length=4000)
    most = WholeNumberField(required=False, min_value=0, max_value=MAX_VOTES)
    anew = forms.BooleanField(required=False)


class AppraiseForm(AttendeeForm):
    """The form in which an attendee rates a unit's task: felt listened to, problem solved, satisfaction 1-5."""

    duty = forms.UUIDField()
    heard = forms.BooleanField(required=False)
    solved = forms.BooleanField(required=False)
    satisfied = WholeNumberField(min_value=1, max_value=5, error_messages={"required": _("满意度请选择 1 至 5。")})


class ItemResultForm(ActForm):
    """The form for an agenda item's result or postponement."""

    text = forms.CharField(label=_("议题结果"), required=False, max_length=4000)
    pick = forms.CharField(required=False, max_length=4000)  # the answer to a question about personal details
    postponed = forms.BooleanField(label=_("本次未决定，留待下次"), required=False)


class CloseMeetingForm(ActForm):
    """The form for closing a meeting with a short summary."""

    summary = forms.CharField(label=_("会议结果摘要"), required=False, max_length=20_000)
    pick = forms.CharField(required=False, max_length=4000)  # the answer to a question about personal details
