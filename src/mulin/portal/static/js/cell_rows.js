// The rows of an editable list, for cells.js; see core/workbench/further_rows.py.
// A row keeps its number until the page is loaded again. Only those near the view are in the document, and two empty
// rows stand for the others, which is why all rows have one height. A position is { row, column }, counted from 0.
"use strict";
class CellRows {
  constructor(table, settings, { onDraw, onFailure }) {
    this.table = table;
    this.box = table.parentElement;
    this.body = table.tBodies[0];
    this.headings = [...table.tHead.querySelectorAll("th")];
    this.settings = settings;
    this.onDraw = onDraw;
    this.onFailure = onFailure;
    this.cards = matchMedia("(max-width: 47.99em)");

    this.elements = [...this.body.rows]; // by number, with gaps
    this.numbers = new Map(this.elements.map((element, row) => [element, row]));
    this.keys = this.elements.map((element) => element.dataset.key);
    this.pageLength = this.elements.length;
    this.offset = settings.start - 1;
    this.fullLength = Math.min(settings.total - this.offset, settings.maxRows);
    this.keysRequest = this.fullLength > this.pageLength ? null : Promise.resolve();
    this.fetches = Promise.resolve();
    this.placeholders = new Map();
    this.stale = new Set();
    this.spacers = [this.buildSpacer(), this.buildSpacer()];
    this.firstDrawn = 0;
    this.awaited = null;
    this.isFetching = false;
    this.isPrinting = false;

    table.setAttribute("aria-rowcount", Number(settings.total) + (table.tFoot ? 2 : 1));
    this.box.addEventListener("scroll", () => this.draw());
    addEventListener("resize", () => this.draw());
    addEventListener("beforeprint", () => { this.isPrinting = true; this.draw(); });
    addEventListener("afterprint", () => { this.isPrinting = false; this.draw(); });
  }

  // Cards differ in height, so a phone keeps its pages.
  get isPaged() { return this.cards.matches || this.isPrinting; }

  get length() { return this.isPaged ? this.pageLength : this.fullLength; }

  get hasLaterPages() {
    const isCut = this.isPaged || this.length >= this.settings.maxRows;
    return isCut && this.offset + this.length < this.settings.total;
  }

  // Returns nothing for a row that has not arrived or is gone. A row's first cell is its tick.
  findCell({ row, column }) {
    return this.elements[row] && this.elements[row].cells[column + 1];
  }

  findPosition(node) {
    const cell = node.closest("td, th");
    const row = cell ? this.numbers.get(cell.parentElement) : undefined;
    return row === undefined || !cell.cellIndex ? null : { row, column: cell.cellIndex - 1 };
  }

  isEditable(position) {
    const cell = this.findCell(position);
    return Boolean(cell) && cell.classList.contains("editable");
  }

  readText(position) {
    const cell = this.findCell(position);
    if (!cell) return "";
    if (this.isEditable(position)) return cell.querySelector("span").textContent;

    const copy = cell.cloneNode(true);
    for (const extra of copy.querySelectorAll(".visually-hidden, .button")) extra.remove();
    for (const note of copy.querySelectorAll("small")) note.before(" ");
    return copy.textContent.replace(/\s+/g, " ").trim();
  }

  async fetchJson(action, keys = []) {
    const url = new URL(location.href);
    url.searchParams.set("do", action);
    url.searchParams.delete(this.settings.tickName);
    for (const key of keys) url.searchParams.append(this.settings.tickName, key);

    const response = await fetch(url, { headers: { Accept: "application/json" }, cache: "no-store", redirect: "error" });
    return response.json();
  }

  // Fixes the order of the rows. Nothing may be saved before that.
  loadKeys() {
    if (this.keysRequest) return this.keysRequest;

    this.keysRequest = this.fetchJson("keys").then(({ keys }) => {
      this.keys = [...new Set([...this.keys, ...keys])];
      this.fullLength = this.keys.length;
    }).catch((error) => {
      this.keysRequest = null;
      throw error;
    });
    return this.keysRequest;
  }

  setKeys(keys) {
    this.table.setAttribute("aria-rowcount", Number(this.table.getAttribute("aria-rowcount")) + keys.length - this.keys.length);
    this.keys = keys;
    this.fullLength = keys.length;
  }

