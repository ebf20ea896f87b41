// The form of a new circular: it hides what does not apply, counts working days, and shows what a choice asks.
// Without this script all fields are shown, and the first press of 下发 shows the work.
"use strict";
(() => {
  const form = document.getElementById("circular");
  const hint = form.querySelector("[data-working-days]");
  const workingDays = hint.dataset.workingDays.split(" ");

  function showParts(name) {
    const attribute = `data-for-${name}`;
    for (const part of document.querySelectorAll(`[${attribute}]`)) {
      part.hidden = !part.getAttribute(attribute).split(" ").includes(form.elements[name].value);
      // A hidden field must not be sent, or it would be refused where nobody sees it.
      for (const field of part.querySelectorAll("input, select")) field.disabled = part.hidden;
    }
  }

  function describeDeadline() {
    const day = form.elements.due_on.value;
    const isCounted = day !== "" && day <= workingDays[workingDays.length - 1];
    hint.textContent = isCounted ? hint.dataset.text.replace("#", workingDays.filter((each) => each <= day).length) : "";
    for (const mark of document.querySelectorAll("[data-due]")) mark.hidden = mark.dataset.due !== day;
  }

  function refresh() {
    showParts("want");
    showParts("audience");
    describeDeadline();
  }

  form.addEventListener("change", (event) => {
    refresh();
    if (["blank", "table"].includes(event.target.name) && event.target.value) form.querySelector("[data-preview]").click();
  });
  refresh();
})();
