"""The entries of `reporting` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "reporting:desk",
        pgettext_lazy("menu", "强制报告"),
        MenuGroup.CARE,
        50,
        verbs=("care.work",),
        near=("/must-report/",),
    )
)
