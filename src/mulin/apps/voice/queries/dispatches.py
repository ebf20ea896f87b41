"""Queries for dispatches: which still wait for proof, and how a unit is reached."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Dispatch, Matter, UnitContact, Voice, VoiceLink
from mulin.apps.voice.rules.state import DANGER_CLASS, LIVE
from mulin.apps.voice.rules.unit_news import Standing
from mulin.core.access.models import Login
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel
from mulin.core.notifications.sending import ROBOT, get_unit_robot
from mulin.core.parsing.phones import is_mobile_number


def list_links_to_dangers() -> QuerySet[VoiceLink]:
    """Return the links of the urgent reports; a matter that goes on without its speakers keeps their dangers."""
    is_left_behind = Q(voice__state=Voice.State.WITHDRAWN, matter__speaker_count=0, matter__follower_count=0)
    return VoiceLink.objects.filter(
        ~Q(voice__state__in=Voice.GONE) | is_left_behind, undone_at=None, voice__danger__gt=""
    )


def match_urgent_matters(prefix: str = "") -> Q:
    """Match the matters that have the deadline for dangers, or a report that is marked as urgent."""
    has_urgent_report = Exists(list_links_to_dangers().filter(matter=OuterRef(f"{prefix}pk")))
    return Q((f"{prefix}klass", DANGER_CLASS)) | Q(has_urgent_report)


def is_matter_urgent(matter: Matter) -> bool:
    """Return whether `match_urgent_matters` holds for a loaded matter."""
    return matter.klass == DANGER_CLASS or list_links_to_dangers().filter(matter=matter).exists()


def list_dispatches_awaiting_proof() -> QuerySet[Dispatch]:
    """Return the dispatches whose unit lacks the matter or news of it, also of an ended one; see `awaits_proof`."""
    lacks_matter = Q(ended_at=None, delivered_at=None, matter__phase__in=[*LIVE])
    return Dispatch.objects.filter(lacks_matter | Q(news_since__isnull=False))


def find_surviving_matter(matter: Matter) -> Matter:
    """Return the matter in which this one goes on, after any number of merges."""
    while matter.merged_into:
        matter = Matter.objects.select_related("thread", "holder").get(thread__number=matter.merged_into)
    return matter


def find_continuing_dispatch(dispatch: Dispatch) -> Dispatch | None:
    """Return the same unit's work in the matter into which this dispatch's was merged, if it has any there."""
    facts = dispatch.present_facts
    if facts is None or facts.standing != Standing.MERGED or not dispatch.matter.merged_into:
        return None

    running = Dispatch.objects.filter(matter=find_surviving_matter(dispatch.matter), unit=dispatch.unit, ended_at=None)
    continuing = running.select_related("unit", "matter__thread").first()
    continuing_facts = continuing.present_facts if continuing else None
    return continuing if continuing_facts and continuing_facts.is_working else None


def has_sms_gateway() -> bool:
    return backends.find_channel_backend(Channel.SMS) is not None


def is_viewer_of_unit(viewer: Viewer, unit: Group) -> bool:
    """Return whether the viewer works for a unit; the office's staff are known by their role."""
    if str(unit.uuid) in viewer.groups:
        return True
    return unit.kind == GroupKind.OFFICE and viewer.can("matter.steer", unit.place_path)


def is_own_committee(unit: Group, matter: Matter) -> bool:
    """Return whether a unit is the committee of the community that handles a matter."""
    return unit.kind == GroupKind.COMMITTEE and matter.place_path.startswith(unit.place_path)


@dataclass(frozen=True)
class UnitReach:
    """The ways in which a unit gets a matter here and now; an address without a gateway is left out."""

    mobile: str = ""
    email: str = ""
    robot_url: str = ""
    robot_secret: str = ""
    has_login: bool = False
    phone: str = ""  # for a call

    @property
    def is_automatic(self) -> bool:
        """Whether Mulin sends the unit a message."""
        return bool(self.mobile or self.email or self.robot_url)

    @property
    def description(self) -> str:
        """The ways in a few words, for the worker who chooses a unit."""
        ways = []
        if self.mobile:
            ways.append(_("发短信，尾号 %(digits)s") % {"digits": self.mobile[-4:]})
        if self.robot_url:
            ways.append(_("发到单位的工作群"))
        if self.email:
            ways.append(_("发邮件"))
        if ways:
            return _("；").join(ways)

        if self.has_login:
            return _("发到对方账号，对方未打开时请致电")
        return _("无法自动通知，请致电或复制到微信")


def load_unit_reaches(units: Iterable[Group]) -> dict[int, UnitReach]:
    """Return how each of these units is reached, by its primary key, in two queries."""
    units = list(units)
    contacts = {contact.unit_id: contact for contact in UnitContact.objects.filter(unit__in=units)}
    units_with_login = set(Login.objects.filter(group__in=units, is_active=True).values_list("group", flat=True))
    has_sms = has_sms_gateway()
    has_email = backends.find_channel_backend(Channel.EMAIL) is not None

    reaches = {}
    for unit in units:
        contact = contacts.get(unit.pk) or UnitContact()
        phone = contact.mobile or unit.phone
        robot = get_unit_robot(unit.uuid)
        reaches[unit.pk] = UnitReach(
            mobile=phone if has_sms and is_mobile_number(phone) else "",
            email=contact.email if has_email else "",
            robot_url=robot.url or contact.robot_url,
            robot_secret=robot.secret if robot.url else contact.robot_secret,
            has_login=unit.pk in units_with_login or unit.kind == GroupKind.OFFICE,
            phone=phone,
        )
    return reaches


def map_dispatch_addresses(dispatch: Dispatch, reach: UnitReach) -> dict[str, str]:
    """Return where a dispatch's messages go at this moment, by way."""
    typed_mobile = dispatch.typed_mobile if dispatch.typed_mobile and has_sms_gateway() else ""
    addresses = {
        Channel.SMS.value: typed_mobile or reach.mobile,
        Channel.EMAIL.value: reach.email,
        ROBOT: reach.robot_url,
    }
    return {way: address for way, address in addresses.items() if address}


def get_unit_reach(unit: Group) -> UnitReach:
    return load_unit_reaches([unit])[unit.pk]
