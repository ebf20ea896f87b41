"""The entries of `notifications` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "notifications:waiting",
        pgettext_lazy("menu", "通知居民"),
        MenuGroup.WORKBENCH,
        50,
        verbs=("people.edit",),
    )
)
