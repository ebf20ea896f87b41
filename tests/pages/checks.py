"""What every page must keep: axe, no sideways scrolling, targets for old hands, large text, nothing from outside."""

from __future__ import annotations

import json
import os
import re
from urllib.parse import urlsplit

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import ConsoleMessage, Page

SOAK = bool(os.environ.get("MULIN_SOAK"))
# Every window gets this once (conftest.py), so that 570 KB are not sent and compiled again for each page.
AXE = f"window.loadAxe = function () {{ {Axe().axe_script}\n}};"
RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22a", "wcag22aa", "best-practice"]
BODY = {"m": 18, "l": 22.5, "xl": 30}  # CSS pixels; MIIT 2021 asks for text up to 30
DESK_BODY = {"m": 16, "l": 20, "xl": 26.66}
TARGET = {"m": 44, "l": 60, "xl": 60}  # the least width and height of a link or control on a resident's page
DESK_TARGET = 44  # on a staff page it is the same at every text size
SMALLEST = 16
WITH_A_MOUSE = {"target": 34, "link": 24, "smallest": 14}  # only staff pages on a wide screen without touch
LEAST_LINE = 1.5

# One visit to the browser for everything that can be measured there. The result has these keys:
#
#   small     links and controls that are smaller than the least target size
#   tiny      texts in a font below the smallest size
#   tight     running texts whose lines are closer than `line` times their font size
#   wide      elements that stick out to the right, if the page scrolls sideways
#   outside   addresses that were loaded from another origin
#   styled    the number of elements with a `style` attribute, except those that Leaflet positions
#   inline    the number of <style> elements, and of <script> elements without a `src`
#   adopted   the number of style sheets that scripts have added (`document.adoptedStyleSheets`)
#   keyless   whether a box scrolls sideways but holds nothing that the keyboard can focus. Only axe can judge that.
#             It is never set on an English page, because the pass in English is made without axe.
#   body      the body's font size in pixels
#   phone     the number of telephone links
#   title     the document's title
MEASURE = """({frame, target, smallest, mouse, line}) => {
  if (!frame) document.querySelector(".side")?.remove();
  // `mouse` is null for a resident's page. Its smaller limits apply only on a wide screen without touch.
  const usesMouse = mouse && !matchMedia("(pointer: coarse), (max-width: 47.99em)").matches;
  const limits = usesMouse ? mouse : {target, link: target, smallest};
  const seen = (e) => {
    if (e.closest(".leaflet-pane")) return false;  // a map's pins are as small as their positions demand (WCAG 2.5.8)
    const r = e.getBoundingClientRect(), s = getComputedStyle(e);
    return r.width > 1 && r.height > 1 && r.right > 0 && s.visibility !== "hidden" && s.clipPath === "none";
  };
  const name = (e) => `<${e.tagName.toLowerCase()} ${e.id || e.className || e.name || ""}> ` +
    (e.innerText || e.textContent || e.value || e.getAttribute("href") || "").trim().slice(0, 30);
  // a link in running text is as high as its line (WCAG 2.5.8 exempts it)
  const inRunningText = (e) => e.tagName === "A" && getComputedStyle(e).display === "inline" &&
    e.parentElement.innerText.trim().length > e.innerText.trim().length;
  const small = [];
  for (const e of document.querySelectorAll(
      "a[href], button, input:not([type=hidden]), select, textarea, summary, [role=button], [tabindex='0']")) {
    const box = e.matches("[type=checkbox], [type=radio]") ? (e.closest("label") || e) : e;
    if (!seen(e) || !seen(box) || inRunningText(e)) continue;
    const r = box.getBoundingClientRect();
    const least = e.matches("a:not(.button), .link, .tick input") ? limits.link : limits.target;
    if (Math.min(r.width, r.height) < least - 0.5) {
      small.push(`${name(e)} ${r.width.toFixed(1)}×${r.height.toFixed(1)}`);
    }
  }
  const tiny = [], tight = [];
  const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let n = walk.nextNode(); n; n = walk.nextNode()) {
    const e = n.parentElement;
    if (!n.textContent.trim() || e.closest("script, style, svg, option, template") || !seen(e)) continue;
    const s = getComputedStyle(e), size = parseFloat(s.fontSize);
    if (size < limits.smallest - 0.05) tiny.push(`${name(e)} ${size}px`);
    const text = e.matches("main p, main dd, main blockquote");
    if (text && parseFloat(s.lineHeight) / size < line - 0.01) tight.push(name(e));
  }
  // A box that scrolls and may be out of the keyboard's reach: then axe looks at this size too.
  // Like axe's own rule, this ignores an overflow of up to 13 px.
  const keyless = document.documentElement.lang !== "en" && [...document.body.querySelectorAll("*")].some((e) =>
    e.scrollWidth > e.clientWidth + 13 && /auto|scroll/.test(getComputedStyle(e).overflowX) && seen(e) &&
    !e.matches("[tabindex], textarea, select") && !e.querySelector("a[href], button, input, select, textarea"));
  const wide = [];
  if (document.documentElement.scrollWidth > innerWidth) {
    for (const e of document.body.querySelectorAll("*")) {
      if (e.getBoundingClientRect().right > innerWidth + 1 && seen(e)) wide.push(name(e));
    }
    wide.push(`page ${document.documentElement.scrollWidth} in ${innerWidth}`);
  }
  return {
    small, tiny, tight, keyless, wide: wide.slice(-6),
    outside: performance.getEntriesByType("resource").map((one) => one.name)
      .filter((url) => new URL(url).origin !== location.origin),
    body: parseFloat(getComputedStyle(document.body).fontSize),
    styled: [...document.querySelectorAll("[style]")].filter((e) => !e.closest(".leaflet-container")).length,
    inline: document.querySelectorAll("style, script:not([src])").length,
    adopted: document.adoptedStyleSheets.length,
    phone: document.querySelectorAll("a[href^='tel:']").length,
    title: document.title,
  };
}"""

