// Tests figures that are drawn at build time, in new sites of VitePress, Docusaurus, Starlight and Material for
// MkDocs. Each site is the folder `drawn` of its tool, installs the packed package, and is built without Rust.
//
// Run this file in a copy of this folder, after `install.js`. FENCEPOST_ARCHIVE is the path of the packed package.
import assert from "node:assert/strict";
import { cp, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { NPM_INSTALL, PYTHON, run, SECOND } from "./commands.js";
import { browser, serve, waitFor } from "./sites.js";

const SCENARIO = "report.toml";
/** Text that would be code in HTML, Vue, MDX or a replacement pattern. */
const CAPTION = "<b>{{ 1 + 1 }}</b> & {x} $& 'quoted'";
const FIGURES = [
  { control: "fault.stall.for=1s..18s", caption: CAPTION },
  { control: "fault.stall.at=0.5s..5s" },
  { control: "lock.ttl=4s..20s" },
  { control: "worker.B.start=1s..20s" },
  { control: "fence" },
];
const KEYS = { right: "\uE014", space: " " };

const node = (program, ...args) => [process.execPath, `../node_modules/${program}`, ...args];

/** Each tool's command, its folders, its pages with figures and their addresses, and a script that chooses dark colours. */
const SITES = {
  vitepress: {
    build: node("vitepress/bin/vitepress.js", "build"),
    source: ".",
    output: ".vitepress/dist",
    pages: { "figures.md": "figures.html" },
    darken: `document.querySelector(".VPSwitchAppearance").click()`,
  },
  docusaurus: {
    build: node("@docusaurus/core/bin/docusaurus.mjs", "build"),
    source: "docs",
    output: "build",
    pages: { "figures.md": "figures/" },
    darken: `document.querySelector("button[class*=toggleButton]").click()`,
  },
  starlight: {
    build: node("astro/bin/astro.mjs", "build"),
    source: "src/content/docs",
    output: "dist",
    pages: { "figures.md": "figures/", "component.mdx": "component/" },
    darken: `const select = document.querySelector("starlight-theme-select select");
      select.value = "dark";
      select.dispatchEvent(new Event("change"))`,
  },
  mkdocs: {
    build: [join("..", PYTHON), "-m", "mkdocs", "build", "--strict"],
    usesCommand: true,
    source: "docs",
    output: "site",
    pages: { "figures.md": "figures/" },
    darken: `document.querySelector("[data-md-component=palette] label:not([hidden])").click()`,
  },
};

/** Returns a PATH that has only Node, npx and a shell. */
async function pathWithoutRust() {
  const folder = resolve("without-rust");
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder);
  for (const program of ["node", "npx", "sh"]) {
    await symlink((await run(".", ["sh", "-c", `command -v ${program}`])).trim(), join(folder, program));
  }
  return folder;
}
const VARIABLES = { PATH: await pathWithoutRust(), DOCUSAURUS_NO_PERSISTENT_CACHE: "true" };

const page = (parts) => `---\ntitle: A page\n---\n\n${parts.join("\n\n")}\n`;

function block(options) {
  const lines = Object.entries({ file: SCENARIO, ...options }).map(([name, value]) => `${name} = "${value}"`);
  return ["```fencepost", ...lines, "```"].join("\n");
}

/** Draws a figure with the package's command, and returns the line that includes it. */
async function snippet(folder, options, nth) {
  const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, value]);
  await run(folder, ["npx", "--offline", "fencepost", "figure", `docs/${SCENARIO}`, ...flags, "-o", `${nth}.html`], VARIABLES);
  return `--8<-- "${nth}.html"`;
}

async function writePages(folder, { source, pages, usesCommand }) {
  await mkdir(join(folder, source), { recursive: true });
  await cp(SCENARIO, join(folder, source, SCENARIO));
  const figures = [];
  for (const [nth, options] of FIGURES.entries()) {
    figures.push(usesCommand ? await snippet(folder, options, nth) : block(options));
  }
  for (const name of Object.keys(pages)) await writeFile(join(folder, source, name), page(figures));
  const links = Object.entries(pages).map(([name, address]) => `[Figures](${usesCommand ? name : `/${address}`})`);
  await writeFile(join(folder, source, "index.md"), page(links));
}

