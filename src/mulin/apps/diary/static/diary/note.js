// The note: its words, photos and recording lie on the phone first, and leave it when the server says that it has them.
// On a page without the form it only sends what waits, and has the phone keep the form for when there is no connection.
"use strict";
(async () => {
  const outbox = document.querySelector("[data-outbox][data-scope]"), form = document.querySelector("form[data-note]");
  if (!outbox) return;
  const store = window.kept, say = outbox.dataset, BOX = say.page;
  const node = (tag, more) => Object.assign(document.createElement(tag), more);
  const warn = (lack) => { if (form) document.querySelector(`[data-lacks="${lack}"]`).hidden = false; };
  const [count, standing] = outbox.querySelectorAll("p");
  const tell = (text, href) => standing.replaceChildren(text && href ? node("a", { href, textContent: text, className: "diary__link" }) : text || "");

  const isShell = form && !say.owner; // the page that a phone keeps, which stands for every address of the diary
  if (isShell) form.elements.private.checked = location.pathname !== BOX;

  let who;
  try { who = await store.noted("who"); } catch { warn("storage"); return; } // missing or forbidden: a plain form
  if (say.owner && form) {
    who = { owner: say.owner, communities: store.listChoices(form.elements.community), community: form.elements.community.value };
    await store.note("who", who).catch(() => {});
  } else if (say.owner && !(who && who.owner === say.owner)) {
    fetch(say.who, { cache: "no-store" }).then((answer) => answer.json())
      .then(({ owner, communities, community }) => owner && store.note("who", { owner, communities, community })).catch(() => {});
  }
  const owner = say.owner || (who && who.owner);
  if (say.owner && "serviceWorker" in navigator && isSecureContext) {
    navigator.serviceWorker.register(say.worker, { scope: say.scope }).then(retireReleasedWorker, () => warn("worker")).catch(() => {});
    navigator.serviceWorker.ready.then(() => { outbox.dataset.ready = "yes"; });
  } else if (say.owner) warn("worker");
  if (!owner) { tell(say.never); outbox.hidden = false; form.hidden = true; return; }

  // Earlier versions had a second worker. It opens the note without a connection until this one can.
  async function retireReleasedWorker(registration) {
    const released = await navigator.serviceWorker.getRegistration(say.releasedPage);
    if (!released || !released.scope.endsWith(say.releasedPage)) return;

    await registration.update(); // registering again would leave the diary's former form, which takes no result
    const worker = registration.installing || registration.waiting || registration.active;
    while (!["activated", "redundant"].includes(worker.state)) await new Promise((changed) => { worker.onstatechange = changed; });
    if (worker.state === "redundant") return;

    await released.unregister();
    for (const name of await caches.keys()) if (name.startsWith("mulin-note-")) await caches.delete(name);
  }

  // Half-written notes, each under whom it is about.
  const loadUnfinished = async () => (await store.noted(`notes:${owner}`)) || {};
  async function keepUnfinished(slot, draft) {
    const unfinished = await loadUnfinished();
    if (draft) unfinished[slot] = draft;
    else delete unfinished[slot];
    await store.note(`notes:${owner}`, unfinished);
  }

  // What the two forms of earlier versions left on this phone stays private, and goes to the address that says so.
  function translateReleased({ values: { heard_at: _typedTime, ...values }, photos = [], recording = null }) {
    const call = { called: "seen", unanswered: "missed" }[values.result], how = values.visit || values.result ? "visit" : "";
    const translated = { ...values, how: call ? "call" : how, result: call || values.result, remind: values.follow_on && "on", private: "on" };
    const names = values.visit && values.visit !== "door" ? [[values.visit, ""]] : [];
    return { entries: Object.entries(translated).filter(([, value]) => value), names, photos, recording };
  }
  for (const draft of await store.of(owner, "*")) {
    if (draft.box && draft.box !== say.releasedPage) continue;
    await store.put({ ...draft, ...translateReleased(draft), box: BOX, to: say.releasedSend, heard_at: draft.heard_utc || draft.heard_at }).catch(() => {});
  }
  for (const slot of ["typing", "note"]) {
    const draft = await store.noted(`${slot}:${owner}`);
    if (draft) await keepUnfinished(slot, translateReleased(draft.values ? draft : { values: draft })).then(() => store.note(`${slot}:${owner}`), () => {});
  }

  let listDrafts = () => {}, awaited = "", nextPage = ""; // `awaited`: the note that was just saved, until anything else happens
  async function show() {
    const drafts = await store.of(owner, BOX);
    count.textContent = say.kept.replace("{n}", drafts.length);
    outbox.hidden = !drafts.length;
    if (drafts.length && drafts.every((draft) => draft.error)) tell(say.wrong, BOX);
    await listDrafts(drafts);
  }
  const send = store.sender({
    box: BOX, who: say.who, owner: () => owner,
    rests: (draft) => draft.error, // photos are too large to send again and again
    post(draft) {
      const body = new FormData(), attach = (name, file) => body.append(name, new Blob([file.bytes], { type: file.type }), name);
      for (const [name, value] of draft.entries) body.append(name, value);
      for (const name of ["uuid", "owner", "heard_at", "written_at"]) body.append(name, draft[name]);
      body.append("after", (draft.after || []).join(" "));
      if (draft.uuid === awaited) body.append("waiting", "yes");
      draft.photos.forEach((photo) => attach("photos", photo));
      if (draft.recording) attach("recording", draft.recording);
      return [draft.to || BOX, body];
    },
    tell(state) {
      if (state !== "sending") awaited = "";
      tell(say[state], state === "signIn" ? say.door : "");
    },
    arrived(draft, { said, url, next }) {
      if (draft.uuid === awaited) nextPage = next;
      const done = document.querySelector("[data-arrived]"), line = node("p", { textContent: `${said} ` });
      line.append(node("a", { href: url, textContent: say.open, className: "diary__link" }));
      done.firstElementChild.append(line);
      done.hidden = false;
      document.dispatchEvent(new Event("mulin:saved"));
    },
    done: () => (nextPage && awaited ? location.assign(nextPage) : show()),
  });
  if (form) await openForm();
  await show();
  if (form) form.dataset.open = "yes";
  send();

  function fillShell(note) {
    const asked = new URLSearchParams(location.search), visit = asked.get("visit"), isPerson = visit && visit !== "door";
    store.offerChoices(form.elements.community, who.communities, who.community);
    form.querySelector("[data-community]").hidden = who.communities.length < 2;
    if (visit && !asked.has("how")) asked.set("how", "visit");
    const known = [...asked].filter(([name]) => ["visit", "door", "community", "how", "alarm", "back"].includes(name));
    note.fill({ ...note.read(), entries: [...known, ...note.read().entries], names: isPerson ? [[visit, ""]] : [] });
    form.dataset.subject = isPerson ? visit : asked.get("door") || "";
  }

  async function openForm() {
    let timer, isSaving = false, edited = {}; // `edited`: the identity of the waiting note that the form holds
    const words = form.dataset;
    const note = window.openNoteForm(form, () => { awaited = ""; clearTimeout(timer); timer = setTimeout(remember, 300); });
    if (isShell) fillShell(note);

    const slot = [words.subject, form.elements.how.value, form.elements.rows.value, form.elements.alarm.value, form.elements.private.checked].join("|");
    const today = () => new Date(Date.now() - new Date().getTimezoneOffset() * 60000).toISOString().slice(0, 10);
    // A result alone is not kept: it would stand preselected at the next visit.
    const remember = () => keepUnfinished(slot, note.hasWords() && { ...note.read(), edited, day: today() }).catch(() => {});
    const entrance = note.read();
    entrance.entries = entrance.entries.filter(([name]) => ["community", "private", "rows", "back", "how", ...(words.subject ? ["visit", "door"] : [])].includes(name));

    // The slips of a stack share the day that she chose, and how she went. A day that came with a draft is only its own.
    let chosenDay = form.elements.on.value;
    form.elements.on.addEventListener("input", () => { chosenDay = form.elements.on.value; });
    function openNextNote() {
      const isStack = !words.subject && (chosenDay || entrance.entries.some(([name]) => name === "how"));
      const isShared = ([name]) => isStack && ["how", "community", "private"].includes(name);
      const entries = [...note.read().entries.filter(isShared), ...entrance.entries.filter((entry) => !isShared(entry) || entry[0] === "private")];
      resume({ ...entrance, entries: [...entries, ["on", isStack ? chosenDay : ""]], recording: null });
      if (isStack) form.elements.door.focus();

      const done = document.querySelector("[data-arrived]"); // or forty answers would push the form off the screen
      done.firstElementChild.replaceChildren();
      done.hidden = true;
    }
    function resume(draft) {
      const isAfterServersDay = !isShell && draft.day > words.day; // a demo's clock is behind the browser's
      const ownDay = draft.day && draft.day < today() && !isAfterServersDay ? [["on", draft.day]] : [];
      note.fill({ ...draft, entries: [...draft.entries, ...ownDay] });
      edited = draft.uuid ? { uuid: draft.uuid, heard_at: draft.heard_at, after: [...(draft.after || []), draft.written_at] } : draft.edited || {};
    }
    async function save() {
      await note.waitForFiles();
      note.complain(note.findLack());
      if (note.findLack() || note.askForOutcome()) return;
      if ((isShell || !navigator.onLine) && note.askForResult()) return;

      const at = new Date().toISOString();
      const draft = { uuid: store.uuid(), heard_at: at, ...edited, ...note.read(), box: BOX, owner, slot, written_at: at };
      try { await store.put(draft); } catch { note.sendAsForm(); return; } // the phone's storage is full
      openNextNote();
      awaited = draft.uuid;
      await remember();
      if (navigator.storage && navigator.storage.persist) navigator.storage.persist();
      await show();
      scrollTo(0, 0);
      send();
    }
    function buildCard(draft, remark, drop) {
      const values = new URLSearchParams(draft.entries), card = node("li", { className: "card" }), buttons = node("p", { className: "row" });
      const summary = [...draft.names.map(([, name]) => name), values.get("door"), values.get("text")].filter(Boolean).join(" · ");
      card.append(node("p", { className: "diary__text", textContent: summary || new Date(draft.heard_at || Date.now()).toLocaleString() }));
      if (remark) card.append(node("p", { className: "field__error", textContent: remark }));
      async function change() {
        if (!note.isBlank() && !(draft.uuid && draft.uuid === edited.uuid)) await keepUnfinished(store.uuid(), { ...note.read(), edited, day: today() });
        resume(draft);
        await remember();
        if (!draft.uuid) await drop();
        show();
      }
      async function discard() {
        if (confirm(words.sure)) await drop();
        show();
      }
      for (const [textContent, onclick] of [[words.change, change], [words.drop, discard]]) buttons.append(node("button", { type: "button", className: "button", textContent, onclick }));
      card.append(buttons);
      return card;
    }
    listDrafts = async (drafts) => {
      const refused = drafts.find((draft) => draft.uuid === awaited && draft.error);
      if (refused) { awaited = ""; resume(refused); }

      // A page that was opened for somebody shows nothing about anybody else.
      const waiting = drafts.filter((draft) => !words.subject || draft.slot === slot);
      const unfinished = Object.entries(await loadUnfinished()).filter(([otherSlot]) => !words.subject && otherSlot !== slot);
      document.querySelector("[data-drafts]").replaceChildren(
        ...waiting.map((draft) => buildCard(draft, draft.error, () => store.drop(draft.uuid))),
        ...unfinished.map(([otherSlot, draft]) => buildCard(draft, words.unfinished, () => keepUnfinished(otherSlot))),
      );
    };

    const ownDraft = (await loadUnfinished())[slot];
    if (ownDraft && note.isBlank()) {
      const describeSubject = ({ entries }) => String(entries.filter(([name]) => name === "door" || (name === "visit" && entrance.names.length)));
      const isSameVisit = ownDraft.day === today() && describeSubject(ownDraft) === describeSubject(entrance);
      if (!words.subject || isSameVisit) resume(ownDraft);
      else await keepUnfinished(store.uuid(), ownDraft).then(remember, () => {}); // the empty form lists it
    }
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      event.stopPropagation();
      if (isSaving) return;
      isSaving = true;
      try { await save(); } finally { isSaving = false; }
    });
    store.promiseOfflineUse();
  }
})();
