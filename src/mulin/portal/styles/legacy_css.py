"""Rewrites a style sheet so that old browsers read it and new ones draw it as before."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace

from mulin.portal.styles.syntax import collapse_css_whitespace, find_css_function, parse_css_rules, split_css_top_level

Declarations = list[tuple[str, str]]

# A layer becomes specificity: `:not(#_)` matches everything and counts as an id. Components may name one id themselves.
WEIGHTS = {"tokens": 0, "base": 0, "layout": 1, "components": 2, "utilities": 4}
UNLAYERED = 5
REM = {"m": 16, "l": 20, "xl": 80 / 3}  # pixels at each text size; a media query does not see the page's font size
MARGINS = 80  # pixels between the screen's edges and the inside of a card
NO_FLEX_GAP = "@supports not (inset:0)"  # gaps in flex boxes cannot be asked for; `inset` came with or after them
NO_MIN_MAX = "@supports not (width:max(1px,2px))"
NO_CONTAINERS = "@supports not (container-type:inline-size)"
NO_ANYWHERE = "@supports not (overflow-wrap:anywhere)"
MIN_MAX = r"\b(?:min|max)"
NEWER_SELECTOR = re.compile(r":has\(|:focus-visible|::file-selector-button|::marker")
# Matches "margin-inline" or "padding-block-end"; the groups are the box, the axis and, if named, the edge.
LOGICAL = re.compile(r"(margin|padding|border|inset|scroll-padding|scroll-margin)-(inline|block)(?:-(start|end))?")
SIDES = {"inline": ("left", "right"), "block": ("top", "bottom")}  # both languages run from left to right
PREFIXED = {"appearance", "clip-path", "user-select"}


@dataclass(frozen=True)
class _Scope:
    """The context of a block's CSS rules."""

    weight: int = UNLAYERED  # how often `:not(#_)` is added to each selector
    size: str = ""  # a key of `REM`, if the rules apply only at that text size
    # Every selector that has been declared a flex box so far, and whether that box has several rows. All scopes of
    # a style sheet share this one dict, because `replace` copies only the reference.
    several_rows_by_flex_selector: dict[str, bool] = field(default_factory=dict)


def transpile_css(css: str) -> str:
    """Rewrite CSS without layers, `:is()` and logical properties, adding fallbacks for the rest."""
    return _transpile_css_block(collapse_css_whitespace(css), _Scope())


def _transpile_css_block(css: str, scope: _Scope) -> str:
    chunks = []
    for prelude, body in parse_css_rules(css):
        keyword, _, condition = prelude.partition(" ")
        if keyword == "@layer":
            layer_scope = replace(scope, weight=WEIGHTS.get(condition, UNLAYERED))
            chunks.append(_transpile_css_block(body or "", layer_scope))
        elif body is None:
            chunks.append(f"{prelude};\n")
        elif keyword in {"@media", "@supports", "@container"}:
            chunks.append(_wrap_in_braces(prelude, _transpile_css_block(body, scope)))
            if keyword == "@container":
                chunks.append(_wrap_in_braces(NO_CONTAINERS, _convert_to_media_queries(condition, body, scope)))
        elif keyword.startswith("@"):
            chunks.append(_wrap_in_braces(prelude, body))
        else:
            selectors = _parse_legacy_selectors(prelude)
            declarations = _parse_legacy_declarations(body)
            chunks.append(_format_css_rule(selectors, declarations, scope))
            chunks.extend(_build_css_fallback_rules(selectors, declarations, scope))

    return "".join(chunks)


def _parse_legacy_selectors(prelude: str) -> list[str]:
    selectors: list[str] = []
    for selector in split_css_top_level(prelude, ","):
        selectors += _expand_css_is_pseudo_class(selector)
    return selectors


def _parse_legacy_declarations(body: str) -> Declarations:
    declarations: Declarations = []
    for declaration in split_css_top_level(body, ";"):
        name, _colon, value = declaration.partition(":")
        declarations += _to_legacy_css_declarations(name.strip(), value.strip())
    return declarations


def _wrap_in_braces(prelude: str, body: str) -> str:
    return f"{prelude}{{{body}}}\n" if body else ""


def _convert_to_screen_widths(condition: str, pixels_per_rem: float) -> str:
    """Return a container's condition with each width in rem or em replaced by that of the screen, in pixels."""

    def convert_width(match: re.Match[str]) -> str:
        return f"{round(float(match['width']) * pixels_per_rem) + MARGINS}px"

    return re.sub(r"(?P<width>[\d.]+)r?em", convert_width, condition)


