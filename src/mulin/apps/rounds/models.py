"""Models of rounds: targets and questions, the attempts at each target, and the answers."""

from __future__ import annotations

import uuid
from datetime import date
from functools import cached_property

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.rounds.rules.deleted_columns import DELETED_PREFIX, DeletedColumn, load_deleted_columns
from mulin.apps.rounds.rules.questions import RoundQuestion, load_questions, translate_wording
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.models import ContactRecord
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place

ROUND_PERMISSION = "care.work"
Channel = ContactRecord.Channel


class Round(models.Model):
    """A round in one community; `handler` names its assignee, or is empty for the grid workers.

    `selection` and `areas` chose its targets, and choose them again when it is repeated; `selection` is None if they
    were picked by hand. It is deleted with its answers after `keep_until`, which rounds of earlier versions lack.
    A round for a superior's form has that form's `form_key` and the address of its file. `link_code` is in the link
    through which residents answer, and `opened_columns` has the digest of each column that a worker has opened to them.

    Staff know it as a table (登记表). Without `due_on` it runs until it is closed. The tables that the office gave to
    several communities at once share a `series`.
    """

    class Kind(models.TextChoices):
        """The kind of work that a round does."""

        CHECK = "check", _("信息核对")
        WELFARE = "welfare", _("寒潮叫应")
        HANDOUT = "handout", _("物资发放")
        INSPECTION = "inspection", _("安全检查")
        FORM = "form", _("按上级表格")
        VISIT = "visit", _("上门走访")
        CALL = "call", _("电话联系")
        PAIRING = "pairing", _("结对候选")
        TABLE = "table", _("登记表")

    class Way(models.TextChoices):
        """How the targets are to be contacted."""

        VISIT = "visit", _("上门")
        CALL = "call", _("电话")
        NONE = "none", _("暂不安排")

    class Target(models.TextChoices):
        """What one stop of a round stands for; the label is the word by which they are counted."""

        PEOPLE = "people", _("人")
        HOUSEHOLDS = "households", pgettext_lazy("unit of counting", "户")
        DOORS = "doors", _("处房屋")
        SHOPS = "shops", _("家商铺")
        BUILDINGS = "buildings", _("幢楼")
        FREE = "free", pgettext_lazy("unit of counting", "条")

    IMPERSONAL_TARGETS = (Target.SHOPS, Target.BUILDINGS, Target.FREE)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    kind = models.CharField(max_length=10, choices=CurrentChoices(Kind))
    title = models.CharField(max_length=40)
    place_path = models.CharField(max_length=120, db_index=True)
    due_on = models.DateField(null=True, blank=True)
    handler = models.CharField(max_length=60, blank=True)
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    is_new_to_secretary = models.BooleanField(_("待书记查看"), default=False, db_default=False)
    closed_at = models.DateTimeField(null=True, blank=True)
    target = models.CharField(
        max_length=10, choices=CurrentChoices(Target), default=Target.PEOPLE, db_default=Target.PEOPLE
    )
    selection = models.TextField(null=True, blank=True)  # noqa: DJ001 - "" selects everybody
    areas = models.TextField(blank=True, default="", db_default="")
    stored_questions = models.TextField(default="[]", db_default="[]")
    stored_deleted_columns = models.TextField(_("已删除的列"), default="[]", db_default="[]")
    purpose = models.CharField(max_length=60, blank=True, default="", db_default="")
    keep_months = models.PositiveSmallIntegerField(default=24, db_default=24)
    keep_until = models.DateField(null=True, blank=True)
    form_key = models.CharField(max_length=64, blank=True, default="", db_default="")
    form_url = models.CharField(max_length=120, blank=True, default="", db_default="")
    link_code = models.CharField(max_length=32, blank=True, default="", db_default="")
    opened_columns = models.TextField(_("向居民开放的列"), blank=True, default="", db_default="")
    way = models.CharField(
        _("安排联系"), max_length=5, choices=CurrentChoices(Way), default=Way.VISIT, db_default=Way.VISIT
    )
    matches_any = models.BooleanField(_("符合任一条件"), default=False, db_default=False)
    series = models.UUIDField(_("下发批次"), null=True, blank=True, db_index=True)
    followed_at = models.DateTimeField(_("名单核对时间"), null=True, blank=True)
    checks_safety = models.BooleanField(_("联系不上时预警"), default=False, db_default=False)
    review_due_on = models.DateField(_("下次确认日期"), null=True, blank=True)  # of an open table without a deadline

    class Meta:
        db_table = "care_round"

    def __str__(self) -> str:
        return self.title

    @cached_property
    def questions(self) -> list[RoundQuestion]:
        """The round's questions, in order."""
        return load_questions(self.stored_questions)

    @cached_property
    def deleted_columns(self) -> dict[str, DeletedColumn]:
        """The columns that can be restored, by the key that their answers have now."""
        return {column.question.key: column for column in load_deleted_columns(self.stored_deleted_columns)}

    @property
    def columns_by_sent_key(self) -> dict[str, RoundQuestion]:
        """The columns by the key under which an answer may arrive; it can wait on a phone while one is deleted."""
        columns = {question.key: question for question in self.questions}
        for column in self.deleted_columns.values():
            columns.setdefault(column.former_key, column.question)
        return columns

    @property
    def purpose_text(self) -> str:
        """The round's purpose, or the label of its kind if it has none.

        A purpose that Mulin supplies is translated into the reader's language. A typed one is returned as it is.
        """
        return translate_wording(self.purpose) or self.get_kind_display()

    @property
    def visits_residents(self) -> bool:
        """Whether the targets are residents or their homes, so that somebody can be met in person."""
        return self.target not in self.IMPERSONAL_TARGETS

    @property
    def missed_label(self) -> str:
        """What a visit in vain is called."""
        return str(_("未联系上") if self.visits_residents else _("未能进入"))

    @property
    def hands_out(self) -> bool:
        """Whether some option says that something was handed out."""
        return any(question.receipts for question in self.questions)

    @property
    def met_label(self) -> str:
        """The words with which a worker states that the answers came from the target itself."""
        return str(_("联系上本人") if self.target == self.Target.PEOPLE else _("联系上住户"))

    @property
    def can_be_opened(self) -> bool:
        """Whether the table is one that residents could fill in; they cannot confirm their own hand-outs."""
        is_about_residents = not self.hands_out and self.target not in {self.Target.BUILDINGS, self.Target.FREE}
        return self.closed_at is None and is_about_residents and bool(self.questions)

    @property
    def opened_questions(self) -> list[RoundQuestion]:
        """The columns that residents are asked; one whose name or options have changed waits to be opened again."""
        digests = self.opened_columns.split()
        return [question for question in self.questions if question.wording_digest in digests and not question.hidden]

    @property
    def takes_replies(self) -> bool:
        """Whether residents can answer by themselves."""
        return self.can_be_opened and bool(self.opened_questions)


