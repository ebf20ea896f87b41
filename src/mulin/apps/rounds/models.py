"""Models of tables: their rows, the attempts at each row's target, and the answers."""

from __future__ import annotations

import uuid
from collections.abc import Iterable
from datetime import date
from functools import cached_property

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin.apps.rounds.rules.columns import Column, load_columns, translate_wording
from mulin.apps.rounds.rules.deleted_columns import DELETED_PREFIX, DeletedColumn, load_deleted_columns
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.models import ContactRecord
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place

TABLE_PERMISSION = "care.work"
Channel = ContactRecord.Channel


class Table(models.Model):
    """A table (登记表) in one community: a plain record, until some of its rows are handed out (`HandOut`).

    `selection` and `areas` chose its targets, and choose them again when it is repeated; `selection` is None if they
    were picked by hand. It is deleted with its answers after `keep_until`, which tables of earlier versions lack.
    A table for a superior's form has that form's `form_key` and the address of its file. `link_code` is in the link
    through which residents answer, and `opened_columns` has the digest of each column that a worker has opened to them.

    Its staff are asked on `review_due_on` whether it is still needed. One that was started for a hand-out has no such
    day, and its period runs from the last deadline. The tables that the office sent to its communities (街道下发) have
    the uuid of their circular as `series`.

    The periods (期) of a table are tables that share a `period_key`. `cleared_keys` are the columns that this one began
    without, which are proposed for the next.
    """

    class Kind(models.TextChoices):
        """The kind of work that a table does."""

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
        """How handed-out rows are dealt with; with NONE, their cells are filled without a visit or call."""

        VISIT = "visit", _("上门")
        CALL = "call", _("电话")
        NONE = "none", _("填表")

    class Target(models.TextChoices):
        """What one row of a table stands for; the label is the word by which they are counted."""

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
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    is_new_to_secretary = models.BooleanField(_("待书记查看"), default=False, db_default=False)
    closed_at = models.DateTimeField(null=True, blank=True)
    target = models.CharField(
        max_length=10, choices=CurrentChoices(Target), default=Target.PEOPLE, db_default=Target.PEOPLE
    )
    selection = models.TextField(null=True, blank=True)  # noqa: DJ001 - "" selects everybody
    areas = models.TextField(blank=True, default="", db_default="")
    stored_columns = models.TextField(default="[]", db_default="[]", db_column="stored_questions")
    stored_deleted_columns = models.TextField(_("已删除的列"), default="[]", db_default="[]")
    purpose = models.CharField(max_length=60, blank=True, default="", db_default="")
    keep_months = models.PositiveSmallIntegerField(default=24, db_default=24)
    keep_until = models.DateField(null=True, blank=True)
    form_key = models.CharField(max_length=64, blank=True, default="", db_default="")
    form_url = models.CharField(max_length=120, blank=True, default="", db_default="")
    link_code = models.CharField(max_length=32, blank=True, default="", db_default="")
    opened_columns = models.TextField(_("向居民开放的列"), blank=True, default="", db_default="")
    matches_any = models.BooleanField(_("符合任一条件"), default=False, db_default=False)
    series = models.UUIDField(_("下发批次"), null=True, blank=True, db_index=True)
    followed_at = models.DateTimeField(_("名单核对时间"), null=True, blank=True)
    review_due_on = models.DateField(_("下次确认日期"), null=True, blank=True)
    period_key = models.UUIDField(_("各期共用的编号"), null=True, blank=True, db_index=True)
    period_name = models.CharField(_("本期名称"), max_length=20, blank=True, default="", db_default="")
    cleared_keys = models.TextField(_("清空重填的列"), blank=True, default="", db_default="")

    class Meta:
        db_table = "care_round"

    def __str__(self) -> str:
        return self.title

    @property
    def full_title(self) -> str:
        """The title, with the name of the period if there is one."""
        return f"{self.title}（{self.period_name}）" if self.period_name else self.title

    @property
    def can_have_periods(self) -> bool:
        """Whether the table can be continued; a superior's form and the candidates for pairing are done once."""
        return self.kind not in {self.Kind.FORM, self.Kind.PAIRING}

    @property
    def is_former_period(self) -> bool:
        """Whether a later period has been opened."""
        return self.period_key is not None and Table.objects.filter(period_key=self.period_key, pk__gt=self.pk).exists()

    @cached_property
    def columns(self) -> list[Column]:
        """The table's columns, in order."""
        return load_columns(self.stored_columns)

    @cached_property
    def deleted_columns(self) -> dict[str, DeletedColumn]:
        """The columns that can be restored, by the key that their answers have now."""
        return {deleted.column.key: deleted for deleted in load_deleted_columns(self.stored_deleted_columns)}

    @cached_property
    def running_hand_outs(self) -> list[HandOut]:
        """The hand-outs that nobody has ended, the oldest first. Without any, the table is plain."""
        return list(self.hand_outs.filter(ended_at=None).order_by("pk"))

    @property
    def hand_out_for_newcomers(self) -> HandOut | None:
        """The hand-out that new rows join."""
        return next((hand_out for hand_out in reversed(self.running_hand_outs) if hand_out.takes_newcomers), None)

    @property
    def last_due_on(self) -> date | None:
        """The latest deadline of its hand-outs, ended or not."""
        due_on: date | None = self.hand_outs.aggregate(last=models.Max("due_on"))["last"]
        return due_on

    @property
    def asked_columns(self) -> list[Column]:
        """The columns that some running hand-out asks."""
        keys = {key for hand_out in self.running_hand_outs for key in hand_out.asked_keys.split()}
        return [column for column in self.columns if column.key in keys and not column.formula]

    @property
    def columns_by_sent_key(self) -> dict[str, Column]:
        """The columns by the key under which an answer may arrive; it can wait on a phone while one is deleted."""
        columns = {column.key: column for column in self.columns}
        for deleted_column in self.deleted_columns.values():
            columns.setdefault(deleted_column.former_key, deleted_column.column)
        return columns

    @property
    def purpose_text(self) -> str:
        """The table's purpose, or the label of its kind if it has none.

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
    def met_label(self) -> str:
        """The words with which a worker states that the answers came from the target itself."""
        return str(_("联系上本人") if self.target == self.Target.PEOPLE else _("联系上住户"))

    @property
    def can_be_opened(self) -> bool:
        """Whether residents could fill in what is asked; they cannot confirm that they were given something."""
        is_about_residents = self.target not in {self.Target.BUILDINGS, self.Target.FREE}
        is_open_to_them = self.closed_at is None and is_about_residents and self.kind != self.Kind.HANDOUT
        return is_open_to_them and bool(self.asked_columns)

    @property
    def columns_for_residents(self) -> list[Column]:
        """The columns that residents are asked; one whose name or options have changed waits to be opened again."""
        digests = self.opened_columns.split()
        return [column for column in self.asked_columns if column.wording_digest in digests and not column.hidden]

    @property
    def takes_replies(self) -> bool:
        """Whether residents can answer by themselves."""
        return bool(self.opened_columns) and self.can_be_opened and bool(self.columns_for_residents)


class Reminder(models.Model):
    """A date column's reminder (到期提醒), which begins `days_before` the day in a row's cell.

    It stops for a row once `done_column` holds `done_value`, or without that value anything. `label` repeats the
    column's name, since a task is read in one query.
    """

    table = models.ForeignKey(Table, models.CASCADE, related_name="reminders", verbose_name=_("登记表"))
    column = models.CharField(_("列的代号"), max_length=20)
    label = models.TextField(_("列的名称"))
    days_before = models.PositiveSmallIntegerField(_("提前天数"))
    handler = models.CharField(max_length=60, blank=True)
    done_column = models.CharField(_("停止提醒的列"), max_length=20, blank=True)
    done_value = models.TextField(_("停止提醒的选项"), blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["table", "column"], name="one_reminder_a_column")]

    def __str__(self) -> str:
        return self.label


class HandOut(models.Model):
    """The terms on which some rows of a table are work (分派). Without `handler`, each goes to the worker of its grid.

    A row is done once the first column of `asked_keys` is saved or its resident is reached in person, and with
    `checks_safety` only by the latter. `former_claims` is the JSON of the claims and assignments (指派) that its
    handler replaced.
    """

    table = models.ForeignKey(
        Table, models.CASCADE, related_name="hand_outs", db_column="round_id", verbose_name=_("登记表")
    )
    way = models.CharField(_("方式"), max_length=5, choices=CurrentChoices(Table.Way))
    handler = models.CharField(max_length=60, blank=True)
    former_claims = models.TextField(_("原指派"), default="[]", db_default="[]")
    due_on = models.DateField(null=True, blank=True)
    asked_keys = models.TextField(_("要填的列"), blank=True, default="", db_default="")
    checks_safety = models.BooleanField(_("联系不上时预警"), default=False, db_default=False)
    repeat_months = models.PositiveSmallIntegerField(_("每隔几个月重复"), default=0, db_default=0)
    takes_newcomers = models.BooleanField(_("新增的行一并分派"), default=False, db_default=False)
    made_at = models.DateTimeField()
    made_by = models.CharField(max_length=60)
    ended_at = models.DateTimeField(null=True, blank=True)

    def pick_columns(self, columns: Iterable[Column]) -> list[Column]:
        """Return those of some columns that are asked, in the order of asking."""
        columns_by_key = {column.key: column for column in columns if not column.formula}  # it may have got one since
        return [columns_by_key[key] for key in self.asked_keys.split() if key in columns_by_key]


class Row(models.Model):
    """One target of a table: a `person`, or a `place` with perhaps one `household` at it.

    `prefilled` are the keys of the columns that a superior's form has answered for this target. The fields from
    `outcome` on are computed from its attempts by `actions.projection`. `noted_place` is where its person was tried.

    A free row, and a line that matched nothing in the roll, has the table's community as its `place`. Such a line keeps
    its `typed_name` and `typed_door`.

    A row is in one `hand_out` at a time, and `turn_outcome` says how far it has come there. Only what happened after
    `asked_since` counts for that; a row that was handed out from its beginning has no such time. `former_hand_out` is
    where it returns if its last handing out, or the end of that, is taken back. `outcome` sums up all its attempts.

    `change` is the last thing that the roll did to the row (`actions.following`). A row with `matched_at` is there
    because of the table's rule. A household that has moved has its first door as `noted_place`.
    """

    class Outcome(models.TextChoices):
        """What came of the attempts at a target; empty if nobody has tried. Only earlier versions wrote PARTIAL."""

        REACHED = "reached", _("已完成")
        PARTIAL = "partial", _("部分完成")
        MISSED = "missed", _("未联系上")
        UNANSWERED = "unanswered", _("电话未联系上")
        SKIPPED = "skipped", _("无需上门")

    class Change(models.TextChoices):
        """How a row came into its table, or why it left; an empty one that a rule brought then goes."""

        JOINED = "joined", _("新符合条件")
        MOVED = "moved", _("社区内搬迁")
        LEFT = "left", _("已迁出")
        DIED = "died", _("已去世")
        MERGED = "merged", _("已并入其他户")
        UNFIT = "unfit", _("不再符合条件")

    # Rows stand as they were added. Inserting one gives a `position` to all that are there.
    ORDER = (models.F("position").asc(nulls_last=True), "pk")

    # An empty row that a rule brought does not keep a mistaken record from being deleted (`records.references`).
    derived_when = models.Q(matched_at__isnull=False, outcome="", attempts=None, replies=None)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    table = models.ForeignKey(Table, on_delete=models.CASCADE, related_name="rows", db_column="round_id")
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
        HandOut, models.SET_NULL, null=True, blank=True, related_name="rows", verbose_name=_("分派")
    )
    former_hand_out = models.ForeignKey(
        HandOut, models.SET_NULL, null=True, blank=True, related_name="former_rows", verbose_name=_("上一次分派")
    )
    asked_since = models.DateTimeField(_("分派时间"), null=True, blank=True)
    position = models.PositiveIntegerField(_("行序"), null=True, blank=True)
    outcome = models.CharField(max_length=10, choices=CurrentChoices(Outcome), blank=True)
    turn_outcome = models.CharField(
        _("本轮结果"), max_length=10, choices=CurrentChoices(Outcome), blank=True, default="", db_default=""
    )
    noted_at = models.DateTimeField(null=True, blank=True)
    noted_by = models.CharField(max_length=60, blank=True)
    noted_place = models.ForeignKey(Place, on_delete=models.PROTECT, null=True, blank=True, related_name="+")
    has_conflict = models.BooleanField(default=False, db_default=False)
    receipt_count = models.PositiveSmallIntegerField(default=0, db_default=0)  # see `RowProgress.recorder_count`

    class Meta:
        db_table = "care_stop"
        constraints = [models.UniqueConstraint(fields=["table", "person"], name="once_in_a_round")]
        indexes = [models.Index(fields=["hand_out", "turn_outcome"], name="row_in_turn")]

    def __str__(self) -> str:
        return self.title

    @property
    def is_unmatched(self) -> bool:
        """Whether the row is a typed line for which the roll has nobody and no place."""
        return bool(self.typed_name or self.typed_door)

    @property
    def is_free(self) -> bool:
        """Whether the row is a free row, which stands for nobody and no place."""
        return self.table.target == Table.Target.FREE

    @property
    def way(self) -> str:
        """How the target is to be contacted."""
        return self.hand_out.way if self.hand_out else Table.Way.NONE

    @property
    def due_on(self) -> date | None:
        """The day by which the target is to be contacted."""
        return self.hand_out.due_on if self.hand_out else None

    @property
    def checks_safety(self) -> bool:
        """Whether the resident must be reached in person, and a failed attempt raises an alarm."""
        return self.hand_out is not None and self.hand_out.checks_safety

    @property
    def door_title(self) -> str:
        """The address to go to; an unmatched line's is as it was typed."""
        return self.typed_door or self.home.title

    @property
    def title(self) -> str:
        """The name of the row's person, or else its address."""
        return self.person.name if self.person else self.typed_name or self.door_title

    @property
    def needs_only_contact(self) -> bool:
        """Whether meeting the person is all that is expected: nothing is asked, or she is being reminded."""
        is_reminder = self.asked_since is not None and not self.checks_safety
        return is_reminder or not self.asked_columns

    @property
    def has_household_moved(self) -> bool:
        """Whether the row has followed its household to another door."""
        return self.person_id is None and self.noted_place_id is not None

    @property
    def has_moved_away(self) -> bool:
        """Whether the row's person now lives in another community than the table's."""
        return self.person is not None and not self.person.place_path.startswith(self.table.place_path)

    @property
    def home(self) -> Place:
        """The place to go to: the target itself, or where its person lives; for one who moved away, where she lived."""
        if self.noted_place_id and self.has_moved_away:
            return self.noted_place  # type: ignore[return-value]
        return self.person.place if self.person else self.place  # type: ignore[return-value]

    @property
    def door_key(self) -> tuple[int, int | None]:
        """The key that the rows at one door share; a person whose door is unknown counts as a separate door."""
        if self.is_unmatched:  # so does such a line; the sign keeps its key apart from people's
            return self.home.pk, -self.pk

        doorless_person_id = None if self.home.kind == PlaceKind.DOOR else self.person_id
        return self.home.pk, doorless_person_id

    @property
    def fillable_columns(self) -> list[Column]:
        """The table's columns that this row has a cell in.

        A column is left out if the superior's form has already answered it for this target (`prefilled`). The
        exception is a column with a `fact`, which asks for a detail kept in the residents' records (the roll).
        It is always shown, so that the recorded value can be confirmed.
        """
        prefilled = self.prefilled.split()
        return [column for column in self.table.columns if column.fact or column.key not in prefilled]

    @property
    def asked_columns(self) -> list[Column]:
        """The columns that its hand-out asks, or without one all that can be filled."""
        return self.hand_out.pick_columns(self.fillable_columns) if self.hand_out else self.fillable_columns

    @property
    def deciding_column(self) -> Column | None:
        """The first asked column that a superior's form has not answered; saving it finishes the row."""
        prefilled = self.prefilled.split()
        return next((column for column in self.asked_columns if column.key not in prefilled), None)