  // After the undo of the block that added them. A row stays if a colleague has written in it.
  async dropUndoneRows(first) {
    await this.fetches;
    for (const element of this.elements.splice(first).filter(Boolean)) {
      for (const box of element.querySelectorAll("input:checked:enabled")) box.click();
      this.numbers.delete(element);
    }
    await this.load(first, this.length - 1);

    while (this.elements.length > first && !this.elements[this.elements.length - 1].dataset.key) this.elements.pop();
    this.setKeys(this.keys.slice(0, Math.max(first, this.elements.length)));
  }

  listMissing(first, last) {
    const missingRows = [];
    for (let row = first; row <= Math.min(last, this.length - 1); row += 1) {
      if (!this.elements[row] || this.stale.has(row)) missingRows.push(row);
    }
    return missingRows;
  }

  // Loads run one after another, so that no row is fetched twice.
  async load(first, last) {
    await this.loadKeys();
    if (!this.listMissing(first, last).length) return;

    const loading = this.fetches.then(async () => {
      const missingRows = this.listMissing(first, last);
      while (missingRows.length) await this.fetchRows(missingRows.splice(0, this.settings.maxFetched));
    });
    this.fetches = loading.catch(() => {});
    await loading;
  }

  async fetchRows(rows) {
    const template = document.createElement("template");
    template.innerHTML = (await this.fetchJson("rows", rows.map((row) => this.keys[row]))).html;
    const elementsByKey = new Map([...template.content.children].map((element) => [element.dataset.key, element]));

    for (const row of rows) {
      const element = elementsByKey.get(this.keys[row]);
      if (!this.elements[row]) {
        this.elements[row] = element ? document.adoptNode(element) : this.buildWideRow(this.settings.rowGone);
        this.numbers.set(this.elements[row], row);
      } else if (element) {
        this.refreshRow(row, element);
      }
      this.stale.delete(row);
      this.placeholders.delete(row);
    }
  }

  // Editable cells stay: their value is the one that she saw, against which her next change is checked.
  refreshRow(row, freshElement) {
    [...freshElement.cells].slice(1).forEach((freshCell, column) => {
      const cell = this.findCell({ row, column });
      const isDerived = !this.isEditable({ row, column }) && cell && cell.dataset.label === freshCell.dataset.label;
      if (isDerived && cell.textContent !== freshCell.textContent) cell.replaceWith(freshCell);
      else if (cell && this.isEditable({ row, column })) this.refreshTags(cell, freshCell);
    });
  }

  refreshTags(cell, freshCell) {
    cell.querySelectorAll(".editable__tag").forEach((tag) => tag.remove());
    cell.querySelector("span").after(...freshCell.querySelectorAll(".editable__tag"));
  }

  buildWideRow(text) {
    const element = document.createElement("tr");
    Object.assign(element.insertCell(), { colSpan: this.headings.length + 1, className: "soft", textContent: text });
    return element;
  }

  buildSpacer() {
    const element = this.buildWideRow("");
    element.className = "cells__spacer";
    element.setAttribute("aria-hidden", "true");
    return element;
  }

  getElement(row) {
    if (this.elements[row]) return this.elements[row];
    if (!this.placeholders.has(row)) this.placeholders.set(row, this.buildWideRow(this.settings.loading));
    return this.placeholders.get(row);
  }

  measureRowHeight() {
    return this.body.querySelector("tr:not(.cells__spacer)").getBoundingClientRect().height || 1;
  }

  // Otherwise a column would shrink again whenever its longest text scrolls away.
  keepColumnWidths() {
    const { scrollLeft } = this.box;
    this.table.style.width = "auto"; // to measure what the texts need, without the spare room
    const widths = this.headings.map((heading) => Math.floor(heading.getBoundingClientRect().width));
    this.headings.forEach((heading, column) => { heading.style.minWidth = `${widths[column]}px`; });
    this.table.removeAttribute("style");
    this.box.scrollLeft = scrollLeft;
  }

