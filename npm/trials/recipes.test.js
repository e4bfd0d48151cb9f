// Tests the recipes of docs/embed/recipes.md for MkDocs, Sphinx, Starlight and reveal.js: builds each site, and uses
// the figure in Chromium.
//
// Run this file in a copy of this folder, after `install.js`. FENCEPOST_PACKAGE is the folder of the built package; the
// default is the package that is installed in `vite-react`.
import assert from "node:assert/strict";
import { cp, rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { PYTHON, run, SECOND } from "./commands.js";
import { browser, serve, waitFor } from "./sites.js";

const PACKAGE = resolve(process.env.FENCEPOST_PACKAGE ?? "vite-react/node_modules/fencepost");
const MKDOCS_BUILD = [PYTHON, "-m", "mkdocs", "build", "--strict"];
const MKDOCS = { folder: "mkdocs", packageFolder: "docs/fencepost", site: "site" };

/** Each trial's folder, the place of the package in it, the command that builds it, and the folder to serve. */
const TRIALS = {
  mkdocs: { ...MKDOCS, build: MKDOCS_BUILD },
  "mkdocs with superfences": { ...MKDOCS, build: [...MKDOCS_BUILD, "--config-file", "superfences.yml"] },
  sphinx: {
    folder: "sphinx",
    packageFolder: "source/_static/fencepost",
    build: [PYTHON, "-m", "sphinx", "-W", "-E", "source", "build"],
    site: "build",
  },
  starlight: {
    folder: "starlight",
    packageFolder: "node_modules/fencepost",
    build: [process.execPath, "node_modules/astro/bin/astro.mjs", "build", "--force"],
    site: "dist",
  },
  "reveal.js": { folder: "reveal", packageFolder: "node_modules/fencepost", site: "." },
};

const FIGURE = `const figure = document.querySelector("fence-post");`;
const ATTRIBUTES = `${FIGURE}
  return figure && Object.fromEntries([...figure.attributes].map(({ name, value }) => [name, value.trimEnd()]))`;

/** Drags from one share of an element's width to another, and waits until the verdict is not bad any more. */
async function dragAlong(css, from, to) {
  const { x, y, width, height } = await browser.run(`${FIGURE}
    const part = figure.shadowRoot.querySelector("${css}");
    part.scrollIntoView({ block: "center", behavior: "instant" });
    return part.getBoundingClientRect().toJSON()`);
  const at = (share) => ({ x: Math.round(x + share * width), y: Math.round(y + height / 2) });
  await browser.drag(at(from), at(to));
  await waitFor(`${FIGURE} return figure.verdict.tone === "bad"`, false);
}

async function tryFigure(address) {
  await browser.go(address);
  await waitFor(`${FIGURE} return [figure?.isLive, figure?.verdict?.tone]`, [true, "bad"]);
  assert.deepEqual(await browser.run(ATTRIBUTES), {
    control: "fault.gc.for=1s..18s",
    label: 'A "long" <b>pause</b> & more',
    document: "\n\n\nkleppmann-gc-pause",
  });
  const leftOver = `return [...document.querySelectorAll("pre, .expressive-code, .highlight, .copy, .md-code__nav")]
    .filter((element) => element.checkVisibility()).map((element) => element.outerHTML)`;
  assert.deepEqual(await browser.run(leftOver), []);
  // A tool must not treat the package's README as a page.
  assert.equal(await browser.run(`return document.querySelector("a[href*='fencepost/']")?.href`), null);

  // A short pause does no harm.
  await dragAlong("input", 0.8, 0.2);
  // In the full figure, neither does a pause that starts after the worker's write.
  await browser.run(`${FIGURE} figure.removeAttribute("control")`);
  await waitFor(`${FIGURE} return figure.shadowRoot.querySelector(".verdict.bad") !== null`, true);
  await dragAlong("[data-fault='gc']", 0.3, 0.8);
  assert.deepEqual(await browser.errors(), []);
}

for (const [name, { folder, packageFolder, build, site }] of Object.entries(TRIALS)) {
  test(name, { timeout: 400 * SECOND }, async () => {
    await rm(join(folder, packageFolder), { recursive: true, force: true });
    await cp(PACKAGE, join(folder, packageFolder), { recursive: true });
    if (build) assert.doesNotMatch(await run(folder, build), /warn.*fencepost/i);
    await serve(join(folder, site), tryFigure);
  });
}

/** Lines of a block, the attributes that they set, and the lines of the document, which keep their numbers. */
const BLOCKS = [
  [['hide-after="4s"', '  now = "" ', "billing"], { "hide-after": "4s", now: "" }, ["", "", "billing"]],
  [[String.raw`caption = "a\\\"b\\"`, "billing"], { caption: 'a\\"b\\' }, ["", "billing"]],
  [["billing", 'theme = "light"\r', 'view = "a"', 'view = "b"'], { theme: "light", view: "b" }, ["billing"]],
  [['title = "T"', 'at = "3s"', "[[fault]]", 'at = "1s"'], { at: "3s" }, ['title = "T"', "", "[[fault]]", 'at = "1s"']],
  [["  {", 'at = "1s"'], {}],
  [["variant=fenced&at=3s"], {}],
  [['label = "a" # b', "caption = 'c'", "billing"], { label: "a", caption: "c" }, ["", "", "billing"]],
  [['onclick = "a"', 'label = "a\\n"', 'label = "a"b"', "height = 300"], {}, []],
];

/** Lines of a block with a mistake, and a part of the figure's message. */
const MISTAKES = [
  [['theme = "dark"', 'contol = "fence"', "billing"], "line 2: unknown option `contol`"],
  [["billing", "height = 300"], 'line 2: height: expected a value in quotes, as in `height = "…"`'],
  [['file = "mine.toml"'], "line 1: `file` works only in a block that is drawn at build time"],
  [['theme = "dark"', 'label = "A"', "version = 1", 'titel = "T"'], "line 4, titel: unknown key; did you mean `title`?"],
];

test("options become attributes, and a mistake names its line", { timeout: 60 * SECOND }, () =>
  serve(PACKAGE, async (address) => {
    // Any page of the package's origin can import the module.
    await browser.go(`${address}README.md`);
    await browser.run(`import("./blocks.js")`);
    const fill = `document.body.innerHTML = '<pre class="fencepost" data-theme="dark" data-hide-after="1s"></pre>';
      document.querySelector("pre").textContent = arguments[0]`;
    for (const [lines, options, kept = lines] of BLOCKS) {
      await browser.run(fill, lines.join("\n"));
      await waitFor(ATTRIBUTES, { theme: "dark", "hide-after": "1s", ...options, document: kept.join("\n") });
    }
    const shows = (message) => `${FIGURE}
      return figure.shadowRoot.querySelector(".note").textContent.includes(${JSON.stringify(message)})
        && document.querySelector("pre").checkVisibility()`;
    for (const [lines, message] of MISTAKES) {
      await browser.run(fill, lines.join("\n"));
      await waitFor(`${FIGURE} return figure !== null`, true);
      await waitFor(shows(message), true);
    }
  }),
);
