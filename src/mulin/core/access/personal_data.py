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
from typing import Any

from django.contrib.auth.hashers import make_password
from django.contrib.sessions.models import Session
from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django_otp.plugins.otp_totp.models import TOTPDevice

from mulin.core.access.actions.access_thread import open_access_register_transaction
from mulin.core.access.actions.logins import end_sessions
from mulin.core.access.actor_names import get_access_log_field_labels, get_actor_names_for_data_subject
from mulin.core.access.models import Card, Login, Look
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.records import attachments
from mulin.core.records.entry_text import describe_entry
from mulin.core.records.models import Attachment, Entry
from mulin.core.records.writing import parse_entry_rows
from mulin.core.refusals import Refusal

ERASED_NAME = "（已删除）"


def _find_person_login(person: Person) -> Login | None:
    return getattr(person, "login", None)


def list_login_sessions(login: Login) -> list[Session]:
    """Return the sessions in which a login is signed in."""
    sessions = Session.objects.order_by("pk")
    return [session for session in sessions if session.get_decoded().get("_auth_user_id") == str(login.pk)]


def _is_staff(login: Login) -> bool:
    return login.kind != Login.Kind.RESIDENT


def _explain_why_login_is_retained() -> str:
    return _("工作账号由单位管理，仅解除其与居民档案的关联")


def _explain_why_role_grant_retained() -> str:
    return _("角色授予情况已记入公开台账，须保留备查")


def _list_sign_in_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("登录")
    login = _find_person_login(person)
    if login is not None:
        retention_reason = _explain_why_login_is_retained() if _is_staff(login) else ""
        text = f"{login.display_name} · {login.username} · {login.get_kind_display()}"
        yield PersonalDataRow(login.created_at, _("账号"), text, where, retention_reason)
        for grant in login.role_grants.select_related("place").order_by("pk"):
            yield PersonalDataRow(
                grant.starts_on,
                _("角色"),
                f"{grant.role} · {grant.place.title}",
                where,
                _explain_why_role_grant_retained(),
            )

        if not _is_staff(login):
            for session in list_login_sessions(login):
                expiry = _("有效期至 %(at)s") % {"at": f"{session.expire_date:%Y-%m-%d}"}
                yield PersonalDataRow(None, _("当前登录状态"), expiry, where)
            for device in TOTPDevice.objects.filter(user=login).order_by("pk"):
                yield PersonalDataRow(None, _("两步验证"), device.name, where)

    for work_login in person.work_logins.order_by("pk"):
        yield PersonalDataRow(
            work_login.created_at,
            _("账号"),
            f"{work_login.display_name} · {work_login.username}",
            where,
            _explain_why_login_is_retained(),
        )

    for card in person.cards.order_by("pk"):
        state = _("已停用") if card.revoked_at else _("在用")
        yield PersonalDataRow(card.issued_at, _("邻里卡"), f"{card.number} · {state}", where)


def _preview_sign_in_erasure(person: Person) -> Iterator[ErasureOutcome]:
    """Preview the erasure of logins, roles and cards; sessions and TOTP devices follow their login.

    An outcome's `stays` is the reason why its rows are kept, or empty if they are erased.
    """
    login = _find_person_login(person)
    if login is not None:
        retention_reason = _explain_why_login_is_retained() if _is_staff(login) else ""
        yield ErasureOutcome(rows=True, stays=retention_reason)  # True: there is a row, the login itself
        yield ErasureOutcome(login.role_grants.all(), _explain_why_role_grant_retained())
    yield ErasureOutcome(person.work_logins.all(), _explain_why_login_is_retained())
    yield ErasureOutcome(person.cards.all())


