"""The entries of a district installation in the staff menu."""

from django.conf import settings
from django.utils.translation import pgettext_lazy

from mulin.core.gate import Viewer
from mulin.core.web.menu import MenuEntry, MenuGroup, register
from mulin.district.policies import ADMIN_PERMISSION, VIEW_PERMISSION, has_sitewide_permission


def may_see_district(viewer: Viewer) -> bool:
    """Return whether this is a district installation and the viewer has a district-wide role."""
    return settings.MULIN_DISTRICT and has_sitewide_permission(viewer, VIEW_PERMISSION, ADMIN_PERMISSION)


register(
    MenuEntry(
        "district:overview",
        pgettext_lazy("menu", "全区概览"),
        MenuGroup.WORKBENCH,
        order=14,
        when=may_see_district,
    ),
    MenuEntry(
        "district:streets", pgettext_lazy("menu", "街道接入"), MenuGroup.WORKBENCH, order=15, when=may_see_district
    ),
    MenuEntry(
        "district:cards", pgettext_lazy("menu", "各街道工作法"), MenuGroup.WORKBENCH, order=16, when=may_see_district
    ),
)
