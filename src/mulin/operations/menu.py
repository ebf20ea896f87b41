"""The entry of the operator's page in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(MenuEntry("upkeep", pgettext_lazy("menu", "运行状态"), MenuGroup.SETTINGS, 40, verbs=("system.run",)))
