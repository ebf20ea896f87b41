"""Models of a worker's notes (随手记), which together are her diary (民情日记)."""

from __future__ import annotations

import uuid

from django.db import models
from django.utils import translation
from django.utils.translation import gettext_lazy as _

from mulin.core.db.choices import CurrentChoices


class Way(models.TextChoices):
    """The four ways in which an issue noted in a diary can be resolved."""

    SPOT = "spot", _("当场解决")
    TOGETHER = "together", _("协调解决")
    WATCHED = "watched", _("限期督办")
    EXPLAINED = "explained", _("说明解释")


class VisitResult(models.TextChoices):
    """The result of the visit or call that a diary entry records."""

    SEEN = "seen", _("上门，联系上本人")
    MISSED = "missed", _("上门，未联系上")
    NEEDS_HELP = "help", _("上门，急需帮助")
    CALLED = "called", _("电话，联系上本人")
    UNANSWERED = "unanswered", _("电话，未联系上")
    CALL_HELP = "call_help", _("电话，急需帮助")
    CAME = "came", _("来访，联系上本人")
    CAME_HELP = "came_help", _("来访，急需帮助")


def format_stored_result(result: str) -> str:
    """Return the text of a note that has only a result."""
    with translation.override("zh-hans"):
        return str(dict(VisitResult.choices).get(result, ""))


class DiaryEntry(models.Model):
    """A worker's note of what residents said at one time and place; editable for a day, then only added to.

    `uuid` is generated on the phone, so that an entry sent twice is stored once. `door` is the address as
    typed; `place` is that door or building if known, else the community. `heard_at` and `written_at` come
    from the phone; `received_at` is when the entry arrived. `versions` are the writing times of the versions
    that it contains or replaced, the current one last; they identify a version that is sent twice. An entry with
    a `visit_result` writes the contact record of the people it tags. Colleagues read one that `is_shared`.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    author = models.CharField(max_length=60)  # the writer's `Viewer.ref`
    text = models.TextField()
    door = models.CharField(max_length=60, blank=True)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    people = models.ManyToManyField("people.Person", related_name="diary_entries")
    household = models.ForeignKey("people.Household", on_delete=models.SET_NULL, null=True, related_name="+")
    heard_at = models.DateTimeField()
    written_at = models.DateTimeField()
    versions = models.TextField(blank=True)
    received_at = models.DateTimeField()
    follow_on = models.DateField(null=True)  # the day on which to follow the entry up
    followed_at = models.DateTimeField(null=True)
    visit_result = models.CharField(
        max_length=10, choices=CurrentChoices(VisitResult), blank=True, default="", db_default=""
    )
    is_shared = models.BooleanField(default=False, db_default=False)

    class Meta:
        db_table = "voice_diaryentry"
        indexes = [
            models.Index(fields=["author", "-heard_at"], name="diary_of_author"),
            models.Index(fields=["author", "follow_on"], name="diary_follow"),
            models.Index(fields=["received_at"], name="diary_received"),
        ]

    def __str__(self) -> str:
        return str(self.uuid)

    @property
    def has_words(self) -> bool:
        """Whether the text says more than the result."""
        return self.text not in {"", format_stored_result(self.visit_result)}


class DiaryAddition(models.Model):
    """A text that a worker added to a diary entry later."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    entry = models.ForeignKey(DiaryEntry, on_delete=models.CASCADE, related_name="additions")
    text = models.TextField()
    at = models.DateTimeField()

    class Meta:
        db_table = "voice_diaryaddition"


class DiaryPhoto(models.Model):
    """A diary entry's photo as a JPEG, stored in the row because an `Attachment` needs a thread."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    entry = models.ForeignKey(DiaryEntry, on_delete=models.CASCADE, related_name="photos")
    picture = models.BinaryField()


class DiaryRecording(models.Model):
    """A diary entry's audio recording; erasing its copy on a resident's report (`drawn_as`) erases it too."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    entry = models.OneToOneField(DiaryEntry, on_delete=models.CASCADE, related_name="recording")
    sound = models.BinaryField()
    content_type = models.CharField(max_length=60)
    drawn_as = models.ForeignKey("records.Attachment", null=True, on_delete=models.CASCADE, related_name="+")


class DiaryThing(models.Model):
    """One issue of a diary entry and how it was resolved; an empty `what` means the whole entry.

    `whom` is the party it was settled with or who is being supervised; `due_on` is the supervision's deadline.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    entry = models.ForeignKey(DiaryEntry, on_delete=models.CASCADE, related_name="things")
    what = models.CharField(max_length=300, blank=True)
    way = models.CharField(max_length=10, choices=CurrentChoices(Way))  # how the issue was resolved
    whom = models.CharField(max_length=120, blank=True)
    due_on = models.DateField(null=True)
    at = models.DateTimeField()
    done_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "voice_diarything"
        indexes = [models.Index(fields=["way", "done_at", "due_on"], name="diary_due")]


class DiaryVoice(models.Model):
    """The one-way link from a diary entry to a resident's report (voice) created from it."""

    entry = models.ForeignKey(DiaryEntry, on_delete=models.CASCADE, related_name="drawn")
    voice = models.OneToOneField("voice.Voice", on_delete=models.PROTECT, related_name="+")
    at = models.DateTimeField()

    class Meta:
        db_table = "voice_diaryvoice"


class DiaryHandOver(models.Model):
    """A worker's grant that lets a successor read the diary as written up to that time."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    author = models.CharField(max_length=60, db_index=True)  # a `Viewer.ref`, as is `successor`
    successor = models.CharField(max_length=60, db_index=True)
    at = models.DateTimeField()
    ended_at = models.DateTimeField(null=True)

    class Meta:
        db_table = "voice_diaryhandover"
