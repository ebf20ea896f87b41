"""The staff menu entry for form filling."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(MenuEntry("sheets:forms", pgettext_lazy("menu", "填表"), MenuGroup.RESIDENTS, 15))
