"""Sharing a thread in a WeChat group (发到群里), as a text to copy and as a picture with a QR code."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.utils import timezone
from django.utils.cache import add_never_cache_headers
from django.utils.text import Truncator
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.core.dates import to_local_time
from mulin.core.exports.disclosure import NOBODY, Disclosure, mark_as_download
from mulin.core.exports.pdf_response import build_pdf_unavailable_response, find_print_theme
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.i18n.stored_titles import translate_stored_text
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.core.publications import group_posts
from mulin.core.publications.group_posts import GroupPost
from mulin.core.records.models import Thread
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.public_links import to_public_url
from mulin.core.workbench import choose_base_template
from mulin.engines import typeset
from mulin.engines.typeset.phone_picture import PPI
from mulin.portal import public_pages


@dataclass(frozen=True)
class GroupPostDraft:
    """A WeChat group post with its sender and the URL it links to, which is empty without a public address."""

    post: GroupPost
    thread: Thread
    community: str
    phone: str
    link: str
    now: datetime

    @property
    def text(self) -> str:
        """Return the message to paste; the link has its own line, so that WeChat ends it in the right place."""
        post = self.post
        line_format = _("%(label)s：%(value)s")
        lines = [
            _("【%(community)s · %(kind)s】") % {"community": self.community, "kind": post.kind},
            post.title,
            post.text,
        ]
        for label, value in post.facts:
            shown_value = f"\n{value}" if "\n" in value else value  # several lines begin below their label
            lines.append(line_format % {"label": label, "value": shown_value})
        lines.append(line_format % {"label": _("电话"), "value": self.phone})

        if self.link:
            link_label = line_format % {"label": post.call, "value": ""}  # `call` invites readers to open the link
            lines += [link_label.strip(), self.link]
        else:
            lines.append(line_format % {"label": _("编号"), "value": self.thread.number})

        return "\n".join(line for line in lines if line)

    @property
    def picture_url(self) -> str:
        """Return the URL of the post's picture."""
        return reverse("group-picture", args=[self.thread.number, self.post.name])

    def build_picture(self) -> typeset.PhonePicture:
        """Return the content of the post's picture, dated because it may be forwarded after things change."""
        post = self.post
        made_at = to_local_time(self.now)
        # The kind and the title are cut to the lengths that `PhonePicture` takes.
        return typeset.PhonePicture(
            community=self.community,
            kind=Truncator(post.kind).chars(24),
            title=Truncator(post.title).chars(200),
            text=post.text,
            facts=post.facts,
            link=self.link,
            scan=_("长按识别二维码") + f"\n{post.call}",
            foot=[
                _("%(label)s：%(value)s") % {"label": _("电话"), "value": self.phone},
                self.thread.number,
                _("%(when)s 制图") % {"when": f"{format_short_date(made_at.date())} {made_at:%H:%M}"},
            ],
        )


def _build_default_wechat_post(thread: Thread, _now: datetime) -> list[GroupPost]:
    """Return the default post for a thread whose app has no builder: its public title and link."""
    return [
        GroupPost(
            kind=public_pages.describe_thread_kind(thread),
            title=translate_stored_text(thread.title) or thread.number,
            call=_("查看详情"),
        )
    ]


def _list_wechat_post_drafts(request: Request, number: str) -> list[GroupPostDraft]:
    thread = get_object_or_404(Thread, number=number)
    now = timezone.now()
    path = public_pages.find_thread_public_page_path(thread)
    if not path:
        raise Http404

    build_posts = group_posts.find_post_builder(thread.kind) or _build_default_wechat_post
    posts = list(build_posts(thread, now))
    if not posts:
        raise Http404

    posts = group_posts.add_group_only_posts(posts, thread, request.viewer, now)
    community = find_community_of_path(thread.place_path)
    link = to_public_url(request.build_absolute_uri(path))
    sender = community.title if community else _("睦邻")
    return [
        GroupPostDraft(post, thread, sender, choose_duty_phone(community, find_subdistrict()), link, now)
        for post in posts
    ]


@declare_page_access(everybody=True)
def show_wechat_group_posts(request: Request, number: str) -> HttpResponse:
    """Show the text and picture of each WeChat group post that a thread currently has."""
    drafts = _list_wechat_post_drafts(request, number)
    first_draft = drafts[0]
    public_url = public_pages.find_thread_public_page_path(first_draft.thread)
    context = {
        "drafts": drafts,
        "layout": choose_base_template(request.viewer),
        "public_url": public_url,
        "next_steps": group_posts.list_next_action_links(first_draft.thread, request.viewer, first_draft.now),
    }
    return render(request, "portal/group_posts.html", context)


@declare_page_access(everybody=True)
def serve_wechat_post_picture(request: Request, number: str, name: str) -> HttpResponse:
    """Return one WeChat group post as a PNG in its community's colours."""
    draft = next((draft for draft in _list_wechat_post_drafts(request, number) if draft.post.name == name), None)
    if draft is None:
        raise Http404

    try:
        (picture,) = typeset.pictures(
            "phone_picture", draft.build_picture(), ppi=PPI, look=find_print_theme(draft.thread.place_path)
        )
    except typeset.NoFont as reason:
        return build_pdf_unavailable_response(reason)

    response = HttpResponse(picture, content_type="image/png")
    discloses = NOBODY
    if draft.post.people:
        discloses = Disclosure(draft.post.people, "name", gettext_noop("制作发回群里的图片"))
        add_never_cache_headers(response)  # an anonymous visitor gets a different picture at this URL

    return mark_as_download(response, f"{number}-{name}.png", discloses=discloses, inline=True)
