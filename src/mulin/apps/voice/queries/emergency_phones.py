"""Whom a resident is told to ring about a danger, and whom Mulin tells."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import EmergencyPhones, Matter, Voice
from mulin.apps.voice.queries.routes import list_assignment_routes_in_force
from mulin.apps.voice.rules import utilities
from mulin.apps.voice.rules.alarm_messages import find_alarm_failure
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.core.access.models import RoleGrant
from mulin.core.danger.advice import Call, DangerAdvice, choose_danger_advice
from mulin.core.danger.reading import detect_danger
from mulin.core.danger.words import Danger
from mulin.core.danger.work_reports import read_danger_in_work_report
from mulin.core.dates import to_local_date, to_local_time
from mulin.core.groups.models import Group
from mulin.core.notifications import backends, reach
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Channel, Wish
from mulin.core.parsing.phones import find_mainland_mobile, is_mobile_number
from mulin.core.places.models import Place
from mulin.core.places.queries import get_community_path, list_path_prefixes
from mulin.core.records.calendar import get_cached_calendar

DUTY = reach.DUTY
SECRETARY = reach.SECRETARY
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


def _find_alarm_mobile(places: list[Place], whom: str) -> str:
    """Return the mobile set for a post: the community's, else the sub-district's, else ""."""
    phones = EmergencyPhones.objects.filter(place__in=places).order_by("-place__path")
    return next(filter(is_mobile_number, phones.values_list(whom, flat=True)), "")


def list_places_without_duty_mobile(communities: Sequence[Place]) -> list[Place]:
    """List the communities for which neither a duty mobile is set nor the duty telephone is a mobile."""
    duty_phones = EmergencyPhones.objects.values_list("place__path", "duty")
    covered_paths = tuple(path for path, phone in duty_phones if is_mobile_number(phone))
    return [
        place for place in communities if not place.path.startswith(covered_paths) and not is_mobile_number(place.phone)
    ]


def _find_duty_phone(places: list[Place]) -> str:
    return next((place.phone for place in places if place.phone), "")


def build_danger_advice(kind: str, path: str, words: str) -> DangerAdvice:
    """Build the advice for a danger at a place, with the local gas and duty numbers where they are set."""
    places = _list_places_upwards(path)
    gas_phone = _find_emergency_phone(places, "gas") if kind == Danger.GAS else ""
    gas_line = Call(_("燃气抢修"), gas_phone) if gas_phone else None
    advice = choose_danger_advice(Danger(kind), words, local_line=gas_line)

    if duty_phone := _find_duty_phone(places):
        return replace(advice, calls=(*advice.calls, Call(_("社区值班"), duty_phone)))
    return advice


def build_voice_danger_advice(voice: Voice) -> DangerAdvice:
    """Build the advice for an urgent report, from all that its speaker has said."""
    additions = voice.corrections.values_list("words__text", flat=True)
    comments = voice.evaluations.exclude(comment=None).values_list("comment__text", flat=True)
    words = "。".join([voice.shown_words, *additions.union(comments)])
    return build_danger_advice(voice.danger, voice.place_path, words)


def _list_repair_calls(path: str, today: date) -> list[Call]:
    """Return the public numbers of the unit that answers for water, power and gas at a place, and of the suppliers."""
    route = choose_assignment_route(list_assignment_routes_in_force(today), path, utilities.CATEGORY)
    local_paths = list_path_prefixes(path)

    calls = []
    for unit in Group.objects.filter(answers=True, ended_on=None).exclude(phone="").order_by("pk"):
        is_routed = route is not None and route.unit == str(unit.uuid)
        is_supplier = unit.place_path in local_paths and utilities.find_utility_of_supplier(unit.name)
        if is_routed or is_supplier:
            calls.append(Call(unit.title, unit.phone))
    return calls


def list_holiday_calls(voice: Voice, today: date) -> list[Call]:
    """Return whom a speaker can ring while a holiday delays replies: from its eve until the next working day."""
    calendar = get_cached_calendar()
    last_working_day = calendar.subtract_working_days(today + timedelta(days=1), 1)
    next_working_day = calendar.add_working_days(today, 1)
    is_delayed = any(last_working_day < day < next_working_day for day in calendar.days)
    if not is_delayed or voice.state not in {Voice.State.WAITING, Voice.State.LINKED}:
        return []

    places = _list_places_upwards(voice.place_path)
    calls = [
        *_list_repair_calls(voice.place_path, today),
        Call(_("燃气抢修"), _find_emergency_phone(places, "gas")),
        Call(_("社区值班"), _find_duty_phone(places)),
    ]
    return list({call.number: call for call in calls if call.number}.values())


def list_danger_warnings(numbers: Sequence[str]) -> list[str]:
    """Return a warning for staff about each of these reports that is urgent and that nobody has taken yet."""
    active_voices = Voice.objects.filter(thread__number__in=numbers).exclude(state__in=Voice.GONE)
    urgent_voices = active_voices.filter(danger_since__isnull=False).exclude(danger="")

    warnings = []
    for voice in urgent_voices.select_related("thread", "words").order_by("pk"):
        advice = build_voice_danger_advice(voice)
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
    return build_voice_danger_advice(voice) if is_current else None


def find_advice_for_unit(matter: Matter, now: datetime) -> DangerAdvice | None:
    """Return the advice for a danger that a unit's words on a matter raised within a day, and that is still open."""
    voices = Voice.objects.filter(links__matter=matter, links__undone_at=None, danger_since__isnull=False)
    warning = voices.filter(unit_warned_at__gte=now - ADVICE_LASTS).values_list("unit_warning", flat=True).first()
    if not warning:
        return None

    # The kind is read from the unit's own words, as the report's may tell what its speaker wrote in private.
    sign = read_danger_in_work_report(warning, matter.title)
    return build_danger_advice(sign.kind, matter.place_path, warning) if sign and sign.is_sure else None


