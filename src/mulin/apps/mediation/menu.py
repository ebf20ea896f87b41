"""The entries of `mediation` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "mediation:cases",
        pgettext_lazy("menu", "纠纷调解"),
        MenuGroup.REQUESTS,
        50,
        verbs=("matter.open",),
        near=("/desk/mediation/",),
    )
)
