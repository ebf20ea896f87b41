"""Filling in the residents' report form in a browser."""

from __future__ import annotations

from playwright.sync_api import Page


def pick_place(page: Page, *labels: str, words: str = "") -> None:
    """Open the place picker, press the answers with these labels, type any words for 别处, and confirm."""
    page.locator(".say__row", has_text="在哪里").click()
    sheet = page.get_by_role("dialog", name="在哪里？")
    for label in labels:
        sheet.locator(f"label:text-is('{label}'):visible").click()
    if words:
        sheet.get_by_label("靠近什么").fill(words)

    with page.expect_navigation():
        sheet.get_by_role("button", name="选好了").click()
