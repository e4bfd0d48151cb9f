// A page with one figure, for an iframe. It exchanges messages with the host page.
//
// Each message is an object with `fencepost: 1` and a `type`. The host page sends `show`, `seek`,
// `play`, `pause`, `hide`, `reveal` and `theme`. The figure sends `ready`, `verdict`, `playhead`,
// `playing`, `change`, `error`, `crash` and `height`.

const VERSION = 1;
const EVENTS = ["ready", "verdict", "playhead", "playing", "change", "error", "crash"];
const THEMES = ["light", "dark"];

/** Messages that arrive before the element's script has loaded. */
const early = [];
let receive = (message) => early.push(message);
addEventListener("message", ({ source, data }) => {
  if (source === parent && data?.fencepost !== undefined) receive(data);
});

function send(type, detail) {
  // Any page may receive the messages: they contain no secrets.
  if (parent !== window) parent.postMessage({ fencepost: VERSION, type, ...detail }, "*");
}

const { CONTROL_OPTIONS, linkOf } = await import("./fence-post.js");
const figure = document.createElement("fence-post");
figure.setAttribute("loading", "eager");

const REQUESTS = {
  show(message) {
    const source = ["document", "link", "story"].find((name) => message[name] !== undefined);
    if (!source) throw new TypeError("`show` requires a `story`, a `link` or a `document`");
    for (const name of [source, "variant", "at", "fault"]) {
      if (message[name] === undefined || typeof message[name] === "string") continue;
      throw new TypeError(`\`${name}\` must be a string, not ${JSON.stringify(message[name])}`);
    }
    if (source === "document") figure.document = message.document;
    else figure.link = source === "link" ? message.link : linkOf((name) => message[name]);
    connect();
  },
  seek: ({ at_us }) => figure.seek(at_us),
  play: ({ speed }) => figure.play(speed),
  pause: () => figure.pause(),
  hide({ after }) {
    if (typeof after !== "string") throw new TypeError(`\`after\` must be a string, not ${JSON.stringify(after)}`);
    figure.setAttribute("hide-after", after);
  },
  reveal: () => figure.reveal(),
  theme({ theme }) {
    if (theme != null && !THEMES.includes(theme)) {
      throw new TypeError(`\`theme\` must be "light", "dark" or absent, not ${JSON.stringify(theme)}`);
    }
    setTheme(theme);
  },
};

/** Adds the figure to the page, once its source is known. */
function connect() {
  if (!figure.isConnected) document.body.prepend(figure);
}

function setTheme(theme) {
  if (THEMES.includes(theme)) document.documentElement.dataset.theme = theme;
  else delete document.documentElement.dataset.theme;
}

/** Opens the link in the URL, if there is one. */
function openHash() {
  if (location.hash.length < 2) return;
  figure.link = location.hash;
  connect();
}

for (const name of EVENTS) figure.addEventListener(`fencepost-${name}`, ({ detail }) => send(name, detail));
new ResizeObserver(() => send("height", { height: Math.ceil(figure.getBoundingClientRect().height) })).observe(figure);

const options = new URLSearchParams(location.search);
setTheme(options.get("theme"));
for (const name of ["app", "add-faults", "hide-after", "now", "tune", ...CONTROL_OPTIONS]) {
  if (options.has(name)) figure.setAttribute(name, options.get(name));
}
openHash();
addEventListener("hashchange", openHash);

receive = (message) => {
  try {
    if (message.fencepost !== VERSION) {
      throw new Error(`unsupported message version ${message.fencepost}; this figure supports version ${VERSION}`);
    }
    if (!Object.hasOwn(REQUESTS, message.type)) {
      const known = Object.keys(REQUESTS).join(", ");
      throw new Error(`unknown message type \`${message.type}\`; known types: ${known}`);
    }
    REQUESTS[message.type](message);
  } catch (error) {
    send("error", { message: error.message });
  }
};
early.forEach(receive);