def _erase_sign_in_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Delete a resident's cards, sessions and login; a staff login stays, anonymised and unlinked.

    A staff login may be linked through `person.work_logins` or through `person.login`. It is treated the same under
    either link, and the erasure is refused while it is active. Its `sentences` are the worker's stock phrases.
    """
    if person.work_logins.filter(is_active=True).exists():
        raise Refusal(_("该居民仍有工作人员账号，请管理员先停用账号再删除。"))

    person.work_logins.update(resident=None, display_name=ERASED_NAME, sentences="")
    card_count = _erase_cards(person, now=now)
    login = _find_person_login(person)
    if login is None:
        return ErasureResult(gone=card_count)
    if by.ref == f"login:{login.uuid}":
        raise Refusal(_("不能为本人办理删除，请由其他同事办理。"))

    login_result = _anonymize_staff_login(login) if _is_staff(login) else _erase_resident_login(login)
    return ErasureResult(gone=card_count + login_result.gone, kept=login_result.kept)


def _anonymize_staff_login(login: Login) -> ErasureResult:
    """Unlink a disabled staff login from its person and remove the name; an active one is refused."""
    if login.is_active:
        raise Refusal(_("该居民仍有工作人员账号，请管理员先停用账号再删除。"))

    login.person = None
    login.display_name = ERASED_NAME
    login.sentences = ""
    login.save(update_fields=["person", "display_name", "sentences"])
    kept_login = (1, _explain_why_login_is_retained())  # a count and its reason
    return ErasureResult(gone=0, kept=(kept_login,))


def _erase_resident_login(login: Login) -> ErasureResult:
    """Erase a resident's login with its sessions and TOTP devices."""
    sessions = list_login_sessions(login)
    for session in sessions:
        session.delete()

    device_count, _counts_by_model = TOTPDevice.objects.filter(user=login).delete()
    erased_count = len(sessions) + device_count + 1  # the login itself is the 1

    if not login.role_grants.exists():
        login.delete()
        return ErasureResult(gone=erased_count)

    # The register refers to its role grants, so this login is anonymised instead of deleted.
    end_sessions(login)
    login.person = None
    login.display_name = ERASED_NAME
    login.username = f"gone-{login.uuid}"
    login.is_active = False
    login.password = make_password(None)
    login.save()
    retention_reasons = [_explain_why_role_grant_retained()] * login.role_grants.count()
    return ErasureResult(gone=erased_count, kept=tuple(personal_data.count_retention_reasons(retention_reasons)))


def _erase_cards(person: Person, *, now: datetime) -> int:
    active_cards = list(person.cards.filter(revoked_at=None))
    if active_cards:
        with open_access_register_transaction(person.place_path, by=SYSTEM, now=now) as entries:
            for card in active_cards:
                entries.add_entry("card.revoked", card=str(card.uuid))

    deleted_count, _counts_by_model = Card.objects.filter(person=person).delete()
    return deleted_count


def _explain_why_access_log_retained() -> str:
    return _("查阅人和查阅时间每小时封存一次，依法至少保存六个月；记录只含编号，不含姓名")


def _list_access_log_data(person: Person) -> Iterator[PersonalDataRow]:
    retention_reason = _explain_why_access_log_retained()
    looks = list(Look.objects.filter(subject=person.uuid).order_by("pk"))
    actor_names = get_actor_names_for_data_subject(look.viewer for look in looks)
    field_labels = get_access_log_field_labels()

    for look in looks:
        reader_name = actor_names.get(look.viewer, _("已删除的账号"))
        text = _("%(who)s查看了%(field)s，用途：%(purpose)s") % {
            "who": reader_name,
            "field": field_labels.get(look.field, look.field),
            "purpose": look.purpose,
        }
        yield PersonalDataRow(look.at, _("资料查阅"), text, _("查阅记录"), retention_reason)


def _preview_access_log_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Look.objects.filter(subject=person.uuid), _explain_why_access_log_retained())