class SavedTemplate(models.Model):
    """A table's columns, rule and terms without its rows, from which a community starts further tables."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    title = models.CharField(_("名称"), max_length=40)
    place_path = models.CharField(max_length=120)
    is_shared = models.BooleanField(_("共享给全街道"), default=False)
    target = models.CharField(_("每行对应"), max_length=10, choices=CurrentChoices(Round.Target))
    selection = models.TextField(null=True, blank=True)  # noqa: DJ001 - "" selects everybody
    matches_any = models.BooleanField(_("符合任一条件"), default=False)
    stored_questions = models.TextField(default="[]")
    way = models.CharField(_("安排联系"), max_length=5, choices=CurrentChoices(Round.Way))
    checks_safety = models.BooleanField(_("联系不上时预警"), default=False)
    purpose = models.CharField(_("用途"), max_length=60)
    keep_months = models.PositiveSmallIntegerField(default=12)

    def __str__(self) -> str:
        return self.title


class HandOut(models.Model):
    """The terms on which some rows of a table are contacted again (再催一轮); without `handler` the table's applies.

    One press makes a hand-out of the same `number` for each `previous` one that its rows had, so it can be taken back.
    `former_claims` is the JSON of the claims and assignments (指派) that its handler replaced.
    """

    round = models.ForeignKey(Round, models.CASCADE, related_name="hand_outs", verbose_name=_("登记表"))
    number = models.PositiveSmallIntegerField(_("轮次"))
    previous = models.ForeignKey(
        "self", models.SET_NULL, null=True, blank=True, related_name="+", verbose_name=_("上一轮")
    )
    way = models.CharField(_("方式"), max_length=5, choices=CurrentChoices(Round.Way))
    handler = models.CharField(max_length=60, blank=True)
    former_claims = models.TextField(_("原指派"), default="[]", db_default="[]")
    due_on = models.DateField()
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)


class Stop(models.Model):
    """One target of a round: a `person`, or a `place` with perhaps one `household` at it.

    `prefilled` are the keys of the questions that a superior's form has answered for this target. The columns from
    `outcome` on are computed from its attempts by `actions.projection`. `noted_place` is where its person was tried.

    A free row, and a line that matched nothing in the roll, has the round's community as its `place`. Such a line keeps
    its `typed_name` and `typed_door`.

    `outcome` says whether the row is complete, and `turn_outcome` what came of contacting it since it was last handed
    out. `change` is the last thing that the roll did to the row (`actions.following`). A row with `matched_at` is there
    because of the table's rule. A household that has moved has its first door as `noted_place`.
    """

    class Outcome(models.TextChoices):
        """How far the work at a target has come; empty if nobody has tried."""

        REACHED = "reached", _("已完成")
        PARTIAL = "partial", _("部分完成")
        MISSED = "missed", _("未联系上")
        UNANSWERED = "unanswered", _("电话未联系上")
        SKIPPED = "skipped", _("无需上门")

    class Change(models.TextChoices):
        """How a row came into its table, or why it left; one that left counts only if it has entries."""

        JOINED = "joined", _("新符合条件")
        MOVED = "moved", _("社区内搬迁")
        LEFT = "left", _("已迁出")
        DIED = "died", _("已去世")
        MERGED = "merged", _("已并入其他户")
        UNFIT = "unfit", _("不再符合条件")

    # An empty row that a rule brought does not keep a mistaken record from being deleted (`records.references`).
    derived_when = models.Q(matched_at__isnull=False, outcome="", attempts=None, replies=None)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    round = models.ForeignKey(Round, on_delete=models.CASCADE, related_name="stops")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, null=True, blank=True, related_name="+")
    place = models.ForeignKey(Place, on_delete=models.CASCADE, null=True, blank=True, related_name="+")
    household = models.ForeignKey(
        "people.Household", on_delete=models.SET_NULL, null=True, blank=True, related_name="+"
    )
    deleted_at = models.DateTimeField(_("删除时间"), null=True, blank=True)  # a deleted row can be restored
    prefilled = models.TextField(blank=True, default="", db_default="")
    typed_name = models.CharField(_("原表姓名"), max_length=120, blank=True, default="", db_default="")
    typed_door = models.CharField(_("原表住址"), max_length=120, blank=True, default="", db_default="")
    matched_at = models.DateTimeField(_("符合条件的时间"), null=True, blank=True)
    change = models.CharField(
        _("名单变动"), max_length=8, choices=CurrentChoices(Change), blank=True, default="", db_default=""
    )
    changed_at = models.DateTimeField(_("变动时间"), null=True, blank=True)
    hand_out = models.ForeignKey(
        HandOut, models.SET_NULL, null=True, blank=True, related_name="stops", verbose_name=_("轮次")
    )
    outcome = models.CharField(max_length=10, choices=CurrentChoices(Outcome), blank=True)
    turn_outcome = models.CharField(
        _("本轮结果"), max_length=10, choices=CurrentChoices(Outcome), blank=True, default="", db_default=""
    )
    noted_at = models.DateTimeField(null=True, blank=True)
    noted_by = models.CharField(max_length=60, blank=True)
    noted_place = models.ForeignKey(Place, on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    has_conflict = models.BooleanField(default=False, db_default=False)
    receipt_count = models.PositiveSmallIntegerField(default=0, db_default=0)

    class Meta:
        db_table = "care_stop"
        constraints = [models.UniqueConstraint(fields=["round", "person"], name="once_in_a_round")]

    def __str__(self) -> str:
        return self.title

    @property
    def is_unmatched(self) -> bool:
        """Whether the stop is a typed line for which the roll has nobody and no place."""
        return bool(self.typed_name or self.typed_door)

    @property
    def is_free(self) -> bool:
        """Whether the stop is a free row, which stands for nobody and no place."""
        return self.round.target == Round.Target.FREE

    @property
    def way(self) -> str:
        """How the target is to be contacted."""
        return (self.hand_out or self.round).way

    @property
    def due_on(self) -> date | None:
        """The day by which the target is to be contacted."""
        return (self.hand_out or self.round).due_on

    @property
    def door_title(self) -> str:
        """The address to go to; an unmatched line's is as it was typed."""
        return self.typed_door or self.home.title

    @property
    def title(self) -> str:
        """The name of the stop's person, or else its address."""
        return self.person.name if self.person else self.typed_name or self.door_title

    @property
    def needs_only_contact(self) -> bool:
        """Whether reaching the person is a result without any new answer, as when she is reminded of an earlier one."""
        is_asked_again = self.outcome == self.Outcome.PARTIAL or self.hand_out_id is not None
        return is_asked_again and not self.round.checks_safety

    @property
    def has_household_moved(self) -> bool:
        """Whether the stop has followed its household to another door."""
        return self.person_id is None and self.noted_place_id is not None

    @property
    def has_moved_away(self) -> bool:
        """Whether the stop's person now lives in another community than the round's."""
        return self.person is not None and not self.person.place_path.startswith(self.round.place_path)

    @property
    def home(self) -> Place:
        """The place to go to: the target itself, or where its person lives; for one who moved away, where she lived."""
        if self.noted_place_id and self.has_moved_away:
            return self.noted_place  # type: ignore[return-value]
        return self.person.place if self.person else self.place  # type: ignore[return-value]

    @property
    def door_key(self) -> tuple[int, int | None]:
        """The key that the stops at one door share; a person whose door is unknown counts as a separate door."""
        if self.is_unmatched:  # so does such a line; the sign keeps its key apart from people's
            return self.home.pk, -self.pk

        doorless_person_id = None if self.home.kind == PlaceKind.DOOR else self.person_id
        return self.home.pk, doorless_person_id

    @property
    def asked_questions(self) -> list[RoundQuestion]:
        """The round's questions that are put to this target.

        A question is left out if the superior's form has already answered it for this target (`prefilled`). The
        exception is a question with a `fact`, which asks for a detail kept in the residents' records (the roll).
        It is always shown, so that the recorded value can be confirmed.
        """
        prefilled = self.prefilled.split()
        return [question for question in self.round.questions if question.fact or question.key not in prefilled]


