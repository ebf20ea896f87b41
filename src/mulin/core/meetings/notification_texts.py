"""Notification texts for a meeting that is called, rescheduled or cancelled."""

from mulin.core.notifications.date_wording import DateWordingStyle, Phrase

CALL_PREFIX = "开会通知："
_COME = CALL_PREFIX + "{when}，在{place}召开“{title}”，请您参加。"

MEETING_WORDING = DateWordingStyle(
    "meeting",
    new=Phrase(_COME, "{when}在{place}开会", "请您参会"),
    moved=Phrase(_COME + "时间或地点有变，请重新回复是否参加。", "改在{when}，{place}，请回复", "变更请回复"),
    off=Phrase("“{title}”已取消。", "会议已取消", "会议已取消"),
    agreed=True,
    asks_again=True,
)
