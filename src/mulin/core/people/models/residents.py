"""Models for people, households, merges, departures, consents, delegations, data requests and certificates."""

from __future__ import annotations

import uuid
from collections.abc import Iterable
from datetime import date, datetime
from typing import Any

from django.db import models
from django.utils import timezone
from django.utils.functional import Promise, cached_property
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_act_moment
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.rules.choices import Arrival, HukouArea, HukouKind, Relation, Sex
from mulin.core.people.rules.consent import ConsentFacts, DelegationTerms, GivenConsent, is_consent_withdrawn
from mulin.core.registry import Registry


class Household(models.Model):
    """A group of people who live together; a flat or house may hold several.

    `label` tells the households of one door apart and is empty for the first. `number` is its 户号, if it has one.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    door = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="households")
    label = models.CharField(max_length=80, blank=True)
    number = models.CharField(max_length=40, blank=True, default="", db_default="")

    class Meta:
        constraints = [models.UniqueConstraint(fields=["door", "label"], name="household_label_at_door")]


class ResidentManager(models.Manager["Person"]):
    """The default manager: one row per resident, without guests or records merged into another."""

    def get_queryset(self) -> models.QuerySet[Person]:
        """Return the residents, without guests or records merged into another."""
        return super().get_queryset().filter(merged_into=None, guest=False)


class ResidentAndGuestManager(models.Manager["Person"]):
    """A manager with one row per resident or guest, without records merged into another."""

    def get_queryset(self) -> models.QuerySet[Person]:
        """Return the residents and guests, without records merged into another."""
        return super().get_queryset().filter(merged_into=None)


class Person(models.Model):
    """A resident or guest; `name` is stored as written, and `name_key` is its normal form for searching.

    `place_path` repeats the path of the door (or of the community, if no door is known) for scoping.
    `source_key` is the person's number in the residents' list of the community `source_list` (its path; in
    older rows it is empty, and means the home community). A merged duplicate stays as a row that names the
    kept record in `merged_into`; only the `records` manager returns it.

    A `guest` is not a resident and has only a name and a telephone; `place` is the community responsible.
    `objects` leaves guests out, `with_guests` does not.

    Pages, papers and exports show `callable_phone`. The column `phone` is for storing and comparing.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    name = models.CharField(max_length=120)
    name_key = models.CharField(max_length=120, db_index=True)
    household = models.ForeignKey(Household, on_delete=models.SET_NULL, null=True, blank=True, related_name="people")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="people")
    place_path = models.CharField(max_length=120, db_index=True)
    phone = models.CharField(max_length=40, blank=True)
    birth_year = models.PositiveSmallIntegerField(null=True, blank=True)
    birth_date = models.DateField(null=True, blank=True)
    sex = models.CharField(max_length=6, choices=CurrentChoices(Sex), blank=True)
    relation = models.CharField(max_length=20, choices=CurrentChoices(Relation), blank=True)
    ethnicity = models.CharField(max_length=20, blank=True)  # shown only through `personal_details`
    hukou_kind = models.CharField(max_length=12, choices=CurrentChoices(HukouKind), blank=True)
    hukou_area = models.CharField(
        max_length=6, choices=CurrentChoices(HukouArea), blank=True, default="", db_default=""
    )
    hukou_address = models.CharField(max_length=200, blank=True)
    source_key = models.CharField(max_length=80, blank=True, db_index=True)
    source_list = models.CharField(max_length=120, blank=True)
    added_at = models.DateTimeField()
    left_on = models.DateField(null=True, blank=True)  # the day of moving away or of death
    left_day_unknown = models.BooleanField(default=False, db_default=False)  # then `left_on` is the latest possible day
    left_noted_at = models.DateTimeField(null=True, blank=True)  # when the departure was recorded
    merged_into = models.ForeignKey("self", on_delete=models.CASCADE, null=True, blank=True, related_name="+")
    guest = models.BooleanField(default=False, db_default=False)
    # Both are empty if all that is known is that the person lived here when the record was added.
    arrival = models.CharField(max_length=8, choices=CurrentChoices(Arrival), blank=True, default="", db_default="")
    arrived_on = models.DateField(null=True, blank=True)

    objects = ResidentManager()
    with_guests = ResidentAndGuestManager()
    records = models.Manager()

    def __str__(self) -> str:
        return self.name

    def save(self, **options: Any) -> None:
        """Save the person, keeping the birth year consistent with the birth date."""
        if "birth_date" not in self.get_deferred_fields() and self.birth_date:
            self.birth_year = self.birth_date.year
            if "birth_date" in (options.get("update_fields") or ()):
                options["update_fields"] = {*options["update_fields"], "birth_year"}
        super().save(**options)

    @property
    def known_left_on(self) -> date | None:
        """The day that goes with `departure_label`, if one was stated, for display; rules use `left_on`."""
        if self.left_day_unknown:
            return None
        return (self.died and self.later_death_on) or self.left_on

    @cached_property
    def later_death_on(self) -> date | None:
        """The day of death of somebody who had moved away before; a list sets this as it does `departure_died`."""
        later_deaths = Departure.objects.filter(person=self, died_on__isnull=False)
        return later_deaths.values_list("died_on", flat=True).first()

    @cached_property
    def departure_died(self) -> bool | None:
        """Whether the departure was a death, for display; None if there is none, or an old version did not ask.

        A list sets this with `departures.annotate_deaths`.
        """
        if self.left_on is None or not self.pk:
            return None
        return Departure.objects.filter(person=self).order_by("-died").values_list("died", flat=True).first()

    @property
    def died(self) -> bool:
        """Whether the person is known to have died, for display; rules ask `departures.has_died`."""
        return self.left_on is not None and bool(self.departure_died)

    @property
    def departure_label(self) -> str:
        """The word for the person's departure, or "" for a current resident."""
        if self.left_on is None:
            return ""
        labels_by_died = {True: _("已去世"), False: _("已迁出"), None: _("已迁出或去世")}
        return str(labels_by_died[self.departure_died])

    @property
    def takes_part_after_move(self) -> bool:
        """Whether the person has moved away and has agreed to go on helping and taking part, as a guest may."""
        return self.left_on is not None and select_people_taking_part_after_move().filter(person=self).exists()

    @property
    def has_stopped_taking_part(self) -> bool:
        """Whether the person has died, or has moved away and does not go on taking part."""
        return self.left_on is not None and not self.takes_part_after_move

    @property
    def callable_phone(self) -> str:
        """The number to ring, or "" if the person has died or refuses calls; prefetch `consents` for a list."""
        number = self.emergency_phone
        return "" if number and self.has_refused_calls(now=timezone.now()) else number

    @property
    def emergency_phone(self) -> str:
        """The number to ring when a life may be at risk, even if the person refuses calls; "" after a death."""
        return "" if self.died else self.phone

    def has_refused_calls(self, *, now: datetime, subject: str = "") -> bool:
        """Return whether the person has withdrawn consent to calls, in general or about this subject.

        Prefetch `consents` for a list of people. Then only those who have ever withdrawn it cost further queries.
        """
        has_ever_withdrawn = any(
            given.purpose == Purpose.CONTACT and given.withdrawn_at for given in self.consents.all()
        )
        return has_ever_withdrawn and is_consent_withdrawn(self.load_consent_facts(), Purpose.CONTACT, subject, now)

    def load_consent_facts(self) -> ConsentFacts:
        """Load the person's consents, delegations and birth data for the consent rules."""
        consents = tuple(
            GivenConsent(
                purpose=given.purpose,
                given_at=given.given_at,
                subject=given.subject,
                withdrawn_at=given.withdrawn_at,
                given_by=str(given.given_by.uuid) if given.given_by else "",
                was_given=given.was_given,
            )
            for given in self.consents.select_related("given_by")
        )
        delegations = tuple(
            DelegationTerms(
                str(delegation.delegate.uuid),
                frozenset(delegation.purposes.split(",")),
                delegation.starts_on,
                delegation.ends_on,
            )
            for delegation in self.delegations_given.select_related("delegate")
        )
        return ConsentFacts(self.birth_year, consents, delegations, self.birth_date)


