"""Make the screenshots of the Chinese guides, the demo's tour and the two READMEs from a running demo.

    make demo
    .venv/bin/python tools/screenshots.py [NAME ...] [--site http://127.0.0.1:8000]

Without names it makes all of them. It needs Chromium. Every picture committed stays in the
history, so make again only those whose page has changed. The tour's pictures add a table to the demo.
"""

import argparse
import base64
import io
import shutil
from dataclasses import dataclass
from pathlib import Path

from PIL import Image, ImageOps
from playwright.sync_api import Browser, Page, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
IMAGES = ROOT / "docs" / "images"
TOUR_IMAGES = ROOT / "src" / "mulin" / "demo" / "static" / "demo" / "tour"
LOCALES = {"zh": "zh-CN", "en": "en"}
DESK = (1280, 760)
PHONE = (390, 760)
TOUR_WINDOW = (1100, 720)
TOUR_MARGIN = 12
README_WINDOW = (480, 2000)
README_SCALE = 2
BORDER = "#c9bfab"
QUALITY = 80


@dataclass(frozen=True)
class Picture:
    """A page as one of the demo's roles sees it; no role is a passer-by.

    An empty `path` is the page on which the role starts. Records have no fixed address, so `clicks` are the
    selectors of what is pressed to get from `path` to the page.
    """

    role: str
    path: str
    clicks: tuple[str, ...] = ()
    size: tuple[int, int] = DESK


FIRST_ROW = "main tbody a"
MORE_ACTIONS = "main .record summary"
GUIDE_PICTURES = {
    "resident-home": Picture("", "/", size=PHONE),
    "resident-say": Picture("", "/say/", size=PHONE),
    "resident-progress": Picture("slip", "", size=PHONE),
    "worker-todo": Picture("worker", "/desk/"),
    "worker-intake": Picture("worker", "/desk/say/"),
    "worker-accept": Picture("worker", "/desk/voices/", (FIRST_ROW, "main .record a.button--primary")),
    "worker-note": Picture("worker", "/desk/diary/write/", size=PHONE),
    "worker-matter": Picture("worker", "/desk/matters/?state=late", (FIRST_ROW,)),
    "worker-post": Picture(
        "worker", "/desk/matters/?state=late", (FIRST_ROW, MORE_ACTIONS, "main a[href^='/post/']:visible")
    ),
    "worker-people": Picture("worker", "/desk/people/?age=80"),
    "worker-building": Picture("worker", "/desk/buildings/", ("main tbody tr:nth-child(7) a",)),
    "worker-table": Picture("worker", "/desk/rounds/", ("main tbody a:has-text('医保')",)),
    "worker-sheet": Picture("worker", "/desk/sheets/", ("main tbody tr:has-text('花名册') button",)),
    "worker-map": Picture("worker", "/desk/nearby/draw/?step=check"),
    "secretary-meeting": Picture("secretary", "/desk/meetings/?state=noticed", (FIRST_ROW,)),
    "unit-matter": Picture("unit", "/desk/", ("main a[href^='/unit/matter/']",)),
    "office-communities": Picture("office", "/office/communities/"),
    "office-circular": Picture("office", "/desk/circulars/", ("main tbody a:has-text('灭鼠')",)),
    "steward-checklist": Picture("steward", "/desk/setup/"),
}
DECISION = "section[aria-labelledby=decided]"
# For each stop of the tour: what is pressed on its page, and the part at which the picture begins.
TOUR_PICTURES = {
    "remark": ((), "body"),
    "talk": ((), "main h1"),
    "vote": ((), DECISION),
    "plan": ((), "body"),
    "judge": ((), "body"),
    "helper": ((), "body"),
    "circle": ((), "main h1"),
    "table": (("main .button--primary", "main button[value=store]"), "body"),
    "newspaper": ((), "main h1"),
    "tamper": (("main .button--primary",), "main h1"),
}


@dataclass(frozen=True)
class ReadmeStep:
    """A step of the READMEs' picture: the page of a stop from the top of one part to the bottom of another."""

    stop: str
    first_part: str
    last_part: str
    captions: dict[str, str]


README_STEPS = (
    ReadmeStep(
        "remark",
        "main .quote",
        "main .quote",
        {"en": "A resident speaks up at a forum", "zh": "居民在恳谈会上说了一句话"},
    ),
    ReadmeStep(
        "talk", "#decided", f"{DECISION} li", {"en": "It is carried up the next day", "zh": "定不了，第二天报到街道"}
    ),
    ReadmeStep(
        "vote",
        "#decided",
        f"{DECISION} li > .soft",
        {"en": "A second meeting votes to build a service centre", "zh": "第二次会议表决：建服务中心"},
    ),
    ReadmeStep(
        "plan",
        "main .standing",
        "main .standing",
        {"en": "It is in the plan, and those who spoke will judge the result", "zh": "列入计划，办结后由反映人评价"},
    ),
)
README_STYLE = """
body { margin: 0; font: 700 21px/1.3 "Noto Sans CJK SC", sans-serif; color: #21302d; }
main { display: grid; grid-template-columns: 420px 420px; gap: 12px 24px; width: 864px; padding: 20px 24px 8px;
       background: #efe8db; counter-reset: step; }
figure { display: grid; grid-row: span 2; grid-template-rows: subgrid; margin: 0 0 16px; counter-increment: step; }
figcaption { display: flex; gap: 10px; align-items: center; }
figcaption::before { content: counter(step); flex: none; width: 34px; border-radius: 50%; background: #0f5a50;
                     color: #fff; line-height: 34px; text-align: center; }
div { display: flex; align-items: center; padding: 16px; border-radius: 14px; background: #fff; }
img { width: 100%; }
"""
NAMES = (*GUIDE_PICTURES, "readme", "tour")


