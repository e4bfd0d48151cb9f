// The element <fence-post>: an interactive figure of a Fencepost scenario, for any page.
//
// A page loads only this file until a figure comes into view. All figures of a page share one
// WebAssembly module. This file can be imported without a DOM (server-side rendering). Then it does
// not register the element.

/** Parts of a link that are also attributes. */
const LINK_PARTS = ["story", "variant", "at", "fault"];
/** Attributes of a figure with one control. */
export const CONTROL_OPTIONS = ["control", "value", "label", "caption", "lanes", "view", "listing", "number", "logs"];
/** Elements inside <fence-post> that can contain the document as text. */
const TEXT = "script[type='application/toml'], pre";

/** Messages that elements show instead of their figures. `fencepost/blocks` adds the mistakes of code blocks. */
export const mistakes = new WeakMap();

/** Fetches the WebAssembly module. */
let fetchModule = async () => {
  const url = new URL("./figure_bg.wasm", import.meta.url);
  const response = await fetch(url);
  // For a missing file, some servers send an HTML page with status 200.
  if (response.ok && !response.headers.get("content-type")?.startsWith("text/html")) return response;
  throw new Error(`${url} was not found. Copy the file there, or import "fencepost/inline" before "fencepost"`);
};

/** Replaces the function that fetches the WebAssembly module. Used by `fencepost/inline`. */
export function setModule(load) {
  fetchModule = load;
}

async function compile() {
  if (!globalThis.WebAssembly) throw new Error("WebAssembly is turned off in this browser");
  const response = await fetchModule();
  return response.headers.get("content-type")?.startsWith("application/wasm")
    ? WebAssembly.compileStreaming(response)
    : WebAssembly.compile(await response.arrayBuffer());
}

/** Resolves to the program, the script that shows frames, and the style sheet. Loaded once for all figures of the page. */
let loading;
/** Its result. Printing cannot wait for a promise. */
let loaded;
/** Message of a crash. Afterwards no figure can use the module. */
let crash;

function load() {
  if (crash) return Promise.reject(new Error(`Fencepost crashed: ${crash}`));
  loading ??= Promise.all([compile(), import("./figure.js"), import("./fencepost-figure.js")])
    .then(async ([module, program, frames]) => {
      await program.default({ module_or_path: module });
      return (loaded = { program, frames, sheet: sheetOf(program.style) });
    })
    .catch((error) => {
      // The next figure retries.
      loading = undefined;
      throw error;
    });
  return loading;
}

function sheetOf(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}

/** Style sheet of the element itself. The style of its figure is loaded with the figure. */
let baseSheet;
const BASE_STYLE = `
  :host { display: block; position: relative; }
  :host([hidden]), [hidden] { display: none; }
  .placeholder { min-height: var(--height, 700px); }
  .placeholder.small { min-height: var(--height, 314px); }
  @media (width < 640px) {
    .placeholder { min-height: var(--narrow-height, var(--height, 800px)); }
    .placeholder.small { min-height: var(--narrow-height, var(--height, 314px)); }
  }
  @media screen { .printed { display: none; } }
  @media print { .printed ~ *, .placeholder.empty { display: none !important; } .placeholder { min-height: 0 !important; } }
  .placeholder.empty {
    box-sizing: border-box; border: 1px solid; border-radius: 10px; opacity: 0.2;
    background: repeating-linear-gradient(transparent 0 30px, currentColor 30px 42px, transparent 42px 56px)
      16px 80px / calc(100% - 32px) 224px no-repeat; }
  .placeholder.failed { min-height: 0 !important; }
  .note { margin: 0.5em 0; padding: 0.5em 0.75em; border: 1px solid currentColor; border-radius: 6px;
          font: 0.875em/1.4 system-ui, sans-serif; }
`;

export class FencePost extends (globalThis.HTMLElement ?? Object) {
  static observedAttributes = [
    ...LINK_PARTS, ...CONTROL_OPTIONS, "link", "document", "theme", "height", "hide-after", "now", "tune",
    "add-faults", "src",
  ];

