"""Whom a resident is told to ring about a danger, and whom Mulin tells."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import EmergencyPhones, Voice
from mulin.core.access.models import RoleGrant
from mulin.core.danger.advice import ADVICE, Call, DangerAdvice
from mulin.core.danger.reading import detect_danger
from mulin.core.danger.words import Danger
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel, Wish
from mulin.core.people.phone import extract_phone_digits
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, list_path_prefixes

DUTY = "duty"
SECRETARY = "secretary"
ADVICE_LASTS = timedelta(days=1)  # after the speaker's last words, also when a worker has taken the report


class Recipient(NamedTuple):
    """A gateway and the address at which it reaches a member of staff."""

    way: str
    address: str


def _list_places_upwards(path: str) -> list[Place]:
    """Return the community of a path and then the sub-district."""
    return list(Place.objects.filter(path__in=list_path_prefixes(get_community_path(path))).order_by("-path"))


def _find_emergency_phone(places: list[Place], field_name: str) -> str:
    """Return one of the numbers in `EmergencyPhones`: the community's, else the sub-district's, else ""."""
    phones = EmergencyPhones.objects.filter(place__in=places).order_by("-place__path")
    return next((phone for phone in phones.values_list(field_name, flat=True) if phone), "")


def _find_duty_phone(places: list[Place]) -> str:
    return next((place.phone for place in places if place.phone), "")


def build_danger_advice(kind: str, path: str) -> DangerAdvice:
    """Build the advice for a danger at a place, with the local gas and duty numbers where they are set."""
    advice = ADVICE[Danger(kind)]
    places = _list_places_upwards(path)
    calls = list(advice.calls)

    gas_phone = _find_emergency_phone(places, "gas") if kind == Danger.GAS else ""
    if gas_phone:
        calls.insert(0, Call(_("燃气抢修"), gas_phone))
    if duty_phone := _find_duty_phone(places):
        calls.append(Call(_("社区值班"), duty_phone))
    return DangerAdvice(advice.headline, advice.advice, tuple(calls))


def list_danger_warnings(numbers: Sequence[str]) -> list[str]:
    """Return a warning for staff about each of these reports that is urgent and that nobody has taken yet."""
    active_voices = Voice.objects.filter(thread__number__in=numbers).exclude(state__in=Voice.GONE)
    urgent_voices = active_voices.filter(danger_since__isnull=False).exclude(danger="")

    warnings = []
    for voice in urgent_voices.select_related("thread").order_by("pk"):
        advice = build_danger_advice(voice.danger, voice.place_path)
        warning = gettext("%(number)s 已标为紧急。登记不能代替报警，请立即提醒反映人：%(advice)s")
        warnings.append(warning % {"number": voice.thread.number, "advice": advice.sentence})
    return warnings


def find_current_danger_advice(voice: Voice, now: datetime) -> DangerAdvice | None:
    """Return the advice for an urgent report that is open or was spoken of within a day, else None."""
    if not voice.danger or voice.state in Voice.GONE:
        return None

    since = now - ADVICE_LASTS
    is_current = (
        voice.danger_since is not None  # set until a worker has acted on it
        or voice.recorded_at >= since
        or voice.corrections.filter(at__gte=since).exists()
        or voice.evaluations.filter(at__gte=since, solved=False).exists()
    )
    return build_danger_advice(voice.danger, voice.place_path) if is_current else None


def describe_unreported_danger(text: str, path: str) -> str:
    """Warn the writer of words that show a danger but become no report, such as a private note; else return ""."""
    kind = detect_danger(text)
    if kind is None:
        return ""
    return gettext("此内容未登记为诉求，不会向任何人发送提醒。") + build_danger_advice(kind, path).sentence


def _list_linked_staff(role: str, path: str, today: date) -> list[Recipient]:
    """Return the addresses of a place's holders of a role, where their login is linked to a resident's record."""
    grants = RoleGrant.objects.current(today).filter(role=role, place__path=path, login__is_active=True)
    people = grants.filter(login__resident__isnull=False, login__resident__left_on=None)
    phones = people.values_list("login__resident__phone", flat=True)
    wishes = Wish.objects.filter(person__in=people.values("login__resident"), way__in=[Channel.EMAIL, Channel.WECHAT])
    return [
        *(Recipient(Channel.SMS, phone) for phone in phones),
        *(Recipient(way, address) for way, address in wishes.values_list("way", "address")),
    ]


def list_alarm_recipients(whom: str, path: str, today: date) -> list[Recipient]:
    """Return the addresses of a place's duty worker or secretary that a configured gateway can reach.

    Without a mobile set for the post, those who hold the role are told, and for `DUTY` also the duty telephone.
    """
    places = _list_places_upwards(path)
    if not places:
        return []

    nearest_place = places[0]
    subdistrict = places[-1]
    if mobile := _find_emergency_phone(places, whom):
        recipients = [Recipient(Channel.SMS, mobile)]
    elif whom == DUTY:
        duty_phone = _find_duty_phone(places)
        recipients = [Recipient(Channel.SMS, duty_phone), *_list_linked_staff("worker", nearest_place.path, today)]
    else:
        recipients = _list_linked_staff("secretary", nearest_place.path, today)
        if not recipients:
            recipients = _list_linked_staff("office", subdistrict.path, today)

    reachable = []
    for way, address in recipients:
        if address and backends.find_channel_backend(way):
            dialled_address = extract_phone_digits(address) if way == Channel.SMS else address
            reachable.append(Recipient(way, dialled_address))

    return list(dict.fromkeys(reachable))


def describe_alarm_status(voice: Voice, now: datetime) -> str:
    """Say whether a message about an open danger has gone out, and when the secretary is told."""
    if voice.escalates_at is None and voice.escalated_at is None:
        return gettext("该情况反映于数日前，未发送提醒。请先核实目前的情况。")

    if voice.alarm_sent_at:
        sent = gettext("提醒已于 %(time)s 发出。") % {"time": f"{to_local_time(voice.alarm_sent_at):%H:%M}"}
    elif list_alarm_recipients(DUTY, voice.place_path, to_local_date(now)):
        sent = gettext("值班提醒尚未发出。")
    else:
        sent = gettext("未开通短信或未设置值班手机，不会发送提醒，仅在待办中显示。")

    if voice.escalates_at is None:
        return sent + gettext("超时无人接手，已列入书记的待办。")
    return sent + gettext("%(time)s 前无人接手，将上报书记。") % {"time": f"{to_local_time(voice.escalates_at):%H:%M}"}