def follow_link(page: Page, selector: str) -> None:
    if selector == MORE_ACTIONS:  # it opens a menu on the same page
        page.locator(selector).click()
        return

    with page.expect_navigation(wait_until="networkidle") as navigation:
        page.locator(selector).first.click()
    if not navigation.value.ok:
        raise SystemExit(f"{page.url} answers {navigation.value.status}.")


def open_page(page: Page, site: str, path: str) -> None:
    response = page.goto(site + path, wait_until="networkidle")
    if response is None or not response.ok or page.url != site + path:
        raise SystemExit(f"{path} does not open. Is this the demo?")


def take_screenshot(browser: Browser, site: str, picture: Picture) -> Image.Image:
    width, height = picture.size
    viewport = {"width": width, "height": height}
    with browser.new_context(viewport=viewport, locale=LOCALES["zh"], has_touch=width == PHONE[0]) as context:
        page = context.new_page()
        if picture.role:
            open_page(page, site, "/demo/")
            follow_link(page, f'form[action="/demo/step/{picture.role}/"] button')
        if picture.path:
            open_page(page, site, picture.path)
        for selector in picture.clicks:
            follow_link(page, selector)

        page.mouse.move(0, 0)  # or whatever lies under the last click is shown hovered
        return Image.open(io.BytesIO(page.screenshot(animations="disabled"))).convert("RGB")


def open_tour_stop(page: Page, site: str, stop: str, clicks: tuple[str, ...] = ()) -> None:
    """Open a stop's page as it looks without the tour's bar."""
    open_page(page, site, "/tour/")
    for selector in (f".stop button[value={stop}]", *clicks):
        follow_link(page, selector)

    page.locator(".tour-bar").evaluate("bar => bar.remove()")
    page.mouse.move(0, 0)


def save_png(screenshot: bytes, file: Path) -> None:
    image = Image.open(io.BytesIO(screenshot)).convert("RGB")
    image.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1, dither=Image.Dither.NONE).save(file, optimize=True)
    print(file)


def make_guide_picture(browser: Browser, site: str, name: str) -> None:
    shot = take_screenshot(browser, site, GUIDE_PICTURES[name])
    file = IMAGES / "guide" / f"{name}.webp"
    ImageOps.expand(shot, 1, BORDER).save(file, quality=QUALITY, method=6)
    print(file)


def make_tour_pictures(browser: Browser, site: str) -> None:
    width, height = TOUR_WINDOW
    for language, locale in LOCALES.items():
        with browser.new_context(viewport={"width": width, "height": height}, locale=locale) as context:
            page = context.new_page()
            for stop, (clicks, part) in TOUR_PICTURES.items():
                open_tour_stop(page, site, stop, clicks)
                top = page.locator(part).evaluate("part => part.getBoundingClientRect().top + scrollY")
                clip = {"x": 0, "y": max(0, top - TOUR_MARGIN), "width": width, "height": height}
                screenshot = page.screenshot(clip=clip, full_page=True, animations="disabled")
                save_png(screenshot, TOUR_IMAGES / f"{stop}.{language}.png")  # Safari 13 shows no WebP


def render_readme_step(page: Page, site: str, step: ReadmeStep, language: str) -> str:
    """Return a step of the READMEs' picture as an HTML figure."""
    open_tour_stop(page, site, step.stop)
    first_box = page.locator(step.first_part).bounding_box()
    last_box = page.locator(step.last_part).bounding_box()

    clip = {**first_box, "height": last_box["y"] + last_box["height"] - first_box["y"]}
    screenshot = base64.b64encode(page.screenshot(clip=clip, animations="disabled")).decode()
    image = f'<img src="data:image/png;base64,{screenshot}">'
    return f"<figure><figcaption>{step.captions[language]}</figcaption><div>{image}</div></figure>"


def make_readme_pictures(browser: Browser, site: str) -> None:
    """Set four pages side by side at a phone's width, so that their text keeps its size in a README."""
    width, height = README_WINDOW
    viewport = {"width": width, "height": height}
    for language, name in (("en", "overview.png"), ("zh", "overview.zh.png")):
        locale = LOCALES[language]
        with browser.new_context(viewport=viewport, locale=locale, device_scale_factor=README_SCALE) as context:
            page = context.new_page()
            figures = "".join(render_readme_step(page, site, step, language) for step in README_STEPS)

            sheet = context.new_page()
            sheet.set_viewport_size({"width": DESK[0], "height": height})
            sheet.set_content(f'<html lang="{locale}"><style>{README_STYLE}</style><main>{figures}</main>')
            save_png(sheet.locator("main").screenshot(), IMAGES / name)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=", ".join(NAMES))
    parser.add_argument("--site", default="http://127.0.0.1:8000")
    args = parser.parse_args()
    if unknown := set(args.names) - set(NAMES):
        parser.error(f"no such picture: {', '.join(sorted(unknown))}")

    site = args.site.rstrip("/")
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=chromium) as browser:
        for name in args.names or NAMES:
            if name == "tour":
                make_tour_pictures(browser, site)
            elif name == "readme":
                make_readme_pictures(browser, site)
            else:
                make_guide_picture(browser, site, name)


if __name__ == "__main__":
    main()
