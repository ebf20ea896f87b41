"""The steps of the setup checklist; whether each is done is computed from the database."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import Count, Exists, Min, OuterRef
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Route, Voice
from mulin.core.access.capabilities import ROLES
from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.i18n.language import format_short_date
from mulin.core.jobs.models import Job, State
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import is_community_alone, list_communities
from mulin.core.workbench import Link
from mulin.operations.backup import status
from mulin.operations.backup.refusals import Unusable
from mulin.operations.backup.schedule import BACKUP

MAX_PLACES_NAMED = 5


@dataclass(frozen=True)
class SetupStep:
    """One setup step: why it is needed, the link to its page, the data found and the data still missing."""

    name: str
    title: str
    why: str
    link: Link
    done: bool
    found: str = ""
    lacking: str = ""


def list_setup_steps(street: Place, viewer: Viewer, now: datetime) -> list[SetupStep]:
    """List the setup steps in dependency order, each with its progress."""
    homes = list(list_communities())
    today = to_local_date(now)
    return [
        *([] if is_community_alone() else [_build_communities_setup_step(homes)]),
        _build_staff_setup_step(homes, viewer, today),
        _build_residents_setup_step(homes, viewer),
        _build_units_setup_step(street, homes),
        _build_report_routing_setup_step(homes, today),
        _build_duty_phones_setup_step(street, homes),
        _build_second_place_setup_step(),
        _build_recovery_key_setup_step(),
        _build_backup_setup_step(),
        _build_first_report_setup_step(viewer),
    ]


def format_place_names(places: Sequence[Place]) -> str:
    """Join the first few place names, adding the total if there are more."""
    names = _("、").join(place.title for place in places[:MAX_PLACES_NAMED])
    return _("%(names)s等 %(n)s 处") % {"names": names, "n": len(places)} if places[MAX_PLACES_NAMED:] else names


def _describe_places_lacking_setup(sentence: str, places: Iterable[Place]) -> str:
    some = list(places)
    return sentence % {"names": format_place_names(some)} if some else ""


def _build_link_or_role_offer(label: str, name: str, verb: str, viewer: Viewer) -> Link:
    """Link to a page, or first to one offering the office role if the administrator lacks the permission."""
    if viewer.can_somewhere(verb):
        return Link(label, reverse(name))
    return Link(label, reverse("checklist:office", query={"then": name}))


def _build_communities_setup_step(homes: list[Place]) -> SetupStep:
    return SetupStep(
        "communities",
        _("社区和村"),
        _("居民、工作人员和每一条诉求都属于一个社区或村，所以先写它们。"),
        Link(_("填写社区和村"), reverse("checklist:communities")),
        done=bool(homes),
        found=format_place_names(homes),
    )


def _build_staff_setup_step(homes: list[Place], viewer: Viewer, today: date) -> SetupStep:
    roles = [code for code, role in ROLES.items() if "voice.record" in role.verbs]
    grants = RoleGrant.objects.current(today).filter(role__in=roles, login__is_active=True).select_related("login")
    staffed = {grant.place_id for grant in grants}
    administrators = set(RoleGrant.objects.current(today).filter(role="steward").values_list("login", flat=True))
    logins = {grant.login for grant in grants}
    # A first password counts as a usable one.
    waiting = sum(not login.has_usable_password() for login in logins)
    has_colleague = any(login.has_usable_password() and login.pk not in administrators for login in logins)
    link = Link(_("填写工作人员"), reverse("checklist:staff"))
    lacking = _describe_places_lacking_setup(
        _("还没有自己的工作人员：%(names)s"), (one for one in homes if one.pk not in staffed)
    )
    if waiting and viewer.can_somewhere("access.manage"):
        link = Link(_("打印初始密码"), reverse("access:slips"))
        lacking = _("还没有初始密码的：%(n)s 位") % {"n": waiting}
    return SetupStep(
        "staff",
        _("工作人员"),
        _("每人用自己的账号。登记诉求的人不能给这一条做回访，所以除了您，至少还要一位。"),
        link,
        # A second account is required: whoever records a report may not make its follow-up call.
        done=has_colleague or len(logins) - waiting > 1,
        found=_("能登记诉求的：%(n)s 位") % {"n": len(logins)} if logins else "",
        lacking=lacking if logins else "",
    )


def _build_residents_setup_step(homes: list[Place], viewer: Viewer) -> SetupStep:
    present = Person.objects.filter(left_on=None, merged_into=None)
    people = present.count()
    kinds = dict(Place.objects.values_list("kind").annotate(count=Count("pk")).order_by())
    figures = {"people": people, "buildings": kinds.get(Kind.BUILDING, 0), "doors": kinds.get(Kind.DOOR, 0)}
    empty = list_communities().exclude(Exists(present.filter(place_path__startswith=OuterRef("path")))) if homes else []
    return SetupStep(
        "residents",
        _("居民名单"),
        _("传上手头现成的名单，小区、楼栋和门牌照住址一起建好，存之前先给您看。以后登记诉求，写门牌就能找到人。"),
        _build_link_or_role_offer(_("导入居民名单"), "imports:people", "people.edit", viewer),
        done=bool(people),
        found=_("居民 %(people)s，楼栋（组）%(buildings)s，门牌 %(doors)s") % figures if people else "",
        lacking=_describe_places_lacking_setup(_("还没有居民：%(names)s"), empty) if people else "",
    )


def list_places_missing_unit(street: Place, homes: Sequence[Place]) -> list[Place]:
    """List the sub-district if it lacks its office, and the communities that have no committee."""
    bodies = set(
        list_responsible_units().filter(kind__in=[GroupKind.OFFICE, GroupKind.COMMITTEE]).values_list("kind", "place")
    )
    has_office = is_community_alone() or any(kind == GroupKind.OFFICE for kind, _place in bodies)
    return [*([] if has_office else [street]), *(one for one in homes if (GroupKind.COMMITTEE, one.pk) not in bodies)]


def _build_units_setup_step(street: Place, homes: list[Place]) -> SetupStep:
    count = list_responsible_units().count()
    without = list_places_missing_unit(street, homes)
    return SetupStep(
        "units",
        _("承办单位"),
        _("事项只能派给登记过的单位。居（村）委会自动登记，请再添上物业和有关单位。"),
        Link(_("填写承办单位"), reverse("checklist:units")),
        done=bool(homes) and not without,
        found=_("可以派单的：%(n)s 家") % {"n": count} if count else "",
        lacking=_describe_places_lacking_setup(_("还没有办事处或居（村）委会：%(names)s"), without) if count else "",
    )


def _build_report_routing_setup_step(homes: list[Place], today: date) -> SetupStep:
    routes = Route.objects.filter(starts_on__lte=today, unit__in=list_responsible_units()).exclude(ends_on__lt=today)
    paths = list(routes.values_list("place_path", flat=True))
    without = [one for one in homes if not any(one.path.startswith(path) for path in paths)]
    return SetupStep(
        "routes",
        _("派单分工"),
        _("写好哪类事归谁，受理时就会推荐承办单位，比如路灯归小区物业。"),
        Link(_("查看常用分工"), reverse("checklist:routes")),
        done=bool(homes) and not without,
        found=_("生效的分工：%(n)s 条") % {"n": len(paths)} if paths else "",
        lacking=_describe_places_lacking_setup(_("还没有分工：%(names)s"), without) if paths else "",
    )


def _build_duty_phones_setup_step(street: Place, homes: list[Place]) -> SetupStep:
    places = homes if is_community_alone() else [street, *homes]
    without = [place for place in places if not place.phone]
    count = len(places) - len(without)
    return SetupStep(
        "phones",
        _("值班电话"),
        _("电话印在居民看的页面和回执上。不会上网的老人，靠它找到您。"),
        Link(_("填写值班电话"), reverse("checklist:phones")),
        done=bool(homes) and not without,
        found=_("有电话的：%(n)s 处") % {"n": count} if count else "",
        lacking=_describe_places_lacking_setup(_("还没有电话：%(names)s"), without) if count else "",
    )


def find_last_backup_time() -> datetime | None:
    """Return the time of the last backup, from the backup folder or, failing that, from the backup job."""
    try:
        backup = status.find_latest_backup()
    except Unusable:
        backup = None
    done = Job.objects.filter(kind=BACKUP, state=State.DONE).order_by("-pk")
    return backup.at if backup else done.values_list("ended_at", flat=True).first()


def _build_second_place_setup_step() -> SetupStep:
    folder = status.find_place_apart_from_data()
    return SetupStep(
        "second_place",
        _("备份的第二个位置"),
        _("备份只放在这台电脑上，电脑坏了就一起没了。请选一个 U 盘或另一块硬盘。"),
        Link(_("选择位置"), reverse("checklist:second_place")),
        done=folder is not None,
        found=str(folder or ""),
    )


def _build_recovery_key_setup_step() -> SetupStep:
    return SetupStep(
        "recovery_key",
        _("恢复密钥"),
        _("换电脑恢复时要用。没有它，回执、邻里卡和登录验证都会失效，身份证号读不出来。"),
        Link(_("保存恢复密钥"), reverse("checklist:recovery_key")),
        done=status.is_recovery_key_kept(),
    )


def _build_backup_setup_step() -> SetupStep:
    made = find_last_backup_time()
    # The service makes one as soon as it starts, before any resident has been entered.
    first = Person.objects.aggregate(at=Min("added_at"))["at"]
    is_filled = made is not None and first is not None and made >= first.replace(microsecond=0)
    last = Job.objects.filter(kind=BACKUP).order_by("-pk").values_list("state", flat=True).first()
    lacking = _("那一份里还没有居民档案，导入名单以后请再备份一次。") if made and not is_filled else ""
    return SetupStep(
        "backup",
        _("第一次备份"),
        _("现在备份一次，马上就知道备份做不做得成，不用等到出事那天。"),
        Link(_("备份"), reverse("checklist:backup")),
        done=is_filled,
        found=_("最近一次：%(day)s") % {"day": format_short_date(to_local_date(made))} if made else "",
        lacking=_("上一次备份没有做成，原因在“运行状态”里。") if last == State.FAILED else lacking,
    )


def _build_first_report_setup_step(viewer: Viewer) -> SetupStep:
    count = Voice.objects.count()
    return SetupStep(
        "report",
        _("第一条诉求"),
        _("登记一件真事，跟着走一遍：受理、派单、单位办结，最后由居民说解决没有。"),
        _build_link_or_role_offer(_("登记诉求"), "voice:intake", "voice.record", viewer),
        done=bool(count),
        found=_("已登记：%(n)s 条") % {"n": count} if count else "",
    )
