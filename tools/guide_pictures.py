"""Make the screenshots of the Chinese guides from a running demo.

    make demo
    .venv/bin/python tools/guide_pictures.py [NAME ...] [--site http://127.0.0.1:8000] [--into docs/images/guide]

Without names it makes all of them. It needs Chromium. Every picture committed stays in the
history, so make again only those whose page has changed.
"""

import argparse
import io
import shutil
from dataclasses import dataclass
from pathlib import Path

from PIL import Image, ImageOps
from playwright.sync_api import Browser, Page, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
DESK = (1280, 760)
PHONE = (390, 760)
BORDER = "#c9bfab"
QUALITY = 80


@dataclass(frozen=True)
class Picture:
    """A page as one of the demo's roles sees it; no role is a passer-by.

    Records have no fixed address, so `clicks` are the selectors of what is pressed to get from `path` to the page.
    """

    role: str
    path: str
    clicks: tuple[str, ...] = ()
    size: tuple[int, int] = DESK


FIRST_ROW = "main tbody a"
PICTURES = {
    "resident-home": Picture("", "/", size=PHONE),
    "resident-say": Picture("", "/say/", size=PHONE),
    "worker-todo": Picture("worker", "/desk/"),
    "worker-intake": Picture("worker", "/desk/say/"),
    "worker-note": Picture("worker", "/desk/diary/note/", size=PHONE),
    "worker-matter": Picture("worker", "/desk/matters/?state=late", (FIRST_ROW,)),
    "worker-post": Picture("worker", "/desk/matters/?state=late", (FIRST_ROW, "main a[href^='/post/']:visible")),
    "worker-people": Picture("worker", "/desk/people/?age=80"),
    "worker-building": Picture("worker", "/desk/buildings/", ("main tbody tr:nth-child(7) a",)),
    "worker-sheet": Picture("worker", "/desk/sheets/", ("main tbody tr:has-text('花名册') button",)),
    "secretary-meeting": Picture("secretary", "/desk/meetings/?state=noticed", (FIRST_ROW,)),
    "unit-matter": Picture("unit", "/desk/", ("main a[href^='/unit/matter/']",)),
    "office-overview": Picture("office", "/office/"),
    "steward-checklist": Picture("steward", "/desk/setup/"),
    "menu-switches": Picture("secretary", "/desk/practices/"),
}


def follow_link(page: Page, selector: str) -> None:
    with page.expect_navigation(wait_until="networkidle") as navigation:
        page.locator(selector).first.click()
    if not navigation.value.ok:
        raise SystemExit(f"{page.url} answers {navigation.value.status}.")


def take_screenshot(browser: Browser, site: str, picture: Picture) -> Image.Image:
    width, height = picture.size
    viewport = {"width": width, "height": height}
    with browser.new_context(viewport=viewport, locale="zh-CN", has_touch=picture.size == PHONE) as context:
        page = context.new_page()
        if picture.role:
            page.goto(f"{site}/demo/")
            follow_link(page, f'form[action="/demo/step/{picture.role}/"] button')
        response = page.goto(site + picture.path, wait_until="networkidle")
        if response is None or not response.ok or page.url != site + picture.path:
            raise SystemExit(f"{picture.path} does not open for {picture.role or 'a passer-by'}. Is this the demo?")
        for selector in picture.clicks:
            follow_link(page, selector)
        page.mouse.move(0, 0)  # or whatever lies under the last click is shown hovered
        return Image.open(io.BytesIO(page.screenshot(animations="disabled"))).convert("RGB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME", help=", ".join(PICTURES))
    parser.add_argument("--site", default="http://127.0.0.1:8000")
    parser.add_argument("--into", type=Path, default=ROOT / "docs" / "images" / "guide")
    args = parser.parse_args()
    if unknown := set(args.names) - set(PICTURES):
        parser.error(f"no such picture: {', '.join(sorted(unknown))}")
    args.into.mkdir(parents=True, exist_ok=True)
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=chromium) as browser:
        for name in args.names or PICTURES:
            shot = take_screenshot(browser, args.site.rstrip("/"), PICTURES[name])
            ImageOps.expand(shot, 1, BORDER).save(args.into / f"{name}.webp", quality=QUALITY, method=6)
            print(args.into / f"{name}.webp")


if __name__ == "__main__":
    main()
