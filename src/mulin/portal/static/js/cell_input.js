// The one text field of cells.js, with the list of a column's choices.
// It lies unseen over the selected cell, has the focus and has its text selected, so typing only has to reveal it.
// A field made at the first key would come too late for an input method, which would lose its first syllable.
"use strict";
class CellInput {
  constructor(box, { completesMarks }) {
    this.completesMarks = completesMarks; // on paper, 4 or B is a choice's number, and not the beginning of its words
    this.box = box;
    this.field = Object.assign(document.createElement("textarea"), { className: "cells__field", hidden: true, rows: 1, spellcheck: false });
    this.list = Object.assign(document.createElement("ul"), { className: "cells__choices", id: "cell-choices", hidden: true, tabIndex: -1 });
    this.list.setAttribute("role", "listbox");
    this.field.setAttribute("aria-describedby", "cell-keys");
    this.field.setAttribute("aria-controls", this.list.id);
    box.append(this.field, this.list);

    this.isOpen = false;
    this.isTypedOver = false; // opened by typing; the arrow keys then leave the cell, as in Excel
    this.shownText = "";
    this.labels = [];
    this.suggestions = []; // earlier texts of a column without choices; one is taken only if she picks it
    this.markedOption = null;
  }

  get text() { return this.markedOption ? this.markedOption.textContent : this.field.value.trim(); }

  get isChanged() { return this.isOpen && this.text !== this.shownText; }

  get isSuggesting() { return !this.labels.length && !this.list.hidden; }

  // Prepares the closed field for a cell.
  show({ text, label, labels, suggestions, isLocked }) {
    const { field } = this;
    this.shownText = text;
    this.labels = labels;
    this.suggestions = suggestions;
    Object.assign(field, { hidden: false, readOnly: isLocked });
    if (field.value !== text) field.value = text;
    if (document.activeElement === field) field.setSelectionRange(0, text.length);
    field.setAttribute("aria-label", label);
    this.list.setAttribute("aria-label", label);
  }

  focus() {
    this.field.focus({ preventScroll: true });
    if (!this.isOpen) this.field.setSelectionRange(0, this.field.value.length);
  }

  place(cell) {
    const { box, field, list } = this;
    const view = box.getBoundingClientRect();
    Object.assign(field.style, {
      top: `${cell.top - view.top + box.scrollTop}px`,
      left: `${cell.left - view.left + box.scrollLeft}px`,
      width: `${cell.width}px`,
      height: `${cell.height}px`,
    });
    if (this.isOpen && field.scrollHeight > field.offsetHeight) field.style.height = `${field.scrollHeight + 4}px`;
    if (list.hidden) return;

    const fitsBelow = cell.top + field.offsetHeight + list.offsetHeight < innerHeight;
    list.style.top = `${fitsBelow ? cell.top + field.offsetHeight : Math.max(0, cell.top - list.offsetHeight)}px`;
    list.style.left = `${Math.min(cell.left, innerWidth - list.offsetWidth)}px`;
  }

  open({ isTypedOver }) {
    const { field } = this;
    this.isOpen = true;
    this.isTypedOver = isTypedOver;
    field.classList.add("cells__field--open");
    if (isTypedOver) return;

    if (!this.labels.length) field.setSelectionRange(field.value.length, field.value.length);
    const isBlankText = !this.labels.length && !this.shownText;
    this.listChoices(isBlankText ? this.suggestions : this.labels, this.shownText);
  }

  close() {
    this.isOpen = false;
    this.field.classList.remove("cells__field--open");
    this.listChoices([]);
  }

  // A choice is marked only if the typed text is its label, or the beginning of no other.
  filterChoices() {
    const typed = this.field.value.trim().toLowerCase();
    if (!this.labels.length) {
      this.listChoices(this.suggestions.filter((text) => text.toLowerCase() !== typed && text.toLowerCase().includes(typed)));
      return;
    }

    const matches = this.labels.filter((label) => label.toLowerCase().includes(typed));
    const mayComplete = typed && (this.completesMarks || !/^[a-z\d]+$/.test(typed));
    const completions = matches.filter((label) => mayComplete && label.toLowerCase().startsWith(typed));
    const meantLabel = completions.length === 1 ? completions[0] : completions.find((label) => label.toLowerCase() === typed);
    this.listChoices(matches.length ? matches : this.labels, meantLabel);
  }

  listChoices(labels, markedLabel) {
    const options = labels.map((label, index) => {
      const option = Object.assign(document.createElement("li"), { id: `cell-choice-${index}`, textContent: label });
      option.setAttribute("role", "option");
      return option;
    });
    this.list.replaceChildren(...options);
    this.list.hidden = !options.length;
    this.markOption(options[labels.indexOf(markedLabel)]);
  }

  markOption(option) {
    this.markedOption = option;
    for (const other of this.list.children) other.setAttribute("aria-selected", other === option);
    if (option) {
      this.field.setAttribute("aria-activedescendant", option.id);
      this.list.scrollTop = option.offsetTop - this.list.clientHeight / 2;
    } else {
      this.field.removeAttribute("aria-activedescendant");
    }
  }

  markNextOption(step) {
    const options = [...this.list.children];
    const firstIndex = step > 0 ? 0 : -1;
    const index = this.markedOption ? options.indexOf(this.markedOption) + step : firstIndex;
    this.markOption(options[(index + options.length) % options.length]);
  }
}
