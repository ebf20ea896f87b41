"""The entries of `portal` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.gate import Viewer
from mulin.core.web.menu import MenuEntry, MenuGroup, register


def is_staff_or_unit_member(viewer: Viewer) -> bool:
    """Return whether the viewer is staff or works for a unit."""
    return bool(viewer.grants or viewer.groups)


register(
    MenuEntry(
        "desk",
        pgettext_lazy("menu", "待办"),
        MenuGroup.WORKBENCH,
        order=10,
        when=is_staff_or_unit_member,
        near=("/desk/tasks/",),
    ),
    MenuEntry(
        "desk",
        pgettext_lazy("bar", "待办"),
        MenuGroup.BOTTOM_BAR,
        order=10,
        when=is_staff_or_unit_member,
        icon="layout-list",
    ),
    MenuEntry("practices", pgettext_lazy("menu", "功能开关"), MenuGroup.SETTINGS, order=15),
    MenuEntry("grids", pgettext_lazy("menu", "网格"), MenuGroup.RESIDENTS, order=25, verbs=("people.read",)),
    MenuEntry(
        "groups",
        pgettext_lazy("menu", "单位与组织"),
        MenuGroup.RESIDENTS,
        order=30,
        verbs=("people.read",),
        near=("/desk/unit-link/", "/desk/import/units/", "/desk/offices/"),
    ),
)
