"""Places and groups show their English name in the English interface, otherwise the Chinese one."""

import pytest
from django.utils.translation import override

from mulin.core.gate import SYSTEM
from mulin.core.groups.actions import update_group
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import NAMES
from mulin.core.places.models import Kind, Place
from tests.core.street_setup import NOW, build, make_group


@pytest.mark.parametrize("model", [Place, Group])
@pytest.mark.parametrize(
    ("language", "name_en", "title"),
    [("en", "Guihua", "Guihua"), ("en", "", "桂花"), ("zh-hans", "Guihua", "桂花")],
)
def test_title_follows_the_active_language(model, language, name_en, title):
    instance = model(name="桂花", name_en=name_en)
    with override(language):
        assert instance.title == title
        assert str(instance) == title


def test_door_title_is_generated_in_english_and_other_names_stay():
    with override("en"):
        assert Place(kind=Kind.DOOR, name="3幢2单元201").title == "Building 3-2-201"
        assert Place(kind=Kind.BUILDING, name="门卫室").title == "门卫室"
        assert Place(kind=Kind.COMPOUND, name="3幢").title == "3幢"
    assert Place(kind=Kind.DOOR, name="3幢2单元201").title == "3幢2单元201"


@pytest.mark.django_db(transaction=True)
def test_stored_name_is_translated_unless_it_is_ambiguous():
    town = build()
    with override("en"):
        assert NAMES.translate_name("桂花物业") == "桂花物业"

    update_group(group=town.property, name="桂花物业", name_en="Guihua Property", by=SYSTEM, now=NOW)
    with override("en"):
        assert NAMES.translate_name("桂花物业") == "Guihua Property"
        assert NAMES.translate_name("从前的名字") == "从前的名字"
    assert NAMES.translate_name("桂花物业") == "桂花物业"

    namesake = make_group(town.yx, "YX:property", GroupKind.PROPERTY, "桂花物业")
    update_group(group=namesake, name="桂花物业", name_en="Yinxing Property", by=SYSTEM, now=NOW)
    with override("en"):
        assert NAMES.translate_name("桂花物业") == "桂花物业"  # which of the two was meant is not known