  findRowsToDraw(rowHeight) {
    if (this.length === this.pageLength) return [0, this.length - 1];

    const STEP = 25; // rows come and go in steps, not with every turn of the wheel
    const { scrollTop, clientHeight } = this.box;
    const margin = scrollTop ? 10 : 0; // opening the list fetches no row that is out of sight
    const first = Math.floor((scrollTop / rowHeight - margin) / STEP) * STEP;
    const end = Math.ceil(((scrollTop + clientHeight) / rowHeight + margin) / STEP) * STEP;
    return [Math.max(0, Math.min(first, this.length - 1)), Math.min(end, this.length) - 1];
  }

  draw() {
    const rowHeight = this.measureRowHeight();
    const [first, last] = this.findRowsToDraw(rowHeight);
    if (first !== this.firstDrawn && !this.isPaged) this.keepColumnWidths();
    this.firstDrawn = first;

    const wanted = [];
    for (let row = first; row <= last; row += 1) {
      const element = this.getElement(row);
      element.setAttribute("aria-rowindex", this.offset + row + 2);
      wanted.push(element);
    }

    const [above, below] = this.spacers;
    above.cells[0].height = Math.round(first * rowHeight);
    below.cells[0].height = Math.round((this.length - 1 - last) * rowHeight);
    if (first > 0) wanted.unshift(above);
    if (last < this.length - 1) wanted.push(below);

    // A row that stays is not touched, as it may have the focus.
    for (const element of [...this.body.rows]) if (!wanted.includes(element)) element.remove();
    wanted.forEach((element, index) => {
      if (!element.isConnected) this.body.insertBefore(element, this.body.rows[index] || null);
    });

    this.onDraw(first, last);
    if (!this.isFetching && this.listMissing(first, last).length) this.fetchDrawnRows(first, last);
  }

  async fetchDrawnRows(first, last) {
    this.isFetching = true;
    try {
      await this.load(first, last);
    } catch {
      this.onFailure();
      return;
    } finally {
      this.isFetching = false;
    }
    this.draw();

    // The new rows may have widened the columns, and pushed the cell to which she jumped out of sight.
    const { awaited } = this;
    if (awaited && awaited.scrollTop === this.box.scrollTop) this.reveal(awaited.position);
  }

  // Returns a cell's place in the window, also if its row is not drawn.
  measureCell(position) {
    const cell = this.findCell(position);
    if (cell && cell.isConnected) return cell.getBoundingClientRect();

    const height = this.measureRowHeight();
    const { left, width } = this.headings[position.column].getBoundingClientRect();
    return { left, width, height, top: this.body.getBoundingClientRect().top + position.row * height };
  }

  // Scrolls a cell clear of the fixed head, foot and first column.
  reveal(position) {
    const { box, table } = this;
    const findShift = (start, size, from, to) => Math.min(start - from, Math.max(0, start + size - to));
    if (!this.isPaged) {
      const cell = this.measureCell(position);
      const view = box.getBoundingClientRect();
      const corner = this.headings[0].getBoundingClientRect();
      const bottom = view.top + box.clientHeight - (table.tFoot ? table.tFoot.offsetHeight : 0);
      box.scrollTop += findShift(cell.top, cell.height, corner.bottom, bottom);
      if (position.column) box.scrollLeft += findShift(cell.left, cell.width, corner.right, view.left + box.clientWidth);
    }
    this.awaited = this.elements[position.row] ? null : { position, scrollTop: box.scrollTop };
    this.draw();

    // In a low window, or among cards, the page itself has to scroll.
    const { top, height } = this.measureCell(position);
    const lowest = this.isPaged ? innerHeight / 3 : innerHeight - 2 * height; // clear of the keyboard and the status line
    scrollBy(0, findShift(top, height, 0, lowest));
  }

  // After a row's link or button she comes back to that row, as she would to its page.
  keepScrollPosition() {
    const { box } = this;
    const name = `scrolled:${location.pathname}`;
    const view = [...new URLSearchParams(location.search)].filter(([, value]) => value).sort().join();
    this.body.addEventListener("click", (event) => {
      if (event.defaultPrevented || !event.target.closest("a, button")) return;
      try {
        sessionStorage.setItem(name, JSON.stringify({ view, top: box.scrollTop, left: box.scrollLeft }));
      } catch { /* storage is forbidden: the list opens at its top */ }
    });

    try {
      const position = JSON.parse(sessionStorage.getItem(name));
      sessionStorage.removeItem(name);
      if (position && position.view === view) box.scrollTo(position.left, position.top);
    } catch { /* as above */ }
  }
}
