"""Models of account holders, and of help between neighbours from request to credit."""

from __future__ import annotations

import uuid
from datetime import date, datetime

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import drop_unknown_time
from mulin.core.db.choices import CurrentChoices

MAX_WORK_LENGTH = 30
ENTERED_AFTERWARDS = "事后补记"  # the `late_why` of help that was never booked


class Service(models.TextChoices):
    """A kind of help between neighbours; the values key the rate tables and include care's need codes."""

    VISIT = "visit", _("上门看望")
    COMPANY = "company", _("陪伴聊天、读报")
    ERRANDS = "errands", _("跑腿、买菜")
    CLINIC = "clinic", _("陪着看病")
    PAPERS = "papers", _("念信、办手续")
    PHONE = "phone", _("教用手机")
    REPAIRS = "repairs", _("小修小补")
    CLEANING = "cleaning", _("打扫")
    WASHING = "washing", _("洗头洗澡")
    LESSONS = "lessons", _("辅导功课")
    MEAL = "meal", _("送饭、做饭")
    HAIR = "hair", _("理发")
    ACTIVITY = "activity", _("协助社区活动")
    OTHER = "other", _("其他服务")  # it earns what ACTIVITY does


class Holder(models.Model):
    """The link between a person and a ledger account; erasure deletes this row and leaves the account.

    The first card bears the account's number. `card` is the number of a card that replaced a lost one.
    """

    account = models.BigIntegerField(unique=True)
    card = models.BigIntegerField(unique=True, null=True)
    person = models.OneToOneField("people.Person", on_delete=models.CASCADE, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    opened_at = models.DateTimeField()

    @property
    def number(self) -> int:
        """Return the number of the currently valid card."""
        return self.card or self.account


class LostCard(models.Model):
    """The number of a card that was reported lost and is no longer valid."""

    holder = models.ForeignKey(Holder, on_delete=models.CASCADE, related_name="lost")
    number = models.BigIntegerField(unique=True)
    reported_at = models.DateTimeField()
    reported_by = models.CharField(max_length=60)


class Help(models.Model):
    """One instance of help between neighbours: requested or offered, planned, given, confirmed, approved.

    `uuid` is its key in the ledger: printed on the slip, it earns once however often it is entered.
    `recorder`, `confirmer` and `approver` are references (a person's or a login's uuid), so that the recorder
    is neither other. With `from_card` the recipient pays with saved hours; otherwise new hours are issued.
    `home_path` is the helper's community on the day of the help. `arranger` planned it; `earlier` keeps the
    references of those whose plan or record was replaced, and of who issued the recorder's neighbour card,
    because they must not audit it.
    """

    class State(models.TextChoices):
        """The state of a session of help between neighbours."""

        ASKED = "asked", _("请人帮忙")
        OFFERED = "offered", _("愿意帮忙")
        PLANNED = "planned", _("已约好")
        GIVEN = "given", _("服务结束，待确认")
        CONFIRMED = "confirmed", _("待审核")
        HELD = "held", _("待复核")
        CREDITED = "credited", _("已记入时长")
        REFUSED = "refused", _("审核未通过")
        DROPPED = "dropped", _("不再需要")

    class Objection(models.TextChoices):
        """The kind of a recipient's objection to a help record."""

        NO = "no", _("未提供服务")
        OTHER = "other", _("服务情况与记录不符")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    state = models.CharField(max_length=10, choices=CurrentChoices(State))
    service = models.CharField(max_length=12, choices=CurrentChoices(Service))
    # What the work was, in a worker's words, such as 河道巡查. It is shown in place of the kind.
    work = models.CharField(_("具体项目"), max_length=MAX_WORK_LENGTH, blank=True, default="", db_default="")
    place_path = models.CharField(max_length=120, db_index=True)
    helper = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    # The recipient; empty when the help is for the community itself.
    served = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="+")
    words = models.CharField(max_length=200, blank=True)  # the note written with the request or offer
    asked_at = models.DateTimeField()
    ask_recorded_at = models.DateTimeField(null=True)  # when the request or offer was typed, if on a later day
    planned_at = models.DateTimeField(null=True)
    planned_from = models.DateTimeField(null=True)
    planned_until = models.DateTimeField(null=True)
    began = models.DateTimeField(null=True)
    ended = models.DateTimeField(null=True)
    recorder = models.CharField(max_length=60, blank=True)
    confirmer = models.CharField(max_length=60, blank=True)
    approver = models.CharField(max_length=60, blank=True)
    recorded_at = models.DateTimeField(null=True, blank=True)  # when its times were entered, if known
    decided_at = models.DateTimeField(null=True)
    minutes = models.PositiveIntegerField(default=0)
    # Why it was rejected, or the ledger's code for why it was held for review ("circle" or "burst").
    why = models.CharField(max_length=200, blank=True)
    turn = models.PositiveSmallIntegerField(default=1)  # raised when a credit is corrected; see `key`
    from_card = models.BooleanField(default=False)
    home_path = models.CharField(max_length=120, blank=True)
    arranger = models.CharField(max_length=60, blank=True)  # who planned it
    earlier = models.TextField(blank=True)  # references of earlier participants, separated by spaces
    requested = models.BooleanField(default=False)  # the recipient asked, so it reopens if the helper drops out
    redeemed = models.PositiveIntegerField(default=0)  # the most saved minutes the recipient agreed to pay
    insurance = models.CharField(max_length=120, blank=True)
    risky = models.BooleanField(default=False)  # work that needs `insurance`
    unbooked = models.BooleanField(default=False, db_default=False)  # entered afterwards; its plan repeats its times
    occasion = models.CharField(max_length=32, blank=True, default="", db_default="")  # its day in the work log
    late_why = models.CharField(max_length=200, blank=True)  # why it was recorded after the legal deadline
    objection = models.CharField(max_length=10, choices=CurrentChoices(Objection), blank=True)
    objection_words = models.CharField(max_length=200, blank=True)
    objected_at = models.DateTimeField(null=True, db_index=True)  # empty again once it is answered
    objected_on = models.DateField(null=True, blank=True)  # stays after the answer
    objection_recorded_at = models.DateTimeField(null=True, blank=True)
    answer = models.CharField(max_length=200, blank=True)  # the reply to the objection
    answered_on = models.DateField(null=True, blank=True)
    answer_recorded_at = models.DateTimeField(null=True, blank=True)
    answered_by = models.CharField(max_length=60, blank=True)
    reported = models.PositiveIntegerField(default=0)  # the minutes entered in the national volunteer system

    class Meta:
        indexes = [models.Index(fields=["state", "place_path"], name="help_state")]

    def get_service_display(self) -> str:  # type: ignore[no-redef]  # Django lets a model override it
        """Return the name of the work: the typed one, or else that of its kind."""
        return self.work or str(dict(Service.choices).get(self.service, self.service))

    @property
    def is_denied_by_attendance(self) -> bool:
        """Return whether the objection comes from corrected attendance; a shift has no recipient who could object."""
        return bool(self.objection) and self.service == Service.ACTIVITY and self.served_id is None

    @property
    def known_start(self) -> date | None:
        """Return the start, or only its day if the hours were entered without one; they are stored from midnight."""
        return drop_unknown_time(self.began) if self.began and self.unbooked else self.began

    @property
    def is_untimed(self) -> bool:
        """Return whether only the help's day and length are known."""
        return self.began is not None and not isinstance(self.known_start, datetime)

    @property
    def known_end(self) -> datetime | None:
        """Return the end, unless it is stored only to give the length."""
        return None if self.is_untimed else self.ended

    @property
    def served_minutes(self) -> int:
        """Return how long the help lasted, whatever was credited for it."""
        return int((self.ended - self.began).total_seconds()) // 60 if self.began and self.ended else 0

    @property
    def was_asked_for(self) -> bool:
        """Return whether the help began as a request or an offer, unlike help arranged directly or typed afterwards."""
        was_arranged_directly = self.asked_at == self.planned_at
        return not was_arranged_directly and not self.unbooked

    @property
    def status_label(self) -> str:
        """Return the label of the help's state, or of its open objection."""
        if not self.objected_at:
            return str(self.get_state_display())
        return str(_("点名册已更正，核查中") if self.is_denied_by_attendance else _("服务对象有异议，核查中"))

    def remember_participants(self, *refs: str) -> None:
        """Keep the help record's earlier participants before they are overwritten, so that they cannot audit it."""
        self.earlier = " ".join(sorted({*self.earlier.split(), *refs} - {""}))

    @property
    def key(self) -> str:
        """Return the ledger key under which a session of help is credited; each correction gets a new key."""
        return str(self.uuid) if self.turn == 1 else f"{self.uuid}:{self.turn}"
