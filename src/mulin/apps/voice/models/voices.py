"""Models for voices, their supplements, and the paper forms and Open311 requests by which they arrive."""

from __future__ import annotations

import uuid
from datetime import datetime

from django.db import models
from django.utils.functional import Promise
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules.text_cleaning import is_media_placeholder, is_recording_placeholder
from mulin.apps.voice.rules.tickets import hide_confidential_caller, mask_caller_identity
from mulin.core.clock import is_today_doubted
from mulin.core.danger.words import Danger
from mulin.core.dates import to_deadline_day
from mulin.core.db.choices import CurrentChoices
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import mask_phone
from mulin.core.records.calendar import get_cached_calendar


class Channel(models.TextChoices):
    """The channel through which a voice arrived."""

    COUNTER = "counter", _("窗口")
    PHONE = "phone", _("电话")
    VISIT = "visit", _("上门")
    DIARY = "diary", _("民情日记")
    TALK = "talk", _("恳谈会")
    BOX = "box", _("意见箱")
    PAPER = "paper", _("纸质表格")
    WEB = "web", _("网上")
    SURVEY = "survey", _("问卷留言")
    IMPORT = "import", _("导入")
    OPEN311 = "open311", _("系统对接")
    GROUP = "group", _("微信群")
    ACCOUNT = "account", _("公众号")


SELF_SUBMITTED_CHANNELS = (Channel.WEB, Channel.ACCOUNT)  # nobody wrote the words down for the speaker


class VoiceKind(models.TextChoices):
    """The kind of a voice: request for help, complaint, idea or praise."""

    NEED = "need", _("求助")
    COMPLAINT = "complaint", _("反映问题")
    IDEA = "idea", _("建议")
    PRAISE = "praise", _("表扬")


