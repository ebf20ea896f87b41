"""The entry of circulars in the staff menu."""

from django.utils.translation import pgettext_lazy

from mulin.core.circulars.policies import ANSWER_PERMISSION
from mulin.core.places.queries import is_community_alone
from mulin.core.web.menu import MenuEntry, MenuGroup, register

register(
    MenuEntry(
        "circulars:list",
        pgettext_lazy("menu", "街道下发"),
        MenuGroup.WORKBENCH,
        19,
        verbs=(ANSWER_PERMISSION,),
        when=lambda _viewer: not is_community_alone(),
    )
)