def _convert_to_media_queries(condition: str, css: str, scope: _Scope) -> str:
    """Transpile source CSS once for each text size, inside a media query that stands in for a width `condition`.

    The condition is about the width of a card. On a phone a card fills the screen, so the screen's width can be tested
    instead: at text size "m", "(max-width:20rem)" becomes "@media (max-width:400px)", which is 20 * 16 + MARGINS.
    """
    chunks = []
    for size, pixels_per_rem in REM.items():
        media_query = f"@media {_convert_to_screen_widths(condition, pixels_per_rem)}"
        chunks.append(_wrap_in_braces(media_query, _transpile_css_block(css, replace(scope, size=size))))
    return "".join(chunks)


def _expand_css_is_pseudo_class(selector: str) -> list[str]:
    """Spell out `:is()`: "a :is(b, c)" becomes "a b" and "a c"."""
    if NEWER_SELECTOR.search(selector):
        return [selector]

    call = find_css_function(selector, ":is")
    if not call:
        return [selector]

    before, choices, after = call
    return [expanded for choice in choices for expanded in _expand_css_is_pseudo_class(before + choice + after)]


def _apply_scope_to_selector(selector: str, scope: _Scope) -> str:
    """Limit a selector to the scope's text size, and give it the specificity of the scope's layer.

    For example, at size "l" and weight 1, `.a::before` becomes `[data-size="l"] .a:not(#_)::before`.
    """
    element, colons, pseudo = selector.partition("::")
    if scope.size:
        # `data-size` is an attribute of the root element, so a selector of the root is extended, not nested.
        on_root = element.startswith(("[data-size", "[data-density", ":root"))
        combinator = "" if on_root else " "
        element = f'[data-size="{scope.size}"]{combinator}{element}'
    return element + ":not(#_)" * scope.weight + colons + pseudo


def _format_css_rule(selectors: Iterable[str], declarations: Declarations, scope: _Scope) -> str:
    """Format a CSS rule within a scope.

    A browser drops a whole rule if it does not know one of its selectors. So the rule is repeated for each group of
    selectors that need the same newer features.
    """
    groups: dict[tuple[str, ...], list[str]] = {}
    for selector in selectors:
        newer_features = tuple(NEWER_SELECTOR.findall(selector))
        groups.setdefault(newer_features, []).append(_apply_scope_to_selector(selector, scope))

    body = ";".join(f"{name}:{value}" for name, value in declarations)
    return "".join(_wrap_in_braces(",".join(group), body) for group in groups.values())


def _to_physical_declarations(logical: re.Match[str], value: str) -> Declarations:
    """Spell a logical property, such as `margin-inline`, with left and right or with top and bottom."""
    box, axis, edge = logical.groups()
    start_side, end_side = SIDES[axis]
    start_name = f"{box}-{start_side}".removeprefix("inset-")  # "inset-inline-start" is plain "left"
    end_name = f"{box}-{end_side}".removeprefix("inset-")
    if edge == "start":
        return [(start_name, value)]
    if edge == "end":
        return [(end_name, value)]

    # A border's several words are one value; elsewhere a second word is for the end.
    values = [value] if box == "border" else split_css_top_level(value, " ")
    return [(start_name, values[0]), (end_name, values[-1])]


def _to_legacy_css_declarations(name: str, value: str) -> Declarations:
    """Return a CSS declaration in the spelling that older browsers understand."""
    if value.endswith("!important"):
        declarations = _to_legacy_css_declarations(name, value.removesuffix("!important").strip())
        return [(legacy_name, f"{legacy_value} !important") for legacy_name, legacy_value in declarations]

    if logical := LOGICAL.fullmatch(name):
        return _to_physical_declarations(logical, value)

    if name == "inset":
        values = split_css_top_level(value, " ")
        # As in CSS, the values repeat over the four sides; of three, the second is for the left as well.
        side_values = [*values, values[1]] if len(values) == 3 else values * 4
        return list(zip(("top", "right", "bottom", "left"), side_values, strict=False))

    if name in {"align-items", "align-self", "align-content", "justify-content"} and value in {"start", "end"}:
        return [(name, f"flex-{value}")]

    if name in PREFIXED:
        return [(f"-webkit-{name}", value), (name, value)]
    return [(name, value)]


