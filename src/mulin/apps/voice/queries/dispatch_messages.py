"""What a unit is sent about a matter: its public title and place, the deadline and the link, and nothing else."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import datetime

from django.utils import translation
from django.utils.text import Truncator

from mulin.apps.voice.dispatch_links import build_dispatch_url, get_dispatch_token
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatch_content import describe_matter_place
from mulin.apps.voice.queries.dispatches import is_matter_urgent
from mulin.apps.voice.queries.matters import to_last_second
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.notifications import backends
from mulin.core.notifications.message import Message, build_text_message
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.queries import HOTLINE, find_community_of_path, get_duty_phone

_CUT_LENGTH = 30  # characters; what Alibaba Cloud takes for an address


def _name_dispatch(dispatch: Dispatch) -> str:
    """Return what kind of work it is, in the five characters that a template's `event` holds."""
    is_urgent = is_matter_urgent(dispatch.matter)
    if dispatch.is_assisting:
        return "紧急协办" if is_urgent else "协办"
    if dispatch.matter.handover == str(dispatch.unit.uuid):
        return "紧急转派" if is_urgent else "转派待签收"
    return "紧急派单" if is_urgent else "新派单"


def _describe_deadline(dispatch: Dispatch) -> str:
    due = dispatch.matter.due_at
    return f"请于{format_deadline(due)}前办理" if due else "请尽快办理"


@translation.override("zh-hans")
def compose_dispatch_text(dispatch: Dispatch) -> str:
    """Return the text of a dispatch, as it is sent or copied to WeChat; without a link it names whom to ring."""
    matter = dispatch.matter
    title = matter.title.rstrip("。")
    text = (
        f"{_name_dispatch(dispatch)}：{title}。地点：{describe_matter_place(matter)}。{_describe_deadline(dispatch)}。"
    )

    if url := build_dispatch_url(dispatch):
        return f"{text}打开链接查看和反馈，无需登录：{url}"

    phone = get_duty_phone(find_community_of_path(matter.place_path))
    if phone == HOTLINE:  # no number was entered, and the hotline knows nothing of the matter
        return f"{text}详情和办理结果请联系社区。"
    return f"{text}详情和办理结果请致电社区 {phone}。"


def compute_message_key(dispatch: Dispatch, way: str) -> str:
    """Return the key of the latest attempt's message; a job that runs twice gives the gateway the same one."""
    return hashlib.sha256(f"{dispatch.uuid} {dispatch.attempt} {way}".encode()).hexdigest()[:32]


@translation.override("zh-hans")
def build_dispatch_message(dispatch: Dispatch, way: str, address: str, now: datetime) -> Message:
    """Build a dispatch's message as the gateway of that way would send it; check `whole` before sending it."""
    matter = dispatch.matter
    event = _name_dispatch(dispatch)
    place = describe_matter_place(matter)
    short_message = ShortMessage(
        f"{event}，{_describe_deadline(dispatch)}。地点：{place}",
        TemplateKind.ANSWER,
        title=matter.title,
        event=event,
        when=to_last_second(matter.due_at),
        place=place,
    )
    text = compose_dispatch_text(dispatch)
    message = build_text_message(address, text, compute_message_key(dispatch, way), now, short_message)

    community = find_community_of_path(matter.place_path)
    token = get_dispatch_token(dispatch) if build_dispatch_url(dispatch) else ""
    variables = {
        "community": community.name if community else "",
        "phone": get_duty_phone(community),
        "number": matter.thread.number,
        "token": token,
    }
    message = replace(message, variables={**message.variables, **variables})

    # No provider takes an address in a variable. The template for dispatches has it in its fixed text, up to the
    # token, so that one is of no use without a link.
    gateway = backends.find_channel_backend(way)
    with_link = _fit_to_template_with_link(gateway, message) if token else None
    return with_link or backends.fit_message_to_backend(gateway, message)


def _fit_to_template_with_link(gateway: backends.GatewayBackend | None, message: Message) -> Message | None:
    """Fit a message to the template for dispatches, if there is one; its link shows whatever has to be cut."""
    cut_values = {
        name: Truncator(message.variables.get(name, "")).chars(_CUT_LENGTH, truncate="…") for name in ("title", "place")
    }
    for variables in (message.variables, {**message.variables, **cut_values}):
        candidate = replace(message, form=TemplateKind.DISPATCH, variables=variables)
        fitted_message = backends.fit_message_to_backend(gateway, candidate)
        if fitted_message.form == TemplateKind.DISPATCH:
            return fitted_message
    return None
