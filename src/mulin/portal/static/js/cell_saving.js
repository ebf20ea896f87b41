// Saving and undoing the changes made with cells.js; see core/workbench/cell_editing.py.
// They are sent one after another, so she need not wait. An entry is a position with the `text` typed or pasted for it.
"use strict";
// Fills the {names} in one of the page's sentences.
function fillSentence(sentence, values) {
  return sentence.replace(/\{(\w+)\}/g, (_match, key) => values[key]);
}

function listBlockEntries(block, { row, column }) {
  return block.flatMap((line, down) => (
    line.map((text, right) => ({ row: row + down, column: column + right, text: text.trim() }))
  ));
}

// A block from a spreadsheet often says yes and no with marks.
function spellOutMark(text) {
  return text.replace(/^[√✓✔☑]$/, "是").replace(/^[×✗✘]$/, "否");
}

function buildCellChange({ row, column, text }, was, columns, settings) {
  const { choices } = columns[column];
  const choice = choices.find(([, label]) => label === text) || choices.find(([value]) => value === text)
    || choices.find(([value]) => value === spellOutMark(text));
  if (choices.length && !choice && text !== was) {
    const labels = choices.map(([, label]) => label).join(" / ");
    return { row, column, error: fillSentence(settings.noChoice, { text, labels }) };
  }
  return { row, column, was, value: choice ? choice[0] : text };
}

// A column that says whom a new row stands for takes text in that row only.
function getPostedName(column) {
  return column.name || column.newRowName;
}

// Sets the thousands of a stored amount apart, as the server does.
function formatAmountCell(value) {
  return /^-?[1-9]\d{3,10}\.\d\d$/.test(value) ? value.replace(/\B(?=(\d{3})+\.)/g, ",") : value;
}

function readCsrfToken(settings) {
  const cookie = document.cookie.match(/(?:^|; )(?:__Host-)?csrf=([^;]+)/); // newer than the page's if she has signed in again
  return cookie ? cookie[1] : settings.token;
}

async function postCellChanges(changes, columns, settings, { asBlock, isFirst = false }) {
  const lines = changes.map(({ key, column, value, was, token }) => [key, getPostedName(columns[column]), value, was, token || ""]);
  const headers = { "X-CSRFToken": readCsrfToken(settings), Accept: "application/json" };
  const body = new URLSearchParams({ do: "cells", changes: JSON.stringify(lines), block: asBlock ? "1" : "" });
  if (isFirst) body.set("first", "1");

  const response = await fetch(settings.url, { method: "POST", headers, body });
  document.dispatchEvent(new Event("mulin:saved"));
  return (await response.json()).results;
}

class CellSaver {
  constructor(rows, columns, settings, { say, onChange, onResize, adder }) {
    this.adder = adder; // null if the list takes no new rows
    this.rows = rows;
    this.columns = columns;
    this.settings = settings;
    this.say = say;
    this.onChange = onChange;
    this.onResize = onResize; // rows were added or taken back
    this.unsaved = []; // typed entries; a refused one stays, with its `error`, until she saves or discards it
    this.history = []; // for each saved step, the changes that take it back
    this.blockRefusal = ""; // stays until the next block or Esc, as cells typed meanwhile would push it off the status line
    this.queue = Promise.resolve();
    this.waitingCount = 0;
    this.changedRows = new Set();
    this.refreshTimer = 0;
  }

  format(name, values) {
    return fillSentence(this.settings[name], values);
  }

  describe({ row, column }) {
    const number = this.rows.offset + row + 1;
    const title = this.rows.readText({ row, column: 0 });
    const isRowNumber = /^\d+$/.test(title) && Boolean(this.adder); // free rows are known by it, in any order
    const name = isRowNumber ? "" : title;
    return this.format("position", { row: isRowNumber ? title : number, name, column: this.columns[column].label });
  }

  describeRefusal(position, reason) {
    return this.format("refusal", { cell: this.describe(position), reason });
  }

  findUnsaved({ row, column }) {
    return this.unsaved.find((entry) => entry.row === row && entry.column === column);
  }

