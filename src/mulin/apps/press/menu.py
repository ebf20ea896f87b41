"""The entries of `press` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "press:desk",
        pgettext_lazy("menu", "文章公告"),
        MenuGroup.CULTURE,
        50,
        verbs=("press.write",),
    ),
    MenuEntry(
        "press:issues_desk",
        pgettext_lazy("menu", "社区报"),
        MenuGroup.CULTURE,
        60,
        verbs=("press.publish",),
    ),
    MenuEntry(
        "press:faces",
        pgettext_lazy("menu", "社区标识"),
        MenuGroup.CULTURE,
        70,
        verbs=("press.publish",),
        near=("/desk/signs/",),
    ),
    MenuEntry("press:methods_desk", pgettext_lazy("menu", "工作法"), MenuGroup.CULTURE, 80, verbs=("press.write",)),
)
register(
    MenuEntry(
        "press:new",
        pgettext_lazy("menu", "写公告"),
        MenuGroup.SHORTCUTS,
        60,
        verbs=("press.write",),
        query="?kind=notice",
    )
)
