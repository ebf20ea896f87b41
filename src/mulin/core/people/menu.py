"""The entries of `people` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "people:list",
        pgettext_lazy("menu", "居民档案"),
        MenuGroup.RESIDENTS,
        10,
        verbs=("people.read",),
        near=("/desk/cards/", "/desk/import/people/", "/desk/rights/"),
    ),
    MenuEntry(
        "people:list",
        pgettext_lazy("bar", "居民"),
        MenuGroup.BOTTOM_BAR,
        40,
        verbs=("people.read",),
        icon="users-round",
    ),
)
register(MenuEntry("people:list", pgettext_lazy("menu", "查找居民"), MenuGroup.SHORTCUTS, 10))
