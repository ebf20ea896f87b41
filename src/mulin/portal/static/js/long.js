// Every long field outside a <form data-draft> keeps what is typed into it, until its form has arrived.
// Such words may be about somebody's illness or quarrel and the computer may be shared, so they stay in this tab alone:
// they go when it is closed, when she signs out (draft.js), and when somebody else signs in there.
"use strict";
(() => {
  const PREFIX = "long:", SENT = "long-sent", LONG = 200, words = document.body.dataset;
  const SECRET = /pass|pin|token|secret|otp|code/i, CHANGING = /csrf|key$|^back$|based_on|version|_reading$/;
  const isLong = (f) => f.matches("textarea, input") && f.name && f.form && f.form.getAttribute("method") === "post" && !f.readOnly
    && (f.type === "textarea" || (f.type === "text" && f.maxLength >= LONG && !SECRET.test(f.name)))
    && !f.closest("[data-draft], [data-draft-skip]");

  // Words go back only where they were typed: same login, same address, same hidden values (whom it is about), same button.
  function key(f) {
    const there = new URL(f.form.getAttribute("action") || "", location.href), button = f.form.querySelector("button");
    const about = [...f.form.elements].filter((one) => one.type === "hidden" && !CHANGING.test(one.name)).map((one) => one.value);
    return PREFIX + JSON.stringify([words.draftOwner, there.pathname + there.search, about, button && button.value, f.id, f.name]);
  }
  function keep(f) {
    if (f.value.trim() && f.value !== f.defaultValue) sessionStorage.setItem(key(f), JSON.stringify([f.defaultValue, f.value]));
    else sessionStorage.removeItem(key(f));
  }

  // It arrived when this page answers it and tells of no trouble. After a lost connection one comes back by another way.
  function settle() {
    const sent = JSON.parse(sessionStorage.getItem(SENT)), { type, redirectCount, TYPE_NAVIGATE } = performance.navigation;
    sessionStorage.removeItem(SENT);
    const trouble = [...document.querySelectorAll(".trouble, #errors, [aria-invalid], [data-outcome=error]")].some((one) => one.matches("[aria-invalid]") || one.textContent.trim());
    if (sent && !trouble && document.referrer === sent.from && (redirectCount || type === TYPE_NAVIGATE)) sent.keys.forEach((one) => sessionStorage.removeItem(one));
  }

  function putBack(f) {
    const [before, typed] = JSON.parse(sessionStorage.getItem(key(f))) || [];
    if (!typed || before !== f.defaultValue) return; // the server has other words there by now: they are not overwritten
    if (f.form.querySelector(".draft:first-child")) return; // draft.js has filled the whole form in after a sign-in
    f.value = typed;
    for (let box = f.closest("details"); box; box = box.parentElement.closest("details")) box.open = true;
    const line = Object.assign(document.createElement("p"), { className: "draft draft--long", textContent: words.draftRestored });
    const drop = Object.assign(document.createElement("button"), { type: "button", textContent: words.draftDrop });
    drop.addEventListener("click", () => { f.value = f.defaultValue; keep(f); line.remove(); f.focus(); });
    line.append(drop);
    f.after(line);
  }

  const careful = (work) => (event) => { try { work(event); } catch { /* storage is full or forbidden: nothing was promised */ } };
  careful(() => {
    settle();
    const fields = [...document.querySelectorAll("textarea, input")].filter(isLong), keys = fields.map(key);
    fields.filter((f, n) => keys.indexOf(keys[n]) === keys.lastIndexOf(keys[n])).forEach(putBack);
  })();
  document.addEventListener("input", careful((event) => { if (isLong(event.target)) keep(event.target); }));
  let sending = [];
  addEventListener("submit", (event) => { sending = [...event.target.elements].filter(isLong).map(key); }, true);
  addEventListener("submit", careful((event) => {
    if (!event.defaultPrevented) sessionStorage.setItem(SENT, JSON.stringify({ from: location.href.split("#")[0], keys: sending }));
    else if (!event.target.dataset.sent) { // a script has taken the words over
      sending.forEach((one) => sessionStorage.removeItem(one));
      event.target.querySelectorAll(".draft--long").forEach((line) => line.remove());
    }
  }));
})();
