// Saves the ticks of a summary's draft in the background, in the order of pressing.
// Without this script, and while a line is open, each tick sends the form.
"use strict";
(() => {
  const form = document.querySelector("[data-ticks]");
  if (!form) return;
  let queue = Promise.resolve();
  let waitingCount = 0;

  function showTick(button, isTicked) {
    button.setAttribute("aria-checked", String(isTicked));
    button.value = button.value.replace(/^\w+/, isTicked ? "untick" : "tick");
  }

  function showFailure(button) {
    const warning = document.createElement("p");
    warning.className = "draft__warning";
    warning.setAttribute("role", "alert");
    warning.textContent = form.dataset.ticks;
    button.nextElementSibling.append(warning);
  }

  async function refreshCounts() {
    const response = await fetch(form.action, { credentials: "same-origin" });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    for (const part of document.querySelectorAll("[data-follows-ticks]")) {
      const newPart = page.getElementById(part.id);
      if (newPart && !part.contains(document.activeElement)) part.replaceWith(newPart);
    }
  }

  function saveTick(button) {
    const wasTicked = button.getAttribute("aria-checked") === "true";
    const body = new URLSearchParams({
      csrfmiddlewaretoken: form.elements.csrfmiddlewaretoken.value,
      press: button.value,
      quiet: "1",
    });
    showTick(button, !wasTicked);

    waitingCount += 1;
    queue = queue.then(async () => {
      const response = await fetch(form.action, { method: "POST", body, credentials: "same-origin" }).catch(() => null);
      waitingCount -= 1;
      if (!response || response.status !== 204) {
        showTick(button, wasTicked);
        showFailure(button);
      } else if (!waitingCount) {
        refreshCounts().catch(() => { /* the tick is saved; the counts follow on the next page */ });
      }
    });
  }

  document.addEventListener("click", (event) => {
    const control = event.target.closest("a, button");
    if (control && control.matches(".draft__tick")) {
      event.preventDefault();
      saveTick(control);
    } else if (control && waitingCount) { // a download must not overtake a tick
      event.preventDefault();
      queue.then(() => control.click());
    }
  });
})();
