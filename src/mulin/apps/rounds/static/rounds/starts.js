// Starting a table: a chosen file is sent at once, only the fields that apply are shown, and a rule is counted as typed.
"use strict";
(function () {
  const RULE_FIELD = /^(target|joined_by|use|areas|condition_\d+|bound_\d+)$/;

  function setUpFile(input) {
    const box = input.parentNode;
    const send = () => { if (input.files.length) input.form.submit(); };

    input.hidden = true;
    box.querySelector("small").hidden = false;
    box.querySelector("button").addEventListener("click", (event) => {
      event.preventDefault();
      input.click();
    });
    input.addEventListener("change", send);

    box.addEventListener("dragover", (event) => event.preventDefault());
    box.addEventListener("drop", (event) => {
      event.preventDefault();
      input.files = event.dataTransfer.files;
      send();
    });
    // After going back, choosing the same file again must be a change.
    addEventListener("pageshow", () => { input.value = ""; });
  }

  function showFieldsThatApply(form) {
    ["target", "source"].forEach((name) => {
      form.querySelectorAll(`[data-for-${name}]`).forEach((part) => {
        part.hidden = !part.getAttribute(`data-for-${name}`).split(" ").includes(form.elements[name].value);
      });
    });
    form.querySelectorAll("[data-bound]").forEach((choice) => {
      form.elements[choice.dataset.bound].hidden = !choice.value.endsWith("=");
    });
    const pasted = form.elements.pasted;
    if (pasted) pasted.disabled = Boolean(pasted.closest("[hidden]"));
  }

  async function fetchCount(form) {
    const body = new FormData(form);
    body.set("preview", "count");
    const response = await fetch(location.href, { method: "POST", body, credentials: "same-origin" });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    return page.querySelector("[data-row-count]").textContent;
  }

  function setUpRule(count) {
    const form = count.closest("form");
    let latestRequest = null;

    showFieldsThatApply(form);
    addEventListener("pageshow", () => showFieldsThatApply(form));
    form.addEventListener("change", async (event) => {
      showFieldsThatApply(form);
      if (!RULE_FIELD.test(event.target.name)) return;

      const request = fetchCount(form).catch(() => ""); // no count is better than that of another rule
      latestRequest = request;
      const text = await request;
      if (request === latestRequest) count.textContent = text;
    });
  }

  document.querySelectorAll("[data-sent-when-chosen]").forEach(setUpFile);
  document.querySelectorAll("[data-row-count]").forEach(setUpRule);
})();
