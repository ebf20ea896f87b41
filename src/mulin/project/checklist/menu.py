"""The entry of the checklist in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register
from mulin.project.checklist.progress import may_manage_street

register(
    MenuEntry("checklist:steps", pgettext_lazy("menu", "开通清单"), MenuGroup.SETTINGS, 50, when=may_manage_street)
)