class Attempt(models.Model):
    """One knock or call at a stop. The attempts of one knock for several rounds share their `visit`.

    Workers can also type answers into the round's table, which has a row for each stop and a column for each question.
    Every answer needs an attempt, so one is created if none fits, and is marked `from_table`. So is the one
    that holds the cells from a file; it belongs to no visit, and has its own `uuid` as `visit`.

    An attempt that is REACHED has got answers from somebody. Its `channel` says whether that was the resident in person
    (`contacts.choose_channel`).
    """

    class Outcome(models.TextChoices):
        """The result of an attempt."""

        REACHED = "reached", _("已联系")
        MISSED = "missed", _("未联系上")
        SKIPPED = "skipped", _("无需上门")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    stop = models.ForeignKey(Stop, on_delete=models.CASCADE, related_name="attempts")
    visit = models.UUIDField(db_index=True)
    at = models.DateTimeField()
    channel = models.CharField(max_length=8, choices=CurrentChoices(Channel))
    outcome = models.CharField(max_length=8, choices=CurrentChoices(Outcome))
    recorded_by = models.CharField(max_length=60)
    from_table = models.BooleanField(default=False)
    from_note = models.BooleanField(default=False, db_default=False)  # it repeats the result of a note (随手记)

    IMPORTED = models.Q(from_table=True, visit=models.F("uuid"))

    def __str__(self) -> str:
        return self.stop.title

    @property
    def is_imported(self) -> bool:
        """Whether the attempt holds what one import wrote into its row."""
        return self.from_table and self.visit == self.uuid


