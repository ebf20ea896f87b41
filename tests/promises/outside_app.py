"""An app from outside the repository, written against version 0.1.0. Its imports and calls must not be modernised.

Run as a program it joins the installation of its environment, and checks that Mulin asks it at every point.
"""

# ruff: noqa: PLC0415 - models can be imported only once the apps are loaded

from __future__ import annotations

import django
from django.apps import AppConfig, apps
from django.conf import settings
from django.db import connection, models, transaction
from django.http import HttpResponse
from django.test import Client
from django.urls import include, path
from django.utils import timezone

from mulin.project import settings as mulin_settings

NAME, TITLE = "gardens", "共享菜园"
urlpatterns: list[object] = []
heard: list[object] = []


class OpenToAll:
    def visible(self, rows, viewer, purpose):
        return rows

    def may(self, viewer, verb, row):
        return verb == "read"


class Gateway:
    def __init__(self, way):
        self.way = way

    def send(self, *, to, text, key):
        heard.append(text)


class Gardens(AppConfig):
    name, label = __name__, NAME

    def ready(self):
        from mulin.core import events, gate, jobs, news
        from mulin.core.people import dealings, expected, holdings, merging
        from mulin.core.records import checks, figures, finding, owed, retention, telling

        class Plot(models.Model):
            person = models.ForeignKey("people.Person", models.CASCADE)
            crop = models.TextField()
            due = models.DateField()

        plots, now = Plot.objects, timezone.now()
        gate.register(Plot, OpenToAll())
        checks.register(checks.Check(TITLE, plots.count, lambda: iter([1, checks.Finding(NAME, "该浇水了")])))
        telling.register([NAME], lambda line: (TITLE, line.verb))
        finding.register(
            finding.Kind(NAME, TITLE, plots.count, lambda pks: (finding.Text(one.pk, one.crop) for one in plots.all()))
        )
        figures.register(figures.Figure(NAME, TITLE, lambda place, first, last: plots.count()))
        holdings.register(
            NAME,
            TITLE,
            lines=lambda person: [holdings.Row(one.due, TITLE, one.crop, NAME) for one in plots.filter(person=person)],
            fates=lambda person: [holdings.Fate(plots.filter(person=person))],
            erase=lambda person, by, now: holdings.Done(plots.filter(person=person).delete()[0]),
            covers=["gardens.Plot"],
        )
        merging.register(
            NAME, merging.Part(moves=("gardens.Plot.person",), figures=lambda _: [merging.Figure(TITLE, 1)])
        )
        retention.register(retention.Kept(NAME, TITLE, 30, TITLE, lambda now, days: plots.all(), retention.delete))
        news.register(NAME, lambda span: [news.Piece(key=NAME, section="life", title=TITLE, text=("萝卜熟了。",))])
        dealings.register(NAME, lambda person, viewer, most: [dealings.Dealing(now, TITLE, "萝卜")])
        expected.register(NAME, lambda people, first, last: [expected.Span(one, first, last, TITLE) for one in people])
        owed.register(
            owed.Kind(NAME, TITLE, "", lambda viewer, now: plots.all(), day="due", text="crop", key="id", url=str)
        )
        events.subscribe(events.FileRemoved, heard.append)
        jobs.register(NAME, lambda work: work.tell(plots=plots.count()), title=TITLE)
        join_at_later_points()


def join_at_later_points():
    """The points that were added after 0.1.0."""
    from mulin.core import priorities
    from mulin.core.people import proofs, taking_part
    from mulin.core.places import bookings
    from mulin.core.records import definitions, owed

    plots = apps.get_model(NAME, "Plot").objects
    sign = owed.Sign(plots.model, models.Q(), "")
    owed.recusals.append(owed.Recusal("", lambda viewer: plots.filter(crop="白菜"), "id", sign))
    columns = {"day": "due", "text": models.Value("除草"), "key": "id"}
    owed.register(owed.Kind("weeds", TITLE, "", lambda viewer, now: plots.all(), url=str, sign=sign, **columns))
    words = dict.fromkeys(("title", "sentence", "of", "nobody", "how"), TITLE)
    bookings.register(NAME, lambda rooms, first, last: [bookings.Booking(one, first, last, NAME) for one in rooms])
    proofs.register(NAME, lambda proof: 45)
    definitions.register(definitions.Definition(key=NAME, heading="care", count=lambda span: [], **words))
    taking_part.register(NAME, lambda span: heard.append(span) or [])
    priorities.register(NAME, lambda number, viewer: [priorities.Priorities(TITLE, [], [])])


