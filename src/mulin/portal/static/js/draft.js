// What is typed into <form data-draft="name"> is kept on this device until the server says it arrived.
// It arrived when a page carries data-draft-done="name" (a message with extra_tags="draft-name"); a failed POST has none.
// A form that came after its session had ended is kept in this tab, and filled in again after the sign-in.
// A draft's name says whose record it belongs to, and it never replaces a value that the page has filled in since.
// The computer may be shared: what was typed under a login comes back to that login only.
"use strict";
(() => {
  const PREFIX = "draft:", UNSENT = "unsent", DAYS = 7 * 24 * 3600 * 1000, words = document.body.dataset;
  const VERSIONS = ["opened_with", "based_on", "version", "seen"];
  const OWNER = "draft-owner", owner = words.draftOwner;
  const own = (name) => PREFIX + (owner ? `${owner}:` : "") + name;
  const forget = (name) => [own(name), PREFIX + name].forEach((key) => localStorage.removeItem(key));
  const clearTab = () => Object.keys(sessionStorage).filter((k) => k === UNSENT || k.startsWith("long:")).forEach((k) => sessionStorage.removeItem(k));
  try {
    if (owner && (sessionStorage.getItem(OWNER) || owner) !== owner) clearTab();
    if (owner) sessionStorage.setItem(OWNER, owner);
    for (const key of Object.keys(localStorage)) { // also of pages that nobody opens again
      if (key.startsWith(PREFIX) && Date.now() - JSON.parse(localStorage.getItem(key)).at > DAYS) localStorage.removeItem(key);
    }
  } catch { /* storage is forbidden: nothing lies there */ }
  const fields = (form) => [...form.elements].filter((f) => f.name && f.name !== "csrfmiddlewaretoken" && !f.closest("[data-draft-skip]")
    && !["password", "file", "hidden", "submit", "button"].includes(f.type) && f.autocomplete !== "one-time-code");
  const isChoice = (f) => f.type === "checkbox" || f.type === "radio";
  const read = (form) => fields(form).map((f) => [f.name, isChoice(f) ? (f.checked ? f.value : null) : f.value]);

  const defaultValue = (f) => {
    if (isChoice(f)) return f.defaultChecked ? f.value : null;
    if (!f.options) return f.defaultValue;
    const option = [...f.options].find((one) => one.defaultSelected) || f.options[0];
    return option ? option.value : "";
  };
  const textOf = (values, name) => values.filter(([other, value]) => other === name && value).map(([, value]) => value).join("\n");
  const isGivenBack = (form) => "draftGiven" in form.dataset || Boolean(form.querySelector("[aria-invalid]"));
  // what the page itself filled in; a form that the server gave back holds her own words
  const prefilled = (form) => (isGivenBack(form) ? [] : fields(form).map((f) => [f.name, defaultValue(f)]));
  // An edit form says what it was opened with. That travels with her words, so the server can tell them from a colleague's.
  const versionFields = (form) => [...form.elements].filter((f) => VERSIONS.includes(f.name));
  function restoreVersions(form, values) {
    for (const f of versionFields(form)) {
      if (values.some(([name]) => name === f.name)) f.value = textOf(values, f.name);
    }
  }

  // A form that grows, such as a paper sheet, first makes the fields for these values.
  const announce = (form, values) => form.dispatchEvent(new CustomEvent("mulin:restoring", { detail: values }));

  function keep(form, say) {
    const values = read(form), given = prefilled(form);
    if (values.every(([name]) => textOf(values, name) === textOf(given, name))) { forget(form.dataset.draft); say(""); return; }
    const versions = versionFields(form).map((f) => [f.name, f.value]);
    try {
      localStorage.setItem(own(form.dataset.draft), JSON.stringify({ at: Date.now(), values, given, versions }));
      say(words.draftSaved);
    } catch { say(""); } // full or forbidden: then nothing is promised
  }

  function putBack(form) {
    let kept;
    // what she began before she signed in is hers too
    try { kept = JSON.parse(localStorage.getItem(own(form.dataset.draft)) || localStorage.getItem(PREFIX + form.dataset.draft)); } catch { return false; }
    if (!kept || isGivenBack(form)) return false;
    announce(form, kept.values);
    const pool = [...kept.values], given = prefilled(form), givenThen = kept.given || [], isEdit = versionFields(form).length > 0;
    const chosenByPage = (name) => textOf(given, name) && textOf(given, name) !== textOf(givenThen, name);
    const untouched = (name) => textOf(kept.values, name) === textOf(givenThen, name);
    let changed = false;
    for (const f of fields(form)) {
      const i = pool.findIndex(([name]) => name === f.name);
      if (i < 0) continue;
      const [[, value]] = pool.splice(i, 1);
      if (!isEdit && (untouched(f.name) || chosenByPage(f.name))) continue;
      if (isChoice(f)) { changed = changed || f.checked !== (value !== null); f.checked = value !== null; }
      else if (f.value !== value) { f.value = value; changed = true; }
    }
    // A draft of an earlier release has no snapshot, and the page's own would pass its old words off as changes.
    if (changed) restoreVersions(form, kept.versions || [["opened_with", ""], ...kept.values]);
    return changed;
  }

  for (const mark of document.querySelectorAll("[data-draft-done]")) forget(mark.dataset.draftDone);
  for (const form of document.querySelectorAll("form[data-draft]")) {
    const line = Object.assign(document.createElement("p"), { className: "draft" });
    line.setAttribute("role", "status");
    (form.querySelector("[data-draft-line]") || form).append(line);
    const say = (text) => { if (line.textContent !== text) line.textContent = text; };
    const opened = versionFields(form).map((f) => [f.name, f.value]);
    if (putBack(form)) {
      say(words.draftRestored);
      const drop = Object.assign(document.createElement("button"), { type: "button", textContent: words.draftDrop });
      drop.addEventListener("click", () => { forget(form.dataset.draft); form.reset(); restoreVersions(form, opened); say(""); });
      line.append(drop);
    }
    let wait;
    form.addEventListener("input", () => { clearTimeout(wait); wait = setTimeout(keep, 300, form, say); });
    form.addEventListener("submit", () => { clearTimeout(wait); keep(form, say); });
    addEventListener("pagehide", () => { if (wait && fields(form).length) keep(form, () => {}); });
  }

  function fillIn(form, values) {
    announce(form, values);
    const pool = [...values];
    for (const f of fields(form)) {
      const i = pool.findIndex(([name, value]) => name === f.name && (!isChoice(f) || value === f.value));
      if (isChoice(f)) f.checked = i >= 0;
      else if (f.multiple) for (const option of f.options) option.selected = pool.some(([name, value]) => name === f.name && value === option.value);
      else if (i >= 0) f.value = pool.splice(i, 1)[0][1];
    }
    restoreVersions(form, values);
    for (let box = form.closest("details"); box; box = box.parentElement.closest("details")) box.open = true;
    if (!form.querySelector(".draft button")) form.prepend(Object.assign(document.createElement("p"), { className: "draft", textContent: words.draftRestored }));
    form.scrollIntoView();
  }

  function resume() {
    const unsent = document.querySelector("[data-draft-unsent]");
    if (unsent) { sessionStorage.setItem(UNSENT, unsent.dataset.draftUnsent); return; }
    const kept = JSON.parse(sessionStorage.getItem(UNSENT));
    if (!kept) return;
    // a page may have many forms with one address: hers has her hidden values and her fields
    const sent = (f) => kept.values.some(([name, value]) => name === f.name && (f.type !== "hidden" || value === f.value));
    const [best] = [...document.forms].filter((form) => new URL(form.getAttribute("action") || "", location.href).pathname === kept.action)
      .map((form) => [[...form.elements].filter(sent).length, form]).sort((a, b) => b[0] - a[0]);
    if (best) { sessionStorage.removeItem(UNSENT); fillIn(best[1], kept.values); }
  }
  try { resume(); } catch { /* storage is forbidden: the page showed the words to copy */ }

  // signing out on a shared machine takes the drafts along
  document.querySelectorAll("form[data-drafts-forget]").forEach((form) => form.addEventListener("submit", () => {
    Object.keys(localStorage).filter((k) => k.startsWith(PREFIX)).forEach((k) => localStorage.removeItem(k));
    clearTab();
  }));
})();