async function mistakeFailsBuild(folder, { source, build }) {
  const file = join(folder, source, "mistake.md");
  await writeFile(file, page(["Some text.", block({ control: "lock.tll=4s..20s" })]));
  try {
    await assert.rejects(run(folder, build, VARIABLES), ({ stdout, stderr }) => {
      assert.match(stdout + stderr, /mistake\.md:9: control: .*tll/);
      return true;
    });
  } finally {
    await rm(file);
  }
}

const ALL = `const figures = [...document.querySelectorAll("figure.fencepost-figure")];`;
const forEach = (value) => FIGURES.map(() => value);

/** Moves each control with a key, which must change the picture and must not reach the page. */
async function useFigures() {
  const look = `${ALL} return figures.map((figure) => [
    figure.querySelector("input").disabled,
    [...figure.querySelectorAll("svg")].filter((picture) => picture.checkVisibility()).length])`;
  await waitFor(look, forEach([false, 1]));
  assert.equal(await browser.run(`${ALL} return figures[0].querySelector("figcaption").textContent`), CAPTION);
  await browser.run(`window.keys = []; document.addEventListener("keydown", ({ key }) => keys.push(key))`);
  for (const nth of FIGURES.keys()) {
    const parts = `${ALL} const input = figures[${nth}].querySelector("input"), picture = figures[${nth}].querySelector("svg");`;
    const type = await browser.run(`${parts} input.focus(); window.before = picture.innerHTML; return input.type`);
    await browser.press(type === "checkbox" ? KEYS.space : KEYS.right);
    await waitFor(`${parts} return picture.innerHTML !== before`, true);
  }
  assert.deepEqual(await browser.run("return keys"), []);
}

const THEMES = `${ALL} return figures.map((figure) => figure.dataset.theme)`;

async function tryPages(root, requested, { pages, darken }) {
  for (const address of Object.values(pages)) {
    await browser.go(root);
    // The site's router has started when its page is idle. A full load would lose the variable.
    await browser.run(`requestIdleCallback(() => setTimeout(() => { window.isSameDocument = true }, 500))`);
    await waitFor("return window.isSameDocument", true);
    const follow = `[...document.querySelectorAll("main p > a")].find(({ href }) => href.endsWith("${address}")).click()`;
    await browser.run(follow);
    await useFigures();
    await browser.run("history.back()");
    await waitFor(THEMES, []);
    await browser.run(follow);
    await useFigures();
    assert.equal(await browser.run("return window.isSameDocument"), true);

    await browser.go(root + address);
    await useFigures();
  }
  await waitFor(THEMES, forEach("light"));
  await browser.run(darken);
  await waitFor(THEMES, forEach("dark"));
  assert.deepEqual(await browser.errors(), []);
  assert.deepEqual(
    requested.filter((path) => /\.wasm$|figure-inline/.test(path)),
    [],
  );
}

for (const [tool, site] of Object.entries(SITES)) {
  test(`${tool} shows pre-rendered figures`, { timeout: 600 * SECOND }, async () => {
    const folder = join(tool, "drawn");
    // This also removes the caches of an earlier run.
    await rm(join(folder, "node_modules"), { recursive: true, force: true });
    await run(folder, [...NPM_INSTALL, "--prefix", ".", process.env.FENCEPOST_ARCHIVE]);
    await writePages(folder, site);
    if (!site.usesCommand) await mistakeFailsBuild(folder, site);
    await serve(join(folder, site.output), async (root, requested) => {
      assert.doesNotMatch(await run(folder, site.build, { ...VARIABLES, SITE_URL: root }), /warn.*fencepost/i);
      await tryPages(root, requested, site);
    });
  });
}