  #figure;
  #observer;
  /** Promise of the figure while it loads. */
  #loading;
  /** True after a figure failed to load. Then a change of the attributes loads it again. */
  #hasFailed = false;
  #updateIsQueued = false;
  /** Promise of the latest update. */
  #updated;
  #isVerdictWanted = false;
  /** Contains the figure. */
  #container;
  /** Shows the element's own content, or the outline of a figure, until the figure is live. */
  #placeholder;
  /** Shows errors. */
  #note;
  /** Details of the latest event of each type. */
  #latest = {};
  /** Ends the listeners of the figure, and those of the element. */
  #figureListeners;
  #listeners;
  /** Method calls that wait for the figure to load or to update. */
  #calls = [];
  /** The last file that was downloaded: its `address`, and its `text` or an `error`. */
  #file;

  constructor() {
    super();
    const root = this.attachShadow({ mode: "open" });
    baseSheet ??= sheetOf(BASE_STYLE);
    root.adoptedStyleSheets = [baseSheet];
    this.#placeholder = document.createElement("div");
    const slot = document.createElement("slot");
    slot.addEventListener("slotchange", () => this.#showContent());
    this.#placeholder.append(slot);
    this.#note = document.createElement("p");
    this.#note.className = "note";
    this.#note.setAttribute("role", "alert");
    this.#note.hidden = true;
    root.append(this.#placeholder, this.#note);
  }

  connectedCallback() {
    const { signal } = (this.#listeners = new AbortController());
    window.addEventListener("beforeprint", () => this.#print(), { signal });
    window.addEventListener("afterprint", () => this.shadowRoot.querySelector(".printed")?.remove(), { signal });
    this.#showContent();
    if (this.getAttribute("loading") === "eager") {
      this.#start();
      return;
    }
    this.#observer = new IntersectionObserver(
      (entries) => {
        if (entries.some((entry) => entry.isIntersecting)) this.#start();
      },
      { rootMargin: "200px" },
    );
    this.#observer.observe(this);
  }

  disconnectedCallback() {
    this.#listeners.abort();
    this.#observer?.disconnect();
    // A moved element is disconnected and connected again. Its figure must survive that.
    queueMicrotask(() => {
      if (!this.isConnected) this.#free();
    });
  }

  attributeChangedCallback(name, before, now) {
    if (before === now) return;
    if (name === "theme") this.#setTheme();
    else if (name === "height") this.#showContent();
    else if (name === "hide-after") this.#hide();
    else if (name === "now") this.#showNow();
    else if (name === "logs" && !this.#hasControl()) this.#showLogs();
    else if (name === "tune") this.#showTune();
    else if (name === "add-faults") this.#showPalette();
    else this.#update();
  }

  /** Shows the document that the attributes specify. Changes made together cause one update. */
  #update() {
    this.#calls = [];
    if (this.#updateIsQueued || !(this.#figure || this.#hasFailed)) return;
    this.#updateIsQueued = true;
    this.#updated = Promise.resolve().then(async () => {
      while (this.#figure && this.#lacksFile()) await this.#fetchFile();
      this.#updateIsQueued = false;
      if (this.#figure && this.#hasControl() !== this.#figure instanceof Controlled) this.#free();
      if (this.#figure) this.#show();
      else if (this.isConnected) this.#start();
    });
  }

  /** Fragment of a link to the current document, without the `#`. */
  get link() {
    return this.#figure?.link() ?? this.#link();
  }

  /** Opens a link: a full URL, or its fragment. */
  set link(link) {
    this.#set("link", link);
  }

  /** The current document as TOML. Until the figure is live: the document that it will load. */
  get document() {
    return this.#figure?.document() ?? this.getAttribute("document") ?? this.#text() ?? "";
  }

  set document(text) {
    if (text != null) for (const name of [...LINK_PARTS, "link"]) this.removeAttribute(name);
    this.#set("document", text);
  }

  #set(name, value) {
    // Frameworks remove a property by setting it to null or undefined.
    if (value == null) this.removeAttribute(name);
    else this.setAttribute(name, value);
    // Setting the same value again resets the figure.
    this.#update();
  }

  /** The current verdict; undefined until the figure is live. */
  get verdict() {
    this.#wantVerdict();
    return this.#latest.verdict;
  }

  addEventListener(type, ...rest) {
    if (type === "fencepost-verdict") this.#wantVerdict();
    super.addEventListener(type, ...rest);
  }

  /** The final verdict takes a search. A figure spends that time only if somebody looks at the result. */
  #wantVerdict() {
    this.#isVerdictWanted = true;
    queueMicrotask(() => this.#figure?.complete_verdict());
  }

  /** Position of the playhead in microseconds; undefined until the figure is live. */
  get at_us() {
    return this.#latest.playhead?.at_us;
  }

  /** True if the figure is loaded and interactive. */
  get isLive() {
    return this.#figure !== undefined;
  }

  /** Loads the figure even if it is not in view. Resolves when it is live or has failed. */
  async load() {
    if (this.#figure && this.#lacksFile()) {
      if (!this.#updateIsQueued) this.#update();
      await this.#updated;
    } else {
      await this.#start();
    }
  }

  /** Moves the playhead to `at_us` microseconds. Throws a `TypeError` if that is not a number >= 0. */
  seek(at_us) {
    const at = numberFrom(0, at_us, "at_us");
    this.#call((figure) => figure.seek(at));
  }

  /** Starts playback at `speed` times real time. Throws a `TypeError` if that is not a number >= 1. */
  play(speed = 4) {
    const factor = numberFrom(1, speed, "speed");
    this.#call((figure) => figure.play(factor));
  }

  /** Pauses playback. */
  pause() {
    this.#call((figure) => figure.pause());
  }

  /** Shows the verdict and everything that `hide-after` hides. */
  reveal() {
    this.removeAttribute("hide-after");
  }

  /** Hides what comes after the instant in the attribute `hide-after`. */
  #hide() {
    if (this.#isVerdictWanted || this.hasAttribute("hide-after")) this.#wantVerdict();
    try {
      this.#figure?.hide_after(this.getAttribute("hide-after") ?? undefined);
    } catch (error) {
      this.#showError("Nothing is hidden", error);
    }
  }

  /** Frameworks write a boolean attribute that is off as "false". */
  #isOn(name) {
    return ![null, "false"].includes(this.getAttribute(name));
  }

  #showNow() {
    this.#figure?.show_now(this.#isOn("now"));
  }

  #showLogs() {
    this.#figure?.show_logs(this.#isOn("logs"));
  }

  #showPalette() {
    this.#figure?.show_palette(this.#isOn("add-faults"));
  }

  #showTune() {
    this.#figure?.show_tune(this.#isOn("tune") ? this.getAttribute("tune") : undefined);
  }

