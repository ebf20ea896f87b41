"""Places each attempt at its stop's door, else at its resident's address if that is in the round's community.

Of a resident who has left that community, only the community is known.
"""

from django.db import migrations
from django.db.models import OuterRef, Q, Subquery
from django.db.models.functions import Coalesce


def fill_places(apps, editor):
    database = editor.connection.alias
    home = Subquery(apps.get_model("people", "Person")._base_manager.filter(pk=OuterRef("person")).values("place"))

    stops = apps.get_model("rounds", "Stop").objects.using(database).exclude(person=None).exclude(outcome="")
    stops.update(noted_place=home)
    paths = apps.get_model("rounds", "Round").objects.values("place_path")
    for community in apps.get_model("places", "Place")._base_manager.using(database).filter(path__in=paths):
        moved = stops.filter(round__place_path=community.path).exclude(person__place_path__startswith=community.path)
        moved.update(noted_place=community.pk)

    is_about_person = Q(stop__person=OuterRef("person")) | Q(stop__person=None)
    attempts = apps.get_model("rounds", "Attempt").objects.filter(is_about_person, visit=OuterRef("source_uuid"))
    places = attempts.annotate(known=Coalesce("stop__place", "stop__noted_place")).order_by("pk").values("known")
    contacts = apps.get_model("people", "ContactRecord").objects.using(database).filter(source="rounds")
    contacts.update(place=Coalesce(Subquery(places[:1]), home))


class Migration(migrations.Migration):
    dependencies = [
        ("rounds", "0007_noted_place"),
        ("people", "0021_places_of_contacts"),
    ]

    operations = [migrations.RunPython(fill_places, migrations.RunPython.noop)]