  discard(entry) {
    if (!this.unsaved.includes(entry)) return;
    this.unsaved = this.unsaved.filter((other) => other !== entry);
    this.showCell(entry);
  }

  // Shows what is typed for a cell, or else what is stored.
  showCell(position) {
    if (!this.rows.isEditable(position)) return;

    const cell = this.rows.findCell(position);
    const entry = this.findUnsaved(position);
    const { choices, styles, holdsAmounts } = this.columns[position.column];
    const { value } = cell.dataset;
    const storedText = holdsAmounts ? formatAmountCell(value) : value && (new Map(choices).get(value) || value);
    const text = entry ? entry.text : storedText;
    const className = (!entry && new Map(Object.entries(styles)).get(value)) || "";
    Object.assign(cell.querySelector("span"), { textContent: text, className });
    cell.classList.toggle("editable--blank", !text && !entry);
    cell.classList.toggle("editable--wrong", Boolean(entry && entry.error));
  }

  enqueue(work) {
    this.waitingCount += 1;
    clearTimeout(this.refreshTimer);
    this.queue = this.queue.then(work).catch(() => {
      this.blockRefusal = this.settings.failed;
      this.say("");
    }).then(() => {
      this.waitingCount -= 1;
      if (!this.waitingCount && this.changedRows.size) this.refreshTimer = setTimeout(() => this.refreshPage(), 1500);
      this.onChange();
    });
  }

  // Returns an entry with its `value` and the one that it replaces, or with an `error`.
  buildChange({ row, column, text }) {
    const position = { row, column };
    const cell = this.rows.findCell(position);
    const { name } = this.columns[column];
    if (!this.rows.isEditable(position)) return { row, column, error: this.settings.locked };
    // A colleague has added or moved a column between the page and this row.
    if (cell.dataset.column !== name) return { row, column, error: this.settings.outdated };

    return buildCellChange({ row, column, text }, cell.dataset.value, this.columns, this.settings);
  }

  // The residents of one flat share its cell, and so this key. A change of a new row brings its own `key`.
  getSubjectKey(position) {
    return `${position.column} ${position.key || this.rows.findCell(position).dataset.subject}`;
  }

  async post(changes, { asBlock }) {
    const keyedChanges = changes.map((change) => ({ key: this.rows.keys[change.row], ...change }));
    const results = await postCellChanges(keyedChanges, this.columns, this.settings, { asBlock });
    this.takeStoredValues(changes, results);
    return results;
  }

  takeStoredValues(changes, results) {
    const valuesBySubject = new Map();
    results.forEach((result, index) => {
      if ("value" in result) valuesBySubject.set(this.getSubjectKey(changes[index]), result.value);
    });

    for (const column of new Set(changes.map((change) => change.column))) {
      this.rows.elements.forEach((_element, row) => {
        const position = { row, column };
        if (!this.rows.isEditable(position) || !valuesBySubject.has(this.getSubjectKey(position))) return;
        this.rows.findCell(position).dataset.value = valuesBySubject.get(this.getSubjectKey(position));
        this.showCell(position);
        this.changedRows.add(row);
      });
    }
  }

  describeResults(changes, results) {
    const remarks = new Set(results.map((result) => result.remark).filter(Boolean));
    const summary = changes.length === 1
      ? `${this.describe(changes[0])} → ${results[0].text || this.settings.blank}`
      : this.format("cellCount", { n: changes.length });
    return [summary, ...remarks].join(" ");
  }

  listRefusals(changes, results) {
    return results.map(({ error }, index) => ({ ...changes[index], error })).filter((change) => change.error);
  }

  // Puts a block's new rows at the end, gives their changes the real keys and rows, and returns the sentence about it.
  appendRows(changes, results) {
    const { rows } = this;
    const newKeys = new Set(results.filter((_result, index) => changes[index].key).map(({ key }) => key));
    rows.setKeys([...rows.keys, ...newKeys]);

    changes.forEach((change, index) => {
      if (!change.key) return;
      change.key = results[index].key;
      change.row = rows.keys.lastIndexOf(change.key);
      this.changedRows.add(change.row);
    });
    this.onResize();
    return fillSentence(this.adder.settings.added, { n: newKeys.size });
  }

