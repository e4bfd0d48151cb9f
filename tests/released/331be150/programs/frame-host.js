// A page that exchanges messages with the figure in its iframe.

const frame = document.querySelector("iframe");
const verdict = document.querySelector("#verdict");

function send(type, fields = {}) {
  frame.contentWindow.postMessage({ fencepost: 1, type, ...fields }, "*");
}

addEventListener("message", ({ source, data }) => {
  if (source !== frame.contentWindow || data?.fencepost !== 1) return;
  if (data.type === "verdict") verdict.textContent = `${data.sentence} ${data.explanation}`;
  if (data.type === "error") verdict.textContent = `Not applied: ${data.message}`;
  if (data.type === "height") frame.height = data.height;
});

document
  .querySelector("#fence-off")
  .addEventListener("click", () => send("show", { story: "billing", variant: "unfenced" }));
document.querySelector("#late-write").addEventListener("click", () => send("seek", { at_us: 19_050_000 }));
