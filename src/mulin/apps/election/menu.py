"""The entries of `election` in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "election:desk",
        pgettext_lazy("menu", "换届选举"),
        MenuGroup.MEETINGS,
        40,
        verbs=("election.run",),
    )
)
