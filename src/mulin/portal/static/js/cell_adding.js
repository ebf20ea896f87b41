// Adding rows by typing or pasting past a list's last row, or by pasting into an empty list; see core/workbench/cell_editing.py.
// An empty list has no table to put them in, so its page is loaded anew, and then holds the undo.
"use strict";
class RowAdder {
  constructor(note) {
    this.note = note;
    this.settings = note.dataset;
    this.columns = JSON.parse(this.settings.columns);
    this.isSaved = false;
  }

  // Returns the changes for the entries of new rows. A blank line adds no row, and rows are numbered by the list.
  buildChanges(entries) {
    const isRowNumber = ({ column, text }) => column === 0 && !this.columns[0].newRowName && /^\d+$/.test(text);
    return entries.filter((entry) => entry.text && !isRowNumber(entry)).map(({ row, column, text }) => {
      if (!getPostedName(this.columns[column])) return { row, column, error: this.settings.locked };
      return { key: `+${row}`, ...buildCellChange({ row, column, text }, "", this.columns, this.settings) };
    });
  }

  showSavedRows(changes, results) {
    const undoLines = results.map(({ key, value, token }, index) => (
      [key, getPostedName(this.columns[changes[index].column]), changes[index].was, value, token || ""]
    ));
    const fields = { do: "cells", offer: "1", changes: JSON.stringify(undoLines.reverse()), csrfmiddlewaretoken: readCsrfToken(this.settings) };
    const form = Object.assign(document.createElement("form"), { method: "post", hidden: true });
    for (const [name, value] of Object.entries(fields)) {
      form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
    }

    this.isSaved = true;
    this.note.after(form);
    form.submit();
  }

  // Returns why the block is refused, or "". It starts with the rows' names, or after their numbers.
  async saveFirstRows(block) {
    const { columns, settings } = this;
    const width = block.reduce((widest, line) => Math.max(widest, line.length), 0);
    const firstColumn = columns[0].newRowName ? 0 : 1;
    const room = columns.map(({ name }) => Boolean(name)).lastIndexOf(true) + 1 - firstColumn;
    if (width > room) return fillSentence(settings.tooWide, { n: width, room });

    const changes = this.buildChanges(listBlockEntries(block, { row: 0, column: firstColumn }));
    if (!changes.length) return settings.noChange;
    if (changes.length > settings.maxCells) return fillSentence(settings.tooMany, { most: settings.maxCells, n: changes.length });

    const results = changes.some(({ error }) => error) ? changes : await postCellChanges(changes, columns, settings, { asBlock: true, isFirst: true });
    const index = results.findIndex(({ error }) => error);
    if (index < 0) {
      this.showSavedRows(changes, results);
      return "";
    }

    const { row, column } = changes[index];
    const cell = fillSentence(settings.position, { row: row + 1, name: "", column: columns[column].label });
    return fillSentence(settings.refusal, { cell, reason: results[index].error });
  }

  // An empty list has no cell to select, so the whole page takes the block.
  listenOnEmptyList() {
    const { note, settings } = this;
    const status = note.querySelector("[role=status]");
    let isSaving = false;
    note.hidden = false;

    document.addEventListener("paste", async (event) => {
      const text = event.clipboardData.getData("text/plain");
      if (isSaving || !text || document.activeElement.matches("input, textarea")) return;

      isSaving = true;
      Object.assign(status, { textContent: settings.saving, className: "" });
      const warning = await this.saveFirstRows(parseCellBlock(text)).then(
        (reason) => reason && `${settings.nothingSaved} ${reason}`,
        () => settings.failed,
      );
      if (warning) Object.assign(status, { textContent: warning, className: "cells__warning" });
      isSaving = this.isSaved;
    });
  }
}
