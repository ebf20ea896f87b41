// Enter presses a form's first button, which here is the place picker's. Outside the picker it should send the report.
"use strict";
document.querySelector("form[data-draft]").addEventListener("keydown", (event) => {
  const isTyping = event.target.matches("input:not([type=file])") && !event.target.closest(".over");
  if (event.key !== "Enter" || event.isComposing || !isTyping) return;
  event.preventDefault();
  document.getElementById("send").click();
});
