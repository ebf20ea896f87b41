// A worker is signed out after some time without a request. Five minutes before, the page says so; a key or a press
// then renews the session, and somebody who is still typing is not disturbed at all.
"use strict";
(() => {
  const box = document.querySelector("[data-idle]");
  if (!box) return;
  const MINUTE = 60000, ASKED = "asked", { door, soon, over, stay, close } = box.dataset, owner = document.body.dataset.draftOwner;
  const limit = box.dataset.idle * 1000, ahead = Math.min(5 * MINUTE, limit / 4);
  const make = (tag, className) => Object.assign(document.createElement(tag), { className });
  const note = make("div", "note note--warning row"), line = make("p", ""), button = make("button", "button button--primary");
  note.append(line, button);
  let asked = 0, touched = -Infinity, ended = false, asking = false;

  // Other tabs ask too, and keep the same session alive.
  function heard() {
    asked = Date.now();
    try { localStorage.setItem(ASKED, asked); } catch { /* storage is forbidden: this tab counts alone */ }
  }
  function left() {
    try { asked = Math.max(asked, Number(localStorage.getItem(ASKED))); } catch { /* as above */ }
    return asked + limit - Date.now();
  }
  function show(words) {
    if (line.textContent === words) return;
    line.textContent = words;
    button.textContent = words === over ? close : stay;
    if (!words && note.contains(document.activeElement)) document.querySelector("main").focus({ preventScroll: true });
    if (words) box.append(note);
    else note.remove();
  }
  async function renew() {
    if (asking) return;
    asking = true;
    try {
      const answer = await fetch(door, { credentials: "same-origin" });
      if (answer.ok) {
        const out = !(await answer.text()).includes(`data-draft-owner="${owner}"`);
        if (!ended) show(out ? over : "");
        ended = out;
        heard();
      }
    } catch { /* no connection: the warning stands */ }
    asking = false;
  }
  function look() {
    if (ended) return;
    const rest = left();
    if (rest > ahead) show("");
    else if (Date.now() - touched < MINUTE) renew();
    else show(rest > 0 ? soon : over);
  }

  if (performance.navigation.type !== performance.navigation.TYPE_BACK_FORWARD || left() < -limit) heard();
  // the meeting room and live hints ask without loading a page
  new PerformanceObserver((list) => {
    if (list.getEntries().some((one) => /fetch|xmlhttprequest/.test(one.initiatorType))) heard();
  }).observe({ entryTypes: ["resource"] });
  for (const kind of ["keydown", "input", "click"]) addEventListener(kind, () => { touched = Date.now(); if (note.isConnected) look(); }, true);
  button.addEventListener("click", () => {
    if (line.textContent !== over) return;
    ended = true;
    show("");
  });
  setInterval(look, 10000);
})();
