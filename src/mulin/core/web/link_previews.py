"""Telling a person who opens a link from a program that fetches it for a preview or a scan."""

from __future__ import annotations

import re

from django.http import HttpRequest

_PROGRAM_NAME = re.compile(r"bot\b|spider|crawler|preview|externalhit", re.IGNORECASE)


def is_link_preview(request: HttpRequest) -> bool:
    """Return whether a request gives itself away as a program's; one that poses as a browser cannot be told."""
    headers = request.headers
    is_prefetch = any(name in headers for name in ("Sec-Purpose", "Purpose", "X-Purpose", "X-Moz"))
    is_part_of_other_page = headers.get("Sec-Fetch-Mode", "navigate") != "navigate"
    if request.method == "HEAD" or is_prefetch or is_part_of_other_page:
        return True

    agent = headers.get("User-Agent", "")
    if not agent:
        return False
    # Every browser calls itself Mozilla and names its languages.
    is_like_browser = agent.startswith("Mozilla/") and "Accept-Language" in headers
    return not is_like_browser or bool(_PROGRAM_NAME.search(agent))
