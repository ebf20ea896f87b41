// The changes of 标注地图 are sent one after another, so she need not wait; each answer holds the next question.
"use strict";
const ANSWER_TIMEOUT = 30000;

function readCsrfCookie() {
  const cookie = document.cookie.match(/(?:^|; )(?:__Host-)?csrf=([^;]+)/);
  return cookie ? cookie[1] : "";
}

async function fetchDrawingParts({ url, body }) {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), ANSWER_TIMEOUT);
  const headers = { "X-Drawing-Parts": "1" };

  try {
    const response = await fetch(url, { method: body ? "POST" : "GET", body, headers, signal: controller.signal, cache: "no-store" });
    const parts = new DOMParser().parseFromString(await response.text(), "text/html");
    if (!parts.getElementById("plot-marks")) throw new Error(response.statusText); // such as the sign-in page
    return { parts, url: response.url, isRefused: !response.ok };
  } finally {
    clearTimeout(timer);
  }
}

// A job has `prepare`, which gives its request when its turn has come, and may have the `marker` of a click.
class DrawingSaver {
  constructor({ onAnswer, onState }) {
    this.onAnswer = onAnswer;
    this.onState = onState;
    this.jobs = [];
    this.csrfCookie = readCsrfCookie(); // the one from which the page's forms have their token
    this.state = "saved"; // or "saving", or "failed"
  }

  add(job) {
    this.jobs.push(job);
    if (this.state === "saved") this.run();
    else this.onState(this.state);
  }

  setState(state) {
    this.state = state;
    this.onState(state);
  }

  async run() {
    this.setState("saving");
    while (this.jobs.length) {
      const [job] = this.jobs;
      job.request = job.request || job.prepare(); // a retry sends the same form, which the server stores once
      this.renewCsrfToken(job.request);
      let answer = null;
      try {
        answer = job.request && await fetchDrawingParts(job.request);
      } catch {
        return this.setState("failed");
      }

      // The clicks after a refused one were meant for questions that are not asked now.
      this.drop(answer && answer.isRefused ? this.jobs.length : 1);
      if (!answer) continue;
      this.csrfCookie = readCsrfCookie();
      this.onAnswer(answer, job);
    }
    this.setState("saved");
  }

  // Signing in again voids the token of a form that is waiting to be retried.
  renewCsrfToken(request) {
    const cookie = readCsrfCookie();
    if (request && request.body && cookie !== this.csrfCookie) request.body.set("csrfmiddlewaretoken", cookie);
  }

  drop(count) {
    for (const { marker } of this.jobs.splice(0, count)) if (marker) marker.remove();
  }

  // The first job may have arrived all the same, so the page is asked for again.
  discard() {
    this.drop(this.jobs.length);
    this.jobs.push({ prepare: () => ({ url: location.href }) });
    this.run();
  }
}
