"""The entries of `meetings` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "meetings:desk",
        pgettext_lazy("menu", "会议"),
        MenuGroup.MEETINGS,
        10,
        verbs=("meeting.call",),
        near=("/desk/resolutions/", "/office/meetings/"),
    )
)
register(MenuEntry("meetings:new", pgettext_lazy("menu", "新建会议"), MenuGroup.SHORTCUTS, 70))
