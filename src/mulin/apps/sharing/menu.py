"""The entries of `sharing` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "sharing:line",
        pgettext_lazy("menu", "图书物品"),
        MenuGroup.CULTURE,
        40,
        verbs=("things.lend",),
        near=("/desk/import/books/",),
    )
)
register(MenuEntry("sharing:line", pgettext_lazy("menu", "借书还书"), MenuGroup.SHORTCUTS, 50, verbs=("things.lend",)))
