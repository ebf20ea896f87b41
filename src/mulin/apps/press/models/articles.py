"""Models of articles, their revisions, reviews and photos."""

from __future__ import annotations

import hashlib
import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _
from django.utils.translation import pgettext_lazy

from mulin import canon
from mulin.apps.press.rules import article_states
from mulin.apps.press.rules.blocks import Block, load_article_blocks
from mulin.core.db.choices import CurrentChoices
from mulin.core.i18n.language import choose_localized_name


class Kind(models.TextChoices):
    """The kinds of article: story, notice, letter or praise."""

    STORY = "story", pgettext_lazy("kind", "文章")
    NOTICE = "notice", _("公告")
    LETTER = "letter", _("来信")
    PRAISE = "praise", _("好人好事")


class State(models.TextChoices):
    """The states of an article, derived from its register entries (`rules.article_states`)."""

    DRAFT = article_states.DRAFT, _("草稿")
    REVIEW = article_states.REVIEW, _("待审核")
    SCHEDULED = article_states.SCHEDULED, _("定时发布")
    PUBLISHED = article_states.PUBLISHED, _("已发布")
    WITHDRAWN = article_states.WITHDRAWN, _("已撤下")
    DROPPED = article_states.DROPPED, pgettext_lazy("article", "不予采用")


class Article(models.Model):
    """An article with a register number; `blocks` is canonical JSON of `rules.blocks`.

    `version` is the number of its latest revision. `publish_at` is when it is, or will be, published.
    From `expire_at` on it is no longer listed, though its page can still be read.
    Only those in `unreviewed_by` have seen its latest change; since `unreviewed_at` such a change has been public.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    thread = models.OneToOneField("records.Thread", on_delete=models.PROTECT, related_name="article")
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    kind = models.CharField(max_length=8, choices=CurrentChoices(Kind))
    section = models.CharField(max_length=12, blank=True)
    title = models.CharField(max_length=120)
    title_en = models.CharField(max_length=200, blank=True)
    deck = models.CharField(max_length=120, blank=True)  # the subheading
    byline = models.CharField(max_length=60, blank=True)
    blocks = models.TextField(default="[]")
    version = models.PositiveIntegerField(default=1)
    state = models.CharField(max_length=10, choices=CurrentChoices(State), default=State.DRAFT)
    made_by = models.CharField(max_length=60)
    made_at = models.DateTimeField()
    publish_at = models.DateTimeField(null=True, blank=True)
    expire_at = models.DateTimeField(null=True, blank=True)
    why = models.CharField(max_length=300, blank=True)  # the public reason for a withdrawal
    about = models.CharField(max_length=32, blank=True, default="", db_default="")  # the key of a work log's event
    unreviewed_at = models.DateTimeField(null=True)
    unreviewed_by = models.TextField(blank=True, default="")

    class Meta:
        indexes = [models.Index(fields=["state", "-publish_at"], name="article_latest")]

    def __str__(self) -> str:
        return self.title

    @property
    def heading(self) -> str:
        """Return the title in the visitor's language, if there is a translation."""
        return choose_localized_name(self.title, self.title_en)

    @property
    def event_number(self) -> str:
        """Return the register number of the event that the article was written on, or ""."""
        return self.about.partition("/")[0]

    @property
    def parts(self) -> tuple[Block, ...]:
        """Return the article's text as blocks."""
        return load_article_blocks(self.blocks)

    @property
    def words(self) -> str:
        """Return the article's whole content as canonical JSON, which revisions store and the register hashes."""
        names = ("kind", "section", "title", "title_en", "deck", "byline", "blocks")
        return canon.to_canonical_json({name: str(getattr(self, name)) for name in names})

    @property
    def digest(self) -> str:
        """Return the SHA-256 of the article's content, as recorded in its publication entry."""
        return hashlib.sha256(self.words.encode()).hexdigest()


class Praise(models.Model):
    """The link from a praise article to the person praised and the resident's report (voice) it came from.

    `agreed_at` is set while the person's consent (`people.Consent`, whose subject is the article's
    number) is in force.
    """

    article = models.OneToOneField(Article, on_delete=models.CASCADE, related_name="praise")
    person = models.ForeignKey("people.Person", on_delete=models.CASCADE, related_name="+")
    voice = models.CharField(max_length=24, db_index=True)  # the voice's register number
    agreed_at = models.DateTimeField(null=True)
    declined = models.BooleanField(default=False)


class Revision(models.Model):
    """One saved version of an article; `correction` is the public note if it corrects a published text."""

    article = models.ForeignKey(Article, on_delete=models.CASCADE, related_name="revisions")
    number = models.PositiveIntegerField()
    words = models.TextField()  # the article's content, as `Article.words`
    by = models.CharField(max_length=60)
    at = models.DateTimeField()
    correction = models.CharField(max_length=300, blank=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["article", "number"], name="revision_of_an_article")]


class Review(models.Model):
    """A reviewer's verdict on one revision of an article."""

    class Verdict(models.TextChoices):
        """The outcome of a review: approved or returned."""

        APPROVED = "approved", _("审核通过")
        RETURNED = "returned", _("退回修改")

    article = models.ForeignKey(Article, on_delete=models.CASCADE, related_name="reviews")
    revision = models.PositiveIntegerField()
    verdict = models.CharField(max_length=10, choices=CurrentChoices(Verdict))
    note = models.CharField(max_length=500, blank=True)
    by = models.CharField(max_length=60)
    at = models.DateTimeField()


class Photo(models.Model):
    """A photo of an article, with its alternative text, photographer and crop focus.

    `focus_x` and `focus_y` are percentages from the left and from the top. `shown` are the recognisable
    residents: each has consented (`people.Consent`, whose subject is the article's number), and the
    photo is removed when one of them withdraws. `names` are their names as they agreed to have them
    printed. Without an article it is a photo whose people an editor named for the newspaper.
    """

    class People(models.TextChoices):
        """Whether a photo shows nobody recognisable, or only people who consented."""

        NOBODY = "nobody", _("无人物或无法辨认")
        AGREED = "agreed", _("可辨认的人均已同意")

    article = models.ForeignKey(Article, on_delete=models.CASCADE, null=True, related_name="photos")
    number = models.PositiveSmallIntegerField()
    file = models.OneToOneField("records.Attachment", on_delete=models.CASCADE, related_name="+")
    alt = models.CharField(max_length=300)
    credit = models.CharField(max_length=40)
    focus_x = models.PositiveSmallIntegerField(default=50)
    focus_y = models.PositiveSmallIntegerField(default=40)
    people = models.CharField(max_length=8, choices=CurrentChoices(People))
    names = models.TextField(blank=True, default="")
    shown = models.ManyToManyField("people.Person", related_name="+")
    by = models.CharField(max_length=60)
    at = models.DateTimeField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["article", "number"], name="photo_of_an_article")]

    @property
    def kept(self) -> str:
        """Return the `press.css` classes that keep a cropped photo's focus in view, to the nearest tenth."""
        return f"cut-photo cut-x-{round(self.focus_x / 10)} cut-y-{round(self.focus_y / 10)}"
