"""Reads the built site in Chromium, from a sub-path."""

import re
import shutil
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest
from playwright.sync_api import Browser, Page, expect, sync_playwright

from build import ROOT, TARGET
from dialect import GITHUB
from pages import location, manual_pages

SOURCES = [*manual_pages(ROOT), ROOT / "README.md", ROOT / "CHANGELOG.md", ROOT / "CONTRIBUTING.md"]
DIAGRAM = "```mermaid\n"

# The theme puts diagrams and the search into closed shadow roots, where no locator would find them.
OPEN_SHADOW_ROOTS = """
const attach = Element.prototype.attachShadow;
Element.prototype.attachShadow = function () { return attach.call(this, { mode: 'open' }); };
"""
# The words of an article, with marks where its lists, cells, code and links begin and end.
OUTLINE = r"""html => {
  const article = new DOMParser().parseFromString(html, 'text/html').querySelector('article');
  article.querySelectorAll('.headerlink, a:empty').forEach(link => link.remove());
  for (const element of article.querySelectorAll('h1, h2, h3, ol, ul, li, td, pre, code, a, em, strong')) {
    element.prepend(` <${element.localName}> `);
    element.append(` </${element.localName}> `);
  }
  return article.textContent.replaceAll('[ ]', '').trim().split(/\s+/);
}"""
# What sticks out of the article, and by how many pixels. Only blocks of code may scroll.
OVERFLOWS = """() => {
  const article = document.querySelector('article');
  const edge = article.getBoundingClientRect().right;
  return [...article.querySelectorAll('table, img, .mermaid')]
    .map(element => [element.textContent.trim().slice(0, 40), Math.floor(element.getBoundingClientRect().right - edge)])
    .concat([['the page', document.documentElement.scrollWidth - innerWidth]])
    .filter(([, pixels]) => pixels > 0);
}"""

expect.set_options(timeout=60_000)


def address(source: Path) -> str:
    return re.sub(r"(/README)?\.md$", "/", f"/{location(ROOT, source)}")[1:]


@pytest.fixture(scope="module")
def site() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=TARGET)) as server:
        Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}/html/"
        server.shutdown()


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    chromium = shutil.which("chromium")
    assert chromium, "These tests need chromium on the PATH"
    only_loopback = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=chromium, args=["--disable-gpu", only_loopback])


@pytest.fixture
def page(browser: Browser, site: str) -> Iterator[Page]:
    """Fails the test for a request that leaves the site, a missing file or a script's error."""
    requests: list[str] = []
    errors: list[str] = []
    with browser.new_context(base_url=site) as context:
        context.set_default_timeout(120_000)
        context.add_init_script(OPEN_SHADOW_ROOTS)
        context.on("request", lambda request: requests.append(request.url))
        context.on("response", lambda response: errors.append(response.url) if response.status >= 400 else None)
        context.on("weberror", lambda event: errors.append(event.error.message))
        yield context.new_page()
    assert [url for url in requests if not url.startswith(site)] == []
    assert errors == []


def test_every_page_reads_as_on_github(page: Page) -> None:
    for source in SOURCES:
        built = (TARGET / "html" / address(source) / "index.html").read_text("utf-8")
        on_github = f"<article>{GITHUB.render(source.read_text('utf-8'))}</article>"
        assert page.evaluate(OUTLINE, built) == page.evaluate(OUTLINE, on_github), source
        assert not re.findall(r'<[^>]* src="(?:https?:)?//[^"]*', built), source


def test_every_diagram_is_drawn_and_fits_a_phone(page: Page) -> None:
    page.set_viewport_size({"width": 390, "height": 800})
    counts = {source: count for source in SOURCES if (count := source.read_text("utf-8").count(DIAGRAM))}
    assert counts
    for source, count in counts.items():
        page.goto(address(source))
        expect(page.locator("div.mermaid > svg"), str(source)).to_have_count(count)
        assert page.evaluate("document.documentElement.scrollWidth") <= 390, source


def test_search_leads_to_a_page(page: Page) -> None:
    page.goto("./")
    page.locator(".md-search__button").click()
    page.get_by_role("combobox").fill("fencing token")
    page.get_by_role("option").filter(has_text="fencing").first.click()
    expect(page).to_have_url(re.compile("/html/handbook/locks/"))


def test_no_page_overflows_a_laptop(page: Page) -> None:
    page.set_viewport_size({"width": 1280, "height": 800})
    overflows = {}
    for source in SOURCES:
        page.goto(address(source))
        if found := page.evaluate(OVERFLOWS):
            overflows[address(source)] = found
    assert not overflows, "\n".join(f"{name}: {found}" for name, found in overflows.items())


def test_link_of_an_alert_leads_to_its_runbook(page: Page) -> None:
    page.goto("operate/runbooks.md#quorateslowdisk", wait_until="commit")
    expect(page.locator("#quorateslowdisk")).to_be_in_viewport()
    alerts = re.findall(r"alert: (\w+)", (ROOT / "charts/quorate-operator/files/alerts.yaml").read_text())
    assert alerts
    for alert in alerts:
        expect(page.locator(f"#{alert.lower()}")).to_be_attached()
