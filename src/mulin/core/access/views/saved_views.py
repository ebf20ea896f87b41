"""The page that saves the filters of a staff list as a view, or deletes one."""

from __future__ import annotations

import re
from functools import partial

from django import forms
from django.http import Http404, HttpResponse
from django.urls import is_valid_path
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.access.actions.saved_views import create_saved_view, delete_saved_view, list_saved_views
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import Action, ActionSubject, serve_action

# A local path with a query string, such as /desk/people/?sort=name.
LIST_ADDRESS = re.compile(r"(?P<path>/[\w-][\w/-]{0,198})\?(?P<query>[\w%=&+.~-]{1,2000})", re.ASCII)


class SavedViewForm(forms.Form):
    """The form for the name of a saved list view."""

    name = forms.CharField(label=gettext_lazy("视图名称"), max_length=20, help_text=gettext_lazy("例如：物业周例会"))


@declare_page_access(signed_in=True, post=True)
def save_or_delete_list_view(request: Request) -> HttpResponse:
    """Save the list URL in `list` as a named view; with `delete`, delete the user's view of that URL."""
    url_match = LIST_ADDRESS.fullmatch(request.GET.get("list", ""))
    if url_match is None or not is_valid_path(url_match["path"]):
        raise Http404

    by = request.viewer
    path = url_match["path"]
    query = url_match["query"]
    view = list_saved_views(by, path).filter(query=query).first()
    if "delete" in request.GET:
        if view is None:
            raise Http404
        delete = partial(delete_saved_view, uuid=view.uuid, path=path, by=by)
        note = _("仅删除该视图，不影响列表中的记录。")
        action = Action(_("删除视图"), lambda _form: delete(), note=note, success=_("视图已删除。"))
        return serve_action(request, ActionSubject(title=view.name, url=view.url), action)

    action = Action(
        _("存为视图"),
        lambda form: create_saved_view(name=form.cleaned_data["name"], path=path, query=query, by=by),
        SavedViewForm,
        note=_("视图仅您可见。筛选条件和排序会保存，查找居民的关键词不会保存。"),
    )
    return serve_action(request, ActionSubject(title=_("返回列表"), url=f"{path}?{query}"), action)
