"""The filing numbers (备案号) that a public website in China shows at the foot of its pages."""

from __future__ import annotations

import re

from django.conf import settings

ICP = "https://beian.miit.gov.cn/"
POLICE = "https://beian.mps.gov.cn/#/query/webSearch?code="


def list_website_licence_numbers() -> list[tuple[str, str]]:
    """List the configured ICP and police filing numbers, each with the URL where it can be looked up."""
    digits = "".join(str(int(digit)) for digit in re.findall(r"\d", settings.MULIN_POLICE))  # full-width ones too
    links = ((settings.MULIN_ICP, ICP), (settings.MULIN_POLICE, POLICE + digits))
    return [(number, href) for number, href in links if number]
