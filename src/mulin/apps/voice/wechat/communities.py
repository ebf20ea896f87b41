"""Choosing the community for a WeChat message whose sender has linked no card."""

from __future__ import annotations

from itertools import chain

from mulin.apps.voice.models import WeChatMessage
from mulin.apps.voice.wechat import links
from mulin.core.notifications.models import Channel, Wish
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_community_of_path, get_community_path, list_communities

MIN_NAME_LENGTH = 3  # characters of a name that is looked for inside a sentence


def find_exact_community(text: str) -> Place | None:
    """Return the community whose name is the whole text, with or without 社区 or 村."""
    name = "".join(filter(str.isalnum, text))
    if not name:
        return None

    full_names = {name, f"{name}社区", f"{name}村"}
    communities = list_communities()
    matches = [community for community in communities if community.name in full_names]
    matches = matches or [community for community in communities if full_names & {*community.list_former_names()}]
    return matches[0] if len(matches) == 1 else None


def find_mentioned_community(text: str) -> Place | None:
    """Return the one community that the text names, itself or by one of its compounds or hamlets."""
    inner_places = (
        Place.objects.standing().filter(parent__in=list_communities()).exclude(kind__in=(Kind.BUILDING, Kind.DOOR))
    )
    for places in (list_communities(), inner_places):
        community_paths = {
            get_community_path(path)
            for name, path in places.values_list("name", "path")
            if len(name) >= MIN_NAME_LENGTH and name in text
        }
        if len(community_paths) > 1:
            return None
        if community_paths:
            return find_community_of_path(community_paths.pop())
    return None


def find_sender_community(sender: links.Sender, openid: str) -> Place | None:
    """Return the community of a sender's last message, else of their receipts, else of their notifications."""
    earlier = WeChatMessage.objects.filter(sender_mac__in=sender).exclude(community_path="").order_by("-pk")
    wishes = Wish.objects.filter(way=Channel.WECHAT, address=openid, person__left_on=None).order_by("-set_at", "-pk")
    communities_by_path = {community.path: community for community in list_communities()}

    # Each of these is queried only if those before it name no community.
    last_message_paths = earlier.values_list("community_path", flat=True)[:1]
    receipt_paths = links.list_linked_receipts(sender).values_list("place_path", flat=True)
    notification_paths = wishes.values_list("person__place_path", flat=True)
    for path in chain(last_message_paths, receipt_paths, notification_paths):
        if community := communities_by_path.get(get_community_path(path)):
            return community

    if len(communities_by_path) == 1:
        [only_community] = communities_by_path.values()
        return only_community
    return None
