"""Personal data held by `core.access`: logins, cards, access log rows and references in the register.

A login can be linked to a person in two ways:

- `Login.person` (reverse: `person.login`) is the one login that her card opens. It is normally a resident login,
  but a staff login can be created with this link too.
- `Login.resident` (reverse: `person.work_logins`) only records that a staff login belongs to her. Her card does not
  open it. An administrator sets this link on the account's page.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.contrib.auth.hashers import make_password
from django.contrib.sessions.models import Session
from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django_otp.plugins.otp_totp.models import TOTPDevice

from mulin.core.access import life_events
from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.actor_names import get_access_log_field_labels, get_actor_names_with_residents
from mulin.core.access.models import Card, Login, Look, RoleGrant
from mulin.core.access.retention import LEAST_NEEDED, SIX_MONTHS, delete_sealed_access_log, list_expired_look_seals
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.data_sections import DataSection
from mulin.core.people.life_events import OnDeparture
from mulin.core.people.merging import MergeContext, MergeRules, RecordFigure
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, EndingLink, PersonalModel, Retention
from mulin.core.records import attachments
from mulin.core.records.entry_text import describe_entry
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.writing import parse_entry_rows
from mulin.core.refusals import Refusal, require

ERASED_NAME = "（已删除）"
_DEPARTURE = DepartureHooks(
    "access", end=life_events.end_cards_and_logins, undo=life_events.restore_cards_and_logins, returns=True
)
REGISTER = DataSection("register", gettext_lazy("公开台账中的相关记录"), rank=5)
LOOKS = DataSection("looks", gettext_lazy("资料查阅记录"), rank=40)
SIGNING_IN = DataSection("signing_in", gettext_lazy("邻里卡和账号"), rank=70)


def _find_person_login(person: Person) -> Login | None:
    return getattr(person, "login", None)


def list_login_sessions(login: Login) -> list[Session]:
    """Return the sessions in which a login is signed in."""
    sessions = Session.objects.order_by("pk")
    return [session for session in sessions if session.get_decoded().get("_auth_user_id") == str(login.pk)]


def _is_staff(login: Login) -> bool:
    return login.kind != Login.Kind.RESIDENT


def _disable_duplicate_resident_login(work: MergeContext) -> None:
    """Disable the second of two resident logins; a second login that is a worker's stays enabled."""
    if Login.objects.filter(person=work.kept).exists():
        duplicate_login = Login.objects.filter(person=work.other, kind=Login.Kind.RESIDENT, is_active=True)
        work.update_rows(duplicate_login, is_active=False)


def _settle_logins_of_merge(work: MergeContext) -> None:
    # Her login follows her guest record, so a worker could otherwise make herself any resident.
    becomes_resident = str(work.other.uuid) == work.by.guest and not work.kept.guest
    require(not becomes_resident, _("此事与您本人有关，请交由同事办理。"))
    _disable_duplicate_resident_login(work)


def _erase_resident_login(login: Login) -> None:
    """Erase a resident's login with its sessions and TOTP devices."""
    for session in list_login_sessions(login):
        session.delete()
    TOTPDevice.objects.filter(user=login).delete()

    if not login.role_grants.exists():
        login.delete()
        return

    # The register refers to its role grants, so this login is anonymised instead of deleted.
    end_sessions(login)
    login.display_name = ERASED_NAME
    login.username = f"gone-{login.uuid}"
    login.is_active = False
    login.password = make_password(None)
    login.save()


@SIGNING_IN.declare
class LoginData(PersonalModel[Login]):
    model = Login
    links = (
        EndingLink("person", "her sessions end with it", running=life_events.list_active_resident_logins),
        EndingLink(
            "resident",
            "moving house ends no employment, so a steward is asked; the last steward's account stays open",
            running=life_events.list_logins_that_death_must_end,
            left=OnDeparture.STAYS,
        ),
    )
    includes = (
        "access.TakenTask",
        "access.Absence",
        "access.SavedView",
        "access.SecondFactor",
        "access.CodeSheet",
        "otp_totp.TOTPDevice",
        "sessions.Session",
    )
    kept_because = gettext_lazy("工作账号由单位管理，仅解除其与居民档案的关联")
    kept_when = ~Q(kind=Login.Kind.RESIDENT)
    holds_record_when = kept_when & Q(is_active=True)
    on_merge = MergeRules(settle=_settle_logins_of_merge)
    on_departure = _DEPARTURE

    def describe(self, rows: QuerySet[Login], person: Person) -> Iterator[PersonalDataRow]:
        for login in rows:
            text = f"{login.display_name} · {login.username} · {login.get_kind_display()}"
            yield PersonalDataRow(login.created_at, _("账号"), text, _("登录"))
            if _is_staff(login):
                continue

            for session in list_login_sessions(login):
                expiry = _("有效期至 %(at)s") % {"at": f"{session.expire_date:%Y-%m-%d}"}
                yield PersonalDataRow(None, _("当前登录状态"), expiry, _("登录"))
            for device in TOTPDevice.objects.filter(user=login).order_by("pk"):
                yield PersonalDataRow(None, _("两步验证"), device.name, _("登录"))

    def erase(self, rows: QuerySet[Login], person: Person, by: Viewer, now: datetime) -> None:
        """Delete a resident's login. A staff login loses its name and stock phrases; an active one is refused."""
        own_login = _find_person_login(person)
        if own_login is not None and by.ref == f"login:{own_login.uuid}":
            raise Refusal(_("不能为本人办理删除，请由其他同事办理。"))

        staff_logins = self.select(person).filter(self.kept_when)
        if staff_logins.filter(is_active=True).exists():
            raise Refusal(_("该居民仍有工作人员账号，请管理员先停用账号再删除。"))

        staff_logins.update(display_name=ERASED_NAME, sentences="")
        for login in rows:
            _erase_resident_login(login)


