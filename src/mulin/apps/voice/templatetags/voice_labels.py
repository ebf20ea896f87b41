"""The labels that the pages of reports and rates choose by a code."""

from __future__ import annotations

from django import template
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.calling import find_person_refusing_calls
from mulin.apps.voice.queries.picked_place import PickedPlace, is_rural
from mulin.apps.voice.queries.speaker_home import get_speaker_home
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_act_moment

register = template.Library()
_OWN_ACTIONS = {
    "show": gettext_lazy("同意公开原话"),
    "hide": gettext_lazy("不再公开原话"),
    "confirm": gettext_lazy("记录无误，我确认"),
    "forget": gettext_lazy("撤回并删除原话"),
    "withdraw": gettext_lazy("撤回反映"),
    "restore": gettext_lazy("不撤回了，请继续办"),
}
_OWN_ACTION_EFFECTS = {
    "show": gettext_lazy("社区核对后，您的原话将显示在这件事的公开页面上，不显示姓名。您可以随时取消公开。"),
    "hide": gettext_lazy("您的原话将从公开页面移除。"),
    "confirm": gettext_lazy("请确认社工代您记录的内容无误。如有出入，请补充说明，原记录和补充都会保留。"),
    "forget": gettext_lazy("原话和您留下的姓名、电话将被永久删除，无法恢复。台账中只保留“应本人要求，原话已删除”。"),
    "withdraw": gettext_lazy(
        "撤回后，不再通知您，也不再请您评价。如果邻居也反映了这件事，或社区认为仍需处理，会继续办理；否则就此结束。"
    ),
    "restore": gettext_lazy("恢复后，社区会继续办理您的这条反映。"),
}
_RATE_QUESTIONS = {
    "answered": gettext_lazy("是否按时答复"),
    "solved": gettext_lazy("是否解决"),
    "satisfied": gettext_lazy("是否满意"),
}
_RATE_GOOD_LABELS = {
    "answered": gettext_lazy("按时"),
    "solved": gettext_lazy("已解决"),
    "satisfied": gettext_lazy("满意"),
}
_RATE_BAD_LABELS = {
    "answered": gettext_lazy("未按时"),
    "solved": gettext_lazy("未解决"),
    "satisfied": gettext_lazy("未达满意"),
}
_RATE_SENTENCES = {
    "answered": gettext_lazy("已到期或已答复的 %(n)s 件中，%(good)s 件按时答复。"),
    "solved": gettext_lazy("已评价的 %(n)s 件中，%(good)s 件经反映人确认解决。"),
    "satisfied": gettext_lazy("有满意度评价的 %(n)s 件中，%(good)s 件有过半数评价人表示满意。"),
}
_RATE_GOOD_COUNTS = {
    "answered": gettext_lazy("按时 %(n)s 件"),
    "solved": gettext_lazy("已解决 %(n)s 件"),
    "satisfied": gettext_lazy("满意 %(n)s 件"),
}


@register.filter
def own_action_label(action: str) -> str:
    """Name what a resident is about to do with their own report."""
    return str(_OWN_ACTIONS[action])


@register.filter
def own_action_effect(action: str) -> str:
    """Tell a resident what that action will do."""
    return str(_OWN_ACTION_EFFECTS[action])


@register.filter
def rate_question(rate: str) -> str:
    """Give the question that one of the three rates answers."""
    return str(_RATE_QUESTIONS[rate])


@register.filter
def rate_good_label(rate: str) -> str:
    """Name the matters that count for a rate."""
    return str(_RATE_GOOD_LABELS[rate])


@register.filter
def rate_bad_label(rate: str) -> str:
    """Name the matters that count against a rate."""
    return str(_RATE_BAD_LABELS[rate])


@register.simple_tag
def rate_sentence(rate: str, total: int, good: int) -> str:
    """Say from which counts a rate is computed."""
    return _RATE_SENTENCES[rate] % {"n": total, "good": good}


@register.simple_tag
def rate_good_count(rate: str, good: int) -> str:
    """Count the matters that count for a rate."""
    return _RATE_GOOD_COUNTS[rate] % {"n": good}


@register.simple_tag
def rate_silent_count(rate: str, silent: int, *, for_staff: bool) -> str:
    """Count the matters that had no answer or no assessment."""
    if rate == "answered":
        return _("未答复 %(n)s 件") % {"n": silent}
    if rate == "satisfied" and not for_staff:
        return _("未评满意度 %(n)s 件") % {"n": silent}
    return _("未评价 %(n)s 件") % {"n": silent}


@register.simple_tag
def picked_place_label(picked: PickedPlace) -> str:
    """Name what a resident chose in the place picker: 桂花北院 3幢, or 我家里：桂花北院 3幢 302."""
    area = picked.area
    if picked.building:
        place = picked.building.title_with_area if picked.building.is_in_estate else picked.building.own_title
    elif area and picked.is_yard and not is_rural(area):
        place = f"{area.title} {_('院子里')}"
    else:
        place = area.title if area else picked.words

    if not picked.is_home:
        return place
    door = picked.door.removeprefix(picked.building.name) if picked.building else picked.door
    return _("我家里：%(address)s") % {"address": f"{place} {door}".strip()}


@register.simple_tag
def say_title(meeting: object, send: str) -> str:
    """Give the title of the form on which a resident reports something or writes to a meeting."""
    if not meeting:
        return _("有事找社区")
    if send == "item":
        return _("建议议题")
    return _("不能到会，留言")


@register.simple_tag
def confirmation_status(*, confirmed_day: str, by_another_hand: bool) -> str:
    """Say when a resident confirmed the words that somebody wrote down for them."""
    if confirmed_day:
        return confirmed_day
    if by_another_hand:
        return _("还没有")
    return _("本人自行提交")


@register.filter
def has_speaker_known_to(voice: Voice, viewer: Viewer) -> bool:
    """Return whether the viewer may open the speaker's record, which stays behind when a voice is passed on."""
    return voice.speaker is not None and viewer.can("people.read", voice.speaker.place_path)


@register.filter
def speaker_home(voice: Voice, viewer: Viewer) -> str:
    """Name the speaker's home, as far as the viewer may know it."""
    return get_speaker_home(voice, viewer).title


@register.filter
def refuses_calls(voice: Voice) -> bool:
    """Return whether a voice's number is withheld because consent to calls was withdrawn."""
    return find_person_refusing_calls(voice, now=timezone.now()) is not None


register.filter("act_moment", format_act_moment)
