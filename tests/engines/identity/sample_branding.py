"""A sample community identity for the tests."""

from functools import cache

from mulin.engines.identity import Contact, Face, Letters, Pointer, Room, Type
from mulin.engines.typeset import FontBook

FACE = Face("桂花新村社区", "Guihua Xincun Community", hue=65, motif="osmanthus")
CONTACT = Contact("0571-8800 1234", "桂花路 18 号", "https://example.org/guihua")
ROOMS = (Room("图书室", "Library", symbol="library", hours="周二至周日 9:00-17:00", link="https://example.org/f/1"),)
POINTERS = (
    Pointer(turn=0, symbol="service", name="社区服务站", name_en="Service Station", minutes=4, step_free=True),
    Pointer(turn=270, symbol="clinic", name="卫生服务站", name_en="Clinic", minutes=9),
    Pointer(turn=90, symbol="library", name="图书室", name_en="Library", minutes=6, step_free=False),
)


@cache
def load_typefaces() -> Type:
    """Load the typefaces installed on this machine."""
    book = FontBook.of_machine()
    return Type(
        serif=Letters(book.files("serif", 700)),
        bold=Letters(book.files("sans", 700)),
        plain=Letters(book.files("sans", 400)),
    )
