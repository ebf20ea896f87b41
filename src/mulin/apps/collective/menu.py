"""The staff menu entry for collective assets."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "collective:overview",
        pgettext_lazy("menu", "集体资产"),
        MenuGroup.MEETINGS,
        50,
        verbs=("collective.keep",),
        near=("/desk/collective/", "/contracts/", "/payouts/", "/statements/"),
    )
)
