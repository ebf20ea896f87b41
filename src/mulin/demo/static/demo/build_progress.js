// Follows the demo's build without loading the page again, so that the reader keeps her place in the tour.
"use strict";
(() => {
  const PAUSE_MS = 2000;
  const panel = document.querySelector("[data-build]");
  const status = panel.querySelector("[role=status]");
  const meter = panel.querySelector(".build__meter");
  const buttons = document.querySelectorAll(".tour button");

  function showState(state, note) {
    if (state === panel.dataset.build) return; // or a screen reader would repeat the note
    panel.dataset.build = state;
    status.innerHTML = note.innerHTML;
    meter.hidden = state !== "running";
    buttons.forEach((button) => { button.disabled = state !== "ready"; });
  }

  async function readProgress() {
    const response = await fetch(panel.dataset.address, { cache: "no-store" });
    if (response.ok) {
      showState("ready", panel.querySelector("[data-note=ready]"));
      return;
    }

    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const latest = page.querySelector("[data-build]");
    showState(latest.dataset.build, latest.querySelector("[role=status]"));
    if (latest.dataset.build !== "running") return;

    meter.querySelector("progress").value = latest.querySelector("progress").value;
    meter.querySelector("p").textContent = latest.querySelector(".build__meter p").textContent;
  }

  async function followBuild() {
    await readProgress().catch(() => showState("stopped", panel.querySelector("[data-note=stopped]")));
    if (!["ready", "failed"].includes(panel.dataset.build)) setTimeout(followBuild, PAUSE_MS);
  }

  buttons.forEach((button) => { button.disabled = true; });
  followBuild();
})();