  #call(call) {
    if (this.#figure && !this.#updateIsQueued) call(this.#figure);
    else this.#calls.push(call);
  }

  #runCalls() {
    for (const call of this.#calls.splice(0)) call(this.#figure);
  }

  /** Returns the source of the document, and true if that is a text rather than a link. */
  #source() {
    if (mistakes.has(this)) throw new Error(mistakes.get(this));
    const hasLink = this.hasAttribute("link") || this.hasAttribute("story");
    const isFile = this.#fileAddress() !== undefined;
    if (isFile && this.#file.error) throw this.#file.error;
    const text = hasLink ? undefined : (this.getAttribute("document") ?? (isFile ? this.#file.text : this.#text()));
    if (text === undefined) return [this.#link(), false];
    const parts = this.#attributes(LINK_PARTS);
    return parts.length === 0 ? [text, true] : [loaded.program.link_of(text, parts), false];
  }

  /** Returns the attribute `src`, unless another attribute has the document. */
  #fileAddress() {
    if (["link", "story", "document"].some((name) => this.hasAttribute(name))) return undefined;
    return this.getAttribute("src") ?? undefined;
  }

  /** This can be true again after a download, because the attribute can change meanwhile. */
  #lacksFile() {
    return ![undefined, this.#file?.address].includes(this.#fileAddress());
  }

  async #fetchFile() {
    const address = this.#fileAddress();
    try {
      const { fetchScenario } = await import("./scenario-file.js");
      this.#file = { address, text: await fetchScenario(address, loaded.program.document_bytes_max()) };
    } catch (error) {
      this.#file = { address, error };
    }
  }

  /** Returns the name and the value of each of these attributes that the element has. */
  #attributes(names) {
    return names.filter((name) => this.hasAttribute(name)).flatMap((name) => [name, this.getAttribute(name)]);
  }

