"""The public register (公开台账): its entries, daily check codes, checking a printed code, and attachments."""

from __future__ import annotations

from django import forms
from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import render
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.safestring import SafeString
from django.utils.translation import gettext_lazy as _
from django.utils.translation import gettext_noop

from mulin.apps.culture.queries.officer_names import map_officer_names
from mulin.apps.voice.models import Voice
from mulin.apps.voice.rules.attachment_roles import RESIDENT_PHOTO_ROLES
from mulin.canon import normalize_typed_code
from mulin.core import gate, storage
from mulin.core.access.actor_names import get_public_actor_names
from mulin.core.exports.disclosure import NOBODY, Disclosure, iter_column_uuids, mark_as_download
from mulin.core.gate import Viewer
from mulin.core.records import queries
from mulin.core.records.days import find_day_by_checksum
from mulin.core.records.entry_text import describe_entry, get_resident_label
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.records.models import Attachment, Day, Restore, Thread
from mulin.core.records.writing import parse_entry_rows
from mulin.core.takedowns.policies import WORKER
from mulin.core.web.pages import Request, declare_page_access
from mulin.portal.public_pages import PAGES, get_thread_link

PAGE_SIZE = 20
DAYS_PER_PAGE = 30
CODE_LENGTH = 12  # of a day's code


class CheckCodeForm(forms.Form):
    """Form for a daily check code copied from a printed notice."""

    code = forms.CharField(
        label=_("纸上的校验码"),
        max_length=40,
        help_text=_("印在公告和社区报上，共三组，如 MGSW-HEM3-20E7"),
        widget=forms.TextInput(attrs={"autocomplete": "off", "autocapitalize": "characters"}),
    )

    def clean_code(self) -> str:
        """Require all twelve characters, so that an incomplete code is not reported as unknown."""
        code: str = self.cleaned_data["code"]
        length = len(normalize_typed_code(code))
        if length != CODE_LENGTH:
            raise forms.ValidationError(_("校验码应为 12 位，您输入了 %(n)s 位。"), params={"n": length})
        return code


def _get_register_link(thread: Thread, viewer: Viewer) -> str:
    """Return a thread's page; for its staff, the take-down page of a public thread that has no page of its own."""
    has_own_page = thread.kind in PAGES
    if thread.public and not has_own_page and viewer.can(WORKER, thread.place_path):
        return reverse("takedown", args=[thread.number])
    return get_thread_link(thread)


def _render_register_entries(request: Request) -> SafeString:
    page = queries.RegisterPaginator(PAGE_SIZE).get_page(request.GET.get("page"))
    entries = list(page)
    parsed_entries = parse_entry_rows(entries)
    actor_names = get_public_actor_names({parsed.actor for parsed in parsed_entries})
    officer_names = map_officer_names(entries)

    table = []
    for entry, parsed in zip(entries, parsed_entries, strict=True):
        link = _get_register_link(entry.thread, request.viewer)
        public_name = actor_names.get(parsed.actor) or officer_names.get(entry.seq)
        actor_name = public_name or get_resident_label(parsed, entry.thread.kind)
        sentence, _detail = describe_entry(entry.thread.kind, parsed)
        table.append((entry, link, actor_name, sentence))

    return render_to_string("portal/register_lines.html", {"request": request, "page": page, "table": table})


@declare_page_access(everybody=True)
def show_public_register(request: Request) -> HttpResponse:
    """Show the register's entries, newest first, without the text of private reports."""
    # Staff have links of their own, so the fragment is shared by those who work for the same places.
    staff_paths = sorted({grant.path for grant in request.viewer.grants if grant.verb == WORKER})
    cache_key = f"register.{staff_paths}?{request.GET.urlencode()}"
    context = {
        "lines": get_cached_fragment(cache_key, lambda: _render_register_entries(request)),
        "day": queries.find_latest_day_with_checksum(),
        "form": CheckCodeForm(),
        "restores": Restore.objects.order_by("pk"),
    }
    return render(request, "portal/register.html", context)


@declare_page_access(everybody=True)
def verify_printed_daily_check_code(request: Request) -> HttpResponse:
    """Verify the daily check code printed on a notice against the public register as it is now."""
    form = CheckCodeForm(request.GET or None)
    verification = None
    restores = Restore.objects.none()
    if request.GET and form.is_valid():
        day = find_day_by_checksum(form.cleaned_data["code"])
        if day is None:
            restores = Restore.objects.order_by("pk")
            form.add_error("code", _("未查到该校验码，请核对后重试。如确认无误，请保存好纸质原件，并告知其他居民。"))
        else:
            verification = queries.verify_day_checksum_in_register(day)

    status = 422 if form.is_bound and form.errors else 200
    context = {"form": form, "found": verification, "restores": restores}
    return render(request, "portal/register_check.html", context, status=status)


@declare_page_access(everybody=True)
def list_daily_register_check_codes(request: Request) -> HttpResponse:
    """List the register's daily check codes, newest first."""
    page = Paginator(Day.objects.order_by("-date"), DAYS_PER_PAGE).get_page(request.GET.get("page"))
    return render(request, "portal/register_days.html", {"page": page})


@declare_page_access(everybody=True)
def serve_thread_attachment(request: Request, uuid: str) -> HttpResponse:
    """Return a thread's photo or PDF to a viewer who may see it."""
    viewer = request.viewer
    attachment = gate.get_visible_or_404(Attachment.objects.select_related("thread"), viewer, "read", uuid=uuid)
    content = storage.read_file(attachment.path)
    if content is None:
        raise Http404

    response = HttpResponse(content, content_type=attachment.content_type)
    is_pdf = attachment.content_type != "image/jpeg"
    if is_pdf:
        # Downloading a file that residents handed in is logged as a disclosure of the report's speakers.
        discloses = NOBODY
        if attachment.role in RESIDENT_PHOTO_ROLES:
            speaker_uuids = iter_column_uuids(Voice.objects.filter(thread=attachment.thread_id), "speaker__uuid")
            discloses = Disclosure(speaker_uuids, field="words", purpose=gettext_noop("下载交来的文件"))
        mark_as_download(response, f"{attachment.uuid}.pdf", discloses=discloses)

    is_public = attachment.audience == Attachment.PUBLIC and attachment.thread.public
    response["Cache-Control"] = "private, max-age=86400" if is_public else "private, no-store"  # it may be withdrawn
    return response
