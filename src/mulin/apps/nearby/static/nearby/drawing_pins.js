// The pins of 标注地图 are dragged, or nudged with the arrow keys, and a press selects one.
"use strict";
const NUDGE_PAUSE = 700; // milliseconds without an arrow key, after which a nudged pin is saved

function buildPinIcon(style, text) {
  const face = document.createElement("span");
  face.textContent = text;
  return L.divIcon({ html: face, className: `pin pin--${style.split(" ").join(" pin--")}`, iconSize: null });
}

class DrawingPins {
  constructor(map, { onMove, onPress, onRemove }) {
    this.map = map;
    this.onMove = onMove;
    this.onPress = onPress;
    this.onRemove = onRemove;
    this.markers = new Map(); // by the pin's id
    this.held = null; // the marker that is being dragged or nudged, which an answer must not put back
  }

  show(pins) {
    const focused = [...this.markers.values()].find((marker) => marker.getElement() === document.activeElement);
    const wanted = new Map(pins.map((pin) => [pin.id, JSON.stringify(pin)]));
    for (const [id, marker] of this.markers) {
      if (marker === this.held || (marker.drawnAs === wanted.get(id) && !marker.wasMoved)) continue;
      marker.remove();
      this.markers.delete(id);
    }

    for (const pin of pins) if (!this.markers.has(pin.id)) this.markers.set(pin.id, this.addMarker(pin));
    if (focused && !this.map.hasLayer(focused)) this.focusNear(focused.getLatLng());
  }

  // A mark that was moved may come back under another id, so the focus goes by position.
  focusNear(latLng) {
    const isThere = (marker) => marker.options.interactive && this.map.distance(marker.getLatLng(), latLng) < 1;
    const marker = [...this.markers.values()].find(isThere);
    (marker ? marker.getElement() : this.map.getContainer()).focus({ preventScroll: true });
  }

  addMarker(pin) {
    const marker = L.marker(toLatLng(pin.spot), {
      icon: buildPinIcon(pin.style, pin.text), title: pin.title, zIndexOffset: pin.movable ? 1000 : 0,
      interactive: pin.movable, keyboard: pin.movable, draggable: pin.movable, autoPanOnFocus: false,
    }).addTo(this.map);
    marker.drawnAs = JSON.stringify(pin);

    const element = marker.getElement();
    if (!pin.movable) {
      element.setAttribute("aria-hidden", "true");
      return marker;
    }

    element.setAttribute("aria-label", `${pin.text} ${pin.title}`.trim()); // voice control goes by the visible text
    marker.on("click", ({ originalEvent }) => originalEvent.detail > 1 || this.onPress(pin));
    marker.on("dragstart", () => { this.held = marker; });
    marker.on("dragend", () => this.release(marker, pin));
    element.addEventListener("keydown", (event) => this.handleKey(event, marker, pin));
    element.addEventListener("keyup", () => this.map.panInside(marker.getLatLng(), { padding: [24, 24], animate: false }));
    element.addEventListener("blur", () => this.release(marker, pin));
    return marker;
  }

  handleKey(event, marker, pin) {
    const step = readArrowKey(event, 2);
    if (!step && !["Enter", " ", "Delete"].includes(event.key)) return;
    event.preventDefault();
    if (step) return this.nudge(marker, pin, step);

    if (this.held === marker) this.release(marker, pin);
    else if (event.key === "Delete") this.onRemove(pin);
    else this.onPress(pin);
  }

  nudge(marker, pin, step) {
    this.held = marker;
    marker.setLatLng(this.map.unproject(this.map.project(marker.getLatLng()).add(step)));
    clearTimeout(this.nudgeTimer);
    this.nudgeTimer = setTimeout(() => this.release(marker, pin), NUDGE_PAUSE);
  }

  release(marker, pin) {
    if (this.held !== marker) return;
    this.held = null;
    marker.wasMoved = true;
    this.onMove(pin, marker.getLatLng());
  }

  // Marks a click that the server has not answered yet.
  addUnsaved(latLng) {
    return L.marker(latLng, { icon: buildPinIcon("unsaved", ""), interactive: false, keyboard: false, zIndexOffset: 2000 }).addTo(this.map);
  }
}
