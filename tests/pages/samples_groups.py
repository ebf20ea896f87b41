"""Pages of units and other groups.

`page` registers a URL name for the tests that open every page. Its second argument is a function that returns the URL's
kwargs when the page is opened. `desk=True` marks a staff page, which is checked against other sizes of type.
"""

from __future__ import annotations

from typing import Any

from mulin.core.groups.models import Group, Office
from tests.pages import samples_meetings  # noqa: F401  its committee has a head
from tests.pages.samples import page
from tests.pages.samples_voice import as_office, as_worker


def group_arguments_for(key: str) -> Any:
    return lambda: {"group": Group.objects.get(key=key).uuid}


page("groups", sign_in=as_worker, desk=True)
page("groups", query="?q=没有的", sign_in=as_office, desk=True)
page("group", group_arguments_for("GH:property"), sign_in=as_worker, desk=True)
page("group", group_arguments_for("GH:property"), query="?do=contact", sign_in=as_worker, desk=True)
page("group", group_arguments_for("GH:committee"), sign_in=as_office, desk=True)
page("offices", group_arguments_for("GH:committee"), sign_in=as_office, desk=True)
# `samples_meetings` is imported because its rows include an `Office`: that of the committee's head.
page("office-end", lambda: {"office": Office.objects.earliest("pk").uuid}, sign_in=as_office, desk=True)
page("group-new", sign_in=as_office, desk=True)
page("group", group_arguments_for("GH:committee"), query="?do=edit", sign_in=as_office, desk=True)
page("group-end", group_arguments_for("GH:property"), sign_in=as_office, desk=True)
