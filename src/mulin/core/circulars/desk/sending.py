"""新增下发: the one form for a notice, a task, a blank form and a table.

What is to be filled goes by a token, which is its kind and its source with a colon between them. The form comes back
with what a token asks of the communities, and sends it only once that has been shown.
"""

from __future__ import annotations

from datetime import timedelta
from functools import cached_property
from typing import Any

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.circulars.actions.sending import get_sending_place, send_circular
from mulin.core.circulars.desk.uploads import HeldUploads, list_named_files
from mulin.core.circulars.forms import CHOSEN, EVERYBODY, FILL, NewCircularForm
from mulin.core.circulars.kinds import Workload, get_circular_kind
from mulin.core.circulars.models import Circular
from mulin.core.circulars.policies import SEND_PERMISSION
from mulin.core.circulars.queries import list_awaited_circulars
from mulin.core.dates import to_local_date
from mulin.core.forms.fields import read_sent_day
from mulin.core.parsing import parse_uuid
from mulin.core.places.queries import list_communities
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.refusals import FieldRefusal, catch_refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import INVALID_FORM_STATUS, refusal_as_form_error

_DRAFT = "circular_draft"  # in the session: what was typed, while the columns of a blank form are checked
_TICKED_FIELDS = ("communities", "kept_files")
_COUNTED_DAYS = 120  # for so long the page can say how many working days a deadline leaves


def build_sending_url(kind: str, source: str) -> str:
    """Return the address of the form, opened with something to be filled."""
    return reverse("circulars:new", query={"fill": f"{kind}:{source}"})


def is_being_sent(request: Request, kind: str, source: str) -> bool:
    """Return whether the viewer has left the form to check the columns of this source."""
    return bool(request.session.get(_DRAFT, {}).get("upload") == f"{kind}:{source}")


