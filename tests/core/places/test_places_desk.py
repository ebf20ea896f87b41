import re

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.places.actions import rename_place
from mulin.core.places.models import Kind, Place
from tests.core.street_setup import NOW, build, make_place, sign_in_with_role
from tests.queries import no_query_per_row

pytestmark = pytest.mark.django_db
LIST = "/desk/places/"


@pytest.fixture
def town():
    return build()


@pytest.fixture
def secretary(town):
    return sign_in_with_role("secretary", town.gh)


def get_body(page):
    return page.content.decode()


def read_form_version(page):
    return re.search(r'name="based_on" value="(\w{16})"', get_body(page)).group(1)


def build_form_data(**overrides):
    return {"name": "桂花社区", "name_en": "Osmanthus", "phone": "000-1", "lat": "30.1", "lon": "120.2", **overrides}


def test_place_is_renamed_and_located(town, secretary):
    assert "桂花新村社区" in get_body(secretary.get(LIST))

    response = secretary.post(f"{LIST}{town.gh.uuid}/", build_form_data())

    assert response.status_code == 302
    community = Place.objects.get(pk=town.gh.pk)
    assert (community.name, community.name_en, community.phone) == ("桂花社区", "Osmanthus", "000-1")
    assert (community.lat_e7, community.lon_e7) == (301000000, 1202000000)
    assert 'value="30.1"' in get_body(secretary.get(f"{LIST}{town.gh.uuid}/?do=edit"))


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        ({"name": ""}, "名称"), ({"name": "长" * 500}, "80"), ({"lat": "北"}, "经纬度"), ({"lat": "91"}, "范围"),
        ({"lon": ""}, "须同时填写"), ({"shape": "{"}, "GeoJSON"),
    ],
)  # fmt: skip
def test_invalid_form_shows_the_error_and_stores_nothing(town, secretary, wrong, words):
    page = secretary.post(f"{LIST}{town.gh.uuid}/", build_form_data(**wrong))
    assert page.status_code == 422
    assert words in get_body(page)
    assert 'value="Osmanthus"' in get_body(page)
    assert Place.objects.get(pk=town.gh.pk).name == "桂花新村社区"


def test_second_editor_sees_the_first_editors_change_before_saving(town, secretary):
    address = f"{LIST}{town.gh.uuid}/"
    old_version = read_form_version(secretary.get(f"{address}?do=edit"))
    rename_place(place=town.gh, name="金桂社区", by=SYSTEM, now=NOW)
    stale_response = secretary.post(address, build_form_data(based_on=old_version))

    assert stale_response.status_code == 422
    assert "金桂社区" in get_body(stale_response)
    assert 'value="桂花社区"' in get_body(stale_response)

    current_version = read_form_version(stale_response)
    response = secretary.post(address, build_form_data(based_on=current_version))
    assert response.status_code == 302


def test_place_is_added_below_a_community(town, secretary):
    address = f"{LIST}{town.gh.uuid}/add/"

    assert secretary.get(address).status_code == 200

    response = secretary.post(address, {"kind": "building", "code": "9", "name": "9幢"})
    assert response.status_code == 302

    for invalid_fields in ({"code": "9"}, {"code": "九"}, {"kind": "street"}, {"name": ""}):
        form_data = {"kind": "building", "code": "10", "name": "又一幢", **invalid_fields}
        response = secretary.post(address, form_data)
        assert response.status_code == 422

    assert "9幢" in get_body(secretary.get(f"{LIST}{town.gh.uuid}/"))
    assert Place.objects.filter(parent=town.gh).count() == 3  # the town's two buildings and the new one


def test_place_pages_require_permission_in_the_community(town, secretary):
    worker = sign_in_with_role("worker", town.gh)
    other_secretary = sign_in_with_role("secretary", town.yx)

    assert worker.get(LIST).status_code == 404
    for address in (f"{LIST}{town.gh.uuid}/", f"{LIST}{town.door.uuid}/"):
        assert other_secretary.get(address).status_code == 404

        edit_response = other_secretary.post(address, build_form_data())
        assert edit_response.status_code == 404

        add_response = other_secretary.post(f"{address}add/", {})
        assert add_response.status_code == 404

    assert "新村社区" not in get_body(other_secretary.get(LIST, {"q": "桂花"}))
    assert "3幢201" in get_body(secretary.get(LIST, {"q": "3幢２０１"}))


def test_place_lists_make_no_query_per_row(town, secretary):
    query_counts = []
    for first, last in ((0, 5), (5, 25)):
        for number in range(first, last):
            make_place(town.gh, Kind.BUILDING, str(100 + number), f"桂{number}幢")
        secretary.get(LIST)  # fills the caches that all pages share
        with no_query_per_row() as detail_queries:
            secretary.get(f"{LIST}{town.gh.uuid}/")
        with no_query_per_row() as search_queries:
            secretary.get(LIST, {"q": "桂"})
        query_counts.append((len(detail_queries), len(search_queries)))

    queries_for_5_rows, queries_for_25_rows = query_counts
    assert queries_for_5_rows == queries_for_25_rows


def test_a_building_and_a_door_lead_to_who_lives_there_and_can_still_be_edited(town, secretary):
    assert secretary.get(f"{LIST}{town.door.uuid}/").url == f"/desk/households/{town.door.uuid}/"

    address = f"{LIST}{town.three.uuid}/"
    assert secretary.get(address).url == f"/desk/buildings/{town.three.uuid}/"

    response = secretary.post(address, build_form_data(name="3幢"))
    assert response.url == f"/desk/buildings/{town.three.uuid}/"
    assert Place.objects.get(pk=town.three.pk).lat_e7 == 301000000
