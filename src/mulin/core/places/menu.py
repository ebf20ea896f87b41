"""The entries of `places` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "places:buildings",
        pgettext_lazy("menu", "楼栋房屋"),
        MenuGroup.RESIDENTS,
        20,
        near=("/desk/places/", "/desk/doors/", "/desk/households/", "/desk/import/"),
    ),
    MenuEntry("places:buildings", pgettext_lazy("bar", "楼栋"), MenuGroup.BOTTOM_BAR, 20, icon="building-2"),
)
register(MenuEntry("places:buildings", pgettext_lazy("menu", "查看楼栋"), MenuGroup.SHORTCUTS, 20))
