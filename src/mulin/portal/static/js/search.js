// The top bar's search shows the lines of its page while one types. Enter opens the tinted line, the arrows go through them.
"use strict";
(() => {
  const box = document.querySelector("[data-hits]");
  if (!box) return;

  const PAUSE = 300; // milliseconds; each search costs the server, and may be logged as a look at somebody's data
  const field = document.querySelector("[data-search]");
  const area = box.parentElement;
  const status = area.querySelector("[aria-live]");
  let timer = 0;
  let wantedWords = "";
  let shownWords = "";

  function close() {
    clearTimeout(timer);
    wantedWords = "";
    shownWords = "";
    box.hidden = true;
    box.textContent = "";
    status.textContent = "";
  }

  function tint(line) {
    for (const other of box.querySelectorAll(".hit")) other.classList.toggle("hit--current", other === line);
  }

  async function fetchLines(words) {
    const response = await fetch(`${field.form.action}?q=${encodeURIComponent(words)}`, { headers: { "X-Search-Box": "1" } });
    return response.ok ? (await response.text()).trim() : "";
  }

  async function show(words) {
    const lines = await fetchLines(words).catch(() => "");
    if (words !== wantedWords) return;
    if (!lines) { close(); return; } // Enter then leads to the page, which says what is wrong

    box.innerHTML = lines;
    box.hidden = false;
    box.scrollTop = 0;
    shownWords = words;
    tint(box.querySelector(".hit"));
    status.textContent = (box.querySelector(".hit__body") || box).textContent;
  }

  function schedule(event) {
    clearTimeout(timer);
    if (event.isComposing) return;

    wantedWords = field.value.trim();
    if (!wantedWords) close();
    else if (wantedWords !== shownWords) timer = setTimeout(show, PAUSE, wantedWords);
  }

  function move(step) {
    const lines = [...box.querySelectorAll(".hit")];
    let position = lines.indexOf(box.querySelector(".hit--current")) + step;
    while (lines[position] && !lines[position].querySelector("a, button")) position += step;

    if (position < 0) field.focus();
    else if (lines[position]) lines[position].querySelector("a, button").focus();
  }

  for (const type of ["input", "compositionend", "click"]) field.addEventListener(type, schedule);
  box.addEventListener("focusin", (event) => tint(event.target.closest(".hit")));

  field.form.addEventListener("submit", (event) => {
    const link = box.querySelector(".hit--current > a");
    if (!link || shownWords !== field.value.trim()) return; // never open a line that she has not seen
    event.preventDefault();
    link.click();
  });

  area.addEventListener("keydown", (event) => {
    if (event.isComposing || event.keyCode === 229) return;

    if (event.key === "Escape") {
      field.focus();
      close();
    } else if (!box.hidden && (event.key === "ArrowDown" || event.key === "ArrowUp")) {
      event.preventDefault();
      move(event.key === "ArrowDown" ? 1 : -1);
    }
  });

  for (const type of ["click", "focusin"]) {
    document.addEventListener(type, (event) => { if (!area.contains(event.target)) close(); });
  }
})();
