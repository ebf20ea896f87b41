"""The entries of `rounds` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "rounds:list",
        pgettext_lazy("menu", "登记表"),
        MenuGroup.WORKBENCH,
        18,
        verbs=("care.work",),
    )
)