  #hasControl() {
    return this.hasAttribute("control");
  }

  #controlOptions() {
    const app = this.#appUrl();
    return [...this.#attributes(CONTROL_OPTIONS), ...(app ? ["app", app] : [])];
  }

  /** Draws the figure for paper, also if it has not been in view: light, and without controls. */
  #print() {
    this.shadowRoot.querySelector(".printed")?.remove();
    if (this.hasAttribute("hide-after") || (this.#figure ? this.#hasControl() : this.firstElementChild?.matches("svg, img"))) return;
    const printed = Object.assign(document.createElement("div"), { className: "printed" });
    try {
      const source = this.#figure ? [this.#figure.link(), false] : this.#source();
      const figure = new loaded.program.ControlFigure(...source, this.#controlOptions());
      loaded.frames.build(printed, figure.html());
      figure.free();
      this.shadowRoot.adoptedStyleSheets = [baseSheet, loaded.sheet];
    } catch {
      if (this.#figure || this.textContent.trim()) return;
      printed.textContent = "This figure has not loaded yet. Scroll to it, and print again.";
      this.#start();
    }
    this.shadowRoot.prepend(printed);
  }

  /** Returns the link that the attributes specify. */
  #link() {
    const link = this.getAttribute("link");
    if (link !== null) return link.slice(link.indexOf("#") + 1);
    return linkOf((name) => this.getAttribute(name));
  }

  #text() {
    return this.querySelector(TEXT)?.textContent;
  }

  #start() {
    this.#observer?.disconnect();
    if (this.#figure) return Promise.resolve();
    this.#loading ??= this.#loadFigure().finally(() => {
      this.#loading = undefined;
    });
    return this.#loading;
  }

  async #loadFigure() {
    try {
      const { program, frames, sheet } = await load();
      while (this.#lacksFile()) await this.#fetchFile();
      if (!this.isConnected) return;
      this.shadowRoot.adoptedStyleSheets = [baseSheet, sheet];
      const container = document.createElement("div");
      container.className = this.#hasControl() ? "" : "fence-post";
      // The layout depends on the container's width, so the container must be in the page first.
      this.shadowRoot.append(container);
      this.#container = container;
      const emit = (name, detail) => this.#emit(name, detail);
      this.#figure = this.#hasControl()
        ? new Controlled(container, ...this.#source(), this.#isDark(), () => this.#controlOptions(), emit)
        : new program.Figure(container, ...this.#source(), this.#isDark(), this.#appUrl(), emit);
      this.#hasFailed = false;
      this.#note.hidden = true;
      this.#showContent();
      this.#hide();
      this.#showNow();
      this.#showLogs();
      this.#showTune();
      this.#showPalette();
      this.#figureListeners = new AbortController();
      frames.watchColours(() => this.#setTheme(), this.#figureListeners.signal);
      this.#runCalls();
      // The figure sends its first events asynchronously; `ready` must come after them.
      await new Promise((resolve) => setTimeout(resolve));
      if (this.#figure) this.#emit("ready", { link: this.link });
    } catch (error) {
      this.#free();
      this.#hasFailed = true;
      this.#showError("This figure cannot be shown", error, loaded && this.#fileAddress());
    }
  }

  /** Returns the URL in the attribute `app`, if it is valid and uses HTTP or HTTPS. */
  #appUrl() {
    const app = this.getAttribute("app");
    if (app === null) return undefined;
    const url = URL.canParse(app, location.href) ? new URL(app, location.href) : undefined;
    return ["http:", "https:"].includes(url?.protocol) ? url.href : undefined;
  }

  /** Opens the current source. If it is invalid, shows an error and keeps the open document. */
  #show() {
    try {
      this.#figure.show(...this.#source());
      this.#note.hidden = true;
      this.#runCalls();
    } catch (error) {
      // After a crash the element already shows an error.
      if (this.#figure) this.#showError("Not applied", error, this.#fileAddress());
    }
  }

  #showError(title, error, file) {
    // The next attempt downloads the file again.
    if (file) this.#file = undefined;
    const message = (file ? `${file}: ` : "") + (error instanceof Error ? error.message : String(error));
    this.#note.textContent = `${title}: ${message}`;
    this.#note.hidden = false;
    this.#showContent();
    this.#emit("error", { message });
  }

  #emit(name, detail) {
    this.#latest[name] = detail;
    this.dispatchEvent(new CustomEvent(`fencepost-${name}`, { detail, bubbles: true, composed: true }));
    if (name === "crash") this.#removeCrashed(detail.message);
  }

  /** Removes the figure after a crash and shows the element's own content again. */
  #removeCrashed(message) {
    crash = message;
    this.#figure = undefined;
    this.#figureListeners?.abort();
    this.#container?.remove();
    this.#note.textContent = `Fencepost crashed: ${message}`;
    this.#note.hidden = false;
    this.#showContent();
  }

  #free() {
    this.#figureListeners?.abort();
    this.#figure?.free();
    this.#figure = undefined;
    this.#latest = {};
    this.#container?.remove();
    this.#showContent();
  }

  /** Shows the element's own content until the figure is live; without content, the outline of a figure. */
  #showContent() {
    const hasFailed = !this.#note.hidden;
    const isEmpty = !hasFailed && !this.firstElementChild && !this.textContent.trim();
    this.#placeholder.hidden = this.isLive;
    const classes = { placeholder: true, empty: isEmpty, failed: hasFailed, small: this.#hasControl() };
    for (const [name, isSet] of Object.entries(classes)) this.#placeholder.classList.toggle(name, isSet);
    const heights = (this.getAttribute("height") ?? "").trim().split(/\s+/).map(Number.parseFloat);
    ["--height", "--narrow-height"].forEach((name, nth) => {
      this.#placeholder.style.setProperty(name, heights[nth] >= 0 ? `${heights[nth]}px` : "initial");
    });
  }

  #setTheme() {
    this.#figure?.set_dark(this.#isDark());
  }

  #isDark() {
    const theme = this.getAttribute("theme");
    return theme === "dark" || (theme !== "light" && loaded.frames.isDarkAround(this));
  }
}

