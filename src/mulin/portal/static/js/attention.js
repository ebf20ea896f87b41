// Leads eye and ear to what matters: the outcome of a form, the question with a mistake, a hint that changed,
// and the control that has the focus when a bar would cover it.
"use strict";
(() => {
  const SETTLED = 400, AIR = 12; // ms until a screen reader has taken the page in; px between a bar and the focus
  const shown = (one) => one.textContent.trim() && one.getClientRects().length;

  // A live region that came with the page is not read out, so the outcome takes the focus.
  // Where the page has a place to go on typing or reading, that keeps the focus and the outcome is said beside it.
  const answers = (one) => location.search || !one.closest("form[method=get]"); // nothing was asked yet: no outcome
  const outcome = [...document.querySelectorAll("[data-outcome], main [role=alert]")].filter(answers).find(shown);
  if (outcome) {
    const taken = location.hash || document.querySelector("[autofocus]") || document.activeElement !== document.body;
    if (taken) {
      const words = outcome.querySelector("h2, p") || [...outcome.childNodes].find((node) => node.textContent.trim());
      setTimeout(() => words.replaceWith(words.cloneNode(true)), SETTLED);
    } else {
      outcome.tabIndex = -1;
      outcome.focus();
    }
  }

  document.addEventListener("click", (event) => {
    const link = event.target.closest(".summary a[href^='#']"), field = link && document.getElementById(link.hash.slice(1));
    if (!field) return;
    event.preventDefault();
    for (let box = field.closest("details"); box; box = box.parentElement.closest("details")) box.open = true;
    field.focus({ preventScroll: true });
    (field.closest(".field, fieldset") || field).scrollIntoView();
  });

  // A [data-hint] is redrawn while one types. Only the sentence in its [data-says] is spoken, and only when it is new.
  for (const hint of document.querySelectorAll("[data-hint]")) {
    const says = () => { const one = hint.querySelector("[data-says]"); return one ? one.dataset.says : ""; };
    const line = Object.assign(document.createElement("p"), { className: "visually-hidden" });
    line.setAttribute("aria-live", "polite");
    document.querySelector("main").append(line);
    let said = says();
    new MutationObserver(() => { if (says() !== said) line.textContent = said = says(); }).observe(hint, { childList: true });
  }

  // scroll-padding cannot know how high a bar has wrapped, and Safari 13 lacks it.
  function uncover() {
    const on = document.activeElement, box = (on.closest("label") || on).getBoundingClientRect();
    for (const bar of document.querySelectorAll(".bar, .room__bar, .seat__stop")) {
      const { position, top } = getComputedStyle(bar), { height } = bar.getBoundingClientRect();
      if (!height || !/fixed|sticky/.test(position) || bar.contains(on) || on.matches("body, main, .skip")) continue;
      const below = box.bottom + AIR - (innerHeight - height), above = height + AIR - box.top;
      if (top === "0px" && above > 0) scrollBy(0, -above);
      else if (top !== "0px" && below > 0) scrollBy(0, Math.min(below, box.top - AIR));
    }
  }
  addEventListener("keydown", (event) => { if (event.key === "Tab") setTimeout(uncover); }, true);
})();
