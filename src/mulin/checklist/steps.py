"""The steps of the setup checklist; whether each is done is computed from the database."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import Count, Exists, Min, OuterRef
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Route, Voice
from mulin.apps.voice.queries.emergency_phones import list_places_without_duty_mobile
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.imports.models import Import
from mulin.core.jobs.models import Job, State
from mulin.core.notifications import backends
from mulin.core.notifications.models import Channel
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import is_community_alone, list_communities
from mulin.core.workbench import Link
from mulin.operations.backup import paper_key, status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.schedule import BACKUP

MAX_PLACES_NAMED = 5
_SMALLEST_TYPED_ROLL = 50  # fewer residents without an import are callers at the counter, not a roll


@dataclass(frozen=True)
class SetupStep:
    """One setup step: why it is needed, the link to its page, the data found and the data still missing."""

    name: str
    title: str
    purpose: str
    link: Link
    done: bool
    progress_note: str = ""
    missing_note: str = ""


def list_setup_steps(street: Place, viewer: Viewer, now: datetime) -> list[SetupStep]:
    """List the setup steps in dependency order, each with its progress."""
    homes = list(list_communities())
    today = to_local_date(now)
    steps = [] if is_community_alone() else [_build_communities_setup_step(homes)]
    return [
        *steps,
        _build_staff_setup_step(homes, viewer, today),
        _build_residents_setup_step(homes, viewer),
        _build_units_setup_step(street, homes),
        _build_report_routing_setup_step(homes, today),
        _build_duty_phones_setup_step(street, homes),
        _build_second_place_setup_step(today),
        _build_backup_setup_step(),
        _build_first_report_setup_step(viewer),
    ]


def format_place_names(places: Sequence[Place]) -> str:
    """Join the first few place names, adding the total if there are more."""
    names = _("、").join(place.title for place in places[:MAX_PLACES_NAMED])
    if len(places) > MAX_PLACES_NAMED:
        return _("%(names)s等 %(n)s 处") % {"names": names, "n": len(places)}
    return names


def _describe_places_lacking_setup(sentence: str, places: Iterable[Place]) -> str:
    lacking_places = list(places)
    if not lacking_places:
        return ""
    return sentence % {"names": format_place_names(lacking_places)}


def _build_link_or_role_offer(label: str, url_name: str, verb: str, viewer: Viewer) -> Link:
    """Link to a page, or first to one offering the office role if the administrator lacks the permission."""
    if viewer.can_somewhere(verb):
        return Link(label, reverse(url_name))
    return Link(label, reverse("checklist:office", query={"then": url_name}))


def _build_communities_setup_step(homes: list[Place]) -> SetupStep:
    return SetupStep(
        "communities",
        _("社区和村"),
        _("居民、工作人员和诉求都归属于社区或村，请先填写。"),
        Link(_("填写社区和村"), reverse("checklist:communities")),
        done=bool(homes),
        progress_note=format_place_names(homes),
    )


def _build_staff_setup_step(homes: list[Place], viewer: Viewer, today: date) -> SetupStep:
    """Build the step of adding staff who can record reports.

    Whoever records a report may not make its follow-up call, so the administrator needs a second person. The step is
    done when a colleague (not an administrator) can sign in and record reports, or when any two logins can.
    """
    roles = [code for code, role in ROLES.items() if "voice.record" in role.verbs]
    grants = RoleGrant.objects.current(today).filter(role__in=roles, login__is_active=True).select_related("login")
    staffed_place_ids = {grant.place_id for grant in grants}
    administrator_ids = set(RoleGrant.objects.current(today).filter(role="steward").values_list("login", flat=True))

    logins = {grant.login for grant in grants}
    # The initial password from a printed slip counts as a usable one.
    passwordless_count = sum(not login.has_usable_password() for login in logins)
    has_colleague = any(login.has_usable_password() and login.pk not in administrator_ids for login in logins)

    if passwordless_count and viewer.can_somewhere("access.manage"):
        link = Link(_("打印初始密码"), reverse("access:slips"))
        missing_note = _("尚未发放初始密码：%(n)s 人") % {"n": passwordless_count}
    else:
        link = Link(_("填写工作人员"), reverse("checklist:staff"))
        unstaffed_homes = (home for home in homes if home.pk not in staffed_place_ids)
        missing_note = _describe_places_lacking_setup(_("尚无工作人员：%(names)s"), unstaffed_homes)

    can_sign_in_count = len(logins) - passwordless_count
    return SetupStep(
        "staff",
        _("工作人员"),
        _("每人一个账号。登记诉求和回访不能是同一个人，请至少添加一位同事。"),
        link,
        done=has_colleague or can_sign_in_count > 1,
        progress_note=_("可登记诉求：%(n)s 人") % {"n": len(logins)} if logins else "",
        missing_note=missing_note if logins else "",
    )


def _build_residents_setup_step(homes: list[Place], viewer: Viewer) -> SetupStep:
    residents = Person.objects.filter(left_on=None, merged_into=None)
    resident_count = residents.count()
    place_counts = dict(Place.objects.values_list("kind").annotate(count=Count("pk")).order_by())
    figures = {
        "people": resident_count,
        "buildings": place_counts.get(Kind.BUILDING, 0),
        "doors": place_counts.get(Kind.DOOR, 0),
    }
    empty_communities: Iterable[Place] = []
    if homes:
        has_residents = Exists(residents.filter(place_path__startswith=OuterRef("path")))
        empty_communities = list_communities().exclude(has_residents)

    has_roll = resident_count >= _SMALLEST_TYPED_ROLL
    if resident_count and not has_roll:
        has_roll = Import.objects.filter(kind="people", state=Import.State.DONE).exists()

    return SetupStep(
        "residents",
        _("居民名单"),
        _("上传现有名单，系统按住址自动生成小区、楼栋和门牌，导入前可预览。"),
        _build_link_or_role_offer(_("导入居民名单"), "imports:people", "people.edit", viewer),
        done=has_roll,
        progress_note=_("居民 %(people)s，楼栋（组）%(buildings)s，门牌 %(doors)s") % figures if resident_count else "",
        missing_note=_describe_places_lacking_setup(_("尚无居民：%(names)s"), empty_communities)
        if resident_count
        else "",
    )


def list_places_missing_unit(street: Place, homes: Sequence[Place]) -> list[Place]:
    """List the sub-district if it lacks its office, and the communities that have no committee."""
    kinds_and_places = set(
        list_responsible_units().filter(kind__in=[GroupKind.OFFICE, GroupKind.COMMITTEE]).values_list("kind", "place")
    )
    has_office = is_community_alone() or any(kind == GroupKind.OFFICE for kind, _place in kinds_and_places)

    missing = [] if has_office else [street]
    return missing + [home for home in homes if (GroupKind.COMMITTEE, home.pk) not in kinds_and_places]


def _build_units_setup_step(street: Place, homes: list[Place]) -> SetupStep:
    count = list_responsible_units().count()
    uncovered_places = list_places_missing_unit(street, homes)
    lacking = _describe_places_lacking_setup(_("尚无办事处或居（村）委会：%(names)s"), uncovered_places)
    return SetupStep(
        "units",
        _("承办单位"),
        _("事项只能派给已登记的单位。居（村）委会自动登记，请补充物业及其他单位。"),
        Link(_("填写承办单位"), reverse("checklist:units")),
        done=bool(homes) and not uncovered_places,
        progress_note=_("可派单单位：%(n)s 家") % {"n": count} if count else "",
        missing_note=lacking if count else "",
    )


def _build_report_routing_setup_step(homes: list[Place], today: date) -> SetupStep:
    routes = Route.objects.filter(starts_on__lte=today, unit__in=list_responsible_units()).exclude(ends_on__lt=today)
    paths = list(routes.values_list("place_path", flat=True))
    uncovered_homes = [home for home in homes if not any(home.path.startswith(path) for path in paths)]
    return SetupStep(
        "routes",
        _("派单分工"),
        _("设置各类事项的承办单位，受理时自动推荐，如路灯由小区物业承办。"),
        Link(_("查看默认分工"), reverse("checklist:routes")),
        done=bool(homes) and not uncovered_homes,
        progress_note=_("已生效分工：%(n)s 条") % {"n": len(paths)} if paths else "",
        missing_note=_describe_places_lacking_setup(_("尚无分工：%(names)s"), uncovered_homes) if paths else "",
    )


def _build_duty_phones_setup_step(street: Place, homes: list[Place]) -> SetupStep:
    places = homes if is_community_alone() else [street, *homes]
    phoneless_places = [place for place in places if not place.phone]
    count = len(places) - len(phoneless_places)
    has_sms = backends.find_channel_backend(Channel.SMS) is not None
    unalarmed_places = list_places_without_duty_mobile(homes) if has_sms else []
    missing_notes = [
        _describe_places_lacking_setup(_("尚无电话：%(names)s"), phoneless_places),
        _describe_places_lacking_setup(_("尚无值班手机：%(names)s"), unalarmed_places),
    ]
    return SetupStep(
        "phones",
        _("值班电话"),
        _("电话和办公时间向居民公开，方便不上网的居民联系。值班手机用于接收紧急诉求的短信。"),
        Link(_("填写值班电话"), reverse("checklist:phones")),
        done=bool(homes) and not phoneless_places and not unalarmed_places,
        progress_note=_("已填写电话：%(n)s 处") % {"n": count} if count else "",
        missing_note=_("；").join(filter(None, missing_notes)) if count else "",
    )


def find_last_backup_time() -> datetime | None:
    """Return the time of the last backup, from the backup folder or, failing that, from the backup job."""
    try:
        backup = status.find_latest_backup()
    except Unusable:
        backup = None
    if backup:
        return backup.at

    finished_jobs = Job.objects.filter(kind=BACKUP, state=State.DONE).order_by("-pk")
    return finished_jobs.values_list("ended_at", flat=True).first()


def _build_second_place_setup_step(today: date) -> SetupStep:
    folder = status.find_place_apart_from_data()
    is_key_kept = status.is_recovery_key_kept()
    key_request = paper_key.find_key_request(today)
    if key_request:
        link = Link(_("核对恢复密钥"), reverse("checklist:check_key"))
    elif is_key_kept:
        link = Link(_("选择位置"), reverse("checklist:second_place"))
    else:
        link = Link(_("保存恢复密钥"), reverse("checklist:recovery_key"))

    return SetupStep(
        "second_place",
        _("恢复密钥和第二备份位置"),
        _("备份仅存在本机，电脑损坏时会一并丢失。请先把恢复密钥记在纸上，再选择 U 盘或另一块硬盘。"),
        link,
        done=folder is not None and is_key_kept,
        progress_note=str(folder or ""),
        missing_note=key_request.reason if key_request else "",
    )


def _build_backup_setup_step() -> SetupStep:
    backed_up_at = find_last_backup_time()
    # The service makes a backup as soon as it starts, before any resident has been entered.
    first_resident_at = Person.objects.aggregate(at=Min("added_at"))["at"]
    backup_holds_residents = False
    if backed_up_at is not None and first_resident_at is not None:
        backup_holds_residents = backed_up_at >= first_resident_at.replace(microsecond=0)
    last_job_state = Job.objects.filter(kind=BACKUP).order_by("-pk").values_list("state", flat=True).first()

    last_backup_text = ""
    if backed_up_at:
        last_backup_text = _("最近一次：%(day)s") % {"day": format_short_date(to_local_date(backed_up_at))}

    lacking = ""
    if last_job_state == State.FAILED:
        lacking = _("上次备份失败，原因见“运行状态”。")
    elif backed_up_at and not backup_holds_residents:
        lacking = _("现有备份不含居民档案，导入名单后请重新备份。")

    return SetupStep(
        "backup",
        _("首次备份"),
        _("立即备份一次，确认备份功能正常。"),
        Link(_("备份"), reverse("checklist:backup")),
        done=backup_holds_residents,
        progress_note=last_backup_text,
        missing_note=lacking,
    )


def _build_first_report_setup_step(viewer: Viewer) -> SetupStep:
    count = Voice.objects.count()
    return SetupStep(
        "report",
        _("首条诉求"),
        _("登记一条真实诉求，走完受理、派单、办结、评价的全流程。"),
        _build_link_or_role_offer(_("登记诉求"), "voice:intake", "voice.record", viewer),
        done=bool(count),
        progress_note=_("已登记：%(n)s 条") % {"n": count} if count else "",
    )