class SendingPage:
    """The form as one request has it; `values` are what it holds, by field."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self.viewer = request.viewer
        self.now = timezone.now()
        self.uploads = HeldUploads(request)
        self.problems = self.uploads.problems
        self.values = self._read_posted_values() if request.method == "POST" else self._propose_values()

    def _read_posted_values(self) -> dict[str, Any]:
        data = self.uploads.add_ticks(self.request.POST)
        values = {name: data.getlist(name) if name in _TICKED_FIELDS else data[name] for name in data}
        values.pop("csrfmiddlewaretoken", None)

        if blank := self.request.FILES.get("blank"):
            values |= {"want": FILL, "table": "", "upload": ""}
            with catch_refusal() as attempt:
                kind = get_circular_kind(Circular.Kind.FORM)
                source = kind.hold_upload(blank.name or "", blank.read(), self.viewer, self.now)
                values["upload"] = f"{Circular.Kind.FORM}:{source}"
            if attempt.refusal:
                self.problems["blank"] = attempt.why
        return values

    def _propose_values(self) -> dict[str, Any]:
        if uuid := parse_uuid(self.request.GET.get("again", "")):
            return _copy_values(gate.get_visible_or_404(Circular.objects.all(), self.viewer, "read", uuid=uuid))

        token = self.request.GET.get("fill", "")
        draft: dict[str, Any] = self.request.session.get(_DRAFT, {})
        if token and draft.get("upload") == token:
            return dict(draft)
        return _choose_token(token) if token else {}

    @property
    def token(self) -> str:
        """What is to be filled, or ""; a table that is chosen after an upload takes its place."""
        if self.values.get("want") != FILL:
            return ""
        return str(self.values.get("table") or self.values.get("upload", ""))

    @property
    def kind_code(self) -> str:
        """The kind of circular that would be sent."""
        return self.token.partition(":")[0] or str(self.values.get("want", ""))

    @property
    def source(self) -> str:
        """The token without its kind."""
        return self.token.partition(":")[2]

    @cached_property
    def workload(self) -> Workload | None:
        """What the communities would have to add; None if nothing is chosen, or the choice is refused."""
        if not self.token:
            return None

        with catch_refusal() as attempt:
            require(self.kind_code in {Circular.Kind.FORM, Circular.Kind.TABLE}, _("请从列表中选择。"))
            return get_circular_kind(self.kind_code).measure_workload(self.source, self.viewer, self.now)
        self.problems["table" if self.values.get("table") else "blank"] = attempt.why
        return None

    def build_form(self, *, is_bound: bool) -> NewCircularForm:
        """Return the form with its values. Unbound, it complains of nothing that is still to be typed."""
        values = dict(self.values)
        if self.workload:
            values["seen"] = self.token
            values["title"] = values.get("title") or self.workload.title
        if self.workload and not is_bound:
            values["recipient"] = values.get("recipient") or self.workload.recipient
            values["confirm"] = False  # a tick that came along was for another file, or another setup

        table_kind = get_circular_kind(Circular.Kind.TABLE)
        sources = table_kind.list_sources(self.viewer) if table_kind.is_offered(self.viewer) else {}
        tables = {
            group: {f"{Circular.Kind.TABLE}:{source}": label for source, label in labels.items()}
            for group, labels in sources.items()
        }
        # A table that the address names may be too old for the list.
        if self.workload and values.get("table") and not any(self.token in labels for labels in tables.values()):
            tables[_("已选的表")] = {self.token: self.workload.name}

        files = list_named_files(values.get("kept_files", ()), self.viewer)
        values["kept_files"] = [str(file.uuid) for file in files]
        return NewCircularForm(
            values if is_bound else None,
            initial=None if is_bound else values,
            kept_files=files,
            problems=self.problems,
            tables=tables,
            takes_blank=get_circular_kind(Circular.Kind.FORM).is_offered(self.viewer),
        )

    def _require_confirmation(self, form: NewCircularForm) -> None:
        if self.workload and self.workload.questions and not form.cleaned_data["confirm"]:
            raise FieldRefusal("confirm", _("请核对后勾选。有不对的，请点“核对各列”修改。"))

    def _send(self, form: NewCircularForm) -> HttpResponse:
        deliver = None
        if form.cleaned_data["want"] == FILL:
            require(self.workload, _("请上传空白表，或选一张登记表。"))
            deliver = get_circular_kind(self.kind_code).prepare_delivery(self.source, self.viewer, self.now)

        circular = send_circular(
            kind=self.kind_code,
            terms=form.read_terms(),
            workload=self.workload,
            deliver=deliver,
            key=form.cleaned_data["key"],
            by=self.viewer,
            now=self.now,
        )
        self.request.session.pop(_DRAFT, None)
        messages.success(self.request, _("已下发。"))
        return redirect(circular.url)

    def _download(self, form: NewCircularForm) -> HttpResponse:
        require(self.workload, _("请上传空白表，或选一张登记表。"))
        recipient = form.cleaned_data["recipient"]
        if self.workload and self.workload.recipient is not None and not recipient:
            raise FieldRefusal("recipient", _("请填写接收单位。"))

        kind = get_circular_kind(self.kind_code)
        return kind.download_filled(self.source, recipient, form.cleaned_data["title"], self.viewer, self.now)

    def _leave_for_check(self) -> HttpResponse:
        source, url = get_circular_kind(self.kind_code).open_check(self.source, self.viewer, self.now)
        self.request.session[_DRAFT] = self.values | {"upload": f"{self.kind_code}:{source}"}
        return redirect(url)

    def submit(self) -> HttpResponse:
        """Do what the pressed button says, or show the form again."""
        button = self.values.get("do", "")
        if button == "check" and self.workload:
            return self._leave_for_check()

        is_unseen = self.workload is not None and self.values.get("seen") != self.token
        if (is_unseen or button == "preview") and not self.problems:
            return self.render(self.build_form(is_bound=False), is_held_back=is_unseen and button != "preview")

        form = self.build_form(is_bound=True)
        if form.is_valid():
            with refusal_as_form_error(form):
                self._require_confirmation(form)
                return self._download(form) if button == "download" else self._send(form)
        return self.render(form)

    def render(self, form: NewCircularForm, *, is_held_back: bool = False) -> HttpResponse:
        """Show the form beside what it asks; `is_held_back` if the office meant to send it unseen."""
        today = to_local_date(self.now)
        calendar = get_cached_calendar()
        coming_days = (today + timedelta(days=offset) for offset in range(1, _COUNTED_DAYS))
        row_counts = self.workload.row_counts if self.workload else {}
        chosen_counts = [row_counts.get(place.path, 0) for place in form.list_chosen_communities()]
        context = {
            "form": form,
            "workload": self.workload,
            "is_upload": self.kind_code == Circular.Kind.FORM,
            "is_held_back": is_held_back,
            "problems": [] if form.is_bound else self.problems.values(),
            "fewest_rows": min(chosen_counts, default=0),
            "most_rows": max(chosen_counts, default=0),
            "awaited": list_awaited_circulars(self.viewer, today),
            "due_on": read_sent_day(form["due_on"]),
            "working_days": " ".join(str(day) for day in coming_days if calendar.is_working_day(day)),
        }
        return render(self.request, "circulars/new.html", context, status=INVALID_FORM_STATUS if form.errors else 200)


def _choose_token(token: str) -> dict[str, Any]:
    return {"want": FILL, "table" if token.startswith(Circular.Kind.TABLE) else "upload": token}


def _copy_values(circular: Circular) -> dict[str, Any]:
    """Return the values with which a circular is sent again; only its deadline is to be typed."""
    values: dict[str, Any] = {
        "title": circular.title,
        "text": circular.text,
        "want": FILL if circular.asks_for_rows else circular.kind,
        "kept_files": [str(uuid) for uuid in circular.files.values_list("uuid", flat=True)],
        "audience": EVERYBODY,
    }
    if source := get_circular_kind(circular.kind).find_source(circular):
        values |= _choose_token(f"{circular.kind}:{source}")

    paths = {answer.community.path for answer in circular.answers.select_related("place")}
    if list_communities().exclude(path__in=paths).exists():
        values |= {"audience": CHOSEN, "communities": sorted(paths)}
    return values


@declare_page_access(verb=SEND_PERMISSION, post=True)
def edit_new_circular(request: Request) -> HttpResponse:
    """Show or take the form of a new circular."""
    get_sending_place(request.viewer)
    page = SendingPage(request)
    return page.submit() if request.method == "POST" else page.render(page.build_form(is_bound=False))
