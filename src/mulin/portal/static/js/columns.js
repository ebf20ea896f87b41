// A long drop-down of <c-ui.columns> opens as a panel that can be searched. The select stays the field that is sent.
"use strict";
(() => {
  const SHORT_LIST = 15;
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const isLong = (target) => target.matches("[data-columns] select") && target.length > SHORT_LIST;
  const close = () => document.querySelectorAll(".mapping__options").forEach((panel) => panel.remove());

  function listOptions(select, list, words) {
    list.textContent = "";
    let group = null;
    for (const option of select.options) {
      const title = option.parentElement.label || "";
      if (!(title + option.text).toLowerCase().includes(words)) continue;
      if (title !== group) list.append(create("b", { textContent: title }));
      group = title;

      const button = create("button", { type: "button", textContent: option.text });
      button.setAttribute("aria-current", option.selected);
      button.addEventListener("click", () => {
        option.selected = true;
        select.focus();
        select.dispatchEvent(new Event("change", { bubbles: true }));
      });
      list.append(button);
    }
  }

  function open(event) {
    event.preventDefault();
    close();
    const select = event.target, table = select.closest("[data-columns]");
    const panel = create("div", { className: "mapping__options field" }), list = create("div");
    const search = create("input", { type: "search", placeholder: table.dataset.columns });
    search.setAttribute("aria-label", search.placeholder);
    search.addEventListener("input", () => listOptions(select, list, search.value.trim().toLowerCase()));
    panel.addEventListener("keydown", (press) => {
      if (press.isComposing || press.keyCode === 229) return;
      if (press.key === "Escape") select.focus();
      if (press.key !== "Enter" || press.target !== search) return;
      press.preventDefault();
      if (search.value && list.firstChild) list.querySelector("button").click();
    });
    list.addEventListener("mousedown", (press) => press.preventDefault()); // Safari would move the focus out

    listOptions(select, list, "");
    panel.append(search, list);
    select.after(panel);
    search.focus();
    panel.scrollIntoView({ block: "nearest" });
  }

  const closeFromOutside = (event) => event.target.closest(".mapping__options") || close();
  document.addEventListener("focusin", closeFromOutside);
  document.addEventListener("mousedown", (event) => isLong(event.target) ? open(event) : closeFromOutside(event));
  document.addEventListener("keydown", (event) => {
    if (isLong(event.target) && [" ", "Enter"].includes(event.key)) open(event);
  });
})();
