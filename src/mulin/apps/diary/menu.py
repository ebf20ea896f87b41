"""The entries of `diary` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "diary:diary",
        pgettext_lazy("menu", "民情日记"),
        MenuGroup.WORKBENCH,
        40,
        verbs=("voice.record",),
    ),
    MenuEntry(
        "diary:write",
        pgettext_lazy("menu", "随手记"),
        MenuGroup.TOP_BAR,
        10,
        verbs=("voice.record",),
        icon="pencil-line",
    ),
    MenuEntry(
        "diary:write",
        pgettext_lazy("bar", "随手记"),
        MenuGroup.BOTTOM_BAR,
        30,
        verbs=("voice.record",),
        icon="plus",
        main=True,
    ),
)
