// A block of cells as Excel and WPS put it on the clipboard and read it from there. Used by cells.js.
"use strict";

// Returns the rows of texts in tab-separated text.
function parseCellBlock(clipboardText) {
  const text = clipboardText.replace(/\r\n?/g, "\n").replace(/\n$/, "");
  const field = /(?:"([^"]*(?:""[^"]*)*)"|([^\t\n]*))(\t|\n|$)/y;
  const block = [[]];
  for (;;) {
    const [, quoted, plain, separator] = field.exec(text);
    const line = block[block.length - 1];
    if (quoted === undefined) line.push(plain);
    else if (/[\t\n"]/.test(quoted)) line.push(quoted.replace(/""/g, '"'));
    else line.push(`"${quoted}"`); // nothing here needed quotes, so they belong to the text

    if (!separator) return block;
    if (separator === "\n") block.push([]);
  }
}

function formatCellBlock(block) {
  const quote = (text) => (/[\t\n]|^"/.test(text) ? `"${text.replace(/"/g, '""')}"` : text);
  return block.map((line) => `${line.map(quote).join("\t")}\r\n`).join("");
}

// Only HTML can tell a spreadsheet that 007 and =1+1 are text.
function formatCellBlockAsHtml(block, columns) {
  function formatCell(text, index) {
    if (columns[index].isNumeric && /^-?[\d,.]+$/.test(text)) return `<td>${text}</td>`;
    const html = text.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/\n/g, '<br style="mso-data-placement:same-cell">');
    return `<td style='mso-number-format:"\\@"' sdnum="1033;0;@">${html}</td>`;
  }

  const lines = block.map((line) => `<tr>${line.map(formatCell).join("")}</tr>`);
  return `<meta charset="utf-8"><table>${lines.join("")}</table>`;
}
