"""The entries of `nearby` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry("nearby:overview", pgettext_lazy("menu", "十分钟生活圈"), MenuGroup.RESIDENTS, 40, verbs=("map.edit",))
)
register(MenuEntry("nearby:maps", pgettext_lazy("menu", "地图文件"), MenuGroup.SETTINGS, 35, verbs=("system.run",)))
