"""The demo's start page, where one button signs in as any role; outside the demo it does not exist."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from functools import wraps
from typing import Any

from django.conf import settings
from django.contrib import auth
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.election.rules.defaults import RESIDENTS
from mulin.apps.voice.actions.receipts import derive_receipt_secret
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.matter import JUDGING
from mulin.apps.voice.views.receipt_session import remember_receipt_in_session
from mulin.core.access.actions import sign_in_as_demo_user
from mulin.core.access.models import Card, Login
from mulin.core.i18n.language import is_english_active
from mulin.core.web.pages import Request, View, declare_page_access
from mulin.demo import borrowing, build, year
from mulin.demo.context import build_story_form_token, get_story_reference_number
from mulin.demo.map import render_town_svg
from mulin.demo.staff import PASSWORD

SLIP = "slip"
CARD = "card"
KEEPER = "keeper"
# How many days before an election held today each step was taken.
ELECTION_DAYS_AGO = {"listed": RESIDENTS.list_days, "objected": RESIDENTS.list_days - 2, "proxy": 2}
SLIP_STORIES = ("now-bench-slats", "flagship")  # the first that waits to be judged, else the last


@dataclass(frozen=True)
class DemoRole:
    """A role that a demo visitor can take: its account, its description and its first page."""

    key: str
    title: str | Promise
    description: str | Promise
    icon: str
    username: str = ""
    to: str = "desk"


ROLES = (
    DemoRole(SLIP, gettext_lazy("居民（凭回执）"), gettext_lazy("查看办理进度，评价是否解决"), "ticket"),
    DemoRole(
        CARD, gettext_lazy("居民（凭邻里卡）"), gettext_lazy("在家反映问题，查看自己的全部反映"), "qr-code", to="home"
    ),
    DemoRole(KEEPER, gettext_lazy("书屋志愿者"), gettext_lazy("凭邻里卡值班，办理借还书、签收书箱"), "book-open"),
    DemoRole(
        "worker",
        gettext_lazy("社工"),
        gettext_lazy("处理待办，登记、受理诉求，派单，走访居民"),
        "pencil-line",
        username="gh-worker",
    ),
    DemoRole(
        "secretary",
        gettext_lazy("社区书记"),
        gettext_lazy("查看社区概览，生成月报，召集会议"),
        "users-round",
        username="gh-secretary",
    ),
    DemoRole(
        "unit",
        gettext_lazy("承办单位（物业）"),
        gettext_lazy("签收事项，承诺时限，上传照片并办结"),
        "handshake",
        username="gh-property",
        to="voice:unit",
    ),
    DemoRole(
        "office",
        gettext_lazy("街道办"),
        gettext_lazy("查看街道概览，催办、督办、改派事项"),
        "building-2",
        username="office-1",
        to="reports:office",
    ),
    DemoRole(
        "callback",
        gettext_lazy("回访员"),
        gettext_lazy("电话回访居民，登记评价"),
        "phone",
        username="callback",
        to="voice:calls",
    ),
    DemoRole(
        "steward",
        gettext_lazy("管理员"),
        gettext_lazy("管理账号与权限，重置密码"),
        "key-round",
        username="steward",
        to="access:logins",
    ),
)


def require_demo_mode(view: View) -> View:
    """Decorate a view so that it responds with 404 outside demo mode."""

    @wraps(view)
    def demo_view(request: Request, *args: Any, **kwargs: Any) -> HttpResponse:
        if settings.MULIN_MODE != "demo":
            raise Http404
        return view(request, *args, **kwargs)

    return demo_view


def get_built_demo_or_404() -> build.DemoInfo:
    """Return the description of the built demo, or raise Http404 if none was built."""
    demo_info = build.find_demo_info()
    if demo_info is None:
        raise Http404
    return demo_info


def choose_story_for_demo_receipt() -> str:
    """Choose the demo story whose receipt the visitor holds, preferring one that awaits evaluation."""
    for story in SLIP_STORIES:
        if Matter.objects.filter(thread__number=get_story_reference_number(story), phase__in=JUDGING).exists():
            return story
    return SLIP_STORIES[-1]


def get_story_receipt(story: str) -> tuple[str, str]:
    """Return the reference number and the secret of a demo story's receipt."""
    number = get_story_reference_number(story)
    if not number:
        raise Http404
    return number, derive_receipt_secret(number, build_story_form_token(story))


def find_demo_card_and_pin() -> tuple[Card, str] | None:
    """Return one of the demo's neighbour cards with its PIN, which is known only in the demo."""
    for community, pin in year.CARD_PINS.items():
        card = Card.objects.filter(person__place_path__contains=f"/{community}/", revoked_at=None).first()
        if card is not None:
            return card, pin
    return None


@declare_page_access(everybody=True)
@require_demo_mode
def show_demo_start(request: Request) -> HttpResponse:
    """Show the demo's roles, with the credentials that each needs."""
    demo_info = get_built_demo_or_404()
    number, secret = get_story_receipt(choose_story_for_demo_receipt())
    english = is_english_active()
    today = timezone.localdate()
    context = {
        "built": demo_info,
        "english": english,
        "roles": ROLES,
        "number": number,
        "secret": secret,
        "card": find_demo_card_and_pin(),
        "password": PASSWORD,
        "days": {name: today - timedelta(days=days_ago) for name, days_ago in ELECTION_DAYS_AGO.items()},
        "town": render_town_svg(demo_info.seed, _("百果街道地图（虚构）"), english=english),
    }
    return render(request, "demo/start.html", context)


@declare_page_access(everybody=True, post=True)
@require_demo_mode
def sign_in_as_demo_role(request: Request, role: str) -> HttpResponse:
    """Sign in as a demo role; a GET only redirects to the start page."""
    get_built_demo_or_404()
    if request.method != "POST":
        return redirect("demo")
    return redirect(take_demo_role(request, role))


def take_demo_role(request: Request, role: str) -> str:
    """Sign the visitor in as a demo role, and return the path of its first page."""
    demo_role = next((candidate for candidate in ROLES if candidate.key == role), None)
    if demo_role is None:
        raise Http404

    resident_sign_ins: dict[str, Callable[[Request], str]] = {
        SLIP: _sign_in_with_demo_receipt,
        CARD: _sign_in_with_demo_neighbour_card,
        KEEPER: _sign_in_as_demo_librarian,
    }
    if role in resident_sign_ins:
        return resident_sign_ins[role](request)

    login = Login.objects.filter(username=demo_role.username, is_active=True).first()
    if login is None:
        raise Http404

    sign_in_as_demo_user(request, login)
    return reverse(demo_role.to)


def _sign_in_with_demo_receipt(request: Request) -> str:
    number, _secret = get_story_receipt(choose_story_for_demo_receipt())
    auth.logout(request)
    remember_receipt_in_session(request, number)
    return reverse("voice:slip", args=[number])


def _sign_in_with_demo_neighbour_card(request: Request) -> str:
    card_and_pin = find_demo_card_and_pin()
    if card_and_pin is None:
        raise Http404

    card, _pin = card_and_pin
    login = Login.objects.filter(person=card.person).first()
    if login is None:
        raise Http404

    sign_in_as_demo_user(request, login)
    return reverse("home")


def _sign_in_as_demo_librarian(request: Request) -> str:
    login = Login.objects.filter(person__offices__group__key=borrowing.KEEPERS).first()
    if login is None:
        raise Http404
    sign_in_as_demo_user(request, login)
    return reverse("sharing:line")