class Attempt(models.Model):
    """One knock or call at a row. The attempts of one knock for several tables share their `visit`.

    Workers can also type answers into the table's cells. Every answer needs an attempt, so one is created if none fits,
    and is marked `from_table`. So is the one that holds the cells from a file; it belongs to no visit, and has its own
    `uuid` as `visit`.

    An attempt that is REACHED has got answers from somebody. Its `channel` says whether that was the resident in person
    (`contacts.choose_channel`).
    """

    class Outcome(models.TextChoices):
        """The result of an attempt."""

        REACHED = "reached", _("已联系")
        MISSED = "missed", _("未联系上")
        SKIPPED = "skipped", _("无需上门")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    row = models.ForeignKey(Row, on_delete=models.CASCADE, related_name="attempts", db_column="stop_id")
    visit = models.UUIDField(db_index=True)
    at = models.DateTimeField()
    channel = models.CharField(max_length=8, choices=CurrentChoices(Channel))
    outcome = models.CharField(max_length=8, choices=CurrentChoices(Outcome))
    recorded_by = models.CharField(max_length=60)
    from_table = models.BooleanField(default=False)
    from_note = models.BooleanField(default=False, db_default=False)  # it repeats the result of a note (随手记)

    IMPORTED = models.Q(from_table=True, visit=models.F("uuid"))

    def __str__(self) -> str:
        return self.row.title

    @property
    def is_imported(self) -> bool:
        """Whether the attempt holds what one import wrote into its row."""
        return self.from_table and self.visit == self.uuid