class Answer(models.Model):
    """The answer to one question. `at` is when it was given. A corrected answer can stay as history, marked `replaced`.

    `value` is an option, typed text, the code of a choice, or a fixed word such as 不愿回答 (declined) or 无变化
    (unchanged). Telephone and identity numbers are masked in it.

    Some questions ask for a detail kept in the residents' records (the roll). If such an answer is APPLIED to the roll
    or in CONFLICT with it, `sealed` holds the unmasked value, encrypted. `edit` is the act in the roll's journal that
    is undone when an applied answer is taken back; `actions.unjournalled` has the answers without one.

    The answer that a cell shows has its stop in `shown_in`, which `actions.projection` sets. `number` is what a number,
    an amount or a date is sorted and summed by (`rules.column_types`). `person` is the resident whom it names.
    `calls_for_help` says that it raised an alarm when it was given; an import or a later tick raises none.
    """

    class State(models.TextChoices):
        """What became of an answer; empty if it needed nothing."""

        APPLIED = "applied", _("已更新档案")
        CONFLICT = "conflict", _("和档案不一致")
        KEPT = "kept", _("保留档案")
        REFUSED = "refused", _("保存失败")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    attempt = models.ForeignKey(Attempt, on_delete=models.CASCADE, related_name="answers")
    question = models.CharField(max_length=20)  # the key of a `RoundQuestion`
    value = models.TextField()
    note = models.CharField(max_length=200, blank=True)
    at = models.DateTimeField()
    sealed = models.BinaryField(default=b"")
    edit = models.ForeignKey("people.Edit", on_delete=models.SET_NULL, null=True, blank=True, related_name="+")
    state = models.CharField(max_length=8, choices=CurrentChoices(State), blank=True)
    problem = models.CharField(max_length=200, blank=True)  # why the answer was refused
    report_number = models.CharField(max_length=40, blank=True)  # of the report that a fault led to
    replaced = models.BooleanField(default=False)
    calls_for_help = models.BooleanField(_("紧急"), default=False, db_default=False)
    shown_in = models.ForeignKey(
        Stop, models.SET_NULL, null=True, blank=True, related_name="cells", db_index=False, verbose_name=_("所在行")
    )
    number = models.BigIntegerField(_("排序值"), null=True, blank=True)
    person = models.ForeignKey(
        "people.Person", models.SET_NULL, null=True, blank=True, related_name="+", verbose_name=_("居民")
    )

    IN_DELETED_COLUMN = models.Q(question__startswith=DELETED_PREFIX)

    class Meta:
        indexes = [models.Index(fields=["shown_in", "question", "number"], name="answer_in_cell")]


class Photo(models.Model):
    """The JPEG of an answer in a column of photos. Kept in the database, it is deleted with its row or table."""

    answer = models.OneToOneField(Answer, models.CASCADE, related_name="photo", verbose_name=_("回答"))
    content = models.BinaryField(_("照片"))


class Reply(models.Model):
    """A resident's own answers, encrypted, until a worker confirms them; `stop` is the sender's likely target."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    round = models.ForeignKey(Round, on_delete=models.CASCADE, related_name="replies")
    stop = models.ForeignKey(Stop, on_delete=models.CASCADE, null=True, blank=True, related_name="replies")
    name = models.CharField(max_length=120)
    door = models.CharField(max_length=60, blank=True)
    by_card = models.BooleanField(default=False)  # sent by a signed-in resident, not through the group's link
    needs_help = models.BooleanField(default=False)
    sealed = models.BinaryField()
    received_at = models.DateTimeField()
