// The record button of core/forms/recording_field.py. Where the browser cannot record, the file input stays.
// A page that sends its form itself uses box.recorder: get(), set(blob), and the event "recorded".
"use strict";
(() => {
  const PATIENCE = 15000; // some Android browsers never answer the request for the microphone
  const QUIET = 100 / 32768; // as in core/records/audio.py
  const TYPES = ["audio/webm;codecs=opus", "audio/mp4", "audio/ogg;codecs=opus"];
  const able = Boolean(window.MediaRecorder && navigator.mediaDevices && navigator.mediaDevices.getUserMedia);
  const release = (stream) => stream.getTracks().forEach((track) => track.stop());

  const openMicrophone = () => new Promise((granted, failed) => {
    let late = false;
    const timer = setTimeout(() => { late = true; failed(new Error("unanswered")); }, PATIENCE);
    navigator.mediaDevices.getUserMedia({ audio: true }).then((stream) => {
      clearTimeout(timer);
      if (late) release(stream); else granted(stream);
    }, (error) => { clearTimeout(timer); failed(error); });
  });

  // What the browser cannot decode is left to the server.
  async function isSilent(blob) {
    if (!blob.size) return true;
    try {
      const bytes = await new Response(blob).arrayBuffer();
      const decoder = new (window.OfflineAudioContext || window.webkitOfflineAudioContext)(1, 1, 44100);
      const sound = await new Promise((done, failed) => {
        Promise.resolve(decoder.decodeAudioData(bytes, done, failed)).catch(failed);
      });
      return sound.getChannelData(0).every((sample) => Math.abs(sample) < QUIET);
    } catch { return false; }
  }

  function setUp(box) {
    const words = box.dataset, input = box.querySelector("[type=file]"), form = input.form;
    const key = box.querySelector("[data-key]"), preview = box.querySelector("[data-preview]");
    const audio = preview.querySelector("audio"), clock = key.querySelector("small");
    const send = box.querySelector("[data-send]");
    const say = (text) => { box.querySelector("[data-state]").textContent = text; };
    const findKept = () => box.querySelector("[type=hidden]");
    let current = null, recorder = null, asking = false, working = null;

    function show(blob) {
      current = blob;
      audio.pause();
      if (audio.src) URL.revokeObjectURL(audio.src);
      if (blob) audio.src = URL.createObjectURL(blob); else audio.removeAttribute("src");
      preview.hidden = !blob;
      send.hidden = !blob;
      send.classList.toggle("button--primary", Boolean(blob));
      key.querySelector("span").textContent = blob ? words.again : words.start;
    }
    function dropKept() { if (findKept()) findKept().remove(); }
    async function set(blob) {
      show(blob);
      say(blob ? words.done : "");
      dropKept();
      input.value = "";
      if (!blob) return;
      try {
        const list = new DataTransfer();
        list.items.add(new File([blob], "recording", { type: blob.type }));
        input.files = list.files;
      } catch { /* iPhones before 14.5 record, but cannot fill a file input */ }
      if (input.files.length) return;
      const reader = new FileReader();
      await new Promise((done) => { reader.onloadend = done; reader.readAsDataURL(blob); });
      box.append(Object.assign(document.createElement("input"), { type: "hidden", name: `${input.name}_kept`, value: reader.result.split(",").pop() }));
    }
    const announce = () => box.dispatchEvent(new Event("recorded", { bubbles: true }));
    const stop = () => { if (recorder && recorder.state !== "inactive") recorder.stop(); };

    // Resolves to whether it made a recording. An earlier one stays until the new one is good.
    async function record(stream) {
      const pieces = [], seconds = Number(words.seconds), began = performance.now();
      const left = () => seconds - (performance.now() - began) / 1000;
      const tick = () => { clock.textContent = words.left.replace("{n}", Math.max(Math.ceil(left()), 0)); };
      const ticking = setInterval(tick, 250), limit = setTimeout(stop, seconds * 1000 - 200);
      let type;
      try {
        const mimeType = MediaRecorder.isTypeSupported && TYPES.find((one) => MediaRecorder.isTypeSupported(one));
        recorder = new MediaRecorder(stream, Object.assign({ audioBitsPerSecond: 32000 }, mimeType && { mimeType }));
        recorder.ondataavailable = ({ data }) => { pieces.push(data); type = type || data.type; };
        const stopped = new Promise((done) => { recorder.onstop = done; recorder.onerror = done; });
        recorder.start(1000);
        key.querySelector("span").textContent = words.stop;
        box.classList.add("is-recording");
        audio.pause(); // or the earlier recording would be in the new one
        preview.hidden = true;
        send.hidden = true;
        say(words.running);
        tick();
        await stopped;
      } finally {
        clearInterval(ticking);
        clearTimeout(limit);
        release(stream);
        recorder = null;
        clock.textContent = "";
        box.classList.remove("is-recording");
        show(current);
      }
      const blob = new Blob(pieces, { type }), full = left() < 1;
      if (await isSilent(blob)) { say(words.silent); return false; }
      await set(blob);
      say(full ? words.full : words.done);
      announce();
      return true;
    }
    function fail(error) {
      say(error.message === "unanswered" ? words.unanswered : words.refused);
      input.hidden = false;
      return false;
    }

    key.addEventListener("click", async () => {
      if (working || asking) { stop(); return; }
      asking = true;
      say(words.asking);
      const stream = await openMicrophone().catch(fail);
      asking = false;
      if (stream) working = record(stream).catch(fail).then((made) => { working = null; return made; });
    });
    preview.querySelector("button").addEventListener("click", () => { set(null); announce(); (able ? key : input).focus(); });
    input.addEventListener("change", () => { dropKept(); show(input.files[0] || null); say(current ? words.done : ""); announce(); });
    // Not a submit button itself: it would become the one that Enter presses in every field of the form.
    send.addEventListener("click", () => { form.querySelector("button:not([type=button])").click(); });
    form.addEventListener("reset", () => { set(null); });
    // A hidden page's timers are slowed, so the limit would not hold; and nobody should be recorded unawares.
    document.addEventListener("visibilitychange", () => { if (document.hidden) stop(); });

    document.addEventListener("submit", (event) => { // pressed while she speaks: sent once the recording is whole
      if (event.target !== form || !working) return;
      const { submitter } = event;
      event.preventDefault();
      event.stopImmediatePropagation();
      stop();
      working.then((made) => { if (made) form.requestSubmit(submitter); else key.focus(); });
    }, true);

    const kept = findKept();
    if (kept) show(new Blob([Uint8Array.from(atob(kept.value), (sign) => sign.charCodeAt(0))], { type: kept.dataset.type }));
    else if (input.files.length) { show(input.files[0]); say(words.done); }
    key.hidden = !able;
    input.hidden = able && !input.hasAttribute("aria-invalid"); // the summary of errors links to it
    box.recorder = { get: () => current, set };
  }

  for (const box of document.querySelectorAll("[data-recorder]")) if (!box.recorder) setUp(box);
})();