/** A figure with one control, with the methods of the program's `Figure`. It has no playhead and no further parts. */
class Controlled {
  #container;
  #options;
  #emit;
  #figure;
  #frame;
  #isDark;

  constructor(container, source, isBlock, isDark, options, emit) {
    [this.#container, this.#isDark, this.#options, this.#emit] = [container, isDark, options, emit];
    this.show(source, isBlock);
  }

  show(source, isBlock) {
    const figure = new loaded.program.ControlFigure(source, isBlock, this.#options());
    this.free();
    this.#figure = figure;
    loaded.frames.build(this.#container, figure.html());
    loaded.frames.connect(this.#container, (position) => this.#frameAt(position));
    this.set_dark(this.#isDark);
    this.#frameAt();
  }

  #frameAt(position) {
    const frame = this.#figure.frame(position);
    // A value with which the scenario is invalid has no verdict.
    if (!frame.verdict) return frame;
    this.#frame = frame;
    queueMicrotask(() => {
      this.#emit("verdict", frame.verdict);
      this.#emit("change", { link: frame.link, edited: frame.edited });
    });
    return frame;
  }

  set_dark(isDark) {
    this.#isDark = isDark;
    this.#container.firstChild.dataset.theme = isDark ? "dark" : "light";
  }

  link = () => this.#frame.link;
  document = () => this.#frame.document;
  free = () => this.#figure?.free();
  seek() {}
  play() {}
  pause() {}
  complete_verdict() {}
  hide_after() {}
  show_now() {}
  show_logs() {}
  show_tune() {}
  show_palette() {}
}

/** Returns `value` as a finite number. Throws a `TypeError` if it is none or is below `min`. */
function numberFrom(min, value, name) {
  const number = typeof value === "string" && value.trim() !== "" ? Number(value) : value;
  if (typeof number === "number" && number >= min && number < Infinity) return number;
  throw new TypeError(`\`${name}\` must be a number >= ${min}, not ${JSON.stringify(value) ?? value}`);
}

/** Returns a link fragment. `valueOf` returns the value of each part by its name, or no string to omit it. */
export function linkOf(valueOf) {
  const parts = LINK_PARTS.map((name) => [name, valueOf(name)]).filter(([, value]) => typeof value === "string");
  return ["v=1", ...parts.map(([name, value]) => `${name}=${encodeURIComponent(value)}`)].join("&");
}

if (globalThis.customElements && !customElements.get("fence-post")) customElements.define("fence-post", FencePost);
