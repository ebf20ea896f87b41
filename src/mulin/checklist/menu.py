"""The entry of the checklist in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.checklist.progress import may_manage_street
from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry("checklist:steps", pgettext_lazy("menu", "开通清单"), MenuGroup.SETTINGS, 50, when=may_manage_street)
)
