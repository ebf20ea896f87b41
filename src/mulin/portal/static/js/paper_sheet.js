// What cells.js edits on a paper sheet; see core/workbench/paper_sheet.py. The cells are the fields of one form, so a
// change is only written into its field. draft.js keeps the fields until the form has arrived.
"use strict";
class PaperRows extends CellRows {
  constructor(table, settings, listeners) {
    super(table, settings, listeners);
    table.removeAttribute("aria-rowcount");
    this.body.querySelectorAll("input").forEach((input, index) => {
      input.removeAttribute("list"); // cell_input.js offers the choices
      input.tabIndex = index ? -1 : 0;
    });
    this.body.closest("form").addEventListener("mulin:restoring", ({ detail: values }) => {
      for (const [name, value] of values) if (value) this.growTo(Number(name.split("-").pop()) + 1);
    });
  }

  get length() { return this.elements.length; }

  findInput(position) { return this.findCell(position).querySelector("input"); }

  readText(position) { return this.findInput(position).value; }

  draw() { this.onDraw(0, this.length - 1); }

  growTo(length) {
    while (this.length < Math.min(length, this.settings.maxRows)) {
      const element = this.body.lastElementChild.cloneNode(true); // the last row is blank until the table is full
      this.numbers.set(element, this.length);
      const number = this.elements.push(element);
      element.cells[0].textContent = number;
      for (const input of element.querySelectorAll("input")) {
        input.name = input.name.replace(/\d+$/, number);
        input.id = `id_${input.name}`;
        input.setAttribute("aria-label", input.getAttribute("aria-label").replace(/\d+/, number));
      }
      this.body.append(element);
    }
  }

  reveal(position) {
    this.growTo(position.row + 2);
    if (this.isPaged) this.findCell(position).scrollIntoView({ block: "nearest", inline: "nearest" });
    super.reveal(position);
  }
}

class PaperSaver extends CellSaver {
  constructor(...parts) {
    super(...parts);
    this.form = this.rows.body.closest("form");
    this.collectRefusals();
    this.form.addEventListener("submit", () => clearTimeout(this.refreshTimer));
  }

  describe(position) { return this.rows.findInput(position).getAttribute("aria-label"); }

  discard() {} // no stored value stands behind a refused one

  collectRefusals() {
    this.unsaved = [...this.rows.body.querySelectorAll(".editable--wrong")].map((cell) => {
      const position = this.rows.findPosition(cell);
      return { ...position, text: this.rows.readText(position), error: cell.querySelector("small").textContent };
    });
  }

  showNote(position, text, isWrong) {
    const cell = this.rows.findCell(position);
    cell.querySelector("small").textContent = text;
    cell.classList.toggle("editable--wrong", isWrong);
    if (!isWrong) this.rows.findInput(position).removeAttribute("aria-invalid");
  }

  // Returns the entries that take the change back.
  write(entries) {
    const formerEntries = entries.map((entry) => ({ ...entry, text: this.rows.readText(entry) }));
    for (const entry of entries) {
      this.rows.findInput(entry).value = entry.text.replace(/\s+/g, " ");
      this.showNote(entry, "", false);
      this.changedRows.add(entry.row);
    }
    this.collectRefusals();
    this.form.dispatchEvent(new Event("input", { bubbles: true }));

    clearTimeout(this.refreshTimer);
    this.refreshTimer = setTimeout(() => {
      this.queue = this.queue.then(() => this.checkChangedRows()).catch(() => this.say(this.settings.notLoaded, true));
    }, 700);
    this.onChange();
    return formerEntries;
  }

  saveTyped(entry) { this.history.push(this.write([entry])); }

  saveBlock(entries) {
    const firstRow = entries[0].row;
    const lastRow = entries[entries.length - 1].row;
    if (lastRow >= this.settings.maxRows) {
      this.refuseBlock(this.format("tooLong", { n: lastRow - firstRow + 1, room: this.settings.maxRows - firstRow }));
      return;
    }

    this.blockRefusal = "";
    this.rows.growTo(lastRow + 2);
    this.history.push(this.write(entries));
  }

  undo() { if (this.history.length) this.write(this.history.pop()); }

  refreshPage() {} // nothing follows from a sheet before it is saved

  // When she pauses, the server reads the sheet without saving it, while that paper is still in her hand.
  async checkChangedRows() {
    const checkedRows = [...this.changedRows];
    if (!checkedRows.length) return;
    this.changedRows.clear();

    const body = new FormData(this.form);
    body.delete("file");
    body.set("check", "1");
    body.set("csrfmiddlewaretoken", readCsrfToken(this.settings));
    const response = await fetch(location.href, { method: "POST", body: new URLSearchParams(body), redirect: "error" });
    const notes = await response.json();
    document.dispatchEvent(new Event("mulin:saved"));

    const activeCell = this.rows.body.querySelector(".is-active") || this.rows.body;
    const formerTop = activeCell.getBoundingClientRect().top;
    for (const row of checkedRows.filter((checkedRow) => !this.changedRows.has(checkedRow))) {
      for (const column of this.columns.keys()) {
        const { name, value } = this.rows.findInput({ row, column });
        const [text, isWrong] = notes[name] || ["", false];
        if (value || !isWrong) this.showNote({ row, column }, text, isWrong); // she may still be on her way to an empty cell
      }
    }

    // The notes make rows higher, which must not push her cell out of sight.
    const { top, bottom } = activeCell.getBoundingClientRect();
    if (bottom > this.rows.box.getBoundingClientRect().bottom) this.rows.box.scrollTop += top - formerTop;
    this.collectRefusals();
    this.say("");
    this.onChange();
  }
}