class Voice(models.Model):
    """A report by one person or unit through one channel; it is never edited, only supplemented.

    `place` decides who works on it: the speaker's door, or else the community. `address` is the speaker's
    address as text where it matches no known door. The problem's location is separate: `where` in the
    speaker's words, `spot` the known place that they name, and a map point. `for_unit` means the speaker was
    told beforehand that the unit sent there reads the location, and `words_for_unit` that it also reads the words,
    without names, doors and telephones. The door of a problem `at_home` is in `spot` or `where` only while the
    speaker lets whoever comes see it.

    `ticket` is the voice's number in another system (a hotline); `source_key` identifies it when it arrives
    again. For a ticket, `handed_at` is when the hotline handed it over, `ticket_due_at` the hotline's
    deadline, and `replied_at` when the reply was sent. A `confidential` caller is named only to whoever calls
    back. `spoken_by` is the person who spoke on the speaker's behalf, as a mother for her son.
    """

    class State(models.TextChoices):
        """The handling state of a resident's report; a nightly check confirms that these add up to all received."""

        WAITING = "waiting", _("待受理")
        LINKED = "linked", _("已受理")
        ANSWERED = "answered", _("已当场答复")
        REFERRED = "referred", _("已转交其他部门")
        WITHDRAWN = "withdrawn", _("本人已撤回")
        MISTAKE = "mistake", _("录入有误")

    class DangerQuestion(models.TextChoices):
        """Where the question stands whether somebody is in danger now; "yes" makes the report urgent instead."""

        ASKED = "asked", _("已询问有无危险，等待回答")
        UNANSWERED = "unanswered", _("可能有危险，待核实")
        DENIED = "denied", _("反映人称没有危险")
        CLEARED = "cleared", _("已核实没有危险")

    class WordsReview(models.TextChoices):
        """A worker's decision on words that their speaker released."""

        PASSED = "passed", _("已公开")
        WAITING = "waiting", _("待核对")
        DECLINED = "declined", _("不公开")

    GONE = (State.WITHDRAWN, State.MISTAKE)  # nobody works on these any more, and no list shows them
    MASKING_COLUMNS = ("confidential", "speaker_name", "speaker_phone")  # for an `only()` before `shown_words`
    ME_TOO_SOURCE = "me-too:"  # begins the `source_key` of a voice that is only a press of 我也遇到了
    OPEN_QUESTIONS = (DangerQuestion.ASKED, DangerQuestion.UNANSWERED)

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="voice")
    words = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="voice")
    # What a worker wrote from the words for the units (派单内容), and whether the report's photos are kept from them.
    dispatch_text = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    photos_withheld = models.BooleanField(default=False, db_default=False)
    photos_public = models.BooleanField(default=False, db_default=False)  # the speaker's consent
    kind = models.CharField(max_length=10, choices=CurrentChoices(VoiceKind), default=VoiceKind.COMPLAINT)
    channel = models.CharField(max_length=10, choices=CurrentChoices(Channel))
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="voices")
    place_path = models.CharField(max_length=120, db_index=True)
    address = models.CharField(max_length=200, blank=True, default="")
    where = models.CharField(max_length=200, blank=True, default="")
    spot = models.ForeignKey("places.Place", on_delete=models.PROTECT, null=True, related_name="+")
    lat_e7 = models.IntegerField(null=True)  # degrees times 10**7
    lon_e7 = models.IntegerField(null=True)
    at_home = models.BooleanField(default=False, db_default=False)  # the problem is inside the speaker's home
    for_unit = models.BooleanField(default=False)
    words_for_unit = models.BooleanField(default=False, db_default=False)
    unit_may_call = models.BooleanField(default=False, db_default=False)  # the speaker lets the unit ring `telephone`
    wants_sms = models.BooleanField(default=False, db_default=False)  # the speaker asked for the news at `telephone`
    speaker = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="voices")
    speaker_group = models.ForeignKey("groups.Group", on_delete=models.SET_NULL, null=True, related_name="voices")
    speaker_name = models.CharField(max_length=120, blank=True)
    speaker_phone = models.CharField(max_length=40, blank=True)
    spoken_by = models.ForeignKey("people.Person", on_delete=models.SET_NULL, null=True, related_name="spoke_for")
    recorded_by = models.CharField(max_length=60)
    heard_at = models.DateTimeField()
    recorded_at = models.DateTimeField()
    due_at = models.DateTimeField(null=True)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.WAITING)
    words_public = models.BooleanField(default=False)  # the speaker's consent; see `shows_words`
    words_released_at = models.DateTimeField(null=True, blank=True)  # when it was last given
    # Words that an earlier version published stay public, so the default is "passed"; each consent sets "waiting".
    words_review = models.CharField(
        max_length=10, choices=CurrentChoices(WordsReview), default="passed", db_default="passed", db_index=True
    )
    shortened_words = models.ForeignKey("records.Sealed", on_delete=models.PROTECT, null=True, related_name="+")
    confirmed_at = models.DateTimeField(null=True)
    slip_mac = models.CharField(max_length=64, blank=True)  # the HMAC of the receipt's secret
    slip_printed_at = models.DateTimeField(null=True, blank=True)
    # Shared by the paper notes that were entered as one batch.
    stack = models.UUIDField(null=True, blank=True, db_index=True)
    ticket = models.CharField(max_length=60, blank=True, default="", db_index=True)
    handed_at = models.DateTimeField(null=True, blank=True)
    ticket_due_at = models.DateTimeField(null=True, blank=True)
    replied_at = models.DateTimeField(null=True, blank=True)
    confidential = models.BooleanField(default=False, db_default=False)
    # Our category for the one that a hotline gave it.
    category = models.CharField(max_length=40, blank=True, default="")
    source_key = models.CharField(max_length=120, blank=True, db_index=True)
    danger = models.CharField(max_length=12, blank=True, default="", db_default="")  # a `Danger`; empty: not urgent
    danger_since = models.DateTimeField(null=True, blank=True, db_index=True)  # until a worker has acted on it
    alarm_sent_at = models.DateTimeField(null=True, blank=True)  # when a gateway last took a message about it
    alarm_messages = models.JSONField(null=True, blank=True)  # a list of `AlarmMessage`
    escalates_at = models.DateTimeField(null=True, blank=True, db_index=True)  # when the secretary is to be told
    escalated_at = models.DateTimeField(null=True, blank=True)
    danger_question = models.CharField(
        max_length=10, choices=CurrentChoices(DangerQuestion), blank=True, default="", db_default="", db_index=True
    )
    danger_asked_at = models.DateTimeField(null=True, blank=True)
    possible_danger = models.CharField(max_length=12, blank=True, default="", db_default="")  # the `Danger` asked about
    unit_warning = models.TextField(blank=True, default="", db_default="")  # a unit's last words that showed a danger
    unit_warned_at = models.DateTimeField(null=True, blank=True)
    unheard_since = models.DateTimeField(null=True, blank=True, db_index=True)  # a recording that no worker has heard
    added_since = models.DateTimeField(null=True, blank=True, db_index=True)  # later words that nobody has dealt with
    shown_due_at = models.DateTimeField(null=True, blank=True)  # its matter's deadline, to notice a change
    overdue_notice_at = models.DateTimeField(null=True, blank=True)  # when the speaker is told that it has passed

    class Meta:
        indexes = [
            models.Index(fields=["state", "due_at"]),
            models.Index(fields=["place_path", "-recorded_at"]),
            models.Index(fields=["recorded_by", "recorded_at"], name="voice_line"),  # the counter's line of today
            models.Index(fields=["heard_at", "channel", "place_path"], name="voice_month"),  # what a month heard
            # 待办 asks for these few rows on every visit. SQLite takes only a partial index for "is not null".
            *(
                models.Index(fields=[column], condition=models.Q((f"{column}__isnull", False)), name=f"voice_{column}")
                for column in ("danger_since", "unheard_since", "added_since", "overdue_notice_at")
            ),
            models.Index(fields=["state"], condition=models.Q(words_review="waiting"), name="voice_words_to_review"),
            models.Index(
                fields=["danger_asked_at"],
                condition=models.Q(danger_question="unanswered"),
                name="voice_possible_danger",
            ),
        ]

    def __str__(self) -> str:
        return self.thread.number

    @property
    def speaker_label(self) -> str:
        """Return the speaker's name for authorised staff, or a placeholder if confidential or anonymous."""
        if self.confidential:
            return str(_("保密来电人"))
        if self.speaker:
            return self.speaker.name
        if self.speaker_group:
            return self.speaker_group.title
        return self.speaker_name or str(_("匿名"))

    @property
    def listed_name(self) -> str:
        """Return the speaker's name for a list or receipt; empty if none was given."""
        if self.confidential:
            return self.speaker_label
        return self.speaker.name if self.speaker else self.speaker_name

    @property
    def shown_words(self) -> str:
        """Return the words without a confidential caller's name and telephone; this is the usual way to read them."""
        return self.hide_caller_details(self.unmasked_words)

    @property
    def exported_words(self) -> str:
        """Return the words for print or export, where a confidential caller's lose every other number too."""
        return self.mask_confidential_caller(self.unmasked_words)

    @property
    def unmasked_words(self) -> str:
        """Return the words as stored, which may name a confidential caller: to compare or classify, never to show."""
        return self.words.text

    @property
    def shown_where(self) -> str:
        """Return the location in the speaker's words, masked as `shown_words` are."""
        return self.hide_caller_details(self.where)

    @property
    def has_released_words(self) -> bool:
        """Return whether the speaker agrees to the publication of words that still stand."""
        return self.words_public and self.words.shredded_at is None and self.state not in self.GONE

    @property
    def shows_words(self) -> bool:
        """Return whether a passer-by may read `public_words`: the speaker released them and a worker passed them."""
        return self.has_released_words and self.words_review == self.WordsReview.PASSED

    @property
    def public_words(self) -> str:
        """Return the words without what a worker left out."""
        return (self.shortened_words or self.words).text

    @classmethod
    def match_shown_words(cls) -> models.Q:
        """Return the condition of `shows_words` for a query."""
        is_passed = models.Q(words_public=True, words_review=cls.WordsReview.PASSED, words__shredded_at=None)
        return is_passed & ~models.Q(state__in=cls.GONE)

    def hide_caller_details(self, text: str) -> str:
        """Return a text for a staff page, without a confidential caller's own name and telephone."""
        return hide_confidential_caller(
            text, confidential=self.confidential, name=self.speaker_name, phone=self.speaker_phone
        )

    @property
    def only_aloud(self) -> bool:
        """Return whether the voice is only an audio recording, without typed text."""
        return is_recording_placeholder(self.unmasked_words)

    @property
    def is_me_too(self) -> bool:
        """Return whether the speaker only pressed 我也遇到了 on a matter, and wrote no words."""
        return self.source_key.startswith(self.ME_TOO_SOURCE)

    @property
    def has_no_words(self) -> bool:
        """Return whether the text is only a placeholder, as for a recording or a photo, with nothing to quote."""
        return is_media_placeholder(self.unmasked_words)

    def find_recording(self) -> object:
        """Return the uuid of the recording sent with the original voice, or None."""
        return self.thread.attachments.filter(role="said_aloud").values_list("uuid", flat=True).first()

    def find_transcript(self) -> object:
        """Return the `Transcript` of the recording sent with the original voice, or None."""
        return self.transcripts.filter(recording__role="said_aloud").first()

    @property
    def danger_label(self) -> str:
        """Return the kind of the report's danger in a word or two, for staff; empty if it is not urgent."""
        return str(DANGER_LABELS.get(self.danger, ""))

    @property
    def open_unit_warning(self) -> str:
        """The unit's words that the open alarm or check is about, or ""."""
        since = self.danger_since or (self.danger_asked_at if self.is_danger_in_question else None)
        is_current = since and self.unit_warned_at and self.unit_warned_at >= since
        return self.unit_warning if is_current else ""

    @property
    def is_danger_in_question(self) -> bool:
        """Return whether the report may be about a danger, and nobody has said yet whether it is."""
        is_open = self.danger_question in self.OPEN_QUESTIONS
        return is_open and self.state not in self.GONE

    @property
    def is_only_photo_in_question(self) -> bool:
        """Return whether danger is in question only because a photo came without words, which is no sign of one."""
        return self.is_danger_in_question and not self.possible_danger

    @property
    def needs_attention(self) -> bool:
        """Return whether a danger, a recording or later words wait for a worker."""
        is_marked = bool(self.danger_since or self.unheard_since or self.added_since)
        return is_marked and self.state not in self.GONE and self.words.shredded_at is None

    @property
    def can_return_to_waiting(self) -> bool:
        """Return whether the report was answered or referred; a formal complaint has a review of its own."""
        is_closed = self.state in {self.State.ANSWERED, self.State.REFERRED}
        return is_closed and self.words.shredded_at is None and not hasattr(self, "petition")

    def count_later_words(self) -> int:
        """Count the speaker's supplements and the comments with their evaluations."""
        return self.corrections.count() + self.evaluations.exclude(comment=None).count()

    @property
    def hotline_limit(self) -> datetime | None:
        """Return the hotline's deadline until the reply has been sent, then None."""
        return None if self.replied_at else self.ticket_due_at

    @property
    def reply_promised_by(self) -> datetime | None:
        """Return the deadline that the speaker is told, which is on a working day even if the staff's is not."""
        if self.due_at is None or self.danger:  # "by tomorrow" would tell somebody in danger to wait
            return None
        if is_today_doubted():
            return None

        calendar = get_cached_calendar()
        last_day = to_deadline_day(self.due_at)
        working_day = last_day if calendar.is_working_day(last_day) else calendar.add_working_days(last_day, 1)
        promised_by = self.due_at + (working_day - last_day)

        # A hotline's deadline may have passed before the voice was recorded.
        return promised_by if promised_by > self.recorded_at else None

    @property
    def undated_promise(self) -> str:
        """Return what a waiting speaker is told in place of a day while the date is doubted; otherwise ""."""
        if self.due_at is None or self.danger or not is_today_doubted():
            return ""
        return gettext("登记后1个工作日内答复您。")

    def cap_at_hotline_deadline(self, end: datetime) -> datetime:
        """Return the earlier of the given deadline and the hotline's."""
        return min(end, self.hotline_limit or end)

    def mask_confidential_caller(self, text: str) -> str:
        """Return a text for print or export with a confidential caller's identity masked."""
        return mask_caller_identity(text, self.speaker_name, self.speaker_phone) if self.confidential else text

    @property
    def telephone(self) -> str:
        """Return the number given with the voice, else the speaker's, else that of a living representative.

        Ask `calling.find_reason_not_to_call` before showing it.
        """
        if representative := self.representative_to_call:
            return "" if representative.died else representative.phone
        return self.speaker_phone or (self.speaker.phone if self.speaker else "")

    @property
    def representative_to_call(self) -> Person | None:
        """Return who spoke for a speaker who has no number, and is called instead."""
        has_own_number = self.speaker_phone or (self.speaker and self.speaker.phone)
        return None if has_own_number else self.spoken_by

    @property
    def receipt_phone(self) -> str:
        """Return the number given with the voice; one from the roll is masked, as anybody may hold the receipt."""
        if self.speaker_phone and not self.confidential:
            return self.speaker_phone
        return mask_phone(self.telephone)

    @property
    def by_another_hand(self) -> bool:
        """Return whether somebody else recorded the words, so that the speaker may confirm them."""
        return self.channel not in SELF_SUBMITTED_CHANNELS


