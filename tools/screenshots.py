"""Make the screenshots of the Chinese guides, the demo's tour and the two READMEs from a running demo.

    make demo
    .venv/bin/python tools/screenshots.py [NAME ...] [--site http://127.0.0.1:8000]

Without names it makes all of them. It needs Chromium. Every picture committed stays in the
history, so make again only those whose page has changed. The tour's pictures add a table to the demo.
"""

import argparse
import io
import shutil
from dataclasses import dataclass
from pathlib import Path

from PIL import Image, ImageDraw, ImageOps
from playwright.sync_api import Browser, Page, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
IMAGES = ROOT / "docs" / "images"
TOUR_IMAGES = ROOT / "src" / "mulin" / "demo" / "static" / "demo" / "tour"
LOCALES = {"zh": "zh-CN", "en": "en"}
DESK = (1280, 760)
PHONE = (390, 760)
BORDER = "#c9bfab"
BACKGROUND = "#efe8db"
GAP = 28
CORNER = 14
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
TOUR_PICTURES = {
    "report": Picture("slip", ""),
    "day": Picture("worker", "/desk/"),
    "table": Picture("", "/tour/", ("main button[value=table]", "main .button--primary", "main button[value=store]")),
    "log": Picture("worker", "/desk/worklog/"),
    "form": Picture("", "/tour/", ("main button[value=form]",)),
    "overview": Picture("office", "/office/"),
}
README_PHONE = Picture("", "/", size=(PHONE[0], 2 * DESK[1] + GAP))
README_DESKS = (TOUR_PICTURES["day"], TOUR_PICTURES["overview"])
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


def take_screenshot(browser: Browser, site: str, picture: Picture, language: str = "zh") -> Image.Image:
    width, height = picture.size
    viewport = {"width": width, "height": height}
    with browser.new_context(viewport=viewport, locale=LOCALES[language], has_touch=width == PHONE[0]) as context:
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


def paste_framed(sheet: Image.Image, shot: Image.Image, left: int, top: int) -> None:
    mask = Image.new("L", shot.size)
    ImageDraw.Draw(mask).rounded_rectangle((0, 0, shot.width - 1, shot.height - 1), CORNER, fill=255)
    sheet.paste(shot, (left, top), mask)

    box = (left - 1, top - 1, left + shot.width, top + shot.height)
    ImageDraw.Draw(sheet).rounded_rectangle(box, CORNER, outline=BORDER, width=2)


def save_png(image: Image.Image, file: Path) -> None:
    image.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1, dither=Image.Dither.NONE).save(file, optimize=True)
    print(file)


def make_guide_picture(browser: Browser, site: str, name: str) -> None:
    shot = take_screenshot(browser, site, GUIDE_PICTURES[name])
    file = IMAGES / "guide" / f"{name}.webp"
    ImageOps.expand(shot, 1, BORDER).save(file, quality=QUALITY, method=6)
    print(file)


def make_tour_pictures(browser: Browser, site: str) -> None:
    for language in LOCALES:
        for name, picture in TOUR_PICTURES.items():
            # PNG, because Safari 13 shows no WebP.
            save_png(take_screenshot(browser, site, picture, language), TOUR_IMAGES / f"{name}.{language}.png")


def make_readme_pictures(browser: Browser, site: str) -> None:
    for language, name in (("en", "overview.png"), ("zh", "overview.zh.png")):
        phone = take_screenshot(browser, site, README_PHONE, language)
        sheet = Image.new("RGB", (phone.width + DESK[0] + 3 * GAP, phone.height + 2 * GAP), BACKGROUND)
        paste_framed(sheet, phone, GAP, GAP)

        for row, picture in enumerate(README_DESKS):
            desk = take_screenshot(browser, site, picture, language)
            paste_framed(sheet, desk, phone.width + 2 * GAP, GAP + row * (DESK[1] + GAP))
        save_png(sheet, IMAGES / name)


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