  async dropAddedRows(changes) {
    const addedRows = changes.filter(({ key }) => key).map(({ row }) => row);
    if (!addedRows.length) return;

    const firstRow = Math.min(...addedRows);
    this.changedRows.add(firstRow);
    await this.rows.dropUndoneRows(firstRow);
    this.unsaved = this.unsaved.filter(({ row }) => row < this.rows.length);
    this.onResize();
  }

  // Saves all changes or none, and returns those that were refused.
  async saveChanges(allChanges, { keepsSame = false } = {}) {
    const invalidChanges = allChanges.filter((change) => change.error);
    if (invalidChanges.length) return invalidChanges;

    const changesBySubject = new Map();
    for (const change of allChanges) {
      const twin = changesBySubject.get(this.getSubjectKey(change));
      if (!twin) changesBySubject.set(this.getSubjectKey(change), change);
      else if (twin.value !== change.value) return [{ ...change, error: this.format("shared", { cell: this.describe(twin) }) }];
    }

    const changes = [...changesBySubject.values()].filter((change) => keepsSame || change.value !== change.was);
    if (!changes.length) {
      this.say(this.settings.noChange);
      return [];
    }

    const addsRows = changes.some((change) => change.key);
    const results = await this.post(changes, { asBlock: addsRows || changes.length > 1 });
    const refusals = this.listRefusals(changes, results);
    if (refusals.length) return refusals;

    const addedText = addsRows ? this.appendRows(changes, results) : "";
    const undoChanges = changes.map((change, index) => (
      { ...change, value: change.was, was: results[index].value, token: results[index].token }
    ));
    this.history.push(undoChanges.reverse());
    this.say(`${addedText} ${this.settings.saved}${this.describeResults(changes, results)}`.trim());
    return [];
  }

  saveTyped(entry) {
    this.discard(this.findUnsaved(entry));
    this.unsaved.push(entry);
    this.showCell(entry);

    this.enqueue(async () => {
      try {
        await this.rows.load(entry.row, entry.row);
        const keepsSame = Boolean(entry.text && this.columns[entry.column].takesSameValue);
        const [refusal] = await this.saveChanges([this.buildChange(entry)], { keepsSame });
        if (refusal) entry.error = refusal.error;
        else this.discard(entry);
      } catch {
        entry.error = this.settings.failed;
      }
      if (entry.error) this.say(""); // the line still says that an earlier cell was saved
      this.showCell(entry);
    });
  }

  get canAddRows() {
    return Boolean(this.adder) && !this.rows.isPaged && !this.rows.hasLaterPages;
  }

  refuseBlock(reason) {
    this.blockRefusal = `${this.settings.nothingSaved} ${reason}`;
    this.say("");
  }

