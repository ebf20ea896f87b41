// Going from door to door. Saving keeps the answers on the phone first (outbox.js). If the server cannot be reached, the next
// door is shown from the pack that the phone keeps: door numbers and questions, no names. See desk/offline.py.
"use strict";
(async () => {
  const offline = document.querySelector("[data-offline]:not([data-door-outbox])"), words = offline.dataset;
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const FRESH = 10 * 60000;

  // Pressing a chosen answer again clears it, since a radio button has no other way back.
  let wasChosen = null;
  document.addEventListener("pointerdown", ({ target }) => { wasChosen = target.matches(".knock [type=radio]:checked") ? target : null; });
  document.addEventListener("click", ({ target }) => {
    if (target === wasChosen && target.name !== "how") target.checked = false;
    wasChosen = null;
  });
  document.addEventListener("input", ({ target }) => {
    const button = target.closest(".knock section") && target.form.querySelector("[data-changed]");
    if (button) button.textContent = button.dataset.changed;
  });

  async function call(form, button) {
    const shown = form.querySelector("[data-number]"), link = shown.querySelector("a"), line = shown.querySelector("p");
    const body = new URLSearchParams({ call: button.value, csrfmiddlewaretoken: form.elements.csrfmiddlewaretoken.value });
    let answer = { error: words.noCall };
    try { answer = await (await fetch(location.href, { method: "POST", headers: { Accept: "application/json" }, body })).json(); } catch { /* said above */ }

    shown.hidden = false;
    link.hidden = !answer.number;
    line.textContent = answer.error || line.dataset.called;
    if (!answer.number) return;
    link.textContent = answer.number;
    link.href = `tel:${answer.number.replace(/[ -]/g, "")}`;
    form.elements.how.value = "call";
    form.querySelector("[data-how]").open = true;
    if (matchMedia("(pointer: coarse)").matches) link.click();
  }

  const outbox = await window.doorOutbox;
  if (!outbox) return;
  const store = window.kept;
  let { pack } = outbox;

  const findDoor = (stops) => pack && pack.doors.find((door) => door.sections.some((section) => stops.includes(section.stop)));

  async function refreshPack(isDoorPage) {
    const url = outbox.words.pack;
    if (isDoorPage && pack && pack.url === url && Date.now() - pack.at < FRESH) return;
    try {
      const fresh = await (await fetch(url, { cache: "no-store" })).json();
      pack = { ...fresh, url, at: Date.now() };
      for (const draft of await store.of(outbox.owner, outbox.words.page)) {
        const door = findDoor(draft.stops);
        if (door) door.state = "saved";
      }
      await store.note("doors", pack);
    } catch { /* the earlier pack stays */ }
  }

  function showOfflineFrame(title, url) {
    const online = document.querySelector("[data-online]"), template = offline.querySelector("template");
    if (online) online.remove();
    for (const message of document.querySelectorAll("[data-outcome]")) message.remove();
    offline.replaceChildren(template, template.content.cloneNode(true));
    offline.hidden = false;
    offline.querySelector("[data-retry]").href = url;
    offline.querySelector("[data-to-list]").addEventListener("click", (event) => { event.preventDefault(); showOfflineList(); });
    history.replaceState(null, "", url);

    const heading = offline.querySelector("h1");
    heading.textContent = title;
    heading.focus();
    scrollTo(0, 0);
  }

  function showOfflineList() {
    showOfflineFrame(words.listTitle, outbox.words.page);
    offline.querySelector("form").remove();
    offline.querySelector("ul").append(...(pack ? pack.doors : []).map((door) => {
      const row = create("li"), link = create("a", { href: door.url });
      link.append(create("span", { textContent: door.label }));
      const state = door.isPremises && door.state === "missed" ? words.noEntry : words[door.state];
      if (door.state !== "waiting") link.append(create("i", { className: "tag", textContent: state }));
      link.addEventListener("click", (event) => { event.preventDefault(); showOfflineDoor(door); });
      row.append(link);
      return row;
    }));
  }

  function showOfflineDoor(door) {
    showOfflineFrame(door.label, door.url);
    offline.querySelector("[data-list]").remove();
    const form = offline.querySelector("form"), sections = form.querySelector("[data-sections]");
    form.dataset.door = door.label;
    for (const text of door.absences || []) { // a pack of an earlier version has none
      sections.append(create("p", { className: "note note--warning", textContent: text }));
    }
    for (const section of door.sections) {
      sections.insertAdjacentHTML("beforeend", pack.templates[section.template].split("__stop__").join(section.stop));
      sections.lastElementChild.querySelector("[data-who]").textContent = section.who;
      for (const [key, digest] of Object.entries(section.shown)) form.elements[`${section.stop}-${key}-shown`].value = digest;
    }
    const button = form.querySelector("[data-unchanged]");
    button.classList.add("button--primary"); // the page's own filled button is gone now
    if (door.isPremises) { // a shop or a building
      button.textContent = words.nextPremises;
      button.dataset.changed = words.nextPremises;
      form.querySelector("[value=missed]").textContent = words.noEntry;
    }
    if (door.onePress) {
      button.value = "unchanged";
      button.textContent = door.asksNothing ? button.dataset.reached : button.dataset.unchanged;
    }
  }

  function complain(form, text) {
    const line = form.querySelector("[data-complaint]") || create("p", { className: "note note--error", tabIndex: -1 });
    line.dataset.complaint = "";
    line.textContent = text;
    form.prepend(line);
    line.focus();
  }

  function sendAsPlainForm(form, pressed) {
    form.append(create("input", { type: "hidden", name: "do", value: pressed }));
    form.submit();
  }

  async function save(form, pressed) {
    const formData = new FormData(form), token = formData.get("csrfmiddlewaretoken");
    const isAnswered = [...form.querySelectorAll("section :checked, section [type=text], section [type=date], section [type=file]")]
      .some((input) => input.value.trim() && !input.closest("[data-answered-by]"));
    const isMetAgain = form.querySelector("[data-suffices] [value=met]:checked");
    if (pressed === "save" && !isAnswered && !isMetAgain) {
      complain(form, words.blank.replace("{button}", form.querySelector("[value=missed]").textContent.trim()));
      return;
    }
    formData.set("do", pressed);

    let answer;
    try { answer = await outbox.save(form.dataset.door, formData, token); } catch {
      if (token) sendAsPlainForm(form, pressed);
      else complain(form, words.full);
      return;
    }
    if (answer && answer.error) { sendAsPlainForm(form, pressed); return; } // the server shows each mistake beside its field

    const door = findDoor(formData.getAll("stop"));
    if (door) {
      door.state = pressed === "missed" ? "missed" : "saved";
      await store.note("doors", pack);
    }
    if (answer) { location.assign(answer.url); return; }

    const next = door && pack.doors.slice(pack.doors.indexOf(door) + 1).find((other) => other.state === "waiting");
    if (next) showOfflineDoor(next);
    else showOfflineList();
  }

  let isSaving = false;
  document.addEventListener("submit", async (event) => {
    const form = event.target, button = event.submitter;
    if (!form.matches(".knock")) return;
    event.preventDefault();
    event.stopPropagation();
    if (button && button.name === "call") { call(form, button); return; }
    if (isSaving) return;
    isSaving = true;
    try { await save(form, button ? button.value : "save"); } finally { isSaving = false; }
  }, true);

  if (outbox.words.owner) {
    if ("serviceWorker" in navigator && isSecureContext) {
      navigator.serviceWorker.register(outbox.words.worker, { scope: outbox.words.page }).catch(() => {});
    }
    for (const link of document.querySelectorAll("[data-stop]")) {
      const isWaitingHere = outbox.drafts.some((draft) => draft.stops.includes(link.dataset.stop));
      if (isWaitingHere) link.lastElementChild.before(create("i", { className: "tag", textContent: words.saved }));
      link.addEventListener("click", (event) => { // without a service worker the door's page would not open at all
        const door = !navigator.onLine && findDoor([link.dataset.stop]);
        if (!door) return;
        event.preventDefault();
        showOfflineDoor(door);
      });
    }
    await refreshPack(Boolean(document.querySelector(".knock")));
  } else if (pack) {
    const stop = location.pathname.split("/").slice(-2)[0].replace(/-/g, ""), door = findDoor([stop]);
    if (door) showOfflineDoor(door);
    else showOfflineList();
  }
  offline.dataset.ready = "yes";
})();
