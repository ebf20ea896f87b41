"""The entries of `timebank` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "timebank:desk",
        pgettext_lazy("menu", "爱心储蓄卡"),
        MenuGroup.CARE,
        30,
        verbs=("hours.keep",),
    )
)
