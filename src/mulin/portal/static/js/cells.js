// Editing a list's cells in place; see core/workbench/cell_editing.py. Without this script each cell links to a form.
// Enter saves and goes down, Tab right, Esc cancels, Ctrl+Z undoes. Changes are sent one after another, so she need not wait.
// What could not be saved stays in its cell with the reason, until she saves it again or presses Esc.
"use strict";
(() => {
  const bar = document.querySelector("[data-cells]");
  if (!bar || !document.querySelector("td.editable")) return;
  const words = bar.dataset, status = bar.querySelector("[role=status]"), undoButton = bar.querySelector("[data-undo]");
  const table = document.querySelector("td.editable").closest("table");
  const saved = [], unsaved = new Map(); // what can be undone, and by cell what is typed but not stored
  let queue = Promise.resolve(), editing = null;
  bar.hidden = false;

  const linkOf = (cell) => cell.querySelector("a");
  const cellsOf = (root, column) => [...root.querySelectorAll("td.editable")].filter((cell) => !column || cell.dataset.column === column);
  const describe = (cell) => `${cell.parentElement.querySelector("th").textContent.trim()} ${cell.dataset.label}`;

  function showText(cell, text) {
    linkOf(cell).firstElementChild.textContent = text;
    cell.classList.toggle("editable--blank", !text);
  }

  function showError(cell, message) {
    const old = cell.querySelector("small");
    if (old) old.remove();
    cell.classList.toggle("editable--wrong", Boolean(message));
    if (!message) return;
    const line = Object.assign(document.createElement("small"), { textContent: message });
    line.setAttribute("role", "alert");
    cell.append(line);
  }

  function takeStoredValue(cell, result) {
    // The residents of one flat share its cell.
    for (const twin of cellsOf(table, cell.dataset.column).filter((other) => other.dataset.subject === cell.dataset.subject)) {
      const isOpenUnchanged = editing && editing.cell === twin && editing.control.value === twin.dataset.value;
      twin.dataset.value = result.value;
      twin.dataset.text = result.text;
      if (!unsaved.has(twin)) showText(twin, result.text);
      if (isOpenUnchanged) editing.control.value = result.value;
    }
  }

  async function post(cell, value, was, token = "") {
    const changes = JSON.stringify([[cell.parentElement.dataset.key, cell.dataset.column, value, was, token]]);
    try {
      const cookie = document.cookie.match(/(?:^|; )(?:__Host-)?csrf=([^;]+)/); // newer than the page's if she has signed in again
      const headers = { "X-CSRFToken": cookie ? cookie[1] : words.token, Accept: "application/json" };
      const answer = await fetch(words.cells, { method: "POST", headers, body: new URLSearchParams({ do: "cells", changes }) });
      return (await answer.json()).results[0];
    } catch { return { error: words.failed }; }
  }

  function save(cell, value, text) {
    unsaved.set(cell, value);
    showText(cell, text);
    showError(cell, "");
    queue = queue.then(async () => {
      const was = cell.dataset.value, result = await post(cell, value, was);
      if (!result.error && unsaved.get(cell) === value) unsaved.delete(cell);
      if ("value" in result) takeStoredValue(cell, result);
      showError(cell, result.error);
      for (const other of cellsOf(table)) other.classList.toggle("editable--saved", other === cell && !result.error);
      if (result.error) return;
      saved.push({ cell, was, value: result.value, token: result.token });
      status.textContent = `${words.saved}${describe(cell)} → ${result.text || words.blank} ${result.remark || ""}`.trim();
      undoButton.hidden = false;
    });
  }

  function undo() {
    queue = queue.then(async () => {
      const last = saved.pop();
      if (!last) return;
      const result = await post(last.cell, last.was, last.value, last.token);
      if ("value" in result) takeStoredValue(last.cell, result);
      if (result.error === words.failed) saved.push(last);
      last.cell.classList.remove("editable--saved");
      status.textContent = result.error || `${words.undone}${describe(last.cell)} → ${result.text || words.blank} ${result.remark || ""}`.trim();
      if (!saved.length && document.activeElement === undoButton) linkOf(last.cell).focus();
      undoButton.hidden = !saved.length;
    });
  }

  function open(cell) {
    const template = [...bar.querySelectorAll("template")].find((one) => one.dataset.editor === cell.dataset.column);
    const control = template.content.firstElementChild.cloneNode(true);
    if (!("text" in cell.dataset)) cell.dataset.text = linkOf(cell).firstElementChild.textContent;
    control.value = unsaved.has(cell) ? unsaved.get(cell) : cell.dataset.value;
    control.setAttribute("aria-label", describe(cell));
    editing = { cell, control, opened: control.value };
    cell.classList.add("editable--open");
    cell.prepend(control);
    control.focus();
    if (control.select) control.select();
  }

  // `how` is "save", "leave" (which does not send a refused value again) or "cancel".
  function close(how) {
    const { cell, control, opened } = editing, value = control.value.trim();
    const text = control.options && value ? control.selectedOptions[0].textContent : value;
    const isRefused = cell.classList.contains("editable--wrong");
    editing = null;
    cell.classList.remove("editable--open");
    if (document.activeElement === control) linkOf(cell).focus();
    control.remove();
    if (how === "cancel" && isRefused) {
      unsaved.delete(cell);
      showText(cell, cell.dataset.text);
      showError(cell, "");
    } else if (how !== "cancel" && (isRefused ? how === "save" || value !== opened : value !== (unsaved.has(cell) ? unsaved.get(cell) : cell.dataset.value))) {
      save(cell, value, text);
    }
  }

  function findNeighbour(cell, isVertical, step) {
    const cells = cellsOf(table, isVertical ? cell.dataset.column : "");
    return cells[cells.indexOf(cell) + step];
  }

  function onEditorKey(event) {
    const { cell, control } = editing;
    const isArrow = !control.options && (event.key === "ArrowDown" || event.key === "ArrowUp");
    if (event.key === "Escape") { close("cancel"); return; }
    if (event.key !== "Enter" && event.key !== "Tab" && !isArrow) return;
    const next = findNeighbour(cell, event.key !== "Tab", event.shiftKey || event.key === "ArrowUp" ? -1 : 1);
    event.preventDefault(); // Enter would send the form of the ticked rows
    close(event.key === "Enter" ? "save" : "leave");
    if (next) open(next);
  }

  table.addEventListener("keydown", (event) => {
    const cell = event.target.closest("td.editable");
    if (!cell || event.isComposing || event.keyCode === 229) return; // Enter that chooses a Chinese word is not Enter
    const isTyping = editing && editing.control.value !== editing.opened;
    if ((event.ctrlKey || event.metaKey) && event.key === "z" && !isTyping) {
      event.preventDefault();
      undo();
    } else if (editing) {
      onEditorKey(event);
    } else if (event.key.startsWith("Arrow")) {
      const next = findNeighbour(cell, /Up|Down/.test(event.key), /Up|Left/.test(event.key) ? -1 : 1);
      event.preventDefault();
      if (next) linkOf(next).focus();
    }
  });
  table.addEventListener("click", (event) => {
    const cell = event.target.closest("td.editable");
    if (!cell || (editing && editing.cell === cell)) return;
    event.preventDefault();
    if (editing) close("leave");
    open(cell);
  });
  table.addEventListener("focusout", (event) => {
    // The window also loses the focus when she looks something up elsewhere; then the cell stays open.
    if (editing && event.target === editing.control && document.hasFocus()) close("leave");
  });
  undoButton.addEventListener("click", undo);
  addEventListener("beforeunload", (event) => {
    if (unsaved.size || (editing && editing.control.value !== editing.opened)) { event.preventDefault(); event.returnValue = ""; }
  });
})();
