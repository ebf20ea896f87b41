"""Every page, looked at in a browser as an old neighbour would: three text sizes, a narrow phone, no JavaScript."""

from __future__ import annotations

from collections.abc import Callable
from urllib.parse import urljoin

import pytest
from playwright.sync_api import Page
from pytest_django.live_server_helper import LiveServer

from tests.pages import samples
from tests.pages.checks import (
    SOAK,
    check_page,
    has_own_script,
    list_axe_violations,
    list_faults_without_script,
    list_page_faults,
    set_text_size,
    switch_to_english,
)
from tests.pages.conftest import WINDOWS
from tests.pages.samples import Sample

Window = Callable[..., Page]


def test_every_url_is_sampled_or_declared_not_a_page() -> None:
    declared_names = {sample.name for sample in samples.PAGES} | set(samples.NOT_PAGES)
    url_names = {name for name, _view in samples.iter_addresses()}

    assert url_names, "the URLconf is empty"

    missing = sorted(url_names - declared_names)
    assert not missing, f"a sample is missing in tests/pages/samples_*.py: {missing}"
    assert not {sample.name for sample in samples.PAGES} - url_names, "samples of pages that are not there"


def group_samples_by_visitor() -> list[object]:
    """Group the samples that one visitor opens in one app, so that each group needs only one sign-in.

    A sample with `prepare` has a further step that sets up its visitor's cookies, so it is a group of its own.
    """
    groups: dict[tuple[str, object], list[Sample]] = {}
    for sample in samples.PAGES:
        namespace, _colon, _url_name = sample.name.rpartition(":")
        app = namespace or "portal"
        sample_or_sign_in = sample if sample.prepare else sample.sign_in  # `sign_in` is None for an anonymous visitor
        groups.setdefault((app, sample_or_sign_in), []).append(sample)

    parameters = []
    for (app, sample_or_sign_in), pages in groups.items():
        group_name = getattr(sample_or_sign_in, "__name__", sample_or_sign_in)
        parameters.append(pytest.param(pages, id=f"{app}-{group_name}"))
    return parameters


def check_in_english(sample: Sample, url: str, window: Page, served_html: str, *, frame: bool) -> None:
    """Check the open page in English and the largest print; one with a script of its own is loaded anew."""
    options = {"desk": sample.desk, "frame": frame}
    if SOAK or has_own_script(served_html):
        window.context.add_cookies([{"name": "language", "value": "en", "url": urljoin(url, "/")}])
        check_page(window, url, "xl", status=sample.status, axe=False, **options)
        window.context.clear_cookies(name="language")
    else:
        switch_to_english(window)
        assert not list_page_faults(window, "xl", axe=False, **options), f"{url} in English"


def check_sample(sample: Sample, url: str, window: Page, *, frame: bool) -> None:
    """Check one state of a page; with `frame`, also the parts that all pages share.

    The text sizes are "m" (standard), "l" (large) and "xl" (largest). The window arrives 320 px wide, as `WINDOWS`
    gives it for "xl", and is left so. A page may have several samples. Only the first is checked fully, which adds the
    large print and English, unless MULIN_SOAK asks for all checks on every sample.
    """
    first_sample_of_page = next(other for other in samples.PAGES if other.name == sample.name)
    check_fully = SOAK or sample is first_sample_of_page
    options = {"desk": sample.desk, "frame": frame}

    def check_text_size(size: str, *, axe: bool) -> None:
        set_text_size(window, size)
        assert not list_page_faults(window, size, axe=axe, **options), f"{url} at {size}"

    # In the largest print, and without scripts.
    served_html = check_page(window, url, "xl", status=sample.status, axe=False, **options)
    assert not list_faults_without_script(window, served_html), url

    if sample.desk and not SOAK:  # a staff page stays at 320 px, and is not checked in the large print
        check_text_size("m", axe=True)
    else:
        window.set_viewport_size(WINDOWS["m"])  # 390 px
        if check_fully:
            check_text_size("l", axe=False)
        check_text_size("m", axe=True)
        window.set_viewport_size(WINDOWS["xl"])

    if check_fully:
        check_in_english(sample, url, window, served_html, frame=frame)


@pytest.mark.browser
@pytest.mark.parametrize("pages", group_samples_by_visitor())
def test_pages_pass_the_accessibility_checks(pages: list[Sample], server: LiveServer, windows: Window) -> None:
    """The frame differs only by visitor, so it is checked in full on each visitor's first page."""
    first, *others = pages
    url = server.url + first.url()  # it may make rows that the sign-in needs
    window = windows(server, "xl", cookies=first.cookies())
    check_sample(first, url, window, frame=True)
    for sample in others:
        check_sample(sample, server.url + sample.url(), window, frame=SOAK)


