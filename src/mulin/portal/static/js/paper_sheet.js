// The table of a paper sheet: Enter goes down, a pasted block fills many cells, and rows are added as needed.
"use strict";

(function () {
  const table = document.querySelector(".table--paper");
  const body = table.tBodies[0];
  const mostRows = Number(table.dataset.mostRows);
  const columnCount = body.rows[0].cells.length - 1;

  function addRow() {
    const row = body.lastElementChild.cloneNode(true);
    const number = body.rows.length + 1;
    row.cells[0].textContent = number;
    for (const input of row.querySelectorAll("input")) {
      input.name = input.name.replace(/\d+$/, number);
      input.id = `id_${input.name}`;
      input.value = "";
      input.setAttribute("aria-label", input.getAttribute("aria-label").replace(/\d+/, number));
    }
    body.appendChild(row);
  }

  function reachInput(row, column) {
    while (body.rows.length <= row) addRow();
    return body.rows[row].querySelectorAll("input")[column];
  }

  function locateInput(input) {
    return [input.closest("tr").sectionRowIndex, input.closest("td").cellIndex - 1];
  }

  body.addEventListener("focusin", (event) => {
    const [row] = locateInput(event.target);
    if (row + 1 < mostRows) reachInput(row + 1, 0);
  });

  body.addEventListener("keydown", (event) => {
    const belongsToInputMethod = event.isComposing || event.keyCode === 229;
    const steps = { Enter: event.shiftKey ? -1 : 1 };
    // In a cell with choices, the arrows move through those.
    if (!event.target.list) Object.assign(steps, { ArrowUp: -1, ArrowDown: 1 });
    if (!steps[event.key] || belongsToInputMethod) return;

    event.preventDefault();
    const [row, column] = locateInput(event.target);
    const nextRow = row + steps[event.key];
    if (nextRow < 0 || nextRow >= mostRows) return;

    const input = reachInput(nextRow, column);
    input.focus();
    input.select();
  });

  body.addEventListener("paste", (event) => {
    const block = parseCellBlock(event.clipboardData.getData("text/plain"));
    if (block.length === 1 && block[0].length === 1) return;

    event.preventDefault();
    const [row, column] = locateInput(event.target);
    if (row + block.length > mostRows || block.some((line) => column + line.length > columnCount)) {
      window.alert(table.dataset.tooLarge);
      return;
    }

    block.forEach((line, down) => {
      line.forEach((text, across) => {
        reachInput(row + down, column + across).value = text.replace(/\n/g, " ");
      });
    });
    event.target.dispatchEvent(new Event("input", { bubbles: true }));
  });
})();
