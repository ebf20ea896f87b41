"""Models of the newspaper: issues, candidate pieces, page images, printed files and corrections."""

from __future__ import annotations

import json
import uuid

from django.db import models
from django.utils.translation import gettext_lazy as _

from mulin.apps.press.rules.issue_composition import PAGE_COUNTS, ComposedPiece, PieceEdit, load_newspaper_pieces
from mulin.core.db.choices import CurrentChoices


class Issue(models.Model):
    """One issue of a place's newspaper.

    `since` is the start of the period it reports on. `version` counts the editors' changes; `laid` is the
    version the pages show. `pages` is the page count an editor wants, 0 for as many as needed. `content`
    is canonical JSON of the pieces on the pages (`rules.issue_composition`), `sheet` the exact PDF to be printed;
    after printing only a withdrawn photo or name changes the issue. `site` is the prefix of its URLs.
    `permit` and `licence` are those the pages were laid out with; `leaflet` asks for a leaflet although
    there is a permit. `sample_on` is the day on which a sample copy went to the authority.
    """

    class State(models.TextChoices):
        """The stages of an issue: collecting, layout, proof and printed."""

        COLLECT = "collect", _("选稿中")
        LAYOUT = "layout", _("排版中")
        PROOF = "proof", _("已排版，待审校")
        PRINTED = "printed", _("已出版")

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    place = models.ForeignKey("places.Place", on_delete=models.PROTECT, related_name="+")
    place_path = models.CharField(max_length=120, db_index=True)
    number = models.PositiveIntegerField()
    name = models.CharField(max_length=12)
    motto = models.CharField(max_length=26, blank=True)
    day = models.DateField()
    since = models.DateTimeField()
    pages = models.PositiveSmallIntegerField(default=0)
    seed = models.PositiveIntegerField(default=0)
    node_budget = models.PositiveIntegerField(default=12_000)
    state = models.CharField(max_length=8, choices=CurrentChoices(State), default=State.COLLECT)
    version = models.PositiveIntegerField(default=1)
    laid = models.PositiveIntegerField(default=0)
    laid_at = models.DateTimeField(null=True, blank=True)
    content = models.TextField(default="[]")
    remarks = models.TextField(default="[]")  # JSON list of the layout's remarks for the editor
    white = models.PositiveSmallIntegerField(default=0)  # empty lines per thousand
    sheet = models.BinaryField(default=b"")
    site = models.CharField(max_length=120, blank=True)
    begun_by = models.CharField(max_length=60)
    begun_at = models.DateTimeField()
    printed_at = models.DateTimeField(null=True, blank=True)
    permit = models.ForeignKey("press.Permit", on_delete=models.PROTECT, null=True, related_name="+")
    licence = models.CharField(max_length=60, blank=True, default="")
    leaflet = models.BooleanField(default=False)
    sample_on = models.DateField(null=True)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["place", "number"], name="issue_of_a_place")]
        indexes = [models.Index(fields=["state", "-printed_at"], name="issue_latest")]

    def __str__(self) -> str:
        return f"{self.name} {self.number}"

    @property
    def internal(self) -> bool:
        """Return whether only staff may read the issue."""
        return self.permit is not None and self.permit.internal

    @property
    def pieces(self) -> list[ComposedPiece]:
        """Return the pieces on the issue's pages, in reading order."""
        return load_newspaper_pieces(self.content)

    @property
    def noted(self) -> list[str]:
        """Return the remarks that the automatic page layout left for the issue's editor."""
        return list(json.loads(self.remarks))

    @property
    def most_pages(self) -> int:
        """Return the largest number of pages the issue may have."""
        return self.pages or max(PAGE_COUNTS)

    @property
    def fresh(self) -> bool:
        """Return whether the laid-out pages reflect the editors' latest changes."""
        return self.laid == self.version


class Slot(models.Model):
    """A candidate story for a newspaper issue with the editors' changes; empty fields keep the original.

    `key` is that of the offer (`core.publications.news`); `offered…` is the latest offer, and `gone` says that it is
    no longer offered. `stands` is the page it is on, `why` the reason when it is on none. `written_by`
    rewrote its text; `stale` says that the facts changed after the rewrite.
    """

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    issue = models.ForeignKey(Issue, on_delete=models.CASCADE, related_name="slots")
    key = models.CharField(max_length=60)
    section = models.CharField(max_length=12, blank=True)
    offered = models.CharField(max_length=200)
    offered_deck = models.CharField(max_length=200, blank=True)
    offered_text = models.TextField(blank=True)
    offered_weight = models.PositiveSmallIntegerField()
    gone = models.BooleanField(default=False)
    title = models.CharField(max_length=120, blank=True)
    deck = models.CharField(max_length=120, blank=True)
    text = models.TextField(blank=True)
    weight = models.PositiveSmallIntegerField(null=True, blank=True)
    must = models.BooleanField(default=False)  # the piece may not be dropped
    page = models.PositiveSmallIntegerField(null=True, blank=True)  # the page an editor pinned it to
    out = models.BooleanField(default=False)  # an editor left it out
    no_photo = models.BooleanField(default=False)
    photo = models.UUIDField(null=True, blank=True)  # the file that an editor chose
    written_by = models.CharField(max_length=60, blank=True, default="")
    stale = models.BooleanField(default=False)
    stands = models.PositiveSmallIntegerField(null=True, blank=True)
    why = models.CharField(max_length=300, blank=True)
    version = models.PositiveIntegerField(default=1)

    class Meta:
        constraints = [models.UniqueConstraint(fields=["issue", "key"], name="piece_once_in_an_issue")]

    @property
    def heading(self) -> str:
        """Return the newspaper piece's printed title on one line."""
        return (self.title or self.offered).replace("\n", "").replace("\r", "")

    @property
    def number(self) -> str:
        """Return the register number of the record that the piece tells of; a round-up has none."""
        return self.key.partition(":")[2]

    @property
    def edit(self) -> PieceEdit:
        """Return the editors' changes to the newspaper piece as a `PieceEdit`."""
        return PieceEdit(**{name: getattr(self, name) for name in PieceEdit.__dataclass_fields__})


class Page(models.Model):
    """The preview image of one page of an issue."""

    issue = models.ForeignKey(Issue, on_delete=models.CASCADE, related_name="pictures")
    number = models.PositiveSmallIntegerField()
    picture = models.BinaryField()

    class Meta:
        constraints = [models.UniqueConstraint(fields=["issue", "number"], name="page_of_an_issue")]


class Output(models.Model):
    """A PDF made when an issue was printed; the register holds its SHA-256."""

    class Kind(models.TextChoices):
        """The editions of an issue: normal and large print."""

        PAPER = "paper", _("报纸")
        LARGE = "large", _("大字版")

    issue = models.ForeignKey(Issue, on_delete=models.CASCADE, related_name="outputs")
    kind = models.CharField(max_length=8, choices=CurrentChoices(Kind))
    file = models.OneToOneField("records.Attachment", on_delete=models.PROTECT, related_name="+")

    class Meta:
        constraints = [models.UniqueConstraint(fields=["issue", "kind"], name="edition_of_an_issue")]


class Correction(models.Model):
    """A correction to a printed piece, shown with the piece on the web and in the next issue."""

    uuid = models.UUIDField(unique=True, default=uuid.uuid4)
    issue = models.ForeignKey(Issue, on_delete=models.CASCADE, related_name="corrections")
    key = models.CharField(max_length=60)  # the key of the corrected piece
    text = models.CharField(max_length=300)
    by = models.CharField(max_length=60)
    at = models.DateTimeField()
