// The column editor: a name's or sign's button puts it where the caret is in the formula.
"use strict";
document.addEventListener("click", (event) => {
  const button = event.target.closest("[data-formula-word]");
  if (!button) return;

  event.preventDefault();
  const field = button.form.elements.formula;
  const [start, end] = field.dataset.wasFocused ? [field.selectionStart, field.selectionEnd] : [field.value.length, field.value.length];
  field.setRangeText(button.dataset.formulaWord, start, end, "end");
  field.form.elements.has_formula.checked = true;
  field.focus();
});

// An old browser shows the formula's field even while its box is not ticked.
document.addEventListener("input", (event) => {
  if (event.target.name === "formula") event.target.form.elements.has_formula.checked = true;
});

document.addEventListener("focusin", (event) => {
  if (event.target.name === "formula") event.target.dataset.wasFocused = "1";
});