class Answer(models.Model):
    """The answer to one column. `at` is when it was given. A corrected answer can stay as history, marked `replaced`.

    `value` is an option, typed text, the code of a choice, or a fixed word such as 不愿回答 (declined) or 无变化
    (unchanged). Telephone and identity numbers are masked in it.

    Some columns ask for a detail kept in the residents' records (the roll). If such an answer is APPLIED to the roll
    or in CONFLICT with it, `sealed` holds the unmasked value, encrypted. `edit` is the act in the roll's journal that
    is undone when an applied answer is taken back; `actions.unjournalled` has the answers without one.

    In a secret column, `value` has only the ending and `sealed` the whole text (`secret_cells`).

    The answer that a cell shows has its row in `shown_in`, which `actions.projection` sets. `number` is what a number,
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
    column = models.CharField(max_length=20, db_column="question")  # the key of a `Column`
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
        Row, models.SET_NULL, null=True, blank=True, related_name="cells", db_index=False, verbose_name=_("所在行")
    )
    number = models.BigIntegerField(_("排序值"), null=True, blank=True)
    person = models.ForeignKey(
        "people.Person", models.SET_NULL, null=True, blank=True, related_name="+", verbose_name=_("居民")
    )

    IN_DELETED_COLUMN = models.Q(column__startswith=DELETED_PREFIX)

    class Meta:
        indexes = [models.Index(fields=["shown_in", "column", "number"], name="answer_in_cell")]


class Photo(models.Model):
    """The JPEG of an answer in a column of photos. Kept in the database, it is deleted with its row or table."""

    answer = models.OneToOneField(Answer, models.CASCADE, related_name="photo", verbose_name=_("回答"))
    content = models.BinaryField(_("照片"))


class Reply(models.Model):
    """A resident's own answers, encrypted, until a worker confirms them; `row` is the sender's likely target."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    table = models.ForeignKey(Table, on_delete=models.CASCADE, related_name="replies", db_column="round_id")
    row = models.ForeignKey(
        Row, on_delete=models.CASCADE, null=True, blank=True, related_name="replies", db_column="stop_id"
    )
    name = models.CharField(max_length=120)
    door = models.CharField(max_length=60, blank=True)
    by_card = models.BooleanField(default=False)  # sent by a signed-in resident, not through the group's link
    needs_help = models.BooleanField(default=False)
    sealed = models.BinaryField()
    received_at = models.DateTimeField()
