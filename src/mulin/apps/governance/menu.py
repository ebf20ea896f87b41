"""The entries of `governance` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "governance:overview",
        pgettext_lazy("menu", "联名与例会"),
        MenuGroup.MEETINGS,
        20,
        verbs=("voice.record",),
        near=("/demands/",),
    )
)