# Runs axe and returns its violations as JSON. Two of axe's rules, "color-contrast" and "target-size", cost more than
# all the others together. Unless `thorough`, each runs only on a page where a quick estimate leaves a doubt.
LOOK = r"""async ({tags, thorough, frame}) => {
  const shown = [...document.body.querySelectorAll("*")].filter((element) => {
    if (!element.checkVisibility()) return false;
    const box = element.getBoundingClientRect();
    return box.width > 1 && box.height > 1 && box.right > 0;
  });

  // The estimate for "color-contrast". A luminance, as WCAG defines it, runs from 0 for black to 1 for white.
  const UNKNOWN = NaN, WHITE = 1;
  const luminance = (colour) => {
    if (!colour.startsWith("rgb(")) return UNKNOWN;  // translucent
    const [red, green, blue] = colour.match(/[\d.]+/g).map((value) => value / 255)
      .map((value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  // The background is that of the nearest ancestor that has one, or else the white page.
  const backgroundLuminance = (element) => {
    if (!element) return WHITE;
    const style = getComputedStyle(element);
    if (style.backgroundColor !== "rgba(0, 0, 0, 0)") return luminance(style.backgroundColor);
    const mayLieOverAnything = /absolute|fixed|sticky/.test(style.position);
    return mayLieOverAnything ? UNKNOWN : backgroundLuminance(element.parentElement);
  };
  const mayBeFaint = (element) => {
    const style = getComputedStyle(element);
    if (style.opacity > 0 && style.opacity < 1) return true;
    const hasText = element.matches("input, select") ||
      [...element.childNodes].some((node) => node instanceof Text && node.data.trim());
    if (!hasText || element.matches("[type=checkbox], [type=radio]")) return false;
    // WCAG asks for a contrast of 4.5. If either luminance is UNKNOWN, so is the contrast.
    const pair = [luminance(style.color) + 0.05, backgroundLuminance(element) + 0.05];
    const contrast = Math.max(...pair) / Math.min(...pair);
    return Number.isNaN(contrast) || contrast < 4.5;
  };

  // The estimate for "target-size": is a target smaller than 24 px, or does it overlap an earlier one?
  // The bottom bar is left out. The page scrolls under it, which axe does not count as covering.
  const targetBoxes = shown.filter((element) => element.tabIndex >= 0 && !element.closest(".bar"))
    .map((element) => (element.matches("[type=checkbox], [type=radio]") && element.closest("label")) || element)
    .map((target) => target.getBoundingClientRect());
  // Two boxes overlap if each reaches more than 2 px past the other's left edge and past its top edge.
  const overlap = (one, other) =>
    one.right - other.left > 2 && other.right - one.left > 2 &&
    one.bottom - other.top > 2 && other.bottom - one.top > 2;
  const isSmallOrOverlaps = (box, index) =>
    Math.min(box.width, box.height) < 24 || targetBoxes.slice(0, index).some((earlier) => overlap(box, earlier));

  const rules = {
    "color-contrast": {enabled: thorough || shown.some(mayBeFaint)},
    "target-size": {enabled: thorough || targetBoxes.some(isSmallOrOverlaps)},
  };
  if (!frame && document.querySelector("body > .mast, body > .frame")) {  // not on sheets and offline pages
    for (const rule of ["region", "bypass", "skip-link", "html-has-lang", "html-lang-valid", "meta-viewport",
      "meta-viewport-large", "landmark-one-main", "landmark-main-is-top-level", "landmark-banner-is-top-level",
      "landmark-contentinfo-is-top-level", "landmark-no-duplicate-banner", "landmark-no-duplicate-contentinfo",
    ]) rules[rule] = {enabled: false};
  }
  if (!window.axe) loadAxe();
  const found = await axe.run({runOnly: tags, rules, resultTypes: ["violations"], selectors: false});
  return JSON.stringify(found.violations);
}"""

