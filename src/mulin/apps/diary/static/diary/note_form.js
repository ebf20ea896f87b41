// The note's form: reading it into a draft, filling it from one, its photos and recording, and whom it is about.
"use strict";
window.openNoteForm = (form, onChange) => {
  const MOST_PHOTOS = 3, THUMB = 144, NOT_KEPT = ["csrfmiddlewaretoken", "uuid", "recording_kept"];
  const words = form.dataset, fields = form.elements;
  const find = (name) => form.querySelector(`[data-${name}]`);
  const node = (tag, more) => Object.assign(document.createElement(tag), more);
  // Files are kept as bytes: Safari refuses a Blob in IndexedDB in some of its modes.
  const asBytes = async (file) => ({ bytes: await new Response(file).arrayBuffer(), type: file.type });
  const asBlob = (file) => new Blob([file.bytes], { type: file.type });
  const { recorder } = find("recorder");
  let photos = [], recording = null, reading = Promise.resolve(), lookUpTimer, lookUps = 0, questionedText = "";

  const listEntries = () => [...new FormData(form)].filter(([name, value]) => value && typeof value === "string" && !NOT_KEPT.includes(name));
  const read = () => ({
    entries: listEntries(), photos, recording,
    names: [...form.querySelectorAll("[name=visit]:checked")].map((box) => [box.value, box.parentNode.textContent.trim()]),
  });
  const hasWords = () => Boolean(fields.text.value.trim() || photos.length || recording);
  function isBlank() {
    const hasAnswer = listEntries().some(([name]) => /^(row|alarm|ask)-/.test(name));
    return !hasWords() && !fields.result.value && !hasAnswer;
  }
  function complain(text) {
    find("error").textContent = text;
    find("error").hidden = !text;
  }
  function findLack() {
    if (fields.keep_as.checked && !fields.text.value.trim() && !recording) return words.wordless;
    if (fields.result.value && !fields.how.value) return words.wayless;
    return isBlank() ? words.blank : "";
  }
  // Asks once, while she is still at the door, and returns whether it did.
  function askForResult() {
    const text = fields.text.value, lacksResult = ["visit", "call"].includes(fields.how.value) && !fields.result.value;
    if (!lacksResult || text === questionedText || !new RegExp(words.missedPattern).test(text)) return false;
    questionedText = text;
    complain(words.resultless);
    return true;
  }
  // Asks once for the outcome of the task that the note was opened from, which on a phone lies below the screen.
  function askForOutcome() {
    const outcome = fields[`alarm-${fields.alarm.value}`];
    if (!outcome || outcome.value || !outcome.dataset.lack) return false;
    complain(outcome.dataset.lack);
    delete outcome.dataset.lack;
    outcome.focus();
    outcome.scrollIntoView({ block: "center" });
    return true;
  }

  // A day stays for the next note, so the button names it.
  function showDay() {
    find("day").textContent = find("day").dataset.day.replace("{day}", fields.on.value);
    find("day").hidden = !fields.on.value;
  }
  function showPhotos() {
    find("photos").replaceChildren(...photos.map((photo) => {
      const picture = node("canvas", { width: THUMB, height: THUMB }); // the content security policy allows no blob: image
      Promise.resolve().then(() => createImageBitmap(asBlob(photo))).then((whole) => {
        const side = Math.min(whole.width, whole.height);
        picture.getContext("2d").drawImage(whole, (whole.width - side) / 2, (whole.height - side) / 2, side, side, 0, 0, THUMB, THUMB);
      }).catch(() => {}); // a grey square then stands for the photo
      const remove = node("button", { type: "button", onclick() { photos = photos.filter((other) => other !== photo); showPhotos(); onChange(); } });
      remove.setAttribute("aria-label", words.remove);
      remove.append(picture);
      return remove;
    }));
  }
  async function addPhotos(files) {
    for (const file of files) {
      if (photos.length === MOST_PHOTOS) { complain(words.many); break; }
      photos = [...photos, await asBytes(await window.shrinkPhoto(file))];
    }
    showPhotos();
    onChange();
  }

  function setValues(box, entries) {
    const values = new URLSearchParams(entries);
    for (const field of box.querySelectorAll("[name]:not([type=file])")) {
      if (NOT_KEPT.includes(field.name) || (field.name === "community" && !values.has("community"))) continue;
      if (field.type === "radio" || field.type === "checkbox") field.checked = values.getAll(field.name).includes(field.value);
      else field.value = values.get(field.name) || "";
    }
  }
  // Asks the server whom the form now means and what else is open for her. Without a connection, saving settles it.
  async function lookUp() {
    const turn = ++lookUps, query = new URLSearchParams(listEntries().filter(([name]) => ["visit", "door", "community", "on"].includes(name)));
    if (query.getAll("visit").length > 1 || !(query.has("visit") || query.has("door"))) return;
    let page;
    try { page = new DOMParser().parseFromString(await (await fetch(`${form.action}?${query}`)).text(), "text/html"); } catch { return; }
    if (turn !== lookUps || !page.querySelector("[data-parts] section, [data-note]:not([data-subject=''])")) return;

    const entries = listEntries();
    for (const name of query.has("visit") ? ["parts", "readers"] : ["people", "parts", "readers"]) {
      find(name).replaceChildren(...page.querySelector(`[data-${name}]`).childNodes);
      setValues(find(name), entries);
    }
  }
  function forgetSubject() {
    lookUps += 1;
    find("readers").textContent = find("readers").dataset.readers;
    if (!form.querySelector("[name=visit]:checked")) find("parts").replaceChildren();
    clearTimeout(lookUpTimer);
    lookUpTimer = setTimeout(lookUp, 600);
  }

  function fill(draft) {
    find("people").replaceChildren(...draft.names.map(([uuid, name]) => {
      const label = node("label", { className: "choice" });
      label.append(node("input", { type: "checkbox", name: "visit", value: uuid }), node("span", { textContent: name || words.chosen }));
      return label;
    }));
    find("questions").replaceChildren();
    find("parts").replaceChildren();
    setValues(form, draft.entries);
    forgetSubject();
    find("questions").innerHTML = draft.questions || ""; // rendered by the server
    // What this page has no field for travels on.
    for (const [name, value] of draft.entries.filter(([sentName]) => !fields[sentName])) {
      find(/^(row|alarm|ask)-/.test(name) ? "parts" : "questions").append(node("input", { type: "hidden", name, value }));
    }
    for (const choice of find("questions").querySelectorAll("[type=radio]")) choice.checked = draft.entries.some(([name, value]) => name === choice.name && value === choice.value);
    fields.door.closest("details").open = Boolean(fields.door.value) || !draft.names.length;
    (fields.on.closest("details") || {}).open = Boolean(fields.on.value);
    showDay();
    questionedText = "";
    photos = draft.photos;
    recording = draft.recording;
    recorder.set(recording && asBlob(recording));
    showPhotos();
  }
  function sendAsForm() {
    const list = new DataTransfer();
    photos.forEach((photo) => list.items.add(new File([asBlob(photo)], "photo", { type: photo.type })));
    form.querySelector("input[multiple]").files = list.files;
    form.submit();
  }

  let wasChosen = false;
  form.addEventListener("mousedown", ({ target }) => { wasChosen = target.checked; });
  form.addEventListener("click", ({ target, detail }) => {
    if (!detail || !["how", "result"].includes(target.name)) return; // the arrow keys click too
    if (wasChosen && target.name === "result") target.checked = false; // a second press takes a result back
    else if (target.name === "result" && !fields.text.value) fields.text.focus();
    onChange();
  });
  form.addEventListener("keydown", ({ key, ctrlKey, target }) => {
    if (key === "Enter" && ctrlKey && target === fields.text) form.querySelector(".jot__save button").click();
  });
  form.addEventListener("input", ({ target }) => {
    words.begun = "yes";
    // Those who were offered for a door go with it; she from whose page the note was opened stays.
    if (target.name === "door") for (const box of form.querySelectorAll("[name=visit]")) if (box.value !== words.subject) box.parentNode.remove();
    if (["door", "visit", "community", "on"].includes(target.name)) forgetSubject();
    showDay();
    onChange();
  });
  form.addEventListener("change", ({ target }) => {
    if (target.name === "keep_as" && target.checked) fields.private.checked = false;
    if (target.name === "private" && target.checked) fields.keep_as.checked = false;
    if (target.name === "remind" && !target.checked) fields.follow_on.value = "";
    if (target.name !== "photos") return;
    const files = [...target.files];
    reading = reading.then(() => addPhotos(files)).catch(() => {}).then(() => { target.value = ""; });
  });
  form.addEventListener("recorded", () => {
    const blob = recorder.get();
    reading = reading.then(async () => { recording = blob && await asBytes(blob); onChange(); }).catch(() => {});
  });
  if (recorder.get()) form.dispatchEvent(new Event("recorded")); // given back by the server
  showDay();

  return { read, fill, hasWords, isBlank, findLack, askForResult, askForOutcome, complain, sendAsForm, waitForFiles: () => reading };
};
