// The diary's page on a phone: every entry is on the phone first, and leaves it when the server says that it has it.
"use strict";
(async () => {
  const box = document.querySelector("[data-diary]");
  if (!box) return;
  const form = box.querySelector("form"), say = box.dataset;
  const warn = (lack) => { box.querySelector(`[data-lacks="${lack}"]`).hidden = false; };
  const store = window.kept, list = box.querySelector("[data-drafts]"), line = box.querySelector("[data-standing]");
  const NAMES = ["text", "door", "heard_at", "community", "way", "whom", "due_on", "follow_on"];
  const { community } = form.elements;
  let who = say.owner && { owner: say.owner, name: say.name, communities: store.listChoices(community), community: community.value };
  let after = []; // the writings that what is in the form replaces
  try {
    if (who) await store.note("who", who);
    else who = await store.noted("who");
  } catch { warn("storage"); return; } // missing or forbidden: a plain form
  if (say.owner && "serviceWorker" in navigator && isSecureContext) {
    navigator.serviceWorker.register(say.worker, { scope: say.scope }).then(() => navigator.serviceWorker.ready)
      .then(() => { box.dataset.ready = "yes"; }, () => warn("worker"));
  } else if (say.owner) warn("worker");

  const local = (at) => new Date(at - at.getTimezoneOffset() * 60000).toISOString().slice(0, 16);
  function moment(typed) { // Safari 13 reads "2026-12-16T10:00" as UTC
    const [year, month, ...rest] = typed.split(/\D/).map(Number);
    return new Date(year, month - 1, ...rest);
  }
  const values = () => Object.fromEntries(NAMES.map((name) => [name, form.elements[name].value]));
  function fill(from) { for (const name of NAMES) if (from[name] !== undefined) form.elements[name].value = from[name]; }
  function fresh() {
    form.reset();
    form.elements.uuid.value = store.uuid();
    after = [];
    fill({ text: "", door: "", heard_at: local(new Date()), way: "", whom: "", due_on: "", follow_on: "" });
  }
  const node = (tag, more) => Object.assign(document.createElement(tag), more);

  async function show() {
    const drafts = await store.of(who.owner);
    list.replaceChildren(...drafts.map((draft) => {
      const row = node("li", { className: "card" });
      row.append(node("p", { className: "soft", textContent: [draft.heard_at.replace("T", " "), draft.door].filter(Boolean).join(" · ") }));
      row.append(node("p", { className: "diary__text", textContent: draft.text }));
      if (draft.error) row.append(node("p", { className: "field__error", textContent: draft.error }));
      const acts = node("p", { className: "row" });
      acts.append(button(say.change, () => {
        fill(draft.values);
        form.elements.uuid.value = draft.uuid;
        after = [...(draft.after || []), draft.written_at];
        form.elements.text.focus();
      }));
      acts.append(button(say.drop, async () => { if (confirm(say.sure)) { await store.drop(draft.uuid); show(); } }));
      row.append(acts);
      return row;
    }));
    const words = drafts.length ? say.kept.replace("{n}", drafts.length) : "";
    line.querySelector("p").textContent = words;
    line.hidden = !words;
    return drafts;
  }
  const button = (text, act) => {
    const made = node("button", { type: "button", className: "button button--quiet", textContent: text });
    made.addEventListener("click", act);
    return made;
  };
  function tell(text, href) {
    const place = line.querySelector("p:last-child");
    place.replaceChildren(text ? (href ? node("a", { href, textContent: text }) : text) : "");
  }

  const send = store.sender({
    box: "", who: say.who, owner: () => who && who.owner,
    post: (draft) => [say.send, new URLSearchParams({ ...draft.values, uuid: draft.uuid, written_at: draft.written_at,
      after: (draft.after || []).join(" "), owner: draft.owner, heard_at: draft.heard_utc })],
    tell: (standing) => tell(say[standing], standing === "signIn" ? say.door : ""),
    async done(sent) {
      const left = await show();
      if (!left.length) tell("");
      else if (sent && left.every((one) => one.error)) tell(say.wrong);
      if (sent) await behind();
    },
  });
  // what the server has, below the line, without touching what is being typed
  async function behind() {
    const days = document.getElementById("diary-days");
    if (!days) { if (!form.elements.text.value && !(await store.of(who.owner)).length) location.assign(say.scope); return; }
    try {
      const answer = await fetch(location.href, { cache: "no-store" });
      const fresh = new DOMParser().parseFromString(await answer.text(), "text/html").getElementById("diary-days");
      if (answer.ok && fresh) days.replaceWith(document.adoptNode(fresh));
    } catch { /* the next visit shows it */ }
  }

  if (!who) { tell(say.never); line.hidden = false; form.hidden = true; return; }
  if (!say.owner) {
    store.offerChoices(community, who.communities, who.community);
    box.querySelector("[data-whose]").textContent = say.whose.replace("{name}", who.name);
  }
  const more = form.querySelector("details");
  form.elements.way.addEventListener("change", () => { more.open = more.open || ["together", "watched"].includes(form.elements.way.value); });
  const typing = `typing:${who.owner}`;
  const wrong = form.querySelector("[aria-invalid]");
  if (!wrong) { fresh(); fill((await store.noted(typing)) || {}); }
  let wait;
  form.addEventListener("input", () => {
    clearTimeout(wait);
    wait = setTimeout(() => store.note(typing, form.elements.text.value ? values() : undefined), 300);
  });
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    event.stopPropagation();
    const typed = values();
    const missing = !typed.text.trim() ? "text" : typed.way === "together" && !typed.whom.trim() ? "whom"
      : typed.way === "watched" && !typed.due_on ? "due_on" : !typed.heard_at ? "heard_at" : "";
    if (missing) { if (missing !== "text") more.open = true; form.elements[missing].focus(); return; }
    clearTimeout(wait);
    const draft = { uuid: form.elements.uuid.value, owner: who.owner, written_at: new Date().toISOString(), after, heard_at: typed.heard_at,
      heard_utc: moment(typed.heard_at).toISOString(), text: typed.text, door: typed.door, values: typed };
    try { await store.put(draft); } catch { form.submit(); return; } // full or forbidden: then straight to the server
    await store.note(typing);
    if (navigator.storage && navigator.storage.persist) navigator.storage.persist();
    fresh();
    await show();
    form.elements.text.focus();
    send();
  });
  await show();
  store.promiseOfflineUse();
  box.dataset.open = "yes";
  send();
})();