DANGER_LABELS: dict[str, str | Promise] = {
    Danger.GAS: _("燃气"),
    Danger.FIRE: _("火情"),
    Danger.ELECTRIC: _("用电危险"),
    Danger.ATTACK: _("人身伤害"),
    Danger.SELF_HARM: _("轻生或坠楼"),
    Danger.WATER: _("落水或水淹"),
    Danger.TRAPPED: _("有人被困"),
    Danger.COLLAPSED: _("倒地或急病"),
    Danger.MISSING: _("走失或失联"),
    Danger.FALLING: _("坍塌或坠物"),
    Danger.STATED: _("情况待核实"),
}


class Correction(models.Model):
    """A speaker's later supplement to a voice; the original words stay.

    `again` means the problem has recurred. `for_unit` means the speaker knew that the unit reads it, without
    the name.
    """

    voice = models.ForeignKey(Voice, on_delete=models.PROTECT, related_name="corrections")
    words = models.OneToOneField("records.Sealed", on_delete=models.PROTECT, related_name="+")
    at = models.DateTimeField()
    by = models.CharField(max_length=60)
    again = models.BooleanField(default=False)
    for_unit = models.BooleanField(default=False)

    @property
    def shown_words(self) -> str:
        """Return the supplement, masked as its voice's words are."""
        return self.voice.hide_caller_details(self.words.text)


