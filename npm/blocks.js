// Turns code blocks in the language `fencepost` into figures, also when the page changes later. A
// block contains the name of a built-in scenario, a link, or a whole scenario document. Lines such
// as `theme = "dark"` before the document's first table are options: attributes of the figure.
//
// Each figure is inserted before its block. The block is hidden but never moved, because frameworks
// such as React keep references to their elements.

import { ATTRIBUTES, parseBlock } from "./block-syntax.js";
import { mistakes } from "./fence-post.js";

/** Elements that contain the code, as documentation tools mark them. */
const CODE = [
  // markdown-it, mdBook, Hugo, Eleventy, Docusaurus; Shiki (Astro), Starlight; Zola; GitHub's renderer.
  ":is(code, pre)[class~=language-fencepost]",
  ":is(code, pre)[class~=lang-fencepost]",
  ":is(code, pre)[data-language=fencepost]",
  ":is(code, pre)[data-lang=fencepost]",
  "pre[lang=fencepost]",
  // A custom fence of MkDocs; reveal.js.
  "pre.fencepost",
  "pre > code.fencepost",
  // VitePress, Jekyll and MkDocs; Sphinx.
  "[class~=language-fencepost] pre",
  "[class~=highlight-fencepost] pre",
].join(", ");
/** Elements around the code that belong to the block, with its border, language and buttons. */
const FRAMES = "[class~=language-fencepost], [class~=highlight-fencepost], .highlight, .expressive-code";

/** The figure of each block, with the text from which it was created. */
const figures = new Map();

/** Creates a figure for every block below `root` that has none. Returns the new figures. */
export function createFigures(root = document) {
  const created = [];
  for (const found of root.querySelectorAll(CODE)) {
    const pre = found.closest("pre");
    if (!pre || pre.closest("fence-post")) continue;
    const block = frameOf(pre);
    if (figures.has(block)) continue;
    const code = pre.querySelector("code") ?? pre;
    const figure = document.createElement("fence-post");
    for (const name of ATTRIBUTES) {
      const value = pre.getAttribute(`data-${name}`);
      if (value !== null) figure.setAttribute(name, value);
    }
    setContent(figure, parseBlock(textOf(code)));
    // The block is hidden while its figure is loading or live, and visible if the figure fails.
    figure.addEventListener("fencepost-ready", () => hide(block, true));
    figure.addEventListener("fencepost-error", () => hide(block, figure.isLive));
    figure.addEventListener("fencepost-crash", () => hide(block, false));
    hide(block, true);
    block.before(figure);
    figures.set(block, { figure, code, text: code.textContent });
    created.push(figure);
  }
  return created;
}

/** Returns the outermost element that belongs to the block. */
function frameOf(pre) {
  let block = pre;
  for (let frame = pre; frame; frame = frame.parentElement?.closest(FRAMES)) block = frame;
  return block;
}

/** Returns the code as text. Some tools use elements instead of line breaks. */
function textOf(code) {
  const copy = code.cloneNode(true);
  for (const lineBreak of copy.querySelectorAll("br")) lineBreak.replaceWith("\n");
  // Inner elements first: a line can consist of nested elements, and needs only one line break.
  for (const line of [...copy.querySelectorAll("div")].reverse()) {
    if (!line.textContent.endsWith("\n")) line.append("\n");
  }
  return copy.textContent;
}

/** Gives a figure the options and the scenario of its block, or the first mistake in it. */
function setContent(figure, { options, keys, source, isDocument, mistakes: unreadable }) {
  for (const name of ATTRIBUTES) {
    if (options.has(name)) figure.setAttribute(name, options.get(name).value);
  }
  if (!options.has("src")) figure.setAttribute("document", source);
  const found = [...unreadable];
  // The simulation judges the keys of a document.
  if (!isDocument) found.push(...keys.map(({ name, line }) => ({ line, message: `unknown option \`${name}\`` })));
  const file = options.get("file");
  if (file) found.push({ line: file.line, message: "`file` works only in a block that is drawn at build time" });
  if (found.length > 0) mistakes.set(figure, `line ${found[0].line}: ${found[0].message}`);
}

function hide(block, isHidden) {
  if (isHidden) block.style.setProperty("display", "none", "important");
  else block.style.removeProperty("display");
}

/** Removes figures whose block was removed, moved or changed. */
function removeStale() {
  for (const [block, { figure, code, text }] of figures) {
    const isCurrent = block.contains(code) && code.textContent === text;
    if (isCurrent && block.isConnected && figure.nextElementSibling === block) continue;
    figure.remove();
    hide(block, false);
    figures.delete(block);
  }
}

if (globalThis.document) {
  createFigures();
  let isDue = false;
  const observer = new MutationObserver(() => {
    if (isDue) return;
    isDue = true;
    requestAnimationFrame(() => {
      isDue = false;
      removeStale();
      createFigures();
    });
  });
  observer.observe(document, { childList: true, characterData: true, subtree: true });
}