@SIGNING_IN.declare
class RoleGrantData(PersonalModel[RoleGrant]):
    model = RoleGrant
    about = ("login__person",)
    kept_because = gettext_lazy("角色授予情况已记入公开台账，须保留备查")

    def describe(self, rows: QuerySet[RoleGrant], person: Person) -> Iterator[PersonalDataRow]:
        for grant in rows.select_related("place"):
            yield PersonalDataRow(grant.starts_on, _("角色"), f"{grant.role} · {grant.place.title}", _("登录"))


def _list_active_card_counts(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("邻里卡"), person.cards.filter(revoked_at=None).count())


@SIGNING_IN.declare
class CardData(PersonalModel[Card]):
    model = Card
    links = (EndingLink("person", "it works again when she is back", running=life_events.list_active_cards),)
    retention = (Retention("access.cards", gettext_lazy("已停用的邻里卡"), 366, LEAST_NEEDED, since="revoked_at"),)
    on_merge = MergeRules(figures=_list_active_card_counts)
    on_departure = _DEPARTURE

    def describe(self, rows: QuerySet[Card], person: Person) -> Iterator[PersonalDataRow]:
        for card in rows:
            state = _("已停用") if card.revoked_at else _("在用")
            yield PersonalDataRow(card.issued_at, _("邻里卡"), f"{card.number} · {state}", _("登录"))

    def erase(self, rows: QuerySet[Card], person: Person, by: Viewer, now: datetime) -> None:
        if active_cards := rows.filter(revoked_at=None):
            with open_access_register_transaction(person.place_path, by=SYSTEM, now=now) as entries:
                for card in active_cards:
                    entries.add_entry("card.revoked", card=str(card.uuid))
        rows.delete()


@LOOKS.declare
class LookData(PersonalModel[Look]):
    model = Look
    kept_because = gettext_lazy("查阅人和查阅时间每小时封存一次，依法至少保存六个月；记录只含编号，不含姓名")
    retention = (
        Retention(
            "access.looks",
            gettext_lazy("资料查阅记录"),
            366,
            gettext_lazy("供本人查询；依法至少保存六个月"),
            due=list_expired_look_seals,
            remove=delete_sealed_access_log,
            floor=SIX_MONTHS,
            floor_source=gettext_lazy("网络安全法第二十三条，网络日志至少六个月"),
        ),
    )

    def select(self, person: Person) -> QuerySet[Look]:
        return Look.objects.filter(subject=person.uuid)

    def describe(self, rows: QuerySet[Look], person: Person) -> Iterator[PersonalDataRow]:
        actor_names = get_actor_names_with_residents(look.viewer for look in rows)
        field_labels = get_access_log_field_labels()
        for look in rows:
            text = _("%(who)s查看了%(field)s，用途：%(purpose)s") % {
                "who": actor_names.get(look.viewer, _("已删除的账号")),
                "field": field_labels.get(look.field, look.field),
                "purpose": look.purpose,
            }
            yield PersonalDataRow(look.at, _("资料查阅"), text, _("查阅记录"))


@REGISTER.declare
class RegisterEntryData(PersonalModel[Entry]):
    model = Entry
    # Words that were taken down stay in their entry, and so does the take-down's copy of them.
    includes = ("records.EntryMask", "takedowns.Takedown")
    kept_because = gettext_lazy(
        "公开台账的记录前后关联，不能删除；其中只有编号，没有姓名和原话，档案删除后无法识别本人"
    )

    def select(self, person: Person) -> QuerySet[Entry]:
        """Return the register entries made by a person's resident login or on their behalf; they hold no names."""
        login = _find_person_login(person)
        about_person = Q(on_behalf_of=str(person.uuid))
        if login is not None and not _is_staff(login):
            about_person |= Q(actor=f"login:{login.uuid}")
        return Entry.objects.filter(about_person).select_related("thread").order_by("seq")

    def describe(self, rows: QuerySet[Entry], person: Person) -> Iterator[PersonalDataRow]:
        entries = list(rows)
        for entry, entry_data in zip(entries, parse_entry_rows(entries), strict=True):
            sentence, _detail = describe_entry(entry.thread.kind, entry_data)
            yield PersonalDataRow(entry.at, _("公开台账记录"), sentence, entry.thread.number)


@REGISTER.declare
class AttachmentData(PersonalModel[Attachment]):
    model = Attachment

    def select(self, person: Person) -> QuerySet[Attachment]:
        """Return the attachments a person submitted: those named in one of their register entries."""
        entries = list(RegisterEntryData().select(person).filter(payload__contains='"photos"'))
        file_hashes: set[str] = set()
        for entry_data in parse_entry_rows(entries):
            photos = entry_data.payload.get("photos", ())
            file_hashes.update(file_hash for file_hash in photos if isinstance(file_hash, str))

        return Attachment.objects.filter(thread__in={entry.thread_id for entry in entries}, sha256__in=file_hashes)

    def describe(self, rows: QuerySet[Attachment], person: Person) -> Iterator[PersonalDataRow]:
        for file in rows.select_related("thread"):
            yield PersonalDataRow(file.at, _("提交的照片或文件"), file.caption or file.content_type, file.thread.number)

    def remove(self, rows: QuerySet[Attachment], by: Viewer, now: datetime) -> None:
        for file in rows.select_related("thread"):
            attachments.delete_attachment(file, by=by, now=now)
