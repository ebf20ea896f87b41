"""A sample community identity for the tests."""

from functools import cache

from mulin.engines.identity import Contact, Face, Letters, Pointer, Room, Type
from mulin.engines.typeset import FontBook

FACE = Face("桂花新村社区", "Guihua Xincun Community", 65, "osmanthus")
CONTACT = Contact("0571-8800 1234", "桂花路 18 号", "https://example.org/guihua")
ROOMS = (Room("图书室", "Library", "library", "周二至周日 9:00-17:00", "", "https://example.org/f/1"),)
POINTERS = (
    Pointer(0, "service", "社区服务站", "Service Station", 4, step_free=True),
    Pointer(270, "clinic", "卫生服务站", "Clinic", 9),
    Pointer(90, "library", "图书室", "Library", 6, step_free=False),
)


@cache
def load_typefaces() -> Type:
    """Load the typefaces installed on this machine."""
    book = FontBook.of_machine()
    styles = (("serif", 700), ("sans", 700), ("sans", 400))
    return Type(*(Letters(book.files(family, weight)) for family, weight in styles))
