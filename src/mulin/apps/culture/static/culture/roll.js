// The paper roll is typed back with one key a person; without this, the same buttons are pressed one by one.
(function () {
  "use strict";
  var roll = document.querySelector("[data-roll]");
  if (!roll) return;
  var lines = Array.prototype.slice.call(roll.children);

  function enter(line) {
    (line.querySelector(":checked") || line.querySelector("input")).focus();
  }

  roll.addEventListener("keydown", function (event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    var at = lines.indexOf(event.target.closest(".roll__line"));
    if (event.key === "Backspace") {
      enter(lines[Math.max(0, at - 1)]);
    } else if (/^[012]$/.test(event.key)) {
      if (!event.repeat) {
        // A line without a sign-up has no 2 (excused). It takes 0 (absent), so that the next keys stay on their lines.
        var mark = lines[at].querySelector('[value="' + event.key + '"]') || lines[at].querySelector('[value="0"]');
        mark.checked = true;
        // After the last line a key too many must not change her mark, nor land in a text.
        if (at + 1 < lines.length) enter(lines[at + 1]);
        else roll.closest("form").querySelector("button").focus();
      }
    } else {
      return;
    }
    event.preventDefault();
  });

  if (window.matchMedia("(hover: hover)").matches) {
    document.querySelector(".roll-keys").hidden = false;
    if (!roll.querySelector(":checked") && !document.getElementById("errors")) enter(lines[0]);
  }
})();
