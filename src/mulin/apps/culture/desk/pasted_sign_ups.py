"""Importing an activity's sign-ups, or one occasion's helpers, from a pasted group-chat list (接龙)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.apps.culture.actions import sign_ups
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries import activities
from mulin.apps.culture.queries.activities import ACTIVE
from mulin.apps.culture.queries.sign_up_lists import group_sign_ups_into_parties
from mulin.core.gate import Viewer
from mulin.core.parsing.sign_up_lines import choose_written_name
from mulin.core.parsing.sign_up_lists import SignUpLine
from mulin.core.people.desk.pasting import serve_signup_paste_page
from mulin.core.people.guests import GuestDetails
from mulin.core.people.matching.pasted_lists import SignUpListMember
from mulin.core.people.models import Person
from mulin.core.places.queries import get_current_community_path
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import ActionSubject, Link

LONGEST_LINE_NAME = 60


@dataclass(frozen=True)
class SignUpTarget:
    """The list that pasted names are added to: an activity's attendees, or the helpers of one `occasion`."""

    activity: Activity
    occasion: Occasion | None
    by: Viewer

    @property
    def place_path(self) -> str:
        """Return the path of the activity's community or street."""
        return get_current_community_path(self.activity.place_path)

    def _select_sign_ups(self) -> QuerySet[SignUp]:
        return self.activity.sign_ups.filter(occasion=self.occasion).order_by("pk")

    def _build_action_arguments(self) -> dict[str, Any]:
        return {"number": self.activity.number, "by": self.by, "now": timezone.now()}

    def list_members(self) -> list[SignUpListMember]:
        """Return every sign-up on the list, including cancelled ones."""
        listed_sign_ups = self._select_sign_ups().select_related("person")
        return [
            SignUpListMember(sign_up.person, sign_up.who, sign_up.line_key, sign_up.state in ACTIVE)
            for sign_up in listed_sign_ups
        ]

    def add_party(self, party: Sequence[Person | GuestDetails], line_key: str, options: Mapping[str, Any]) -> None:
        """Sign up the people on one pasted line; the preview has already asked about people of the same name."""
        arguments = self._build_action_arguments()
        if options["on"] < timezone.localdate():
            arguments["signed_on"] = options["on"]

        if self.occasion:
            codes = sign_ups.sign_up_helpers(order=self.occasion.order, people=party, **arguments)
        else:
            codes = sign_ups.sign_up_parties(parties=[party], namesake=True, **arguments)
        self._select_sign_ups().filter(code__in=codes).update(line_key=line_key)

    def remove_party(self, line_key: str) -> None:
        """Cancel a pasted line's sign-ups and forget the line, so that it counts as new if pasted again."""
        listed_sign_ups = self._select_sign_ups().filter(line_key=line_key)
        for code in dict.fromkeys(listed_sign_ups.values_list("code", flat=True)):
            sign_ups.cancel_sign_up(code=code, **self._build_action_arguments())
        listed_sign_ups.update(line_key="", line_number=None, line_name="")

    def record_lines(self, lines: Mapping[str, SignUpLine]) -> None:
        """Store the number and name of each sign-up's line, by which the group will read the draw."""
        listed_sign_ups = list(self._select_sign_ups().exclude(line_key="").select_related("person"))
        numbers_in_use = {line.number for line in lines.values()}

        for party in group_sign_ups_into_parties(listed_sign_ups):
            line = lines.get(party[0].line_key)
            is_erased = any(sign_up.person is None and not sign_up.name for sign_up in party)
            for sign_up in party:
                if line:
                    written_name = choose_written_name(line.party, [member.who for member in party])
                    sign_up.line_number = line.number
                    sign_up.line_name = "" if is_erased else written_name[:LONGEST_LINE_NAME]
                elif sign_up.line_number in numbers_in_use:  # its line is gone, and another line now has that number
                    sign_up.line_number = None

        SignUp.objects.bulk_update(listed_sign_ups, ["line_number", "line_name"], batch_size=100)


@declare_page_access(verb=RUN_PERMISSION, post=True)
def paste_sign_ups(request: Request, number: str, order: int | None = None) -> HttpResponse:
    """Import attendees from a pasted group-chat list (接龙), or with `order` the helpers of that occasion."""
    activity = activities.get_activity_or_404(number, request.viewer, timezone.now(), "run").row
    occasion = None
    if order is not None:
        occasion = activity.occasions.filter(order=order).first()
        if occasion is None:
            raise Http404

    if occasion:
        title = _("第 %(n)s 场") % {"n": order}
        url = reverse("culture:occasion", args=[number, order])
    else:
        title = _("报名名单")
        url = reverse("culture:sign_ups", args=[number])
    parent = Link(activity.title, reverse("culture:keep", args=[number]))
    subject = ActionSubject(title=title, url=url, number=number, parent=parent)

    note = _("按接龙顺序报名，姓名不公开。来宾可在之后与居民档案合并。")
    target = SignUpTarget(activity, occasion, request.viewer)
    return serve_signup_paste_page(request, subject, target, note=note, record_lines=target.record_lines)
