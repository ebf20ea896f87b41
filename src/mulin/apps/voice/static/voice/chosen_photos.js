// Shows the photos chosen in a file input, each as the button that removes it. A further choice adds to them.
// They are drawn on a canvas, because the content security policy allows no blob: images.
"use strict";
(() => {
  const SIDE = 128;
  const box = document.currentScript.parentElement.querySelector("[data-chosen-photos]"); // a page may have several
  const input = document.getElementById(box.dataset.chosenPhotos);
  try { new DataTransfer(); } catch { return; } // iPhones before 14.5 cannot fill a file input
  let chosen = [];
  input.required = false; // it only serves the tick that stands for a preview

  async function draw(file, canvas) {
    const picture = await createImageBitmap(file);
    const side = Math.min(picture.width, picture.height);
    const left = (picture.width - side) / 2;
    const top = (picture.height - side) / 2;
    canvas.getContext("2d").drawImage(picture, left, top, side, side, 0, 0, SIDE, SIDE);
    picture.close();
  }

  function buildButton(file, index) {
    const button = Object.assign(document.createElement("button"), { type: "button" });
    const canvas = Object.assign(document.createElement("canvas"), { width: SIDE, height: SIDE });
    button.setAttribute("aria-label", box.dataset.remove);
    button.append(canvas);
    draw(file, canvas).catch(() => {}); // a format that the browser cannot read keeps a blank tile

    button.addEventListener("click", () => {
      chosen.splice(index, 1);
      show();
      input.dispatchEvent(new CustomEvent("change", { bubbles: true, detail: "removed" })); // photos.js shrinks the rest
      input.focus();
    });
    return button;
  }

  function show() {
    const list = new DataTransfer();
    chosen.forEach((file) => list.items.add(file));
    input.files = list.files;
    box.textContent = "";
    box.append(...chosen.map(buildButton));
  }

  input.addEventListener("change", (event) => {
    if (event.detail === "removed") return;
    chosen = [...chosen, ...input.files];
    show();
  });
  input.form.addEventListener("reset", () => { chosen = []; show(); });
})();
