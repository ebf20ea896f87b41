"""Models for logins, role grants, cards, one-time links, API keys, rate limits and the access log."""

from __future__ import annotations

import uuid
from base64 import b32encode
from collections.abc import Iterator
from datetime import date, datetime

from django.conf import settings
from django.contrib.auth.models import AbstractBaseUser, BaseUserManager
from django.db import models
from django.utils.crypto import salted_hmac
from django.utils.functional import cached_property
from django.utils.translation import gettext_lazy as _
from django_otp.oath import TOTP, hotp
from django_otp.plugins.otp_totp.models import TOTPDevice

from mulin.core.access import tokens
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.models import Person


class LoginManager(BaseUserManager["Login"]):
    """The manager that looks logins up by username."""


class Login(AbstractBaseUser):
    """An account: a worker or unit signs in by password, a resident by card.

    `place` is where a worker belongs; a unit belongs where its group is, a resident at home. `first_until` is
    set while the password is an initial one printed by the administrator, which must be changed before then.
    Raising `epoch` ends every session. The card of `person` opens the login; `resident` only links a worker
    to their own record, which is a guest's if they live elsewhere.
    """

    class Kind(models.TextChoices):
        """The type of account: staff, unit or resident."""

        STAFF = "staff", _("工作人员")
        UNIT = "unit", _("单位人员")
        RESIDENT = "resident", _("居民")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    username = models.CharField(max_length=60, unique=True)
    display_name = models.CharField(max_length=120)
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    person = models.OneToOneField(
        "people.Person", on_delete=models.CASCADE, null=True, blank=True, related_name="login"
    )
    resident = models.ForeignKey(
        "people.Person", on_delete=models.SET_NULL, null=True, blank=True, related_name="work_logins"
    )
    group = models.ForeignKey("groups.Group", on_delete=models.PROTECT, null=True, blank=True, related_name="logins")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    is_active = models.BooleanField(default=True)
    first_until = models.DateTimeField(null=True, blank=True)
    epoch = models.PositiveIntegerField(default=0)
    created_at = models.DateTimeField()
    sentences = models.TextField(blank=True, default="")  # the worker's stock phrases, one a line
    # The names of task types, separated by spaces.
    muted_suggestions = models.TextField(_("不再提示的建议"), blank=True, default="", db_default="")

    USERNAME_FIELD = "username"
    REQUIRED_FIELDS: list[str] = []  # type: ignore[misc]

    objects = LoginManager()

    def __str__(self) -> str:
        return self.display_name

    @property
    def home(self) -> str:
        """The path of the place the login belongs to; empty if there is none."""
        if self.kind == self.Kind.UNIT and self.group:
            return self.group.place_path
        if self.kind == self.Kind.RESIDENT and self.person:
            return self.person.place_path
        return self.place.path if self.place else ""

    @property
    def owner(self) -> Person | None:
        """The resident behind the login, following a merge to the kept record."""
        person = self.person or self.resident
        if person is None or person.guest:
            return None
        return person.merged_into or person

    @property
    def guest_record(self) -> Person | None:
        """The record of somebody who is no resident: a card's holder, or a worker (`access.colleagues`)."""
        person = self.person or self.resident
        return person if person and person.guest else None

    @cached_property
    def factor(self) -> int | None:
        """The primary key of the confirmed TOTP device, which a verified session also stores."""
        factors = SecondFactor.objects.filter(user=self, confirmed=True)
        factor_id: int | None = factors.values_list("pk", flat=True).first()
        return factor_id

    def get_session_auth_hash(self) -> str:
        """Return the hash a session needs to stay valid; it changes with the password and with `epoch`."""
        return self._compute_session_hash(settings.SECRET_KEY)

    def get_session_auth_fallback_hash(self) -> Iterator[str]:
        """Yield the session hash under each former secret key."""
        for secret in settings.SECRET_KEY_FALLBACKS:
            yield self._compute_session_hash(secret)

    def _compute_session_hash(self, secret: str | bytes) -> str:
        value = f"{self.password}:{self.epoch}"
        return salted_hmac("mulin.access.session", value, secret=secret, algorithm="sha256").hexdigest()