class Posted(models.Model):
    """The data that an Open311 client sent with a voice; never public, and erased with the words.

    `address`, `lat_e7` and `lon_e7` are as sent, also where they lie outside the street. `media_url` is text; nobody
    fetches it. `attributes` is JSON: the answers to the questions of the service.
    """

    voice = models.OneToOneField(Voice, on_delete=models.PROTECT, related_name="posted")
    key = models.ForeignKey("access.ApiKey", on_delete=models.PROTECT, related_name="+")
    service_code = models.CharField(max_length=40)
    address = models.CharField(max_length=400, blank=True)
    lat_e7 = models.IntegerField(null=True, blank=True)
    lon_e7 = models.IntegerField(null=True, blank=True)
    email = models.CharField(max_length=254, blank=True)
    media_url = models.CharField(max_length=1000, blank=True)
    attributes = models.TextField(blank=True)

    @classmethod
    def erase_for_voice(cls, voice: Voice) -> None:
        """Blank the data sent with a voice, keeping only the service code and the client."""
        cls.objects.filter(voice=voice).update(
            address="", lat_e7=None, lon_e7=None, email="", media_url="", attributes=""
        )


class Sheet(models.Model):
    """One printed paper form, whose code leads to its entry page and allows typing it in only once.

    `for_unit` means the printed form says that the unit reads a location, comment or supplement written on it, and
    `words_for_unit` that it also reads the words of a new voice.
    """

    class Form(models.TextChoices):
        """The type of a paper form: new voice, evaluation, or speaker's action."""

        SAY = "say", _("有事找社区")
        JUDGE = "judge", _("请您评价")
        OWN = "own", _("补充、确认或撤回反映")

    code = models.CharField(max_length=9, unique=True)
    form = models.CharField(max_length=10, choices=CurrentChoices(Form))
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    voice = models.ForeignKey(Voice, on_delete=models.PROTECT, null=True, related_name="sheets")
    printed_at = models.DateTimeField()
    printed_by = models.CharField(max_length=60)
    typed_at = models.DateTimeField(null=True)
    typed_by = models.CharField(max_length=60, blank=True)
    number = models.CharField(max_length=24, blank=True)  # the register number that typing it in produced
    for_unit = models.BooleanField(default=False)
    words_for_unit = models.BooleanField(default=False, db_default=False)

    class Meta:
        indexes = [models.Index(fields=["printed_by", "-printed_at"], name="sheets_printed")]

    def __str__(self) -> str:
        return self.code