# The page as it is sent, before any script: its headings beside those now seen, and the forms only a script could send.
BARE = """(html) => {
  const sent = new DOMParser().parseFromString(html, "text/html");
  const headings = (page) => [...page.querySelectorAll("h1, h2")].filter((e) => !e.closest("[hidden]"))
    .map((e) => e.textContent.replace(/\\s+/g, " ").trim());
  const offered = [...sent.forms].filter((form) => !form.querySelector("[data-refusal]"));  // a reason, and no button
  const stuck = offered.filter((form) => ![...form.elements].some((e) =>
    (e.matches("button, input") && e.type === "submit") || e.type === "search"));
  return {sent: headings(sent), seen: headings(document), stuck: stuck.map((form) => form.outerHTML.slice(0, 200))};
}"""

ENGLISH = """async () => {
  document.cookie = "language=en; path=/";
  const html = await (await fetch(location.href, {cache: "no-store"})).text();
  document.cookie = "language=; path=/; max-age=0";
  const sent = new DOMParser().parseFromString(html, "text/html");
  document.body.replaceWith(sent.body);
  document.title = sent.title;
  document.documentElement.dataset.size = sent.documentElement.dataset.size;
  return (document.documentElement.lang = sent.documentElement.lang);
}"""


def list_axe_violations(page: Page, *, thorough: bool = SOAK, frame: bool = True) -> list[str]:
    """Violations that axe finds, in a line each with the first element concerned."""
    violations = json.loads(page.evaluate(LOOK, {"tags": RULES, "thorough": thorough, "frame": frame}))
    lines = []
    for violation in violations:
        elements = [node["html"][:160] for node in violation["nodes"][:2]]
        lines.append(f"{violation['id']}: {violation['help']}: {elements}")
    return lines


def list_page_faults(page: Page, size: str, *, desk: bool = False, axe: bool = True, frame: bool = True) -> list[str]:
    """Everything wrong with the page now open at that text size; an empty list when it keeps all rules.

    `frame=False` is for a page whose frame was checked on another: the sidebar is removed, which has more
    elements than most pages, and axe leaves out its rules about the frame.
    """
    target_size = DESK_TARGET if desk else TARGET[size]
    mouse_limits = WITH_A_MOUSE if desk else None
    body_px = DESK_BODY[size] if desk else BODY[size]
    limits = {"target": target_size, "smallest": SMALLEST, "line": LEAST_LINE, "mouse": mouse_limits}
    measured = page.evaluate(MEASURE, {**limits, "frame": frame})

    faults = []
    for kind in ("small", "tiny", "tight", "wide", "outside"):  # each is a list of offenders
        faults += [f"{kind}: {element}" for element in measured[kind]]
    for kind in ("styled", "inline", "adopted"):  # each is a count of styles or scripts that are not in a file
        if measured[kind]:
            faults.append(f"{measured[kind]} × {kind}")
    if abs(measured["body"] - body_px) > 0.05:
        faults.append(f"body text is {measured['body']} px, not {body_px}")
    if not measured["phone"]:
        faults.append("no telephone number")
    if not measured["title"].strip():
        faults.append("no title")

    if axe or measured["keyless"]:
        faults += list_axe_violations(page, frame=frame)
    return faults


def set_text_size(page: Page, size: str) -> None:
    """Let the open page stand in another text size, as the server sends it for that cookie."""
    page.evaluate("(size) => { document.documentElement.dataset.size = size; }", size)


def has_own_script(html: str) -> bool:
    """Whether an app's script runs on the page; it may show parts that are hidden as sent."""
    return bool(re.search(r'<script[^>]* src="/static/(?!js/|vendor/)', html))


def switch_to_english(page: Page) -> None:
    """Replace the open page's body by the English one, at half the cost of a load. No script runs on it."""
    assert page.evaluate(ENGLISH) == "en", page.url


def list_faults_without_script(page: Page, sent: str) -> list[str]:
    """What somebody misses on the open page whose browser runs no script."""
    comparison = page.evaluate(BARE, sent)
    missing_headings = [f"heading: {text}" for text in comparison["seen"] if text not in comparison["sent"]]
    return missing_headings + [f"form without a button: {form}" for form in comparison["stuck"]]


def check_page(page: Page, url: str, size: str, *, status: int = 200, **options: bool) -> str:
    """Open the address, assert every rule and return the HTML as it was sent. Options go to `list_page_faults`."""
    complaints: list[str] = []

    def on_console(message: ConsoleMessage) -> None:
        if "Content Security Policy" in message.text or "Content-Security-Policy" in message.text:
            complaints.append(message.text)

    page.on("console", on_console)
    try:
        response = page.goto(url)
        page_faults = list_page_faults(page, size, **options) + complaints
    finally:  # the window is used for the next page
        page.remove_listener("console", on_console)

    assert response is not None
    assert response.status == status, f"{url} answers {response.status}"
    assert urlsplit(page.url).netloc == urlsplit(url).netloc, f"{url} leads to {page.url}"
    assert "?next=" not in page.url, f"{url} asks for a sign-in"
    assert not page_faults, f"{url} at {size}:\n" + "\n".join(page_faults)
    return response.text()
