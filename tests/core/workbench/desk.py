"""A small staff area made of the patterns: a list of residents, as a queryset or as a sequence, and their records."""

from __future__ import annotations

from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.urls import path

from mulin.core import gate
from mulin.core.exports.disclosure import Disclosure
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.workbench import (
    Action,
    BulkAction,
    Cell,
    ChoiceFilter,
    Column,
    DateFilter,
    Export,
    Link,
    Listing,
    ListTab,
    Record,
    SearchFilter,
    serve_list,
    serve_record,
)
from mulin.project import urls


class YearForm(forms.Form):
    year = forms.IntegerField(label="出生年份")


def build_year_action(people: list[Person], *, offered: bool = True) -> Action:
    def set_year(form: YearForm) -> None:
        if form.cleaned_data["year"] < 1900:
            raise Refusal("年份太早了。")
        Person.objects.filter(pk__in=[person.pk for person in people]).update(birth_year=form.cleaned_data["year"])

    return Action("改年份", set_year, YearForm, offered=offered, note="不公开。")


@declare_page_access(verb="people.read", post=True)
def list_people(request: Request, kind: str) -> HttpResponse:
    residents = gate.filter_visible(Person.objects.order_by("pk"), request.viewer, "list")
    listing = Listing(
        title="居民",
        rows=residents if kind == "queryset" else list(residents),
        views=[ListTab("全部"), ListTab("五〇年生", "?year=1950")],
        filters=[
            SearchFilter("姓名", ["name"]),
            ChoiceFilter("year", "年份", [(1950, "1950 年"), (1960, "1960 年"), (1970, "1970 年")], "birth_year"),
            DateFilter("登记日期", "added_at__date"),
        ],
        columns=[
            Column("姓名", lambda person: Cell(person.name, href=f"/person/{person.uuid}/")),
            Column("出生年份", "birth_year", sort="birth_year", numeric=True),
        ],
        key="uuid",
        bulk={"year": BulkAction("改年份", build_year_action)},
        # An export declares for the access log whom it names, which kind of their data it shows, and for what purpose.
        # "phone" is only a sample of such a kind.
        export=Export(lambda people: Disclosure([person.uuid for person in people], field="phone", purpose="导出")),
        default_post="year",  # the action of a POST that names none
        per_page=3,
    )
    return serve_list(request, listing)


@declare_page_access(verb="people.read", post=True)
def show_person(request: Request, uuid: UUID) -> HttpResponse:
    person = gate.get_visible_or_404(Person.objects.all(), request.viewer, "read", uuid=uuid)

    def require_year() -> None:
        require(person.birth_year, "还没有登记年份。")

    def forget_year(_form: forms.Form) -> None:
        require_year()
        Person.objects.filter(pk=person.pk).update(birth_year=None)

    actions = {
        "year": build_year_action([person], offered=person.birth_year is None),
        "forget": Action("清除年份", forget_year, guard=require_year),
        "leave": Action("返回名单", lambda _form: "/people/queryset/", group="整理"),
    }
    record = Record(title=person.name, url=request.path, template="workbench/record.html")
    return serve_record(request, record, actions, next_step="year", links=[Link("首页", "/")])


urlpatterns = [path("people/<slug:kind>/", list_people), path("person/<uuid:uuid>/", show_person), *urls.urlpatterns]