def _build_css_fallback_rules(selectors: list[str], declarations: Declarations, scope: _Scope) -> Iterator[str]:
    values_by_name = dict(declarations)
    selectors = [selector for selector in selectors if not NEWER_SELECTOR.search(selector)]
    if not selectors:
        return

    for name, value in declarations:
        if find_css_function(value, MIN_MAX):
            yield _wrap_in_braces(NO_MIN_MAX, _build_css_min_max_fallback(selectors, name, value, scope))

    if values_by_name.get("overflow-wrap") == "anywhere":
        yield _wrap_in_braces(NO_ANYWHERE, _format_css_rule(selectors, [("word-break", "break-word")], scope))

    yield from _build_flex_gap_fallbacks(selectors, values_by_name, scope)


def _build_flex_gap_fallbacks(selectors: list[str], values_by_name: dict[str, str], scope: _Scope) -> Iterator[str]:
    """Yield margins in place of a rule's flex gap, and record the rule's flex boxes in `scope`.

    One rule may declare a flex box and a later one set its gap, so flex boxes are remembered. A later rule may also
    turn the box into a grid, whose gap needs no fallback.
    """
    display = values_by_name.get("display", "")
    has_several_rows = values_by_name.get("flex-wrap") == "wrap" or values_by_name.get("flex-direction") == "column"
    for selector in selectors:
        if display.endswith("flex"):
            scope.several_rows_by_flex_selector[selector] = has_several_rows

        is_flex_box = selector in scope.several_rows_by_flex_selector and not display.endswith("grid")
        if is_flex_box and "gap" in values_by_name:
            gap = split_css_top_level(values_by_name["gap"], " ")
            yield _wrap_in_braces(NO_FLEX_GAP, _replace_flex_gap_with_margins(selector, gap, scope))


def _replace_css_min_max_with_length(value: str) -> str:
    """Replace each `min()` or `max()` by its first argument that is no percentage: "min(100%, 20rem)" gives "20rem"."""
    while call := find_css_function(value, MIN_MAX):
        before, arguments, after = call
        lengths = [argument for argument in arguments if not argument.endswith("%")]
        length = lengths[0] if lengths else arguments[0]
        value = before + length + after
    return value


def _build_css_min_max_fallback(selectors: list[str], name: str, value: str, scope: _Scope) -> str:
    """Return the rules that imitate one declaration with `min()` or `max()` in a browser that has neither.

    The function is replaced by a fixed length. For `min(100%, length)` that would overflow a narrow screen, so
    such screens get 100% instead. For example, `.a{width:min(100%, 20rem)}` becomes:

        .a{width:20rem}
        @media (max-width:400px){[data-size="m"] .a{width:100%}}
        @media (max-width:480px){[data-size="l"] .a{width:100%}}
        @media (max-width:613px){[data-size="xl"] .a{width:100%}}
    """
    fixed_length_rule = _format_css_rule(selectors, [(name, _replace_css_min_max_with_length(value))], scope)
    return fixed_length_rule + _build_narrow_screen_rules(selectors, name, value, scope)


def _build_narrow_screen_rules(selectors: list[str], name: str, value: str, scope: _Scope) -> str:
    """Return the rules that turn `min(100%, length)` into 100% on screens too narrow for the length, or else ""."""
    call = find_css_function(value, r"\bmin")
    if call is None:
        return ""

    text_before, arguments, text_after = call
    if len(arguments) != 2 or arguments[0] != "100%":
        return ""

    length = _replace_css_min_max_with_length(arguments[1])
    # `_convert_to_media_queries` takes source CSS, so the rule is written as it would stand in the style sheet.
    full_width_rule = _wrap_in_braces(",".join(selectors), f"{name}:{text_before}100%{text_after}")
    return _convert_to_media_queries(f"(max-width:{length})", full_width_rule, scope)


def _replace_flex_gap_with_margins(selector: str, gap: list[str], scope: _Scope) -> str:
    """Replace a CSS flex gap by margins on the box's children."""
    row_gap = gap[0]
    column_gap = gap[-1]  # one value stands for both
    # `:last-child` ignores bare text, so an icon or input that is followed only by text is named separately. A
    # `::before` is laid out as a flex item too, but no child selector matches it.
    spaced_children = [selector + child for child in (">:not(:last-child)", ">svg:first-child", ">input", "::before")]

    # Some browsers that match NO_FLEX_GAP do support the gap, and would otherwise add it to the margins.
    css = _format_css_rule([selector], [("gap", "0")], scope)
    css += _format_css_rule(spaced_children, [("margin-right", column_gap)], scope)
    has_several_rows = scope.several_rows_by_flex_selector[selector]
    if has_several_rows and row_gap != "0":
        vertical_margins = [(f"margin-{side}", f"calc({row_gap}/2)") for side in SIDES["block"]]
        css += _format_css_rule([f"{selector}>*"], vertical_margins, scope)

    return css
