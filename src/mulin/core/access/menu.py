"""The entries of `access` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "access:logins",
        pgettext_lazy("menu", "账号与权限"),
        MenuGroup.SETTINGS,
        20,
        verbs=("access.manage",),
        near=("/desk/keys/",),
    )
)
