"""The entries of `rounds` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "rounds:list",
        pgettext_lazy("menu", "上门任务"),
        MenuGroup.RESIDENTS,
        27,
        verbs=("care.work",),
        tasks=("rounds.",),
    )
)
