// The quick note: a note, its photos and its recording lie on the phone first, and leave it when the server says that it has them.
// On a page without the form it only sends what waits, and has the phone keep the form for when there is no connection.
"use strict";
(async () => {
  const outbox = document.querySelector("[data-outbox]"), form = document.querySelector("form[data-note]");
  if (!outbox) return;
  const store = window.kept, say = outbox.dataset, BOX = say.page, MOST = 3, THUMB = 144;
  const NAMES = ["text", "door", "community", "keep_as", "visit", "result"];
  const node = (tag, more) => Object.assign(document.createElement(tag), more);
  const warn = (lack) => { if (form) document.querySelector(`[data-lacks="${lack}"]`).hidden = false; };
  const [count, standing] = outbox.querySelectorAll("p");
  const tell = (text, href) => standing.replaceChildren(text && href ? node("a", { href, textContent: text, className: "diary__link" }) : text || "");

  let who;
  try { who = await store.noted("who"); } catch { warn("storage"); return; } // missing or forbidden: a plain form
  if (say.owner && form) {
    const communities = store.listChoices(form.elements.community);
    who = { ...(who && who.owner === say.owner ? who : {}), owner: say.owner, communities, community: form.elements.community.value };
    if (who.name) await store.note("who", who);
  }
  if (say.owner && !(who && who.owner === say.owner && who.name)) {
    fetch(say.who, { cache: "no-store" }).then((answer) => answer.json())
      .then(({ owner, name, communities, community }) => owner && store.note("who", { owner, name, communities, community })).catch(() => {});
  }
  const owner = say.owner || (who && who.owner);
  if (say.owner && "serviceWorker" in navigator && isSecureContext) {
    navigator.serviceWorker.register(say.worker, { scope: say.page }).catch(() => warn("worker"));
  } else if (say.owner) warn("worker");
  if (!owner) { tell(say.never); outbox.hidden = false; form.hidden = true; return; }

  // Photos are kept as bytes: Safari refuses a Blob in IndexedDB in some of its modes.
  const asBlob = (photo) => new Blob([photo.bytes], { type: photo.type });
  let listDrafts = () => {};
  async function show() {
    const drafts = await store.of(owner, BOX);
    count.textContent = say.kept.replace("{n}", drafts.length);
    outbox.hidden = !drafts.length;
    if (drafts.length && drafts.every((one) => one.error)) tell(say.wrong, form ? "" : BOX);
    listDrafts(drafts);
  }
  const send = store.sender({
    box: BOX, who: say.who, owner: () => owner,
    rests: (draft) => draft.error, // photos are too large to send again and again
    post(draft) {
      const body = new FormData();
      for (const name of NAMES) body.append(name, draft.values[name] || "");
      for (const name of ["uuid", "owner", "heard_at"]) body.append(name, draft[name]);
      draft.photos.forEach((photo) => body.append("photos", asBlob(photo), "photo"));
      if (draft.recording) body.append("recording", asBlob(draft.recording), "recording");
      return [say.send, body];
    },
    tell: (state) => tell(say[state], state === "signIn" ? say.door : ""),
    arrived(_draft, { said, url }) {
      const done = document.querySelector("[data-arrived]"), line = node("p", { textContent: `${said} ` });
      line.append(node("a", { href: url, textContent: say.open, className: "diary__link" }));
      done.firstElementChild.append(line);
      done.hidden = false;
    },
    done: show,
  });
  if (form) await openForm();
  await show();
  send();

  async function openForm() {
    const words = form.dataset, fields = form.elements, typing = `note:${owner}`;
    const error = form.querySelector("[data-error]"), strip = form.querySelector("[data-photos]");
    const { recorder } = form.querySelector("[data-recorder]");
    let photos = [], recording = null, reading = Promise.resolve(), saving = false, wait;
    const complain = (text) => { error.textContent = text; error.hidden = !text; };
    const values = () => Object.fromEntries(NAMES.map((name) => [name, fields[name].value]));
    const isBlank = () => !fields.text.value.trim() && !photos.length && !recording && !fields.result.value;
    const remember = () => store.note(typing, isBlank() && !fields.door.value ? undefined : { values: values(), photos, recording }).catch(() => {});
    function button(more, act) {
      const made = node("button", { type: "button", ...more });
      made.addEventListener("click", act);
      return made;
    }
    function showPhotos() {
      strip.replaceChildren(...photos.map((photo) => {
        const picture = node("canvas", { width: THUMB, height: THUMB }); // the content security policy allows no blob: image
        Promise.resolve().then(() => createImageBitmap(asBlob(photo))).then((whole) => {
          const side = Math.min(whole.width, whole.height);
          picture.getContext("2d").drawImage(whole, (whole.width - side) / 2, (whole.height - side) / 2, side, side, 0, 0, THUMB, THUMB);
        }).catch(() => {}); // a grey square then stands for the photo
        const remove = button({}, () => { photos = photos.filter((one) => one !== photo); showPhotos(); remember(); });
        remove.setAttribute("aria-label", words.remove);
        remove.append(picture);
        return remove;
      }));
    }
    function fill(from) {
      for (const choice of fields.result) choice.checked = false;
      for (const name of NAMES) if (from.values[name] !== undefined) fields[name].value = from.values[name];
      form.querySelector("[data-visit]").hidden = !fields.visit.value;
      photos = from.photos;
      recording = from.recording || null;
      recorder.set(recording && asBlob(recording));
      showPhotos();
    }
    async function addPhotos(files) {
      for (const chosen of files) {
        if (photos.length === MOST) { complain(words.many); break; }
        const file = await window.shrinkPhoto(chosen);
        photos.push({ bytes: await new Response(file).arrayBuffer(), type: file.type });
      }
      showPhotos();
      await remember();
    }
    async function save() {
      await reading;
      const lack = fields.keep_as.value === "report" && !fields.text.value.trim() && !recording ? words.wordless : isBlank() ? words.blank : "";
      complain(lack);
      if (lack) { fields.text.focus(); return; }
      clearTimeout(wait);
      const at = new Date().toISOString();
      try { await store.put({ uuid: store.uuid(), box: BOX, owner, heard_at: at, written_at: at, values: values(), photos, recording }); } catch { sendAsForm(); return; }
      fill({ values: { text: "", door: "", keep_as: "diary", visit: "" }, photos: [] });
      await remember();
      if (navigator.storage && navigator.storage.persist) navigator.storage.persist();
      await show();
      scrollTo(0, 0);
      send();
    }
    function sendAsForm() { // the phone's storage is full
      const list = new DataTransfer();
      photos.forEach((photo) => list.items.add(new File([asBlob(photo)], "photo", { type: photo.type })));
      form.querySelector("input[multiple]").files = list.files;
      form.submit();
    }
    listDrafts = (drafts) => document.querySelector("[data-drafts]").replaceChildren(...drafts.map((draft) => {
      const row = node("li", { className: "card" }), acts = node("p", { className: "row" });
      row.append(node("p", { className: "diary__text", textContent: [draft.values.door, draft.values.text].filter(Boolean).join(" · ") || new Date(draft.heard_at).toLocaleString() }));
      if (draft.error) row.append(node("p", { className: "field__error", textContent: draft.error }));
      // Only a refused note is changed here: any other may have arrived without the answer coming back.
      if (draft.error) acts.append(button({ className: "button", textContent: words.change }, async () => {
        if (!isBlank()) await save();
        if (!isBlank()) return;
        fill(draft);
        await remember();
        await store.drop(draft.uuid);
        show();
      }));
      acts.append(button({ className: "button", textContent: words.drop }, async () => { if (confirm(words.sure)) { await store.drop(draft.uuid); show(); } }));
      row.append(acts);
      return row;
    }));

    if (!say.owner) {
      store.offerChoices(fields.community, who.communities, who.community);
      form.querySelector("[data-community]").hidden = who.communities.length < 2;
      const asked = new URLSearchParams(location.search); // a visit's note, opened just as the connection went
      if (asked.has("visit")) fill({ values: { door: asked.get("door") || "", visit: asked.get("visit") }, photos: [] });
    }
    const unfinished = await store.noted(typing);
    if (unfinished && isBlank() && (unfinished.values.text || unfinished.photos.length || unfinished.recording || !fields.door.value)) fill(unfinished);
    form.addEventListener("input", () => { clearTimeout(wait); wait = setTimeout(remember, 300); });
    form.addEventListener("recorded", () => {
      const blob = recorder.get();
      reading = reading.then(async () => {
        recording = blob && { bytes: await new Response(blob).arrayBuffer(), type: blob.type };
        await remember();
      }).catch(() => {});
    });
    if (recorder.get()) form.dispatchEvent(new Event("recorded")); // given back by the server
    form.addEventListener("change", ({ target }) => {
      if (target.name !== "photos") return;
      const files = [...target.files];
      reading = reading.then(() => addPhotos(files)).catch(() => {}).then(() => { target.value = ""; });
    });
    form.addEventListener("submit", async (event) => {
      event.preventDefault();
      event.stopPropagation();
      if (saving) return;
      saving = true;
      try { await save(); } finally { saving = false; }
    });
    store.promiseOfflineUse();
    form.dataset.open = "yes";
  }
})();
