"""Reading a community's logo and colours."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.press.models import Identity
from mulin.core.dates import to_local_date
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import COMMUNITIES, choose_duty_phone, find_subdistrict
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.records.models import Attachment
from mulin.engines import identity

DEFAULT_HUE_AND_MOTIF = (178, "roofs")  # Mulin's own, until a community has chosen
INDOOR_NEEDS = ("service", "library", "activity", "canteen", "clinic")  # the facilities that get a door plate
MAX_DOOR_PLATES = 8
HOME_PHOTO = "home_photo"  # the role of its attachment


def find_community_by_code(code: str) -> Place | None:
    return Place.objects.filter(kind__in=COMMUNITIES, code=code).first()


def find_chosen_logo(place: Place) -> Identity | None:
    """Return the logo a community has chosen, or None."""
    return Identity.objects.filter(place=place).first()


def find_home_photo(path: str) -> Attachment | None:
    """Return the home page photo of the community or sub-district with a path, or None."""
    photos = Attachment.objects.filter(thread__kind="face", thread__place_path=path, role=HOME_PHOTO)
    return photos.filter(audience=Attachment.PUBLIC).order_by("-pk").first()


def build_default_logo(place: Place) -> identity.Face:
    """Build the logo of a community that has not chosen one."""
    hue, motif = DEFAULT_HUE_AND_MOTIF
    return identity.Face(place.name[: identity.LONGEST], place.name_en[: identity.LONGEST_EN], hue, motif)


def get_community_logo(place: Place) -> identity.Face:
    """Return a community's chosen logo, or the default one."""
    logo = find_chosen_logo(place)
    return logo.face if logo else build_default_logo(place)


def build_contact_details(place: Place, link: str = "") -> identity.Contact:
    """Build a community's contact details for print: duty phone, sub-district and link."""
    subdistrict = find_subdistrict()
    subdistrict_name = subdistrict.name if subdistrict else ""
    return identity.Contact(choose_duty_phone(place, subdistrict), subdistrict_name, link)


def get_notice_board_heading(place: Place) -> str:
    """Return the heading of a notice board, which differs for a village and an urban community."""
    return "党务公开 · 村务公开 · 财务公开" if place.kind == Kind.VILLAGE else "党务公开 · 居务公开 · 财务公开"


def list_door_plates(place: Place, now: datetime) -> list[identity.Room]:
    """Return the door plate data of a community's indoor facilities."""
    facilities = Facility.objects.filter(
        build_in_force_filter(to_local_date(now)), place_path=place.path, need__in=INDOOR_NEEDS
    )
    sorted_facilities = sorted(facilities, key=lambda facility: (INDOOR_NEEDS.index(facility.need), facility.pk))

    rooms = []
    for facility in sorted_facilities[:MAX_DOOR_PLATES]:
        hours = describe_opening_hours(parse_opening_hours(facility.hours)) if facility.hours else ""
        rooms.append(identity.Room(facility.name, facility.name_en, facility.need, hours, facility.phone))
    return rooms