class Merge(models.Model):
    """A merge of two records of one person: when, by whom, and what it changed.

    `steps` (see `people.merging`) holds the old values, so that the merge can be undone; this row is then
    deleted. With `two_homes` the person also lives at the other record's address, and is visible to staff
    there.
    """

    other = models.OneToOneField(Person, on_delete=models.CASCADE, related_name="merge")
    kept = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="+")
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    steps = models.TextField()
    two_homes = models.BooleanField(default=False)
    # Whether rows that a person may have only once were reduced to one; older versions left some duplicates.
    one_of_each = models.BooleanField(default=False, db_default=False)


class Departure(models.Model):
    """A person's move away or death; `done` holds what it ended and how to undo it (`people.changes.departures`).

    `died_on` is set only for a death after a move away, whose day stays in `Person.left_on`.
    """

    person = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="+")
    died = models.BooleanField(default=False)
    died_on = models.DateField(null=True, blank=True)
    noted_at = models.DateTimeField()
    done = models.TextField(default="{}")


class Vacancy(models.Model):
    """A role left unfilled when its holder moved away or died, until a successor is named or none is needed.

    `subject` is the app's own key for the post. `person` is the resident it concerns, if any. It is a task
    for holders of the permission `verb`; holders of `url_verb` can name the successor at `url`.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    departure = models.ForeignKey(Departure, on_delete=models.SET_NULL, null=True, related_name="vacancies")
    person = models.ForeignKey(Person, on_delete=models.CASCADE, null=True, related_name="+")
    subject = models.CharField(max_length=120, db_index=True)
    title = models.CharField(max_length=160)
    place_path = models.CharField(max_length=120, db_index=True)
    verb = models.CharField(max_length=30)
    url = models.CharField(max_length=200)
    url_verb = models.CharField(max_length=30)
    opened_at = models.DateTimeField()


class Different(models.Model):
    """A worker's statement that two similar records are different people, so that nobody is asked again."""

    one = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="+")  # the record with the lower key
    other = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="+")
    said_at = models.DateTimeField()
    said_by = models.CharField(max_length=60)

    class Meta:
        constraints = [
            models.UniqueConstraint(fields=["one", "other"], name="said_different_once"),
            models.CheckConstraint(condition=models.Q(one__lt=models.F("other")), name="different_in_order"),
        ]


