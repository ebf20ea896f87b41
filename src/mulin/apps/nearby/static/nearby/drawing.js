// On 标注地图 a click on the ground sends the page's form, and the answer replaces the list, the question and the marks.
"use strict";
class DrawingPage {
  constructor(root) {
    this.root = root;
    root.classList.add("plot--scripted");

    this.canvas = new DrawingCanvas(root.querySelector(".plot__view"), { onPlace: (latLng) => this.place(latLng) });
    this.pins = new DrawingPins(this.canvas.map, {
      onMove: (pin, latLng) => this.send({ do: "move", pin: pin.id, spot: formatSpot(latLng) }, { marker: this.pins.addUnsaved(latLng) }),
      onPress: (pin) => this.send({ do: "select", pin: pin.id }),
      onRemove: (pin) => this.send({ do: "remove", pin: pin.id }),
    });
    this.saver = new DrawingSaver({ onAnswer: (answer, job) => this.showAnswer(answer, job), onState: (state) => this.showState(state) });

    root.addEventListener("click", (event) => this.handleClick(event));
    root.addEventListener("submit", (event) => this.handleSubmit(event), true);
    root.addEventListener("input", ({ target }) => { if (target.form) target.form.dataset.typed = "1"; });
    root.addEventListener("pointerdown", ({ pointerType }) => { this.usesMouse = pointerType === "mouse"; });
    root.addEventListener("keydown", (event) => this.handleKey(event));
    addEventListener("beforeunload", (event) => {
      if (!this.saver.jobs.some((job) => job.changes)) return;
      event.preventDefault();
      event.returnValue = "unsaved";
    });
    this.showMarks();
  }

  place(latLng) {
    if (!this.marks.takesClicks) return;
    this.send({ do: "place", spot: formatSpot(latLng) }, { marker: this.pins.addUnsaved(latLng) });
  }

  // The form is read when the job's turn has come: by then it belongs to the question that this click answers.
  buildRequest(fields) {
    const form = document.getElementById("plot-form");
    const body = new URLSearchParams(new FormData(form));
    for (const [name, value] of Object.entries(fields)) body.set(name, value);
    return { url: form.getAttribute("action"), body };
  }

  send(fields, job = {}) {
    this.saveTypedDetails();
    this.saver.add({ ...job, changes: true, prepare: () => this.buildRequest(fields) });
  }

  // A name that was typed is saved by whatever she does next.
  saveTypedDetails() {
    const form = this.root.querySelector("form[data-details=eager][data-typed]");
    if (form) this.sendForm(form);
  }

  sendForm(form) {
    delete form.dataset.typed;
    const request = { url: form.getAttribute("action"), body: new URLSearchParams(new FormData(form)) };
    this.saver.add({ changes: true, prepare: () => request });
  }

  handleKey(event) {
    this.usesMouse = false;
    const isUndo = event.key === "z" && (event.ctrlKey || event.metaKey) && !event.target.matches("input");
    if (isUndo) this.send({ do: "undo" });
  }

  handleClick(event) {
    const control = event.target.closest("a, button");
    if (!control || event.ctrlKey || event.metaKey) return;

    if (control.dataset.zoom) this.canvas.zoom(Number(control.dataset.zoom));
    else if (control.id === "plot-retry") this.saver.run();
    else if (control.id === "plot-discard") this.saver.discard();
    else if (control.name === "do" && control.form.id === "plot-form") this.send({ do: control.value });
    else if (control.pathname === location.pathname) this.follow(control.href);
    else return;
    event.preventDefault();
  }

  follow(url) {
    this.saveTypedDetails();
    this.saver.add({ prepare: () => ({ url }) });
  }

  handleSubmit(event) {
    event.preventDefault();
    if (event.target.id !== "plot-form") this.sendForm(event.target);
  }

  showAnswer({ parts, url }, job) {
    history.replaceState(null, "", url);

    const focused = document.activeElement;
    for (const part of document.querySelectorAll("[data-part]")) {
      const { scrollTop } = part;
      part.replaceChildren(...parts.querySelector(`[data-part="${part.dataset.part}"]`).childNodes);
      part.scrollTop = scrollTop;
    }
    this.showMarks();
    document.dispatchEvent(new Event("mulin:saved"));

    // With a mouse she can type at once; a finger would bring up the keyboard, and the keys must stay with the map.
    const field = this.root.querySelector("[data-details=eager] input:not([type=hidden])");
    if (field && job.marker && this.usesMouse && !this.saver.jobs.length) {
      field.focus({ preventScroll: true });
      field.select();
    } else if (!focused.isConnected && document.activeElement === document.body) {
      this.canvas.element.focus({ preventScroll: true });
    }
  }

  showMarks() {
    this.marks = JSON.parse(document.getElementById("plot-marks").dataset.marks);
    this.canvas.show(this.marks);
    this.pins.show(this.marks.pins);
    this.root.classList.toggle("plot--asks", this.marks.takesClicks);

    const list = this.root.querySelector(".plot__rows");
    const current = list.querySelector("[aria-current]");
    const isHidden = current && Math.abs(current.offsetTop - list.scrollTop - list.clientHeight / 2) > list.clientHeight / 2 - 40;
    if (isHidden) list.scrollTop = current.offsetTop - list.clientHeight / 2;
  }

  showState(state) {
    this.root.dataset.state = state;
    const status = document.getElementById("plot-state");
    status.textContent = status.dataset[state];
    document.getElementById("plot-failure").hidden = state !== "failed";
  }
}

if (document.querySelector(".plot__view")) new DrawingPage(document.querySelector(".plot"));
