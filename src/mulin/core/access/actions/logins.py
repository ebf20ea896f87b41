"""Actions that create, link, disable and enable logins."""

from __future__ import annotations

import re
import unicodedata
from datetime import datetime
from uuid import UUID

from django.db.models import F, Q
from django.utils.translation import gettext as _

from mulin.core.access.actions.access_thread import (
    open_access_register_transaction,
    require_permission_to_manage_login,
    require_remaining_administrator,
)
from mulin.core.access.models import Login
from mulin.core.access.refusals import BadLogin
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_present
from mulin.core.places.models import Place
from mulin.core.places.permission import require_permission_at
from mulin.core.records.idempotency import claim_form_token, store_form_token_result

USERNAME = re.compile(r"[\w.\-]{2,40}")


def clean_username(typed: str) -> str:
    """Normalise and validate a username: lower case, no blanks, full-width characters folded.

    Raises
    ------
    BadLogin
        Too short, too long, or signs that are hard to type; or a form kept for residents and units.

    """
    username = unicodedata.normalize("NFKC", "".join(typed.split())).casefold()
    if not USERNAME.fullmatch(username):
        raise BadLogin(_("登录名须为 2 至 40 个字母、数字或汉字，中间可含点和短横线。"))
    if username.startswith(("person-", "unit-")):
        raise BadLogin(_("该登录名为居民和单位账号保留，请更换。"))
    return username


def _validate_and_save_login(login: Login) -> Login:
    if not login.display_name.strip():
        raise BadLogin(_("请填写姓名。"))
    if Login.objects.filter(username=login.username).exists():
        raise BadLogin(_("登录名“%(name)s”已被使用，请更换。") % {"name": login.username})

    login.set_unusable_password()
    login.save()
    return login


def create_staff_login(
    *,
    username: str,
    display_name: str,
    place: Place,
    by: Viewer,
    now: datetime,
    person: Person | None = None,
    key: str = "",
) -> Login:
    """Create a login for a staff member, without a password or role yet."""
    require_permission_at(by, "access.manage", place.path)
    cleaned_username = clean_username(username)
    with open_access_register_transaction(place.path, by=by, now=now) as entries:
        earlier_uuid = claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Login.objects.get(uuid=UUID(earlier_uuid))
        if person is not None and Login.objects.filter(person=person).exists():
            raise BadLogin(_("该居民已有账号。"))

        login = _validate_and_save_login(
            Login(
                username=cleaned_username,
                display_name=display_name,
                kind=Login.Kind.STAFF,
                place=place,
                person=person,
                created_at=now,
            )
        )
        entries.add_entry("login.opened", login=str(login.uuid), kind=login.kind, place=str(place.uuid))
        store_form_token_result(key, str(login.uuid))

    return login


def require_login_linkable(login: Login, by: Viewer) -> None:
    """Refuse to link a login that is no worker's, and to let a worker change her own link."""
    if login.kind != Login.Kind.STAFF:
        raise BadLogin

    is_changing_own_link = login.owner is not None and by.ref == f"login:{login.uuid}"
    if is_changing_own_link:
        raise BadLogin(_("此事与您本人有关，请交由同事办理。"))