class SecondFactor(TOTPDevice):  # type: ignore[misc]
    """A TOTP device whose real key is derived with the server's secret, so the stored key alone is useless.

    A worker who uses only a `CodeSheet` has one too, named `PAPER_ONLY`, whose key nobody was shown.
    """

    PAPER_ONLY = "paper"

    class Meta:
        proxy = True

    server_key: str | None = None  # the server's key by which `bin_key` is derived; None is the present one

    @property
    def bin_key(self) -> bytes:
        """The derived TOTP key that the phone was given."""
        derived_bytes = tokens.derive_secret_bytes("second factor", str(self.key), self.server_key)
        return derived_bytes[:20]  # 160 bits, the key length that RFC 4226 recommends

    def verify_token(self, token: str) -> bool:
        """Return whether a TOTP code is valid now, also for a device set up under a former secret key."""
        for server_key in (None, *map(str, settings.SECRET_KEY_FALLBACKS)):
            self.server_key = server_key  # the parent class reads the key through `bin_key`, which depends on this
            if super().verify_token(token):
                return True
        return False

    def verify_token_at(self, token: str, moment: datetime) -> bool:
        """Return whether a TOTP code is valid at a time on the phone's own clock, and use it up."""
        if not token.isdecimal():
            return False

        for server_key in (None, *map(str, settings.SECRET_KEY_FALLBACKS)):
            self.server_key = server_key
            totp = TOTP(self.bin_key, self.step, self.t0, self.digits)
            totp.time = moment.timestamp()
            if totp.verify(int(token), self.tolerance, self.last_t + 1):
                self.last_t: int = totp.t()
                self.save(update_fields=["last_t"])
                return True
        return False

    def get_throttle_factor(self) -> int:
        """Turn off the device's own throttling: the shared rate limits count attempts and tell the user."""
        return 0

    @property
    def written_key(self) -> str:
        """The TOTP key in base 32, in groups of four for typing."""
        return tokens.format_code_in_groups(b32encode(self.bin_key).decode()).replace("-", " ")


class CodeSheet(models.Model):
    """A printed sheet of numbered one-time codes (HOTP), which a worker uses in order instead of an app.

    A new sheet replaces the one before only when its first code is typed.
    """

    SIZE = 60
    DIGITS = 8
    FEW_LEFT = 10

    login = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="code_sheets")
    seed = models.CharField(max_length=40)  # useless without the server's secret key
    used = models.PositiveSmallIntegerField(default=0)  # how many codes have been used
    created_at = models.DateTimeField()

    @property
    def is_running_out(self) -> bool:
        """Whether it is time to print the next sheet."""
        return self.codes_left <= self.FEW_LEFT

    @property
    def codes_left(self) -> int:
        """The number of codes that are not yet used."""
        return self.SIZE - self.used

    def compute_code(self, number: int, secret: str | bytes | None = None) -> str:
        """Return the code with a number from 1, under the server's present key or a former one."""
        key = tokens.derive_secret_bytes("code sheet", self.seed, secret)
        code = hotp(key, number, self.DIGITS)
        return f"{code:0{self.DIGITS}d}"


class RoleGrantQuerySet(models.QuerySet["RoleGrant"]):
    """Filters for role grants by validity."""

    def current(self, today: date) -> RoleGrantQuerySet:
        """Return the grants valid on a day and not revoked; a stand-in's also needs the original to stand."""
        not_expired = models.Q(ends_on=None) | models.Q(ends_on__gte=today)
        grants = self.filter(starts_on__lte=today, ended_at=None).filter(not_expired)

        original_is_valid = models.Q(stands_for__ended_at=None, stands_for__login__is_active=True)
        return grants.filter(models.Q(stands_for=None) | original_is_valid)


class RoleGrant(models.Model):
    """A role given to a login for a place and below, between dates; `ended_at` revokes it at once.

    `stands_for` is the grant of an absent colleague that this one stands in for; it ends with that grant.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    login = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="role_grants")
    role = models.CharField(max_length=20)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    ended_at = models.DateTimeField(null=True, blank=True)
    stands_for = models.ForeignKey("self", on_delete=models.CASCADE, null=True, blank=True, related_name="stand_ins")

    objects = RoleGrantQuerySet.as_manager()


class TakenTask(models.Model):
    """A staff member's claim on a task, or its assignment to her; `mark` is the task's hash."""

    mark = models.CharField(max_length=64, unique=True)
    login = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="+")
    at = models.DateTimeField()
    assigned_by = models.ForeignKey(Login, on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    acknowledged = models.BooleanField(default=False, db_default=False)  # the assignee has seen the notice
    page = models.CharField(max_length=200, blank=True, default="", db_default="")  # see `handed_steps`


class Absence(models.Model):
    """The days, both inclusive, on which a staff member's tasks go to a stand-in.

    It grants the stand-in no permission, and the reason for the absence is not stored.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    login = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="+")
    stand_in = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="+")
    starts_on = models.DateField()
    ends_on = models.DateField()


