// The ground of 标注地图 in Leaflet, with its lines. A spot is [x, y] on the ground, with y downwards.
"use strict";
const ARROW_STEPS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };
const ZOOM_KEYS = { "+": 1, "=": 1, "-": -1 };
const MOST_HALF_WIDTH = 3000; // metres of streets that the server draws on each side of a spot

// A hand that slips a few pixels while it clicks means a click, not a drag.
L.Draggable.mergeOptions({ clickTolerance: 12 });

function toLatLng([x, y]) {
  return L.latLng(-y, x);
}

function formatSpot(latLng) {
  return `${latLng.lng.toFixed(1)},${(-latLng.lat).toFixed(1)}`;
}

function buildSquare([x, y], half) {
  return L.latLngBounds(toLatLng([x - half, y - half]), toLatLng([x + half, y + half]));
}

// Returns by how many pixels an arrow key moves something, or null for another key.
function readArrowKey(event, pixels) {
  const step = ARROW_STEPS[event.key];
  if (!step || event.altKey || event.ctrlKey || event.metaKey) return null;
  return L.point(step).multiplyBy(event.shiftKey ? pixels * 8 : pixels);
}

class DrawingCanvas {
  constructor(element, { onPlace }) {
    this.element = element;
    this.ground = null;
    this.overlay = null;
    this.map = L.map(element, {
      crs: L.CRS.Simple, minZoom: -5, maxZoom: 3, zoomSnap: 0, zoomControl: false, attributionControl: false,
      keyboard: false, doubleClickZoom: false, boxZoom: false, inertia: false, zoomAnimation: false,
    });
    this.map.createPane("ground").classList.add("plot__ground");
    this.lines = L.layerGroup().addTo(this.map);

    // The second half of a double click would put the next building on top of this one.
    this.map.on("click", ({ latlng, originalEvent }) => originalEvent.detail > 1 || onPlace(latlng));
    this.map.on("moveend", () => this.loadStreets());
    element.addEventListener("pointerdown", () => element.classList.remove("plot__view--keys"));
    element.addEventListener("keyup", () => element.classList.add("plot__view--keys"));
    element.addEventListener("keydown", (event) => event.target === element && this.handleKey(event, onPlace));
  }

  handleKey(event, onPlace) {
    const step = readArrowKey(event, 5);
    if (step) this.map.panBy(step, { animate: false });
    else if (ZOOM_KEYS[event.key] && !event.ctrlKey && !event.metaKey) this.zoom(ZOOM_KEYS[event.key]);
    else if (event.key !== "Enter") return;
    else if (!event.repeat) onPlace(this.map.getCenter());
    event.preventDefault();
  }

  zoom(steps) {
    this.map.setZoom(this.map.getZoom() + steps / 2);
  }

  show({ ground, view, lines, focus }) {
    if (!this.ground || ground.key !== this.ground.key) this.showGround(ground);
    if (view.key !== this.viewKey) {
      this.viewKey = view.key;
      this.map.fitBounds(view.spots.map(toLatLng), { animate: false, maxZoom: 1, padding: [view.margin, view.margin] });
    }
    if (focus && !this.map.getBounds().contains(toLatLng(focus))) this.map.panTo(toLatLng(focus), { animate: false });
    if (this.ground.url !== ground.url) {
      this.ground = ground;
      this.loadStreets();
    }

    this.lines.clearLayers();
    for (const { spots, style } of lines) {
      L.polyline(spots.map(toLatLng), { className: `stroke stroke--${style}`, interactive: false }).addTo(this.lines);
    }
  }

  showGround(ground) {
    this.ground = ground;
    if (this.overlay) this.overlay.remove();
    this.overlay = null;
    if (ground.size) this.overlay = this.addOverlay(ground.url, [toLatLng([0, 0]), toLatLng(ground.size)]);
  }

  addOverlay(url, bounds) {
    return L.imageOverlay(url, bounds, { pane: "ground" }).addTo(this.map);
  }

  // A picture is loaded once. Imported streets are drawn by the server, for the part that is in sight.
  loadStreets() {
    if (this.ground.size) return;
    clearTimeout(this.streetsTimer);
    this.streetsTimer = setTimeout(() => {
      const size = this.map.getSize();
      const half = Math.min(MOST_HALF_WIDTH, Math.ceil(Math.max(size.x, size.y) / 2 ** (this.map.getZoom() + 1)));
      const centre = formatSpot(this.map.getCenter());
      const overlay = this.addOverlay(`${this.ground.url}&at=${centre}&half=${half}`, buildSquare(centre.split(",").map(Number), half));
      const former = this.overlay;
      this.overlay = overlay;
      overlay.once("load error", () => former && former.remove());
    }, 150);
  }
}
