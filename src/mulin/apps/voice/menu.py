"""The entries of `voice` in the staff menu.

An entry is shown to holders of one of its `verbs` (permissions). `near` lists the beginnings of other URL paths on
which it is highlighted as the current entry. `tasks` lists the task types that the number beside it counts, by name or
by a prefix such as "voice.". A task is counted only for the entry with the longest match.
"""

from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core.gate import Viewer
from mulin.core.web.menu import MenuEntry, MenuGroup, register


def is_unit_member_without_staff_role(viewer: Viewer) -> bool:
    """Return whether the viewer belongs to a unit and holds no role in the sub-district."""
    return bool(viewer.groups) and not viewer.grants


register(
    MenuEntry(
        "voice:intake",
        pgettext_lazy("menu", "登记诉求"),
        MenuGroup.TOP_BAR,
        order=20,
        verbs=("voice.record",),
        icon="plus",
    ),
    MenuEntry(
        "voice:pile",
        pgettext_lazy("menu", "诉求受理"),
        MenuGroup.REQUESTS,
        order=10,
        verbs=("voice.read",),
        near=("/desk/say/", "/desk/voice/", "/desk/stack/", "/desk/paper/", "/desk/hers/"),
    ),
    MenuEntry(
        "voice:desk",
        pgettext_lazy("menu", "事项"),
        MenuGroup.REQUESTS,
        order=20,
        verbs=("voice.read",),
        near=("/desk/matter/",),
        query="?state=running",
    ),
    MenuEntry(
        "voice:unit",
        pgettext_lazy("menu", "本单位事项"),
        MenuGroup.REQUESTS,
        order=30,
        when=is_unit_member_without_staff_role,
    ),
    MenuEntry(
        "voice:unit",
        pgettext_lazy("bar", "事项"),
        MenuGroup.BOTTOM_BAR,
        order=10,
        when=is_unit_member_without_staff_role,
        icon="list-checks",
    ),
    MenuEntry(
        "voice:calls",
        pgettext_lazy("menu", "回访"),
        MenuGroup.REQUESTS,
        order=40,
        verbs=("voice.judge",),
        near=("/desk/judge/", "/desk/phone/"),
    ),
    MenuEntry(
        "voice:tickets",
        pgettext_lazy("menu", "热线工单"),
        MenuGroup.REQUESTS,
        order=45,
        verbs=("voice.read",),
    ),
    MenuEntry(
        "voice:petitions",
        pgettext_lazy("menu", "信访事项"),
        MenuGroup.REQUESTS,
        order=60,
        verbs=("matter.steer",),
    ),
    MenuEntry("voice:emergency_phones", gettext_lazy("应急电话"), MenuGroup.SETTINGS, order=15, verbs=("places.edit",)),
    MenuEntry(
        "voice:rules",
        pgettext_lazy("menu", "规则设置"),
        MenuGroup.SETTINGS,
        order=10,
        verbs=("rules.set",),
        near=("/desk/calendar/", "/desk/routes/", "/desk/privacy/", "/desk/archives/"),
    ),
)
