// Editing a list or a paper sheet like a spreadsheet: the selection, the keys, the mouse and the clipboard. docs/workbench.md names the
// other parts. Without these scripts the list has pages, and each cell links to a form.
"use strict";
(() => {
  // After 批量修改 or its first rows the list is the answer to a form, which a reload must not send again.
  const undoForm = document.querySelector("[data-undo-form]");
  if (undoForm) history.replaceState(null, "", undoForm.elements.back.value);

  // Nothing is selected on such a page yet, so the cells' field does not get the key.
  document.addEventListener("keydown", ({ key, ctrlKey, metaKey, target }) => {
    const isUntouched = !target.matches("input, textarea") && !document.querySelector("[data-undo]:not([hidden])");
    if (undoForm && isUntouched && (ctrlKey || metaKey) && key === "z") undoForm.querySelector("button").click();
  });

  const bar = document.querySelector("[data-cells]");
  const adderNote = document.querySelector("[data-row-adder]");
  const adder = adderNote && new RowAdder(adderNote);
  if (adder && !bar) adder.listenOnEmptyList();
  if (!bar) return;

  const MAX_TICKS = 80; // their keys must fit into an address
  const MAX_COPIED_ROWS = 1000;
  const ARROWS = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };
  const settings = bar.dataset;
  const columns = JSON.parse(settings.columns);
  const form = bar.closest("form");
  const table = form.querySelector("table");
  const status = bar.querySelector("[role=status]");
  const warning = bar.querySelector(".cells__warning");
  const undoButton = bar.querySelector("[data-undo]");
  const refusedButton = bar.querySelector("[data-refused]");
  const isPaper = table.matches(".table--paper");
  const [Rows, Saver] = isPaper ? [PaperRows, PaperSaver] : [CellRows, CellSaver];
  const rows = new Rows(table, settings, { onDraw: paint, onFailure: () => say(settings.notLoaded, true) });
  const saver = new Saver(rows, columns, settings, { say, adder, onChange: () => rows.draw(), onResize: followLastRow });
  const input = new CellInput(rows.box, { completesMarks: !isPaper });
  const { field } = input;
  const tickedBoxes = new Set();

  let active = null; // the position that takes what she types
  let corner = null; // the opposite corner of the selected block
  let returnColumn = null; // where a run of Tab began, to which Enter returns
  let isPastEnd = false; // she has tried to go on from the last cell, so her next value is not meant for it
  let newRowStart = null; // while `isPastEnd`: the position below the last row, at which typing or a paste adds rows
  let mayTabOut = false;
  let isDragging = false;
  let isComposing = false;

  const isSame = (position, other) => Boolean(other) && position.row === other.row && position.column === other.column;
  const clamp = (index, length) => Math.max(0, Math.min(index, length - 1));
  const listSpan = (from, to) => Array.from({ length: Math.abs(to - from) + 1 }, (_item, index) => Math.min(from, to) + index);

  function say(text, isWarning = false) {
    status.textContent = text;
    status.classList.toggle("cells__warning", isWarning);
  }

  function findRefused(position) {
    const entry = position && saver.findUnsaved(position);
    return entry && entry.error ? entry : null;
  }

  // She may type ahead in new rows while the earlier ones are being added, but leaves no gap.
  function findTypingPosition() {
    if (!isPastEnd || !newRowStart) return active;
    if (!saver.waitingCount) newRowStart.row = Math.min(newRowStart.row, rows.length);
    return newRowStart;
  }

  // Drawing

  function paintSelection(firstDrawn, lastDrawn) {
    for (const cell of table.querySelectorAll(".is-selected")) cell.classList.remove("is-selected", "is-active");
    if (!active || isPastEnd) return;

    const lastRow = Math.min(lastDrawn, Math.max(active.row, corner.row));
    for (let row = Math.max(firstDrawn, Math.min(active.row, corner.row)); row <= lastRow; row += 1) {
      for (const column of listSpan(active.column, corner.column)) {
        const cell = rows.findCell({ row, column });
        if (!cell) continue;
        cell.classList.add("is-selected");
        cell.classList.toggle("is-active", isSame({ row, column }, active));
      }
    }
  }

  function paintInput() {
    const position = findTypingPosition();
    const isNewRow = position !== active;
    if (!input.isOpen) {
      const { name, newRowName, choices, suggestions = [] } = columns[position.column];
      const entry = saver.findUnsaved(position);
      const isEditable = rows.elements[position.row] ? rows.isEditable(position) : Boolean(name || (isNewRow && newRowName)); // she may type ahead of the rows
      const storedText = isNewRow ? "" : rows.readText(position);
      input.show({
        text: entry ? entry.text : storedText,
        label: isNewRow ? fillSentence(adder.settings.newRow, { column: columns[position.column].label }) : saver.describe(position),
        labels: choices.map(([, label]) => label),
        suggestions,
        isLocked: (isPastEnd && !isNewRow) || !isEditable,
      });
    }
    field.classList.toggle("cells__field--new", isNewRow); // there is no cell to mark yet
    input.place(rows.measureCell(position));
  }

  function paintBar() {
    const refusedEntries = saver.unsaved.filter((entry) => entry.error);
    const shownEntry = findRefused(active) || refusedEntries[refusedEntries.length - 1];
    const sentences = saver.blockRefusal ? [saver.blockRefusal] : [];
    if (isPastEnd && newRowStart) sentences.push(adder.settings.belowEnd);
    else if (isPastEnd) sentences.push(rows.hasLaterPages && active.row ? settings.pageEnd : settings.end);
    if (shownEntry) sentences.push(saver.describeRefusal(shownEntry, shownEntry.error));
    if (warning.textContent !== sentences.join(" ")) warning.textContent = sentences.join(" ");
    bar.classList.toggle("cells--warned", sentences.length > 0);

    const refusedText = saver.format("unsaved", { n: refusedEntries.length });
    if (refusedButton.textContent !== refusedText) refusedButton.textContent = refusedText;
    refusedButton.hidden = !shownEntry;
    undoButton.hidden = !saver.history.length;
    form.classList.toggle("ticked--whole", !rows.offset && !rows.hasLaterPages);
  }

  // A ticked row that has left the document must still be sent and counted.
  function paintAbsentTicks() {
    const standIns = [...tickedBoxes].filter((box) => box.checked && !box.isConnected).map(({ name, value }) => {
      const standIn = document.createElement("i");
      standIn.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
      return standIn;
    });
    bar.querySelector(".cells__ticks").replaceChildren(...standIns);
  }

  function paint(firstDrawn, lastDrawn) {
    paintSelection(firstDrawn, lastDrawn);
    paintBar();
    paintAbsentTicks();
    if (active) paintInput();
  }

  // Selecting and typing

  // A refused value is sent again only if she confirms it with Enter.
  function finishTyping({ isConfirmed = false } = {}) {
    if (isComposing) field.blur(); // makes the input method hand over its text
    if (!input.isOpen) return;

    const position = findTypingPosition();
    const isRetyped = input.isTypedOver && input.text && columns[position.column].takesSameValue;
    if (position !== active) {
      if (input.isChanged) saver.saveBlock([{ ...position, text: input.text }], { isFill: false, isTyped: true });
    } else if (input.isChanged || isRetyped || (isConfirmed && findRefused(active))) {
      saver.saveTyped({ ...active, text: input.text });
    }
    input.close();
  }

  function select({ row, column }, { extend = false } = {}) {
    finishTyping();
    corner = { row: clamp(row, rows.length), column: clamp(column, columns.length) };
    if (!extend || !active) active = corner;
    returnColumn = null;
    isPastEnd = false;
    mayTabOut = false;
    rows.reveal(corner);
    input.focus();
  }

  function advanceTo(position) {
    const exists = isSame(position, { row: clamp(position.row, rows.length), column: clamp(position.column, columns.length) });
    if (exists) {
      select(position);
    } else {
      finishTyping();
      isPastEnd = true;
      newRowStart = saver.canAddRows && position.row >= rows.length ? { row: position.row, column: clamp(position.column, columns.length) } : null;
      rows.draw();
    }
  }

  // The selection moves on to the rows that she has added, and back from those that are gone.
  function followLastRow() {
    const lastRow = rows.length - 1;
    if (active.row > lastRow) input.close(); // its text must not land in another row
    if (isPastEnd && newRowStart && newRowStart.row > lastRow) { // she has gone on to the next new row
      active = { row: lastRow, column: newRowStart.column };
      corner = active;
      rows.draw();
      rows.reveal(active);
    } else if (isPastEnd || active.row > lastRow) {
      active = { row: lastRow, column: (isPastEnd && newRowStart ? newRowStart : active).column };
      corner = active;
      isPastEnd = false;
      rows.draw(); // makes the room to scroll to
      rows.reveal(active);
    }
    corner = { ...corner, row: Math.min(corner.row, lastRow) };
  }

  function openCell() {
    select(active);
    if (!rows.isEditable(active)) return;
    input.open({ isTypedOver: false });
    paintInput();
  }

  function revealTyping() {
    if (input.isOpen) return;
    input.open({ isTypedOver: true });
    corner = active;
    mayTabOut = false;
    rows.reveal(active);
  }

  function pressEnter(step) {
    if (!input.isOpen && !isPastEnd && findRefused(active)) {
      openCell();
      return;
    }
    finishTyping({ isConfirmed: true });
    const { row, column } = findTypingPosition();
    advanceTo({ row: row + step, column: returnColumn === null ? column : returnColumn });
  }

  function pressTab(step) {
    const editableColumns = [...columns.keys()].filter((column) => columns[column].name);
    if (step < 0) editableColumns.reverse();
    const position = findTypingPosition();
    const nextColumn = editableColumns.find((column) => (column - position.column) * step > 0);
    if (nextColumn === undefined) {
      const startsWithName = saver.canAddRows && position.row + step >= rows.length && columns[0].newRowName;
      advanceTo({ row: position.row + step, column: startsWithName ? 0 : editableColumns[0] || 0 });
      return;
    }

    const startColumn = returnColumn === null ? position.column : returnColumn;
    advanceTo({ row: position.row, column: nextColumn });
    returnColumn = startColumn;
  }

  function pressEscape() {
    if (!input.isOpen) {
      mayTabOut = true;
      saver.blockRefusal = "";
      saver.discard(findRefused(active));
    }
    input.close();
    rows.draw();
  }

  function undo() {
    const refusedEntry = findRefused(active);
    input.close();
    if (refusedEntry && !isPaper) saver.discard(refusedEntry);
    else if (undoForm && !saver.history.length && !saver.waitingCount) undoForm.querySelector("button").click();
    else saver.undo();
    rows.draw();
  }

  // Returns the position to which a key leads, if it is one that moves.
  function findDestination(key, { row, column }, toEdge) {
    if (key in ARROWS) {
      const distance = toEdge ? rows.length + columns.length : 1;
      const [down, right] = ARROWS[key];
      return { row: row + down * distance, column: column + right * distance };
    }

    const screenful = Math.max(1, Math.floor(rows.box.clientHeight / rows.measureRowHeight()) - 2);
    return {
      PageUp: { row: row - screenful, column },
      PageDown: { row: row + screenful, column },
      Home: { row: toEdge ? 0 : row, column: 0 },
      End: { row: toEdge ? rows.length : row, column: columns.length },
    }[key];
  }

  // Each of the three handlers returns whether it has used the key.
  function handleOpenCellKey({ key, shiftKey, altKey }) {
    const hasChoices = input.labels.length > 0;
    if (key === "Delete" && hasChoices && !input.isTypedOver) {
      input.close();
      fillSelection("");
      return true;
    }
    if (!(key in ARROWS)) return false;

    const [down] = ARROWS[key];
    const reachesList = hasChoices || (!shiftKey && input.isSuggesting && (input.markedOption || !input.isTypedOver || altKey));
    if (hasChoices && shiftKey) select(findDestination(key, corner), { extend: true });
    else if (reachesList && down) input.markNextOption(down);
    else if (hasChoices || (input.isTypedOver && !shiftKey)) advanceTo(findDestination(key, findTypingPosition()));
    else return false;
    return true;
  }

  function handleSelectionKey({ key, shiftKey, altKey }, withControl) {
    const destination = !altKey && findDestination(key, shiftKey ? corner : active, withControl);
    const opensChoices = input.labels.length && (key === " " || (altKey && key === "ArrowDown"));
    if (key === "F2" || opensChoices) {
      openCell();
    } else if (destination) {
      const mayLeaveRows = isPastEnd || (saver.canAddRows && key === "ArrowDown" && !shiftKey);
      if (mayLeaveRows && key in ARROWS && !withControl) advanceTo(destination);
      else select(destination, { extend: shiftKey });
    } else if (key === "Delete" || key === "Backspace") {
      fillSelection("");
    } else if (withControl && key.toLowerCase() === "a") {
      select({ row: 0, column: 0 });
      corner = { row: rows.length - 1, column: columns.length - 1 };
      rows.draw();
    } else if (field.readOnly && key.length === 1 && !withControl) {
      if (!isPastEnd) say(saver.describeRefusal(active, settings.locked), true);
    } else {
      return false;
    }
    return true;
  }

  function handleKey(event) {
    const { key, shiftKey } = event;
    const withControl = event.ctrlKey || event.metaKey;
    const step = shiftKey ? -1 : 1;
    if (key === "Tab" && mayTabOut) (shiftKey ? rows.box : bar).focus();
    else if (key === "Tab" && isPastEnd && !newRowStart) return true; // the next row's values would land in this one
    else if (key === "Tab") pressTab(step);
    else if (key === "Enter") pressEnter(step);
    else if (key === "Escape") pressEscape();
    else if (withControl && !shiftKey && key.toLowerCase() === "z" && !input.isChanged) undo();
    else return input.isOpen ? handleOpenCellKey(event) : handleSelectionKey(event, withControl);
    return true;
  }

  field.addEventListener("keydown", (event) => {
    if (event.isComposing || event.keyCode === 229) return; // Enter that chooses a Chinese word is not Enter
    if (handleKey(event)) event.preventDefault();
  });
  field.addEventListener("compositionstart", () => {
    isComposing = true;
    if (!field.readOnly) revealTyping();
  });
  field.addEventListener("compositionend", () => { isComposing = false; });
  field.addEventListener("input", (event) => {
    // The browser's own undo would bring back what was typed for another cell.
    const isOtherCellsText = !input.isOpen && /^history/.test(event.inputType);
    if (!isOtherCellsText && !field.readOnly) {
      revealTyping();
      input.filterChoices();
    }
    paintInput();
  });
  field.addEventListener("blur", () => {
    isComposing = false;
    // The window also loses the focus when she looks something up elsewhere; then the cell stays open.
    if (!document.hasFocus()) return;
    finishTyping();
    paintInput();
  });
  field.addEventListener("focus", paintInput);
  addEventListener("scroll", () => { if (input.isOpen) paintInput(); });

  // Blocks

  function mapSelection(read) {
    const selectedColumns = listSpan(active.column, corner.column);
    return listSpan(active.row, corner.row).map((row) => selectedColumns.map((column) => read({ row, column })));
  }

  function fillSelection(text) {
    if (isPastEnd) return;
    if (isSame(active, corner) && !field.readOnly) saver.saveTyped({ ...active, text });
    else saver.saveBlock(mapSelection((position) => ({ ...position, text })).flat(), { isFill: true });
    rows.draw();
  }

  function pasteBlock(block) {
    const top = isPastEnd ? newRowStart.row : Math.min(active.row, corner.row);
    const left = isPastEnd ? newRowStart.column : Math.min(active.column, corner.column);
    const width = block.reduce((widest, line) => Math.max(widest, line.length), 0);
    if (left + width > columns.length) {
      saver.enqueue(() => saver.refuseBlock(saver.format("tooWide", { n: width, room: columns.length - left })));
      return;
    }

    saver.saveBlock(listBlockEntries(block, { row: top, column: left }), { isFill: false });
    if (isPastEnd) return;

    active = { row: top, column: left };
    corner = { row: clamp(top + block.length - 1, rows.length), column: left + width - 1 };
    rows.draw();
  }

  // Returns whether the selection is on the clipboard. A browser does not wait for rows to arrive.
  function copySelection(clipboard) {
    const selectedRows = listSpan(active.row, corner.row);
    if (selectedRows.length > MAX_COPIED_ROWS) {
      say(saver.format("tooManyCopied", { most: MAX_COPIED_ROWS }), true);
      return false;
    }

    const span = [selectedRows[0], selectedRows[selectedRows.length - 1]];
    if (rows.listMissing(...span).length) {
      say(settings.loading, true);
      rows.load(...span).then(() => say(settings.copyAgain, true), () => say(settings.notLoaded, true));
      return false;
    }

    const block = mapSelection((position) => rows.readText(position));
    clipboard.setData("text/plain", formatCellBlock(block));
    clipboard.setData("text/html", formatCellBlockAsHtml(block, columns.slice(Math.min(active.column, corner.column))));
    say(saver.format("copied", { rows: block.length, columns: block[0].length }));
    return true;
  }

  // In an open text cell the clipboard works on its text.
  function listenToClipboard(type, handle) {
    field.addEventListener(type, (event) => {
      if (input.isOpen && !input.labels.length) return;
      event.preventDefault();
      input.close();
      if (!isPastEnd || (newRowStart && type === "paste")) handle(event.clipboardData);
      paintInput();
    });
  }

  listenToClipboard("copy", copySelection);
  listenToClipboard("cut", (clipboard) => { if (copySelection(clipboard)) fillSelection(""); });
  listenToClipboard("paste", (clipboard) => {
    const text = clipboard.getData("text/plain");
    if (!text) return;

    const block = parseCellBlock(text);
    if (!isPastEnd && block.length === 1 && block[0].length === 1) fillSelection(block[0][0].trim());
    else pasteBlock(block);
  });

  // The mouse, and the links and ticks in the rows

  rows.body.addEventListener("mousedown", (event) => {
    const position = rows.findPosition(event.target);
    if (!position || event.button) return;
    const isOwnControl = event.target.closest("a, button") && !event.shiftKey;
    if (!rows.isEditable(position) && (isOwnControl || rows.isPaged)) return;

    event.preventDefault(); // the field keeps the focus
    if (rows.isPaged) return; // a card grows when it is selected, which would move the click that follows

    const wasSelected = isSame(position, active) && isSame(position, corner) && !isPastEnd && document.activeElement === field;
    select(position, { extend: event.shiftKey });
    isDragging = true;
    if (!event.shiftKey && wasSelected) openCell();
  });
  rows.body.addEventListener("mousemove", (event) => {
    const position = isDragging && event.buttons === 1 && rows.findPosition(event.target);
    if (position && !isSame(position, corner)) select(position, { extend: true });
  });
  rows.body.addEventListener("mouseover", ({ target }) => {
    const isCut = target.scrollWidth > target.clientWidth;
    if (isCut || target.title) target.title = isCut ? target.textContent : "";
  });
  addEventListener("mouseup", () => { isDragging = false; });
  rows.body.addEventListener("click", (event) => {
    const position = rows.findPosition(event.target);
    if (!position || !(rows.isEditable(position) || event.shiftKey)) return;

    event.preventDefault();
    const opensAtOnce = rows.isPaged || !event.detail; // a tap on a card, or Enter on the link
    if (opensAtOnce) select(position);
    if (!event.shiftKey && (opensAtOnce || input.labels.length)) openCell();
  });
  rows.body.addEventListener("keydown", (event) => {
    const position = rows.findPosition(event.target);
    if (event.key === "Escape") bar.focus(); // Tab alone would go through every row
    if (!position || !(event.key in ARROWS) || event.altKey) return;
    event.preventDefault();
    select(findDestination(event.key, position));
  });
  // A sheet's own field is reached by Tab, or by an error's link.
  if (isPaper) rows.body.addEventListener("focusin", ({ target }) => select(rows.findPosition(target)));
  input.list.addEventListener("mousedown", (event) => event.preventDefault());
  input.list.addEventListener("click", (event) => {
    const option = event.target.closest("li");
    if (!option) return;
    input.markOption(option);
    finishTyping({ isConfirmed: true });
    select(active);
  });

  rows.body.addEventListener("change", ({ target: box }) => {
    if (box.checked && tickedBoxes.size >= MAX_TICKS) {
      box.checked = false;
      say(saver.format("tooManyTicks", { most: MAX_TICKS }), true);
    }
    if (box.checked) tickedBoxes.add(box);
    else tickedBoxes.delete(box);
  });
  // Going back to the list, the browser restores ticks without an event.
  addEventListener("pageshow", () => {
    for (const box of rows.body.querySelectorAll("input:checked:enabled")) tickedBoxes.add(box);
  });

  // The page brings the form of the rows' buttons only if one of its own rows has a button.
  if (!isPaper && !document.getElementById("row-button")) {
    const buttonForm = Object.assign(document.createElement("form"), { id: "row-button", method: "post", hidden: true });
    for (const [name, value] of [["csrfmiddlewaretoken", settings.token], ["back", location.pathname + location.search]]) {
      buttonForm.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
    }
    form.after(buttonForm);
  }

  // Where no page ends, the box above the ticks means all rows.
  const tickAllLink = form.querySelector("[data-tick-all]");
  if (tickAllLink) {
    const headBox = form.querySelector("[data-tick-page]");
    headBox.setAttribute("aria-label", tickAllLink.textContent);
    headBox.addEventListener("click", (event) => { event.preventDefault(); location.assign(tickAllLink.href); });
  }

  undoButton.addEventListener("click", () => { saver.undo(); input.focus(); });
  refusedButton.addEventListener("click", () => select(saver.unsaved.find((entry) => entry.error) || active));
  addEventListener("beforeunload", (event) => {
    const isAtRisk = !isPaper && (saver.unsaved.length || saver.waitingCount);
    if (isAtRisk || input.isChanged) { event.preventDefault(); event.returnValue = ""; }
  });

  warning.setAttribute("role", "alert");
  bar.hidden = false;
  rows.draw();
  rows.keepScrollPosition();
})();