  // A pasted block may cover cells that cannot be edited, such as the names, if it agrees with them; that shows rows
  // which are out of step. One value for a whole selection (`isFill`) passes them by. A cell that `isTyped` into a new
  // row leaves an earlier refusal in sight.
  saveBlock(entries, { isFill, isTyped = false }) {
    const { rows, settings } = this;
    const firstRow = entries[0].row;
    const lastRow = entries[entries.length - 1].row;
    const isEdited = ({ row, column }) => (row < rows.length ? this.columns[column].name : getPostedName(this.columns[column]));
    const editedCount = entries.filter(isEdited).length;
    const typedEarlier = [...this.unsaved];
    if (!isTyped) this.blockRefusal = "";

    this.enqueue(async () => {
      if (!editedCount) return this.refuseBlock(settings.locked);
      if (editedCount > settings.maxCells) return this.refuseBlock(this.format("tooMany", { most: settings.maxCells, n: editedCount }));

      await rows.loadKeys();
      if (lastRow >= rows.length && !this.canAddRows) {
        return this.refuseBlock(this.format("tooLong", { n: lastRow - firstRow + 1, room: rows.length - firstRow }));
      }

      this.say(settings.saving);
      await rows.load(firstRow, lastRow);
      const oldEntries = entries.filter((entry) => entry.row < rows.length);
      const misfit = !isFill && oldEntries.find((entry) => !rows.isEditable(entry) && rows.readText(entry) !== entry.text);
      if (misfit) {
        const reason = rows.findCell(misfit) ? this.format("misfit", misfit) : settings.rowGone;
        return this.refuseBlock(this.describeRefusal(misfit, reason));
      }

      const changes = entries.filter((entry) => rows.isEditable(entry)).map((entry) => this.buildChange(entry));
      if (lastRow >= rows.length) changes.push(...this.adder.buildChanges(entries.slice(oldEntries.length)));
      const refusals = await this.saveChanges(changes);
      const followsRefusedName = isTyped && this.blockRefusal && this.columns[0].newRowName && !this.columns[entries[0].column].newRowName;
      if (refusals.length && followsRefusedName) return this.say(""); // the question about the name stays in sight
      if (refusals.length) return this.refuseBlock(this.describeRefusals(refusals));

      const replacedEntries = changes.map((change) => this.findUnsaved(change)).filter((entry) => typedEarlier.includes(entry));
      for (const entry of replacedEntries) this.discard(entry);
    });
  }

  describeRefusals(refusals) {
    const hasOneReason = refusals.length > 3 && refusals.every(({ error }) => error === refusals[0].error);
    const namedCount = hasOneReason ? 1 : 3;
    const sentences = refusals.slice(0, namedCount).map((refusal) => this.describeRefusal(refusal, refusal.error));
    if (refusals.length > namedCount) sentences.push(this.format("moreRefused", { n: refusals.length - namedCount }));
    return sentences.join(" ");
  }

  // A cell that a colleague has changed since keeps that value, and the rest of the step is taken back.
  undo() {
    this.enqueue(async () => {
      const changes = this.history[this.history.length - 1];
      if (!changes) return;

      this.blockRefusal = "";
      this.say(this.settings.saving);
      const results = await this.post(changes, { asBlock: false });
      this.history.pop();
      await this.dropAddedRows(changes);

      for (const result of results) if (result.error && "value" in result) result.error = this.settings.changedSince;
      const refusals = this.listRefusals(changes, results);
      const isUndone = (_item, index) => !results[index].error;
      const sentences = [];
      if (changes.some(isUndone)) sentences.push(this.settings.undone + this.describeResults(changes.filter(isUndone), results.filter(isUndone)));
      if (refusals.length) sentences.push(this.settings.notUndone, this.describeRefusals(refusals));
      this.say(sentences.join(" "), refusals.length > 0);
    });
  }

  // When she pauses, what follows from her changes is fetched: the rows' other cells, and the page's counts and sums.
  async refreshPage() {
    const hasBalance = this.rows.body.querySelector(".follows-above"); // then a change also shows in other rows
    for (const row of hasBalance ? this.rows.numbers.values() : this.changedRows) this.rows.stale.add(row);
    this.changedRows.clear();
    this.rows.draw();
    if (!document.querySelector("[data-refreshed]")) return;

    try {
      const response = await fetch(location.href, { cache: "no-store", redirect: "error" });
      if (!response.ok) throw new Error(response.statusText);
      const freshPage = new DOMParser().parseFromString(await response.text(), "text/html");
      for (const part of document.querySelectorAll("[data-refreshed]")) {
        const freshPart = freshPage.querySelector(`[data-refreshed="${part.dataset.refreshed}"]`);
        if (!freshPart) part.hidden = true; // such as the sums, once no row passes the filter
        else if (!part.contains(document.activeElement)) part.replaceWith(freshPart);
      }
      this.rows.draw(); // a longer sum moves the columns under the cell in which she is typing
    } catch {
      this.say(this.settings.notLoaded, true);
    }
  }
}
