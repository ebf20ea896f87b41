"""The entries of `culture` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "culture:desk",
        pgettext_lazy("menu", "活动课程"),
        MenuGroup.CULTURE,
        10,
        verbs=("activity.run",),
    ),
    MenuEntry(
        "culture:associations_desk",
        pgettext_lazy("menu", "社团"),
        MenuGroup.CULTURE,
        20,
        verbs=("activity.run",),
        near=("/associations/",),
    ),
    MenuEntry(
        "culture:lessons_desk",
        pgettext_lazy("menu", "空中课堂"),
        MenuGroup.CULTURE,
        30,
        verbs=("press.write",),
    ),
)
register(MenuEntry("culture:desk", pgettext_lazy("menu", "活动报名"), MenuGroup.SHORTCUTS, 40, verbs=("activity.run",)))
register(MenuEntry("culture:new", pgettext_lazy("menu", "发布活动"), MenuGroup.SHORTCUTS, 45, verbs=("activity.run",)))