class SavedView(models.Model):
    """A worker's private, named set of filters for a staff list."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    login = models.ForeignKey(Login, on_delete=models.CASCADE, related_name="+")
    name = models.CharField(max_length=20)
    path = models.CharField(max_length=200)
    query = models.CharField(max_length=2000)

    class Meta:
        constraints = (models.UniqueConstraint(fields=["login", "path", "name"], name="saved_view_name_once"),)

    @property
    def url(self) -> str:
        """The URL of the filtered list."""
        return f"{self.path}?{self.query}"

    @property
    def place_path(self) -> str:
        """The path of the place where its owner works, or "" if that is none."""
        return self.login.place.path if self.login.place else ""


class Card(models.Model):
    """A paper neighbour card: a QR with a revocable random token, and a PIN that is never printed on it.

    `number` is for typing and for the telephone; it opens nothing without the PIN.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    number = models.CharField(max_length=12, unique=True)
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="cards")
    token_mac = models.CharField(max_length=64, unique=True)
    pin = models.CharField(max_length=160)  # a slow hash of the PIN's MAC
    failures = models.PositiveSmallIntegerField(default=0)  # wrong PINs in a row
    locked_at = models.DateTimeField(null=True, blank=True)
    issued_at = models.DateTimeField()
    revoked_at = models.DateTimeField(null=True, blank=True)


class OneTimeLink(models.Model):
    """A link on paper or by message with which the staff of a unit signs in once."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    group = models.ForeignKey("groups.Group", on_delete=models.CASCADE, related_name="links")
    token_mac = models.CharField(max_length=64, unique=True)
    made_at = models.DateTimeField()
    expires_at = models.DateTimeField()
    used_at = models.DateTimeField(null=True, blank=True)


class ApiKey(models.Model):
    """An API key of an external program; only its MAC is stored.

    `name` says whose program it is: a unit or a firm, never a person. The use of a district's key is noted.
    """

    class Scope(models.TextChoices):
        """The operations that an API key allows."""

        POST = "open311.post", _("提交诉求")
        TEST = "open311.test", _("仅测试，不保存数据")
        DISTRICT = "district.read", _("供区级读取统计数据")

    STAFF_SCOPES = (
        (Scope.POST.value, _("提交诉求")),
        (Scope.TEST.value, _("仅测试，不保存数据")),
        (Scope.DISTRICT.value, _("供区级读取统计数据")),
    )

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    name = models.CharField(max_length=80)
    scope = models.CharField(max_length=20, choices=CurrentChoices(Scope))
    token_mac = models.CharField(max_length=64, unique=True)
    made_at = models.DateTimeField()
    revoked_at = models.DateTimeField(null=True, blank=True)
    uses = models.PositiveIntegerField(default=0, db_default=0)
    used_at = models.DateTimeField(null=True, blank=True)
    # The network address of the last request.
    used_from = models.CharField(max_length=45, blank=True, default="", db_default="")

    @property
    def ref(self) -> str:
        """The actor reference under which the register records what this key submitted."""
        return f"key:{self.uuid}"

    @property
    def staff_scope(self) -> str:
        """The scope's label on staff pages; `get_scope_display` gives the one for exports."""
        return str(dict(self.STAFF_SCOPES)[self.scope])


class Attempt(models.Model):
    """A rate limit counter for one window, shared by all server processes; `bucket` holds subjects as MACs."""

    bucket = models.CharField(max_length=120, unique=True)
    count = models.PositiveIntegerField(default=0)
    window_ends_at = models.DateTimeField()


class Look(models.Model):
    """An access log row: who read which sensitive field of whom, when and why. Append-only; its subject can read it."""

    subject = models.UUIDField(db_index=True)  # the person or login whose data was read
    field = models.CharField(max_length=40)
    purpose = models.CharField(max_length=120)
    viewer = models.CharField(max_length=60)  # the reader's actor reference
    at = models.DateTimeField()


class LookSeal(models.Model):
    """The hash of one hour of the access log, chained to the previous seal (chain `access`). Append-only.

    It covers the rows after the previous seal up to `last_id`, so there is no gap between two seals.
    """

    seq = models.PositiveBigIntegerField(unique=True)
    hour = models.DateTimeField(unique=True)
    last_id = models.PositiveBigIntegerField()
    count = models.PositiveIntegerField()
    previous = models.CharField(max_length=64)  # the hash of the previous seal
    hash = models.CharField(max_length=64)


class LookTombstone(models.Model):
    """The hash that replaces a seal's expired access log rows, so that the seal still verifies.

    The database allows exactly the rows it names (`first_id` to `last_id`) to be deleted, and a register
    entry records the deletion. Append-only.
    """

    seal = models.OneToOneField(LookSeal, on_delete=models.PROTECT, related_name="tombstone")
    first_id = models.PositiveBigIntegerField()
    last_id = models.PositiveBigIntegerField()
    looks = models.CharField(max_length=64)  # the hash of the deleted rows
    at = models.DateTimeField()