class Purpose(models.TextChoices):
    """The purposes to which a resident can consent."""

    WORDS = "words", _("公开我的原话")
    CONTACT = "contact", _("用电话联系我")
    PHOTO = "photo", _("公开我的照片")
    CARE = "care", _("登记我的情况用于帮扶")
    NEWS = "news", _("在社区报上报道我")
    TAKING_PART = "taking_part", _("迁出后继续参加服务和活动")


class Consent(models.Model):
    """A dated consent to one purpose, and its withdrawal; `wording` is the sentence that was agreed to.

    `subject` narrows it to one thing, such as a register number; empty means in general. `given_by` is set
    if a delegate consented on the person's behalf.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    person = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="consents")
    purpose = models.CharField(max_length=12, choices=CurrentChoices(Purpose))
    subject = models.CharField(max_length=40, blank=True)
    wording = models.CharField(max_length=300)
    given_at = models.DateTimeField()
    given_by = models.ForeignKey(Person, on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    recorded_by = models.CharField(max_length=60)
    recorded_at = models.DateTimeField(null=True, blank=True)  # the time of typing, if the day could be named
    withdrawn_at = models.DateTimeField(null=True, blank=True)  # when the withdrawal was typed, and took effect
    withdrawn_on = models.DateField(null=True, blank=True)  # when the person said so, if that was an earlier day

    class Meta:
        indexes = [models.Index(fields=["person", "purpose", "withdrawn_at"])]

    @property
    def was_given(self) -> bool:
        """Whether the person ever agreed; a row without a wording only records a withdrawal, as of calls."""
        return bool(self.wording)

    @property
    def revoked_at(self) -> datetime | None:
        """When the person withdrew the consent, which may have been before that was typed."""
        return to_act_moment(self.withdrawn_on, self.withdrawn_at) if self.withdrawn_at else None


def select_people_taking_part_after_move() -> models.QuerySet[Any, Any]:
    """Return the keys of the living former residents whose consent to go on taking part stands."""
    consents = Consent.objects.filter(purpose=Purpose.TAKING_PART, withdrawn_at=None, person__left_on__isnull=False)
    return consents.exclude(person__in=Departure.objects.filter(died=True).values("person")).values("person")


class Delegation(models.Model):
    """One person's authority to act for another who cannot sign in, for named purposes and dates."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    principal = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="delegations_given")
    delegate = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="delegations_held")
    purposes = models.CharField(max_length=200)  # codes, with commas between them
    starts_on = models.DateField()
    ends_on = models.DateField(null=True, blank=True)
    recorded_by = models.CharField(max_length=60)
    end_recorded_at = models.DateTimeField(null=True, blank=True)  # when an early end was typed, if known

    class Meta:
        constraints = [
            models.CheckConstraint(
                condition=~models.Q(principal=models.F("delegate")), name="nobody_is_her_own_delegate"
            ),
            models.CheckConstraint(
                condition=models.Q(ends_on__isnull=True) | models.Q(ends_on__gte=models.F("starts_on")),
                name="delegation_ends_after_it_starts",
            ),
        ]

    def __str__(self) -> str:
        return self.principal.name


