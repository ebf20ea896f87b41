"""Notification texts for a meeting that is called, rescheduled or cancelled."""

from mulin.core.notifications.date_wording import DateWordingStyle, Phrase

CALL_PREFIX = "开会通知："
_COME = CALL_PREFIX + "{when}，在{place}开“{title}”，请您来。"

MEETING_WORDING = DateWordingStyle(
    "meeting",
    new=Phrase(_COME, "{when}在{place}开会", "请您来开会"),
    moved=Phrase(_COME + "时间或地点改了，能不能来请再回个话。", "改在{when}，{place}，请回话", "改了请回话"),
    off=Phrase("“{title}”取消了。", "会议取消了", "会议取消了"),
    agreed=True,
    asks_again=True,
)