def describe_unreported_danger(text: str, path: str, *, has_alarm: bool = False) -> str:
    """Warn the writer of words that show a danger but become no report, such as a private note; else return "".

    `has_alarm` says that she has raised an alarm with them in another way.
    """
    kind = detect_danger(text)
    if kind is None:
        return ""

    advice = build_danger_advice(kind, path, text).sentence
    return advice if has_alarm else gettext("此内容未登记为诉求，不会向任何人发送提醒。") + advice


def _list_linked_staff(role: str, path: str, today: date) -> list[Recipient]:
    """Return the addresses of a place's holders of a role, where their login is linked to a resident's record."""
    grants = RoleGrant.objects.current(today).filter(role=role, place__path=path, login__is_active=True)
    people = grants.filter(login__resident__guest=False, login__resident__left_on=None)
    phones = people.values_list("login__resident__phone", flat=True)
    wishes = Wish.objects.filter(person__in=people.values("login__resident"), way__in=[Channel.EMAIL, Channel.WECHAT])
    return [
        *(Recipient(Channel.SMS, phone) for phone in phones),
        *(Recipient(way, address) for way, address in wishes.values_list("way", "address")),
    ]


def list_alarm_recipients(whom: str, path: str, today: date) -> list[Recipient]:
    """Return the addresses of a place's duty worker or secretary that a configured gateway can reach.

    Without a mobile set for the post, those who hold the role are told, and for `DUTY` also the duty telephone.
    A landline is left out.
    """
    places = _list_places_upwards(path)
    if not places:
        return []

    nearest_place = places[0]
    subdistrict = places[-1]
    if mobile := _find_alarm_mobile(places, whom):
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
        if not address or not backends.find_channel_backend(way):
            continue
        if way != Channel.SMS:
            reachable.append(Recipient(way, address))
        elif is_mobile_number(address):
            reachable.append(Recipient(way, find_mainland_mobile(address) or address))

    return list(dict.fromkeys(reachable))


def _describe_duty_alarm(voice: Voice, now: datetime) -> str:
    messages = voice.alarm_messages or []
    if failure := find_alarm_failure(messages, DUTY):
        return gettext("提醒未发出：%(reason)s。请电话通知值班人员。") % {"reason": Failure(failure).label}

    is_only_secretary_told = {message["whom"] for message in messages} == {SECRETARY}
    if voice.alarm_sent_at and not is_only_secretary_told:
        return gettext("提醒已于 %(time)s 发出。") % {"time": f"{to_local_time(voice.alarm_sent_at):%H:%M}"}
    if list_alarm_recipients(DUTY, voice.place_path, to_local_date(now)):
        return gettext("值班提醒尚未发出。")
    if backends.find_channel_backend(Channel.SMS) is None:
        return gettext("提醒未发出：未开通短信，仅在待办中显示。")
    return gettext("提醒未发出：未设置值班手机（座机收不到短信），仅在待办中显示。")


def describe_alarm_status(voice: Voice, now: datetime) -> str:
    """Say whether a message about an open danger has gone out, and when the secretary is told."""
    if voice.escalates_at is None and voice.escalated_at is None:
        return gettext("该情况反映于数日前，未发送提醒。请先核实目前的情况。")

    sentences = [_describe_duty_alarm(voice, now)]
    if voice.escalates_at is None:
        sentences.append(gettext("超时无人接手，已列入书记的待办。"))
    else:
        escalation_time = f"{to_local_time(voice.escalates_at):%H:%M}"
        sentences.append(gettext("%(time)s 前无人接手，将上报书记。") % {"time": escalation_time})

    if failure := find_alarm_failure(voice.alarm_messages or [], SECRETARY):
        sentences.append(gettext("给书记的提醒未发出：%(reason)s。") % {"reason": Failure(failure).label})
    return "".join(sentences)