class DataRequest(models.Model):
    """A resident's request for a copy, a correction or the erasure of their personal data.

    It has its own register number, so that the resident can ask what became of it. The request's text and
    the reason for a refusal are sealed. `result` holds the counts of an erasure, and stays when `person`
    is gone; of a copy, it says which traces were chosen. An answer is `untold` until the applicant has it; of
    one from an earlier release that is not known, and it has neither `untold` nor `told_at`.
    """

    class Kind(models.TextChoices):
        """The type of a data request: copy, correction or erasure."""

        COPY = "copy", _("获取副本")
        CORRECTION = "correction", _("更正")
        ERASURE = "erasure", _("删除")

    class Channel(models.TextChoices):
        """The channel through which a data request was made."""

        COUNTER = "counter", _("到窗口")
        PAPER = "paper", _("纸质申请表")
        CARD = "card", _("凭邻里卡")

    class Proof(models.TextChoices):
        """The way the requester, or a representative, proved their identity."""

        IDENTITY = "identity", _("已核验身份证件")
        CARD = "card", _("凭邻里卡和密码")
        KNOWN = "known", _("社工确认为本人")
        DELEGATE = "delegate", _("受托人代办，已核验身份证件")
        KIN = "kin", _("本人已去世，近亲属申请，已核验证件和关系证明")

    class State(models.TextChoices):
        """The state of a data request: open, done or refused."""

        OPEN = "open", _("待答复")
        DONE = "done", _("已办理")
        REFUSED = "refused", _("未同意")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="data_request")
    person = models.ForeignKey(Person, on_delete=models.SET_NULL, null=True, blank=True, related_name="data_requests")
    delegate = models.ForeignKey(Person, on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    kind = models.CharField(max_length=12, choices=CurrentChoices(Kind))
    channel = models.CharField(max_length=12, choices=CurrentChoices(Channel))
    proof = models.CharField(max_length=12, choices=CurrentChoices(Proof))
    # The text of the request.
    words = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    asked_at = models.DateTimeField()
    due_on = models.DateField()
    recorded_by = models.CharField(max_length=60)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.OPEN)
    answered_at = models.DateTimeField(null=True, blank=True)
    answered_by = models.CharField(max_length=60, blank=True)
    reason = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    result = models.TextField(blank=True)
    untold = models.BooleanField(default=False, db_default=False)
    told_at = models.DateTimeField(null=True, blank=True)
    told_by = models.CharField(max_length=60, blank=True, default="", db_default="")

    class Meta:
        indexes = [models.Index(fields=["state", "due_on"])]

    def __str__(self) -> str:
        return self.thread.number

    @property
    def status(self) -> str:
        """The label of the request's state on staff pages."""
        return str(REQUEST_STATUS[self.state])

    @property
    def applicant(self) -> Person | None:
        """Whoever made the request, if they have a record; the next of kin of somebody who died have none here."""
        if self.proof == self.Proof.KIN:
            return None
        return self.delegate if self.proof == self.Proof.DELEGATE else self.person


REQUEST_STATUS: dict[str, str | Promise] = {"open": _("待答复"), "done": _("已办理"), "refused": _("已驳回")}


_service_labels: Registry[str, str | Promise] = Registry()


def register_service_labels(choices: Iterable[tuple[str, str | Promise]]) -> None:
    """Register the labels of the kinds of help that a certificate can name, by their codes."""
    for code, label in choices:
        _service_labels.add(code, label)


class Proof(models.Model):
    """A printed volunteer certificate: the sessions and minutes served between two dates, both inclusive.

    With a `thread` it certifies attendance there; without one, hours of volunteer help.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    number = models.CharField(max_length=20, unique=True)
    person = models.ForeignKey(Person, on_delete=models.CASCADE, related_name="+")
    thread = models.ForeignKey("records.Thread", on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    first_on = models.DateField()
    last_on = models.DateField()
    times = models.PositiveIntegerField()  # the number of sessions
    minutes = models.PositiveIntegerField()
    issued_at = models.DateTimeField()
    services = models.CharField(max_length=200, blank=True)  # codes, with commas between them

    class Meta:
        db_table = "timebank_proof"

    @property
    def kinds(self) -> list[str]:
        """The labels of the certified kinds of service."""
        return [str(_service_labels[code]) for code in self.services.split(",") if code]
