"""The entries of `surveys` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "surveys:list_desk",
        pgettext_lazy("menu", "问卷调查"),
        MenuGroup.MEETINGS,
        30,
        verbs=("voice.record",),
        near=("/desk/survey/",),
    )
)
