"""The entries of `reports` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "reports:office",
        pgettext_lazy("menu", "街道概览"),
        MenuGroup.WORKBENCH,
        20,
        verbs=("office.see",),
        near=("/desk/topics/", "/desk/categories/"),
    ),
    MenuEntry(
        "reports:community",
        pgettext_lazy("menu", "社区概览"),
        MenuGroup.WORKBENCH,
        30,
        when=lambda viewer: not viewer.can_somewhere("office.see"),
        near=("/office/rows/", "/office/communities/"),
    ),
    MenuEntry("reports:month_now", pgettext_lazy("menu", "月报"), MenuGroup.WORKBENCH, 35),
    MenuEntry("reports:briefs_desk", pgettext_lazy("menu", "建议上报"), MenuGroup.MEETINGS, 60, verbs=("brief.write",)),
)
