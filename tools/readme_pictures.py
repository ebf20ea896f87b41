"""Make the pictures of the two READMEs from a running demo.

    make demo
    .venv/bin/python tools/readme_pictures.py [http://127.0.0.1:8000] [--into docs/images]

Each shows the home page on a phone, a worker's to-do list and the office's overview. It needs Chromium.
"""

import argparse
import io
import shutil
from pathlib import Path

from PIL import Image, ImageDraw
from playwright.sync_api import Browser, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
FILES = {"en": "overview.png", "zh-CN": "overview.zh.png"}
HEIGHT = 800
GAP = 28
CORNER = 14
BACKGROUND = "#efe8db"
BORDER = "#c9bfab"
# The demo's role (none for a passer-by), the address, and the size of the window.
PHONE = ("", "/", 390, 2 * HEIGHT + GAP)
DESKS = (("worker", "/desk/", 1280, HEIGHT), ("office", "/office/", 1280, HEIGHT))


def take_screenshot(browser: Browser, site: str, locale: str, view: tuple[str, str, int, int]) -> Image.Image:
    role, path, width, height = view
    with browser.new_context(viewport={"width": width, "height": height}, locale=locale, has_touch=not role) as context:
        page = context.new_page()
        if role:
            page.goto(f"{site}/demo/")
            with page.expect_navigation():
                page.locator(f'form[action="/demo/step/{role}/"] button').click()
        failed: list[str] = []
        page.wait_for_load_state("networkidle")
        page.on("requestfailed", lambda request: failed.append(f"{request.url}: {request.failure}"))
        page.on(
            "response", lambda answer: None if answer.status < 400 else failed.append(f"{answer.url}: {answer.status}")
        )
        response = page.goto(site + path, wait_until="networkidle")
        if response is None or not response.ok or page.url != site + path:
            raise SystemExit(f"{site}{path} does not open for {role or 'a passer-by'}. Is this the demo?")
        if failed:
            raise SystemExit(f"{path} did not load whole: {failed}")
        return Image.open(io.BytesIO(page.screenshot())).convert("RGB")


def paste_framed(sheet: Image.Image, shot: Image.Image, left: int, top: int) -> None:
    mask = Image.new("L", shot.size)
    ImageDraw.Draw(mask).rounded_rectangle((0, 0, shot.width - 1, shot.height - 1), CORNER, fill=255)
    sheet.paste(shot, (left, top), mask)
    box = (left - 1, top - 1, left + shot.width, top + shot.height)
    ImageDraw.Draw(sheet).rounded_rectangle(box, CORNER, outline=BORDER, width=2)


def compose(phone: Image.Image, desks: list[Image.Image]) -> Image.Image:
    sheet = Image.new("RGB", (phone.width + desks[0].width + 3 * GAP, phone.height + 2 * GAP), BACKGROUND)
    paste_framed(sheet, phone, GAP, GAP)
    for n, desk in enumerate(desks):
        paste_framed(sheet, desk, phone.width + 2 * GAP, GAP + n * (HEIGHT + GAP))
    return sheet


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("site", nargs="?", default="http://127.0.0.1:8000")
    parser.add_argument("--into", type=Path, default=ROOT / "docs" / "images")
    args = parser.parse_args()
    chromium = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    with sync_playwright() as playwright, playwright.chromium.launch(executable_path=chromium) as browser:
        for locale, name in FILES.items():
            phone, *desks = (take_screenshot(browser, args.site.rstrip("/"), locale, view) for view in (PHONE, *DESKS))
            compose(phone, desks).save(args.into / name, optimize=True)
            print(args.into / name)


if __name__ == "__main__":
    main()
