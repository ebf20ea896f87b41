"""The form for the totals of a counting table that tallied on paper."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from django import forms
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from mulin.apps.election.forms.election_day import MAX_BALLOTS
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules import rules_text
from mulin.apps.election.rules.paper_tallies import PaperSums
from mulin.apps.election.rules.state import Vote
from mulin.core.forms.fields import WholeNumberField
from mulin.core.parsing import normalize_input
from mulin.core.places.normalization import build_name_key, clean_typed_name

_WRITE_IN_SEPARATORS = re.compile(r"[、，,;；。\n]+")
# Matches "张三 12" and "张三:12票".
_NAME_AND_VOTES = re.compile(r"(?P<name>[^0-9:]{1,60})[: ]*(?P<votes>[0-9]{1,5}) *[票张]?")


def _build_vote_count_field(label: Any, *, required: bool = False, least: int = 0) -> WholeNumberField:
    return WholeNumberField(label=label, min_value=least, max_value=MAX_BALLOTS, required=required)


class WriteInsField(forms.CharField):
    """A form field for write-in names, each followed by its number of votes."""

    def clean(self, value: Any) -> dict[str, int]:
        """Parse the typed text into votes by name."""
        votes_by_name: dict[str, int] = {}
        for typed_part in _WRITE_IN_SEPARATORS.split(super().clean(value)):
            part = normalize_input(typed_part).strip()
            if not part:
                continue

            match = _NAME_AND_VOTES.fullmatch(part)
            name = clean_typed_name(match["name"]) if match else ""
            votes = int(match["votes"]) if match else 0
            if not votes or not build_name_key(name):
                message = gettext("无法识别“%(typed)s”。请填写姓名和票数，例如：张三 12、李四 3。")
                raise forms.ValidationError(message % {"typed": part})
            if build_name_key(name) in map(build_name_key, votes_by_name):
                raise forms.ValidationError(gettext("%(name)s 重复填写，请合并为一个合计数。") % {"name": name})
            votes_by_name[name] = votes

        return votes_by_name


class PaperTotalsForm(forms.Form):
    """The form for the figures of a signed tally sheet, in the order of its lines."""

    papers = _build_vote_count_field(_("本桌选票总数"), required=True, least=1)
    void = _build_vote_count_field(_("整张无效"))

    def __init__(
        self, *args: Any, file: ElectionFile, vote: Vote, entered: PaperSums | None = None, **kwargs: Any
    ) -> None:
        super().__init__(*args, **kwargs)
        self.file = file
        self.vote = vote
        # A candidate's fields are named after the position of their line on the ballot: yes0, no0, yes1, ...
        for index, (_post, key) in enumerate(vote.ballot.lines):
            if key not in vote.ballot.struck:  # struck candidates withdrew after the ballots were printed
                self.fields[f"yes{index}"] = _build_vote_count_field(
                    gettext("%(name)s 赞成") % {"name": file.get_candidate_name(key)}, required=True
                )
                self.fields[f"no{index}"] = _build_vote_count_field(
                    gettext("%(name)s 反对") % {"name": file.get_candidate_name(key)}
                )

        for post in vote.posts:
            label_values = {"post": rules_text.get_elected_office_title(file.state.rules, post.key)}
            self.fields[post.key] = WriteInsField(
                label=gettext("另选他人（%(post)s）") % label_values,
                max_length=2000,
                required=False,
                help_text=_("例如：张三 12、李四 3"),
            )
            if len(vote.posts) > 1:
                self.fields[f"spoiled_{post.key}"] = _build_vote_count_field(
                    gettext("仅%(post)s一栏无效的张数") % label_values
                )

        if entered:
            self._prefill_from_totals(entered)

    def _prefill_from_totals(self, sums: PaperSums) -> None:
        self.initial.update(papers=sums.papers, void=sums.void)
        for index, (yes, no) in enumerate(zip(sums.yes, sums.no, strict=True)):
            self.initial.update({f"yes{index}": yes, f"no{index}": no})
        self.initial.update({f"spoiled_{post}": spoiled_count for post, spoiled_count in sums.spoiled.items()})
        for post, names in sums.written.items():
            self.initial[post] = "、".join(f"{name} {votes}" for name, votes in names.items())

    def posts(self) -> Iterator[tuple[str, int, list[list[forms.BoundField]], list[forms.BoundField]]]:
        """Yield each post with its seats, each candidate's for and against fields, and its other fields."""
        for post in self.vote.posts:
            indexes = [index for index, (post_key, _key) in enumerate(self.vote.ballot.lines) if post_key == post.key]
            field_pairs = [
                [self[f"yes{index}"], self[f"no{index}"]] for index in indexes if f"yes{index}" in self.fields
            ]
            other_fields = [self[name] for name in (post.key, f"spoiled_{post.key}") if name in self.fields]
            title = rules_text.get_elected_office_title(self.file.state.rules, post.key)
            yield title, post.seats, field_pairs, other_fields

    def build_paper_sums(self) -> PaperSums:
        """Return the typed figures as `PaperSums`, reading an empty field as zero."""
        data = self.cleaned_data
        indexes = range(len(self.vote.ballot.lines))
        return PaperSums(
            papers=data["papers"],
            void=data["void"] or 0,
            spoiled={post.key: data.get(f"spoiled_{post.key}") or 0 for post in self.vote.posts},
            yes=[data.get(f"yes{index}") or 0 for index in indexes],
            no=[data.get(f"no{index}") or 0 for index in indexes],
            written={post.key: data[post.key] for post in self.vote.posts},
        )
