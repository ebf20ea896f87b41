// Conveniences of the write-up form, which also works without them: fields by kind, members to tick, more points.
"use strict";
(() => {
  const MAX_NOTES = 60; // as in core/worklog/forms.py
  const MAX_ROWS = 60; // as in core/worklog/proceedings_fields.py
  const members = document.querySelector("[data-members]");
  const notes = document.querySelector("[data-notes]");
  const form = members.closest("form");
  let latestRequest = 0;

  function showFieldsOfCategory() {
    const chosen = form.querySelector("[name=category]:checked");
    for (const part of form.querySelectorAll("[data-for]")) {
      const isWanted = chosen !== null && part.dataset.for.split(" ").includes(chosen.value);
      part.hidden = !isWanted && !part.querySelector(":checked:not(option), .field--wrong");
    }
  }

  function offerTickAll() {
    const button = members.querySelector("[data-tick-all]");
    if (!button) return;
    button.hidden = false;
    button.addEventListener("click", () => {
      for (const box of members.querySelectorAll("input:not([data-excused])")) box.checked = true;
    });
  }

  async function reloadMembers() {
    const body = new FormData(form);
    body.delete("photo");
    body.delete("sheet");
    body.set("list_members", "1");
    const request = ++latestRequest;
    const response = await fetch(location.href, { method: "POST", body, headers: { "HX-Request": "true" } });
    if (!response.ok || response.redirected) return;

    const html = await response.text();
    if (request !== latestRequest) return; // the day or the group has changed again

    const page = new DOMParser().parseFromString(html, "text/html");
    // The answer can be slow, and what was ticked meanwhile must stay so.
    const ticked = new FormData(form).getAll("ticked");
    for (const box of page.querySelectorAll("input:enabled")) box.checked = ticked.includes(box.value);
    members.textContent = "";
    members.append(...page.body.children);
    offerTickAll();
  }

  function listNoteRows() {
    return Array.from(notes.querySelectorAll(".writeup__note"));
  }

  // Shows the next spare row, or copies the last one under new field names. Returns its text box, or null.
  function addNoteRow() {
    const rows = listNoteRows();
    let row = rows.find((candidate) => candidate.hidden);
    if (!row && rows.length >= MAX_NOTES) return null;

    if (!row) {
      row = rows[rows.length - 1].cloneNode(true);
      for (const control of row.querySelectorAll("[name]")) {
        control.name = control.name.replace(/\d+$/, rows.length);
        control.id = `id_${control.name}`;
        if (control.type === "checkbox") control.checked = false;
        else control.value = "";
      }
      rows[rows.length - 1].after(row);
    }
    row.hidden = false;
    return row.querySelector("textarea");
  }

  // The last row of a section of opinions, votes or ratings comes empty from the server, and is the pattern for more.
  function offerMoreRows(button) {
    const rows = button.closest("details").getElementsByClassName("proceedings__row");
    const pattern = rows[rows.length - 1].cloneNode(true);
    let nextIndex = Number(pattern.querySelector("[name]").name.split("-").pop()) + 1;
    button.type = "button";
    button.disabled = nextIndex >= MAX_ROWS;
    button.addEventListener("click", () => {
      const row = pattern.cloneNode(true);
      row.setAttribute("aria-label", row.getAttribute("aria-label").replace(/\d+$/, rows.length + 1));
      for (const attribute of ["name", "id", "for"]) {
        for (const part of row.querySelectorAll(`[${attribute}]`)) {
          part.setAttribute(attribute, part.getAttribute(attribute).replace(/\d+/, nextIndex));
        }
      }
      rows[rows.length - 1].after(row);
      row.querySelector("[name]").focus();
      nextIndex += 1;
      button.disabled = nextIndex >= MAX_ROWS;
    });
  }

  function splitPastedLines(event) {
    const lines = event.clipboardData.getData("text").split(/\r?\n/).filter((line) => line.trim());
    if (event.target.value || lines.length < 2 || listNoteRows().length + lines.length > MAX_NOTES) return;

    event.preventDefault();
    event.target.value = lines[0];
    for (const line of lines.slice(1)) addNoteRow().value = line;
  }

  offerTickAll();
  if (!notes) return; // a resident's form has no more than the ticks

  const addNoteButton = notes.querySelector("[data-add-note]");
  listNoteRows().forEach((row, index) => {
    row.hidden = index > 0 && !row.querySelector("textarea").value;
  });
  addNoteButton.hidden = false;
  addNoteButton.addEventListener("click", () => {
    const box = addNoteRow();
    if (box) box.focus();
  });
  notes.addEventListener("paste", splitPastedLines);
  form.querySelectorAll("[data-add-row]").forEach(offerMoreRows);

  for (const part of form.querySelectorAll("[data-without-script]")) part.remove();
  form.addEventListener("change", ({ target }) => {
    if (target.name === "category") showFieldsOfCategory();
    if (target.name === "group" || target.name === "day") reloadMembers();
  });
  showFieldsOfCategory();
})();
