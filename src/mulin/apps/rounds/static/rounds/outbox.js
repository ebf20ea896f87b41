// The answers of doors that have not reached the server. They lie on the phone encrypted with the server's public key
// (see sealing.py), so only the door's number can be read here. Any page that includes outbox.html sends them.
"use strict";
window.doorOutbox = (async () => {
  const outbox = document.querySelector("[data-door-outbox]");
  if (!outbox) return null;
  const store = window.kept, words = outbox.dataset, BOX = words.page, PATIENCE = 8000;
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const [doorsLine, standingLine] = outbox.querySelectorAll("p");

  let pack;
  try { pack = await store.noted("doors"); } catch { return null; } // storage is missing or forbidden: plain forms
  const owner = words.owner || (pack && pack.owner);
  if (!owner) return null;

  const fromHex = (text) => new Uint8Array(text.match(/../g).map((pair) => parseInt(pair, 16)));
  const toHex = (bytes) => [...new Uint8Array(bytes)].map((byte) => byte.toString(16).padStart(2, "0")).join("");

  // A browser encrypts only on HTTPS and localhost; elsewhere the parts stay as they are.
  async function seal(parts) {
    if (!crypto.subtle) return { key: "", parts };
    const curve = { name: "ECDH", namedCurve: "P-256" };
    const serverKey = await crypto.subtle.importKey("raw", fromHex(words.key || pack.key), curve, false, []);
    const ownKeys = await crypto.subtle.generateKey(curve, true, ["deriveBits"]);
    const secret = await crypto.subtle.deriveBits({ name: "ECDH", public: serverKey }, ownKeys.privateKey, 256);
    const cipherKey = await crypto.subtle.importKey("raw", await crypto.subtle.digest("SHA-256", secret), "AES-GCM", false, ["encrypt"]);
    const sealed = [];
    for (const part of parts) {
      const iv = crypto.getRandomValues(new Uint8Array(12));
      const encrypted = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, cipherKey, part.bytes);
      sealed.push({ name: part.name, bytes: await new Response(new Blob([iv, encrypted])).arrayBuffer() });
    }
    return { key: toHex(await crypto.subtle.exportKey("raw", ownKeys.publicKey)), parts: sealed };
  }

  async function buildDraft(door, formData) {
    const fields = new URLSearchParams(), parts = [];
    for (const [name, value] of formData) {
      if (typeof value !== "string") {
        if (value.size) parts.push({ name, bytes: await new Response(await window.shrinkPhoto(value)).arrayBuffer() });
      } else if (value && name !== "csrfmiddlewaretoken") fields.append(name, value);
    }
    parts.push({ name: "fields", bytes: new TextEncoder().encode(fields.toString()).buffer });
    const at = new Date().toISOString();
    return { uuid: store.uuid(), box: BOX, owner, heard_at: at, written_at: at, door, stops: formData.getAll("stop"), ...await seal(parts) };
  }

  function buildBody(draft, more = {}) {
    const body = new FormData();
    const values = { uuid: draft.uuid, owner: draft.owner, key: draft.key, heard_at: Date.parse(draft.heard_at), sent_at: Date.now(), ...more };
    for (const [name, value] of Object.entries(values)) body.append(name, value);
    for (const part of draft.parts) body.append(part.name, new Blob([part.bytes]), "part");
    return body;
  }

  function buildRefusedRow(draft) {
    const row = create("li", { textContent: `${draft.door} ${draft.error} ` });
    const remove = create("button", { type: "button", className: "button", textContent: words.drop });
    remove.addEventListener("click", async () => {
      if (confirm(words.sure)) await store.drop(draft.uuid);
      show();
    });
    row.append(remove);
    return row;
  }

  async function show() {
    const drafts = await store.of(owner, BOX);
    doorsLine.textContent = words.kept.replace("{doors}", () => drafts.map((draft) => draft.door).join("、"));
    outbox.querySelector("ul").replaceChildren(...drafts.filter((draft) => draft.error).map(buildRefusedRow));
    outbox.hidden = !drafts.length;
    return drafts;
  }

  let liveUuid = "";
  const send = store.sender({
    box: BOX, who: words.who, owner: () => owner,
    rests: (draft) => draft.error || draft.uuid === liveUuid,
    post: (draft) => [words.send, buildBody(draft)],
    tell(state) {
      const link = create("a", { href: words.signInUrl, className: "link", textContent: words.signIn });
      standingLine.replaceChildren(state === "signIn" ? link : words[state]);
    },
    arrived(draft, answer) {
      const arrived = document.querySelector("[data-doors-arrived]");
      arrived.firstElementChild.append(create("p", { textContent: `${words.arrived}${draft.door} ${answer.remarks}` }));
      arrived.hidden = false;
    },
    done: show,
  });

  // Sends at once, so that a mistake can be corrected at the door. Gives the server's answer, or null if none came.
  async function sendLive(draft, token) {
    const body = buildBody(draft, { live: "1", walk: location.search.slice(1) });
    const request = fetch(words.send, { method: "POST", headers: { "X-CSRFToken": token, Accept: "application/json" }, body });
    const late = new Promise((_resolve, reject) => setTimeout(reject, PATIENCE));
    try {
      const answer = await Promise.race([request, late]);
      return answer.ok || answer.status === 422 ? await answer.json() : null;
    } catch { return null; }
  }

  // Keeps a door's answers first. With a page's `token` it gives what `sendLive` does; otherwise they wait their turn.
  async function save(door, formData, token) {
    const draft = await buildDraft(door, formData);
    const isLive = Boolean(token) && navigator.onLine;
    liveUuid = isLive ? draft.uuid : "";
    await store.put(draft);
    const answer = isLive ? await sendLive(draft, token) : null;
    if (answer) await store.drop(draft.uuid);
    liveUuid = "";
    if (answer) return answer;

    if (navigator.storage && navigator.storage.persist) navigator.storage.persist();
    await show();
    send();
    return null;
  }

  const drafts = await show();
  send();
  return { owner, words, drafts, save, pack: pack && pack.owner === owner ? pack : null };
})();
