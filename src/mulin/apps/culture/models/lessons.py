"""Models of online lessons (空中课堂): a text with optional video, audio and captions."""

from __future__ import annotations

import hashlib
import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin import canon
from mulin.core.db.choices import CurrentChoices


class Lesson(models.Model):
    """An online lesson, optionally part of a `course`.

    `film` and `sound` name files by their SHA-256 (`culture.recording_storage`). `writers` holds the references of all
    who changed it since it was last published; none of them may publish it. `shown` are the people
    recognisable in the recording, who have all consented. `problem` says why the last upload was rejected.
    """

    class State(models.TextChoices):
        """The states of a lesson, from draft to published or discarded."""

        DRAFT = "draft", _("草稿")
        REVIEW = "review", _("待审核")
        PUBLISHED = "published", _("已发布")
        DROPPED = "dropped", _("已撤下")

    class Problem(models.TextChoices):
        """The reasons for rejecting an uploaded recording, each with advice for the user."""

        HEVC = (
            "hevc",
            _(
                "该视频为苹果手机的“高效”格式（HEVC），部分手机无法播放。"
                "请在“设置—相机—格式”中选择“兼容性最佳”后重拍，或请管理员安装 ffmpeg 后重新上传。"
            ),
        )
        FORMAT = "format", _("服务器未安装 ffmpeg，仅支持 H.264 编码的 MP4 视频和 MP3 音频。请转换格式后上传。")
        BROKEN = "broken", _("文件无法播放，可能已损坏。请在手机或电脑上确认能播放后重新上传。")

    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="+")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    course = models.ForeignKey("culture.Activity", on_delete=models.PROTECT, null=True, related_name="lessons")
    title = models.CharField(max_length=60)
    teacher = models.CharField(max_length=60, blank=True)
    text = models.TextField()
    captions = models.TextField(blank=True)
    film = models.CharField(max_length=80, blank=True)
    sound = models.CharField(max_length=80, blank=True)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.DRAFT)
    note = models.CharField(max_length=200, blank=True)  # the reviewer's request for changes
    problem = models.CharField(max_length=8, choices=CurrentChoices(Problem), blank=True)
    writers = models.TextField(blank=True)
    shown = models.ManyToManyField("people.Person", related_name="+")
    published_at = models.DateTimeField(null=True, blank=True)

    def __str__(self) -> str:
        return self.title

    @property
    def number(self) -> str:
        """Return the lesson's register number."""
        return self.thread.number

    @property
    def is_published(self) -> bool:
        """Return whether everybody can open the lesson."""
        return self.state == self.State.PUBLISHED

    @property
    def public_title(self) -> str:
        """Return the title for residents, who may not read that of a lesson that has been withdrawn."""
        return self.title if self.is_published else str(_("已撤下的课时"))

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the lesson's whole content, as recorded in its publication entry."""
        content = [self.title, self.teacher, self.text, self.captions, self.film, self.sound]
        return hashlib.sha256(canon.to_canonical_json(content).encode()).hexdigest()

    @property
    def parts(self) -> list[tuple[bool, str]]:
        """Return each line of the text with whether it is a heading (marked with # or 【小标题】)."""
        parts = []
        for raw_line in self.text.splitlines():
            line = raw_line.strip()
            words = line.lstrip("#＃").removeprefix("【小标题】").strip()
            if words:
                is_heading = words != line
                parts.append((is_heading, words))
        return parts


class Upload(models.Model):
    """A lesson's recording that is being uploaded or converted.

    The size of its file is the amount received; `mark` distinguishes it from another file of the same size.
    Once it is `whole`, jobs convert it and count `done` of `steps`.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    lesson = models.OneToOneField(Lesson, on_delete=models.CASCADE, related_name="upload")
    size = models.PositiveBigIntegerField()
    mark = models.CharField(max_length=40)
    whole = models.BooleanField(default=False)
    done = models.PositiveIntegerField(default=0)
    steps = models.PositiveIntegerField(default=0)
    touched_at = models.DateTimeField()


class FinishedLesson(models.Model):
    """A person's own statement that she has finished a lesson. It is neither attendance nor credit.

    `noted_by` is the reference of the worker who noted it for her, and empty if she marked it herself.
    """

    lesson = models.ForeignKey(Lesson, on_delete=models.CASCADE, related_name="+")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    finished_on = models.DateField()
    recorded_at = models.DateTimeField()
    noted_by = models.CharField(max_length=60, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["person", "lesson"], name="lesson_finished_once")]