@pytest.mark.browser
@pytest.mark.parametrize(
    ("path", "language"),
    [
        ("/gallery/", "en"),
        ("/gallery/?density=desk", "zh-hans"),
        pytest.param("/gallery/", "zh-hans", marks=pytest.mark.soak),
        pytest.param("/gallery/?density=desk", "en", marks=pytest.mark.soak),
    ],
)
def test_gallery_on_a_desktop_and_in_both_languages(
    path: str, language: str, server: LiveServer, windows: Window
) -> None:
    window = windows(server, "m", cookies={"language": language}, width=1280)
    check_page(window, server.url + path, "m", desk="desk" in path, axe=False)
    assert not list_axe_violations(window, thorough=True)


@pytest.mark.browser
def test_not_found_page_passes_the_accessibility_checks(server: LiveServer, windows: Window) -> None:
    for size in ("m", "xl"):
        check_page(windows(server, size), server.url + "/there-is-no-such-page/", size, status=404)


@pytest.mark.browser
def test_form_that_lost_its_token_gives_the_words_back(server: LiveServer, windows: Window) -> None:
    window = windows(server, "xl", script=False)
    window.goto(server.url + "/gallery/")
    window.locator("#id_words").fill("楼道灯坏了三天，晚上下楼我不敢走。")
    window.locator("#id_door").fill("3-201")
    window.locator("#id_about").select_option("repair")
    window.locator("#id_answer_1").check()
    window.context.clear_cookies(name="csrf")
    window.locator("form[data-draft] button.button--primary").click()

    assert window.locator("textarea[readonly]").first.input_value() == "楼道灯坏了三天，晚上下楼我不敢走。"
    assert window.locator(".trouble a.button--primary").get_attribute("href") == server.url + "/gallery/"


PLANT = """([html, style]) => {
  document.querySelector("main").insertAdjacentHTML("beforeend", `<div id="planted">${html}</div>`);
  Object.assign(document.querySelector("#planted > :last-child").style, style);
}"""
# axe lets a link cover another that leads to the same place.
LINKS = '<a class="button" href="/">字</a><a class="button" href="/say/">字</a>'
WORDS = "<p>看不清的字</p>"


@pytest.mark.browser
@pytest.mark.parametrize(
    ("fault", "html", "style"),
    [
        ("color-contrast", WORDS, {"color": "#777"}),
        ("color-contrast", WORDS, {"color": "rgba(0, 0, 0, .3)"}),
        ("color-contrast", f"<div>{WORDS}</div>", {"background": "#555"}),
        ("color-contrast", f"<div>{WORDS}</div>", {"opacity": "0.3"}),
        ("target-size", LINKS, {"position": "absolute", "left": "2rem"}),
    ],
    ids=["grey", "translucent", "dark ground", "faded", "covered"],
)
def test_accessibility_check_finds_planted_contrast_and_target_faults(
    fault: str, html: str, style: dict[str, str], server: LiveServer, windows: Window
) -> None:
    window = windows(server, "m")
    window.goto(server.url + "/slip/")
    window.evaluate(PLANT, [html, style])

    violated_rules = [finding.split(":")[0] for finding in list_axe_violations(window)]
    assert violated_rules == [fault]


@pytest.mark.browser
def test_page_checks_report_planted_faults(server: LiveServer, windows: Window) -> None:
    window = windows(server, "m")
    served_html = check_page(window, server.url + "/slip/", "m")
    window.evaluate(
        """() => {
          const link = Object.assign(document.createElement("a"), {href: "/", textContent: "x", className: "planted"});
          Object.assign(link.style, {display: "block", width: "20px", height: "20px"});
          Object.assign(link.style, {marginLeft: "900px", fontSize: "9px"});
          const image = document.createElement("img");
          const heading = Object.assign(document.createElement("h2"), {textContent: "only by script"});
          const box = Object.assign(document.createElement("pre"), {textContent: "x".repeat(400), className: "box"});
          Object.assign(box.style, {overflowX: "auto", whiteSpace: "pre"});
          document.querySelector("main").append(link, image, heading, box);
          document.body.style.fontSize = "12px";
          document.title = "";
        }"""
    )
    findings = "\n".join([*list_page_faults(window, "m", axe=False), *list_faults_without_script(window, served_html)])

    for fault in (
        "small: <a planted>",
        "tiny: <a planted>",
        "scrollable-region-focusable",
        "wide:",
        "styled",
        "body text is 12",
        "no title",
        "image-alt",
        "heading: only by script",
    ):
        assert fault in findings