def _count_retained_access_log(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    reasons = (row.stays for row in _list_access_log_data(person))
    return ErasureResult(gone=0, kept=tuple(personal_data.count_retention_reasons(reasons)))


def _list_entries_about_person(person: Person) -> QuerySet[Entry]:
    """Return the register entries made by a person's resident login or on their behalf; they hold no names."""
    login = _find_person_login(person)
    about_person = Q(on_behalf_of=str(person.uuid))
    if login is not None and not _is_staff(login):
        about_person |= Q(actor=f"login:{login.uuid}")
    return Entry.objects.filter(about_person).select_related("thread").order_by("seq")


def _list_submitted_files(person: Person) -> list[Attachment]:
    """Return the attachments a person submitted: those named in one of their register entries."""
    file_hashes: set[str] = set()
    for entry_data in parse_entry_rows(_list_entries_about_person(person)):
        photos = entry_data.payload.get("photos", ())
        file_hashes.update(file_hash for file_hash in photos if isinstance(file_hash, str))

    thread_ids = {entry.thread_id for entry in _list_entries_about_person(person)}
    return list(
        Attachment.objects.filter(thread__in=thread_ids, sha256__in=file_hashes).select_related("thread").order_by("pk")
    )


def _explain_why_entries_are_retained() -> str:
    return _("公开台账的记录前后关联，不能删除；其中只有编号，没有姓名和原话，档案删除后无法识别本人")


def _list_personal_data_in_register(person: Person) -> Iterator[PersonalDataRow]:
    retention_reason = _explain_why_entries_are_retained()
    entries = list(_list_entries_about_person(person))
    for entry, entry_data in zip(entries, parse_entry_rows(entries), strict=True):
        sentence, _detail = describe_entry(entry.thread.kind, entry_data)
        yield PersonalDataRow(entry.at, _("公开台账记录"), sentence, entry.thread.number, retention_reason)

    for file in _list_submitted_files(person):
        yield PersonalDataRow(file.at, _("提交的照片或文件"), file.caption or file.content_type, file.thread.number)


def _preview_entry_erasure(person: Person) -> Iterator[ErasureOutcome]:
    entries = _list_entries_about_person(person)
    entries_naming_file = entries.filter(thread=OuterRef("thread"), payload__contains=OuterRef("sha256"))
    yield ErasureOutcome(entries, _explain_why_entries_are_retained())
    yield ErasureOutcome(Attachment.objects.filter(Exists(entries_naming_file), thread__in=entries.values("thread")))


def _erase_submitted_files(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    erased_count = 0
    for file in _list_submitted_files(person):
        attachments.delete_attachment(file, by=by, now=now)
        erased_count += 1

    reasons = (row.stays for row in _list_personal_data_in_register(person))
    return ErasureResult(gone=erased_count, kept=tuple(personal_data.count_retention_reasons(reasons)))


def _list_people_with_work_login() -> QuerySet[Any, Any]:
    """Return the people who have an active staff or unit login."""
    work_logins = Login.objects.filter(is_active=True).exclude(kind=Login.Kind.RESIDENT)
    return work_logins.exclude(person=None, resident=None).values(who=Coalesce("person", "resident"))


def register_personal_data() -> None:
    """Register this module's three stores of personal data.

    `lines` lists the data for the person's copy, `fates` previews an erasure, `rank` orders the erasure, and `busy`
    gives the people who are not erased merely because a retention period has passed.
    """
    personal_data.register(
        "register",
        gettext_lazy("公开台账中的相关记录"),
        lines=_list_personal_data_in_register,
        fates=_preview_entry_erasure,
        erase=_erase_submitted_files,
        # Words that were taken down stay in their entry, and so does the take-down's copy of them.
        covers=["records.Entry", "records.EntryMask", "records.Attachment", "takedowns.Takedown"],
        rank=5,
    )
    personal_data.register(
        "looks",
        gettext_lazy("资料查阅记录"),
        lines=_list_access_log_data,
        fates=_preview_access_log_erasure,
        erase=_count_retained_access_log,
        covers=["access.Look"],
        rank=40,
    )
    personal_data.register(
        "signing_in",
        gettext_lazy("邻里卡和账号"),
        lines=_list_sign_in_data,
        fates=_preview_sign_in_erasure,
        erase=_erase_sign_in_data,
        covers=[
            "access.Login",
            "access.Card",
            "access.RoleGrant",
            "access.TakenTask",
            "access.Absence",
            "access.SavedView",
            "access.SecondFactor",
            "access.CodeSheet",
            "otp_totp.TOTPDevice",
            "sessions.Session",
        ],
        rank=70,
        busy=_list_people_with_work_login,
    )
