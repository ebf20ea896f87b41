"""Choosing the community for a WeChat message whose sender has linked no card."""

from __future__ import annotations

from mulin.apps.voice.models import WeChatMessage
from mulin.apps.voice.wechat import links
from mulin.core.notifications.models import Channel, Wish
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import find_community_of_path, get_community_path, list_communities

MIN_NAME_LENGTH = 3  # characters of a name that is looked for inside a sentence


def find_exact_community(text: str) -> Place | None:
    """Return the community whose name is the whole text, with or without 社区 or 村."""
    name = "".join(filter(str.isalnum, text))
    matches = [
        community for community in list_communities() if name and community.name in {name, f"{name}社区", f"{name}村"}
    ]
    return matches[0] if len(matches) == 1 else None


def find_mentioned_community(text: str) -> Place | None:
    """Return the one community that the text names, itself or by one of its compounds or hamlets."""
    inner_places = Place.objects.filter(parent__in=list_communities()).exclude(kind__in=(Kind.BUILDING, Kind.DOOR))
    for places in (list_communities(), inner_places):
        named = [(name, path) for name, path in places.values_list("name", "path") if name in text]
        paths = {get_community_path(path) for name, path in named if len(name) >= MIN_NAME_LENGTH}
        if paths:
            return find_community_of_path(paths.pop()) if len(paths) == 1 else None
    return None


def find_sender_community(sender: links.Sender, openid: str) -> Place | None:
    """Return the community of a sender's last message, else of their receipts, else of their notifications."""
    earlier = WeChatMessage.objects.filter(sender_mac__in=sender).exclude(community_path="").order_by("-pk")
    wishes = Wish.objects.filter(way=Channel.WECHAT, address=openid, person__left_on=None).order_by("-set_at", "-pk")
    communities_by_path = {community.path: community for community in list_communities()}
    for paths in (
        earlier.values_list("community_path", flat=True)[:1],
        links.list_linked_receipts(sender).values_list("place_path", flat=True),
        wishes.values_list("person__place_path", flat=True),
    ):
        for path in map(get_community_path, paths):
            if path in communities_by_path:
                return communities_by_path[path]
    if len(communities_by_path) == 1:
        [only_community] = communities_by_path.values()
        return only_community
    return None