def link_login_to_resident(login: Login, *, person: Person | None, by: Viewer, now: datetime) -> None:
    """Record that the worker behind a staff login is the resident `person`; None removes the link.

    The link keeps a worker from checking her own case. A login has two foreign keys to a person:

    - `login.resident` only says who the worker is. This function sets it.
    - `login.person` also lets that person's neighbour card open the login. This function clears it, because a
      colleague could otherwise issue a card for her and sign in to her staff login.

    If the login is already linked to `person` by either key, nothing changes.

    Raises
    ------
    BadLogin
        It is no worker's login, the actor would undo their own link, the worker has a guest record, or the resident
        is another worker.

    """
    require_permission_to_manage_login(by, login)
    if person is not None:
        require_permission_at(by, "access.manage", person.place_path)

    is_unchanged = login.kind == Login.Kind.STAFF and login.owner == person  # by whichever foreign key is set
    if is_unchanged:
        return

    require_login_linkable(login, by)
    if login.guest_record:  # replacing the link would let her approve what she did under that record
        raise BadLogin(_("该同事已有来宾档案。请在“来宾”中将其合并到居民档案，账号会随之关联。"))
    require_present(person, on=to_local_date(now), by=by)

    with open_access_register_transaction(login.home, by=by, now=now) as entries:
        workers = Login.objects.filter(kind=Login.Kind.STAFF, is_active=True)
        if person is not None and workers.filter(Q(person=person) | Q(resident=person)).exists():
            raise BadLogin(_("该居民已有账号。"))

        can_be_opened_by_card = login.person is not None
        if can_be_opened_by_card:
            end_sessions(login)  # one of them may have been opened with that card

        login.person = None  # no card opens the login any more
        login.resident = person
        login.save(update_fields=["person", "resident"])
        entries.add_entry("login.linked", login=str(login.uuid))


def create_unit_login(
    *, username: str, display_name: str, group: Group, by: Viewer, now: datetime, key: str = ""
) -> Login:
    """Create a personal login for a member of a unit, without a password yet."""
    require_permission_at(by, "access.manage", group.place_path)
    cleaned_username = clean_username(username)
    with open_access_register_transaction(group.place_path, by=by, now=now) as entries:
        earlier_uuid = claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Login.objects.get(uuid=UUID(earlier_uuid))

        login = _validate_and_save_login(
            Login(
                username=cleaned_username, display_name=display_name, kind=Login.Kind.UNIT, group=group, created_at=now
            )
        )
        entries.add_entry("login.opened", login=str(login.uuid), kind=login.kind, group=str(group.uuid))
        store_form_token_result(key, str(login.uuid))

    return login


def end_sessions(login: Login) -> None:
    """Sign a login out everywhere, from the next request on. Writes no register entry of its own."""
    # The session hash includes the epoch, so raising it invalidates every session.
    Login.objects.filter(pk=login.pk).update(epoch=F("epoch") + 1)
    login.refresh_from_db(fields=["epoch"])


def disable_login(login: Login, *, by: Viewer, now: datetime) -> None:
    """Disable a login and end its sessions at once; it cannot sign in until it is enabled again."""
    require_permission_to_manage_login(by, login)
    with open_access_register_transaction(login.home, by=by, now=now) as entries:
        if not Login.objects.filter(pk=login.pk, is_active=True).exists():
            return
        require_remaining_administrator(login.role_grants.all(), now=now)

        Login.objects.filter(pk=login.pk).update(is_active=False)
        login.is_active = False
        end_sessions(login)
        entries.add_entry("login.closed", login=str(login.uuid))


def discard_unused_login(login: Login, *, by: Viewer, now: datetime) -> None:
    """Disable a login whose owner never set a password and free its username; the row stays for the register.

    This is called when the import that created the login is undone. The undo revokes imported roles separately, which
    is why the refusal says that the role was removed.
    """
    is_initial_password = login.first_until is not None  # `first_until` is when a printed first password expires
    has_own_password = login.has_usable_password() and not is_initial_password
    if has_own_password:
        raise BadLogin(_("该用户已自行设置密码，因此保留账号，只移除角色。"))
    with open_access_register_transaction(login.home, by=by, now=now):
        disable_login(login, by=by, now=now)
        login.username = f"{login.username[:40]}~{login.uuid.hex[:8]}"  # no chosen username can contain "~"
        login.set_unusable_password()
        login.save(update_fields=["username", "password"])


def enable_login(login: Login, *, by: Viewer, now: datetime) -> None:
    """Enable a disabled login again; its old sessions stay invalid."""
    require_permission_to_manage_login(by, login)
    with open_access_register_transaction(login.home, by=by, now=now) as entries:
        if Login.objects.filter(pk=login.pk, is_active=False).update(is_active=True):
            login.is_active = True
            entries.add_entry("login.reopened", login=str(login.uuid))
