// What was written on this device and has not reached the server yet: kept in IndexedDB, written through to the disk, tied
// to the login that wrote it, and sent until the server says that it has it. The diary and the meeting room live on it.
"use strict";
window.kept = (() => {
  let opened;
  const open = () => opened = opened || new Promise((yes, no) => {
    const asked = indexedDB.open("mulin-diary", 1); // the diary was there first, and phones hold drafts under that name
    asked.onupgradeneeded = () => {
      asked.result.createObjectStore("drafts", { keyPath: "uuid" }).createIndex("owner", "owner");
      asked.result.createObjectStore("state");
    };
    asked.onsuccess = () => { asked.result.onversionchange = () => asked.result.close(); yes(asked.result); };
    asked.onerror = () => { opened = undefined; no(asked.error); };
  });
  async function run(store, mode, act) {
    const db = await open();
    return new Promise((yes, no) => {
      const work = db.transaction(store, mode, { durability: "strict" }); // a killed browser keeps what was saved
      const asked = act(work.objectStore(store));
      work.oncomplete = () => yes(asked && asked.result);
      work.onerror = work.onabort = () => no(work.error);
    });
  }
  const put = (draft) => run("drafts", "readwrite", (store) => store.put(draft));
  const drop = (uuid) => run("drafts", "readwrite", (store) => store.delete(uuid));
  const get = (uuid) => run("drafts", "readonly", (store) => store.get(uuid));
  const key = (draft) => `${new Date(draft.heard_at).toISOString()} ${draft.written_at}`;
  // one's own only, of one box (the diary's has no name) or of all, in the order in which things were heard
  async function of(owner, box = "") {
    const found = await run("drafts", "readonly", (store) => store.index("owner").getAll(owner));
    return found.filter((draft) => box === "*" || (draft.box || "") === box).sort((a, b) => (key(a) < key(b) ? -1 : 1));
  }
  function uuid() { // outside a secure context there is no randomUUID
    if (crypto.randomUUID) return crypto.randomUUID();
    const bytes = crypto.getRandomValues(new Uint8Array(16));
    bytes[6] = (bytes[6] & 15) | 64; bytes[8] = (bytes[8] & 63) | 128;
    const hex = [...bytes].map((one) => one.toString(16).padStart(2, "0")).join("");
    return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
  }

  // Gives the function that sends a box. `how`: owner(), box, who (address), post(draft) -> [address, body],
  // rests(draft) for one that is not sent again as it is, and it hears
  // tell(standing), met(what the server says of itself), arrived(draft, answer) and done(how many arrived).
  function sender(how) {
    let running, asked = false;
    async function replay() {
      const drafts = how.owner() ? await of(how.owner(), how.box) : [];
      if (!drafts.length) return;
      let now, sent = 0;
      try { now = await (await fetch(how.who, { cache: "no-store" })).json(); } catch { how.tell("offline"); return; }
      if (now.owner !== how.owner()) { how.tell(now.owner ? "other" : "signIn"); return; }
      if (how.met) how.met(now);
      how.tell("sending");
      for (const { uuid } of drafts) {
        const draft = await get(uuid); // as it is now: what arrived before it may have changed it
        if (!draft || (how.rests && how.rests(draft))) continue;
        const [url, body] = how.post(draft);
        let answer;
        try { answer = await fetch(url, { method: "POST", headers: { "X-CSRFToken": now.token, Accept: "application/json" }, body }); } catch { how.tell("offline"); break; }
        if (answer.ok || answer.status === 422) {
          const said = await answer.json();
          document.dispatchEvent(new Event("mulin:saved"));
          if (answer.ok) { if (how.arrived) await how.arrived(draft, said); sent += 1; }
          const held = await get(uuid); // changed while it was on its way: the later words go next
          if (held && held.written_at === draft.written_at) await (answer.ok ? drop(uuid) : put({ ...held, ...said }));
        } else { how.tell(answer.status === 409 ? "other" : answer.status === 403 || answer.status === 404 ? "signIn" : "offline"); break; }
      }
      await how.done(sent);
    }
    const locked = () => (navigator.locks ? navigator.locks.request(`mulin-${how.box || "diary"}`, { ifAvailable: true }, (lock) => lock && replay()) : replay());
    async function all() {
      do { asked = false; await locked(); } while (asked);
    }
    function send() {
      asked = true; // what is written while others are on their way goes right behind them
      if (!running) running = all().finally(() => { running = undefined; });
      return running;
    }
    addEventListener("online", send);
    addEventListener("pageshow", send);
    document.addEventListener("visibilitychange", () => { if (!document.hidden) send(); });
    setInterval(() => { if (!document.hidden) send(); }, 10000); // not every browser says that the connection is back
    return send;
  }

  // A field's choices as [value, label], for a shell to offer. Where there is nothing to choose, the field is a hidden input.
  const listChoices = (field) => (field.options ? [...field.options].map((option) => [option.value, option.textContent]) : [[field.value, ""]]);
  function offerChoices(select, choices, chosen) {
    select.replaceChildren(...choices.map(([value, label]) => new Option(label, value, value === chosen, value === chosen)));
    select.closest(".field").hidden = choices.length < 2;
  }

  // Called once a page's script keeps what is saved. Until then the page must not say that it works without a connection.
  function promiseOfflineUse() {
    for (const promise of document.querySelectorAll("[data-offline-promise]")) promise.hidden = false;
  }

  return {
    put, drop, get, of, uuid, sender, listChoices, offerChoices, promiseOfflineUse,
    note: (name, value) => run("state", "readwrite", (store) => (value === undefined ? store.delete(name) : store.put(value, name))),
    noted: (name) => run("state", "readonly", (store) => store.get(name)),
  };
})();

// Signing out: what has not been sent is never thrown away without a word, and nobody else sees it.
(async () => {
  const forms = [...document.querySelectorAll("form[data-kept-owner]")], store = window.kept; // a page can have two
  if (!forms.length || !window.indexedDB) return;
  const owner = forms[0].dataset.keptOwner, PAGES = ["who", "room", "doors"]; // what opens without a connection, each with its owner
  let settled = false;
  forms.forEach((form) => form.addEventListener("submit", async (event) => {
    if (settled) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    let left = [];
    try {
      left = await store.of(owner, "*");
      if (left.length && !confirm(form.dataset.keptAsk.replace("{n}", left.length))) { location.assign(left[0].box || form.dataset.keptHome); return; }
      for (const page of PAGES) await store.note(page);
      if (!left.length) for (const unfinished of ["typing", "note", "notes"]) await store.note(`${unfinished}:${owner}`);
    } catch { /* this browser keeps nothing */ }
    settled = true;
    setTimeout(() => form.requestSubmit()); // a form ignores this while its first submit event is still running
  }, true));
  try { // a colleague signed in after her: without a connection the device opens nobody's pages
    for (const page of PAGES) {
      const known = await store.noted(page);
      if (known && known.owner !== owner) await store.note(page);
    }
  } catch { /* the same */ }
})();
