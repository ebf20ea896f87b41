// A table's page: a heading's menu gets its filter and counts when it opens, and the actions say which rows they take.
"use strict";
{
  const fillMenu = async (slot) => {
    const response = await fetch(slot.dataset.columnMenu, { credentials: "same-origin" });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const menu = page.querySelector(".column-menu");
    if (menu) slot.firstElementChild.replaceWith(menu);
  };

  // `toggle` does not bubble.
  document.addEventListener("toggle", (event) => {
    const slot = event.target.open && event.target.querySelector("[data-column-menu]");
    if (slot) fillMenu(slot).catch(() => { /* its link to the menu's own page stays */ });
  }, true);

  const ticks = document.getElementById("ticked");
  const showScope = () => {
    const hasTicks = new FormData(ticks).has("id");
    document.querySelector("[data-ticked-scope]").hidden = !hasTicks;
    document.querySelector("[data-unticked-scope]").hidden = hasTicks;
    ticks.classList.toggle("ticked--none", !hasTicks && !ticks.elements.all_pages);
  };
  if (ticks) {
    showScope();
    document.addEventListener("change", showScope);
    addEventListener("pageshow", showScope);
  }
}
