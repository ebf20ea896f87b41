// The number in the staff menu, asked for after the page is shown, and drop-down menus that close as expected.
"use strict";
{
  const KEPT_MS = 60000, PAUSE_MS = 1500, KEY = "counts:" + document.body.dataset.draftOwner;
  const show = (counts) => {
    for (const one of document.querySelectorAll("[data-count]")) one.textContent = counts[one.dataset.count] || "";
  };
  const recall = () => {
    try { return JSON.parse(sessionStorage.getItem(KEY)); } catch { return null; }
  };
  const remember = (counts, at) => {
    try { sessionStorage.setItem(KEY, JSON.stringify({ counts, at })); } catch { /* storage is forbidden: ask each time */ }
  };
  const menu = [...document.querySelectorAll("[data-counts]")].find((one) => one.offsetWidth);
  const refresh = async () => {
    if (!menu) return;
    try {
      const counts = await (await fetch(menu.dataset.counts, { credentials: "same-origin", redirect: "error" })).json();
      remember(counts, Date.now());
      show(counts);
    } catch { /* no connection, or signed out: the menu works without its number */ }
  };
  const expire = () => {
    const last = recall();
    if (last) remember(last.counts, 0);
  };

  // The to-do page has just counted its rows, so it need not ask.
  const todo = document.querySelector("[data-own-rows]");
  if (todo) remember({ desk: Number(todo.dataset.ownRows) }, Date.now());
  const known = recall();
  if (known) show(known.counts);
  addEventListener("pageshow", () => { // also when Back restores the page
    const last = recall();
    if (!last || Math.abs(Date.now() - last.at) > KEPT_MS) refresh();
    else show(last.counts);
  });

  // Whatever is sent may settle a task. After a form the next page asks again; after a script's saving this one does.
  addEventListener("submit", (event) => {
    if (event.target.getAttribute("method") === "post") expire();
  }, true);
  let refreshTimer;
  document.addEventListener("mulin:saved", () => {
    expire();
    clearTimeout(refreshTimer);
    refreshTimer = setTimeout(refresh, PAUSE_MS);
  });

  const side = document.querySelector(".side__inner"), current = side.querySelector("[aria-current]");
  if (current) side.scrollTop = current.offsetTop + 2 * current.offsetHeight - side.clientHeight; // in large text it may lie below the screen

  document.addEventListener("click", (event) => {
    for (const open of document.querySelectorAll("details.menu[open]")) if (!open.contains(event.target)) open.open = false;
  });
  // A column's menu must fit into the box in which its table scrolls. `toggle` does not bubble.
  document.addEventListener("toggle", ({ target: columnMenu }) => {
    if (!columnMenu.matches(".menu--column[open]")) return;
    const box = columnMenu.closest(".scroll");
    const left = columnMenu.getBoundingClientRect().left - box.getBoundingClientRect().left;
    columnMenu.classList.toggle("menu--right", left > box.clientWidth / 2);
    columnMenu.lastElementChild.style.maxHeight = `${box.clientHeight - 1.5 * columnMenu.offsetHeight}px`;
  }, true);
  document.addEventListener("keydown", (event) => {
    const open = event.key === "Escape" && event.target.closest("details.menu[open]");
    if (open) { open.open = false; open.querySelector("summary").focus(); }
  });
}