def walk_later_points(thread, now):
    from mulin.core import gate, priorities
    from mulin.core.people import proofs
    from mulin.core.people.models import Proof
    from mulin.core.places import bookings
    from mulin.core.records import definitions

    assert NAME in [one.what for one in bookings.taken([1], now, now)[1]]
    assert proofs.minutes_today(Proof(thread=thread)) == 45
    figures, span = {one.key: one for one in definitions.holding(now.date())}, definitions.Span(now.date(), now.date())
    assert figures[NAME].title == TITLE
    figures["took-part"].count(span)
    assert heard[-1] is span
    assert TITLE in [one.title for one in priorities.published(thread.number, gate.SYSTEM)]


def walk():
    from mulin.core import events, gate, jobs, news
    from mulin.core.notifications import ports
    from mulin.core.pages import page
    from mulin.core.people import dealings, expected, holdings, merging
    from mulin.core.people.models import Person
    from mulin.core.records import checks, figures, finding, owed, retention, telling
    from mulin.core.records.writing import writing

    plots, now, person = apps.get_model(NAME, "Plot").objects, timezone.now(), Person.objects.earliest("pk")
    with connection.schema_editor() as editor:
        editor.create_model(plots.model)
    with writing(by=gate.SYSTEM, now=now) as writer:
        thread = writer.open(kind=NAME, place_code="GH", place_path="BG/GH/", state="open", year=now.year)
        line = writer.entry(thread, "sown", {})
        plot = plots.create(person=person, crop="萝卜", due=now.date())
        finding.index(NAME, plot.pk, plot.crop)

    @page(everybody=True)
    def garden(request):
        return HttpResponse(gate.visible(plots.all(), request.viewer, "read").get().crop)

    urlpatterns.extend([path("gardens/", garden), path("", include("mulin.project.urls"))])
    assert Client().get("/gardens/").content.decode() == "萝卜"
    assert [one.where for one in checks.findings()] == [NAME]
    assert telling.tell(NAME, line) == (TITLE, "sown")
    assert list(finding.matching(plots.all(), NAME, "萝卜")) == [plot]
    assert figures.named(NAME).ask("BG/", plot.due, plot.due) == 1
    assert "萝卜" in [row.text for part in holdings.everything(person) for row in part.rows]
    assert TITLE in [one.title for one in merging.figures(person)]
    assert TITLE in [one.title for one in news.gather(news.Span("BG/GH/", now, now))]
    assert TITLE in [one.what for one in dealings.latest(person, gate.SYSTEM, 100)]
    assert TITLE in [one.what for one in expected.spans([person.pk], now, now)[person.pk]]
    assert {"萝卜", "除草"} <= {one.text for one in owed.waiting(gate.PASSER_BY, now=now)}
    assert jobs.ask(NAME, by=gate.SYSTEM, now=now).kind == NAME
    with transaction.atomic():
        events.publish(event := events.FileRemoved("00000000-0000-0000-0000-000000000000", now))
    ports.port("sms").send(to="00000000001", text=TITLE, key="1")
    assert heard == [event, TITLE]
    assert retention.step(retention.find(NAME), now=now) == 1
    walk_later_points(thread, now)


if __name__ == "__main__":
    chosen = {name: value for name, value in vars(mulin_settings).items() if name.isupper()}
    chosen["INSTALLED_APPS"] = [*chosen["INSTALLED_APPS"], "__main__.Gardens"]
    settings.configure(**chosen | {"ROOT_URLCONF": "__main__", "MULIN_SMS": "__main__:Gateway"})
    django.setup()
    walk()
