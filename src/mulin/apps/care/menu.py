"""The entries of `care` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry("care:desk", pgettext_lazy("menu", "结对帮扶"), MenuGroup.CARE, 10, verbs=("care.work",)),
    MenuEntry(
        "care:confirming",
        pgettext_lazy("menu", "走访核实"),
        MenuGroup.CARE,
        20,
        verbs=("care.confirm",),
    ),
    MenuEntry(
        "care:glass",
        pgettext_lazy("menu", "紧急调阅"),
        MenuGroup.CARE,
        40,
        verbs=("care.confirm",),
    ),
)
register(
    MenuEntry(
        "care:desk",
        pgettext_lazy("menu", "走访逾期名单"),
        MenuGroup.SHORTCUTS,
        30,
        verbs=("care.work",),
        query="?show=late",
    )
)
