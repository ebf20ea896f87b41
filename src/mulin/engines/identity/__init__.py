"""A community's logo, colours and signs from four choices: name, English name, hue, motif.

Palette, lock-ups, web theme, letterhead, cards, plates, finger posts and heads-up maps, drawn by us and legible by
construction. Letters become outlines, so a drawing needs no font where it is shown or printed.
"""

from mulin.engines.identity.branding import LONGEST, LONGEST_EN, BadFace, Face, alike
from mulin.engines.identity.drawing import MARGIN, Drawing
from mulin.engines.identity.glyph_outlines import Letters, Type
from mulin.engines.identity.guide import guide
from mulin.engines.identity.kit import kit, parcel, told
from mulin.engines.identity.lockups import favicon, lying
from mulin.engines.identity.maps import Goal, Line, Surroundings, heads_up
from mulin.engines.identity.motifs import MOTIFS, Motif
from mulin.engines.identity.palette import Palette, palette
from mulin.engines.identity.plates import Floor, House, Room, door, house, storey
from mulin.engines.identity.signposts import Pointer, bearing, in_order, post, turn
from mulin.engines.identity.stationery import Bearer, Contact, badge, card
from mulin.engines.identity.theme import theme

__all__ = [
    "LONGEST",
    "LONGEST_EN",
    "MARGIN",
    "MOTIFS",
    "BadFace",
    "Bearer",
    "Contact",
    "Drawing",
    "Face",
    "Floor",
    "Goal",
    "House",
    "Letters",
    "Line",
    "Motif",
    "Palette",
    "Pointer",
    "Room",
    "Surroundings",
    "Type",
    "alike",
    "badge",
    "bearing",
    "card",
    "door",
    "favicon",
    "guide",
    "heads_up",
    "house",
    "in_order",
    "kit",
    "lying",
    "palette",
    "parcel",
    "post",
    "storey",
    "theme",
    "told",
    "turn",
]
