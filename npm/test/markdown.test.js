// Tests the Markdown plugins on the trees and tokens of their tools. `npm/trials` builds real sites with them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import test from "node:test";
import markdownIt from "fencepost/markdown-it";
import remark from "fencepost/remark";
import { stories } from "fencepost/stories";

const BLOCK = 'control = "fence"\ncaption = "<b>{{ a }}</b>"\nkleppmann-gc-pause';
const { document } = stories.find((story) => story.name === "kleppmann-gc-pause");
const newFolder = () => resolve(mkdtempSync("markdown-"));

const code = (value, lang = "fencepost") => ({ type: "code", lang, value, position: { start: { line: 1 } } });

/** Returns the nodes of a page after the plugin for remark has run. */
function withRemark(children, { path, attachers = [], ...options } = {}) {
  const tree = { type: "root", children };
  remark.call({ attachers }, { cache: false, ...options })(tree, { path, data: {} });
  return tree.children;
}

/** Returns the contents of a page's tokens after the plugin for markdown-it has run. */
function withMarkdownIt(tokens, env) {
  const rules = [];
  const escapeHtml = (text) => text.replaceAll("&", "&amp;").replaceAll('"', "&quot;");
  markdownIt({ core: { ruler: { push: (_, rule) => rules.push(rule) } }, utils: { escapeHtml } }, { cache: false });
  rules[0]({ tokens, env, Token: class {} });
  return tokens.map(({ content }) => content);
}
const fence = (text) => ({ type: "fence", info: "fencepost", content: `${text}\n`, map: [4, 8] });

test("both plugins draw what `fencepost book` draws", () => {
  const content = `\`\`\`fencepost\n${BLOCK}\n\`\`\`\n`.repeat(2);
  const input = JSON.stringify([{ config: { preprocessor: { fencepost: { app: "/lab/" } } } }, { content }]);
  const book = JSON.parse(execFileSync(process.env.FENCEPOST_COMMAND, ["book"], { input })).content;
  const expected = book.split("\n\n").map((figure) => `${figure.trim()}\n`).slice(0, 2);
  const [first, { children }] = withRemark([code(BLOCK), { type: "blockquote", children: [code(BLOCK)] }], { app: "/lab/" });
  assert.deepEqual([first.value, children[0].value], expected);
  const withApp = `app = "/lab/"\n${BLOCK}`;
  assert.deepEqual(withMarkdownIt([fence(withApp), fence(withApp)]), expected);
});

test("other blocks stay", () => {
  const blocks = () => [code("billing"), code(BLOCK, "toml"), code(BLOCK, null)];
  assert.deepEqual(withRemark(blocks()), blocks());
});

test("no block publishes the comments of its scenario", () => {
  const commented = `# CANARY\n${document}# CANARY`;
  for (const block of [commented, `control = "fence"\napp = "/lab/"\n${commented}`]) {
    for (const published of [withRemark([code(block)])[0].value, withMarkdownIt([fence(block)])[0]]) {
      assert.ok(published.includes("unfenced") && !published.includes("CANARY"));
    }
  }
  assert.equal(withRemark([code(commented, "toml")])[0].value, commented);
});

test("other tools' settings after the language change nothing", () => {
  const [figure] = withMarkdownIt([fence(BLOCK)]);
  const wrong = 'contol = "fence"\nfile\n';
  for (const meta of [' title="a.toml"', "{1,3}", " {1,3}", " showLineNumbers", " [name]", ":line-numbers"]) {
    assert.deepEqual(withMarkdownIt([{ ...fence(BLOCK), info: `fencepost${meta}` }]), [figure], meta);
    assert.deepEqual(withMarkdownIt([{ ...fence(""), content: wrong, info: `toml${meta}` }]), [wrong], meta);
    const node = () => ({ ...code(wrong, "toml"), meta: meta.trim() });
    assert.deepEqual(withRemark([node()]), [node()], meta);
  }
});

test("single quotes and comments give the same figure", () => {
  const draw = (...lines) => withRemark([code(lines.join("\n"))])[0].value;
  const figure = draw('control = "fence"', String.raw`caption = "a \"#\" \\ b"`, "kleppmann-gc-pause");
  assert.match(figure, /<figcaption>a (&quot;|")#(&quot;|") \\ b</);
  const caption = String.raw`caption='a "#" \ b'`;
  for (const lines of [
    ["control = 'fence'", caption, "kleppmann-gc-pause"],
    ['control = "fence" # the "switch"\r', `${caption}#c\r`, "kleppmann-gc-pause # a story\r"],
    ["# A comment", '#label="A"', 'control = "fence"', caption, "kleppmann-gc-pause", "#billing"],
    ['control = "fence"', caption, "# A link", "#v=1&story=kleppmann-gc-pause"],
  ]) {
    assert.equal(draw(...lines), figure, lines.join("\n"));
  }
});

const DOCUMENT = `version = 1
title = "T"
duration = "5s"
[lock]
kind = "redis"
ttl = "2s"
[[worker]]
name = "A"
program = [{ acquire = "job" }]`;

test("valid blocks without a control stay", () => {
  for (const text of [
    "variant=unfenced&story=billing",
    "https://example.org/#v=1&story=billing",
    'add-faults = "true"\nbilling',
    "hide-after = '4s' # a question\nbilling",
    `moral = "A key of an earlier release."\n${DOCUMENT}`,
    `about = """\nfile\ncontrol = "fence"\n"""\n${DOCUMENT}`,
    `${DOCUMENT}\n[[fault]]\nat = 1`,
  ]) {
    assert.deepEqual(withRemark([code(text)]), [code(text)]);
  }
});

/** A block whose first line is line 6 of its page, and the start of its error. */
const MISTAKES = [
  ['contol = "fence"\nbilling', "page.md:6: unknown option `contol`; did you mean `control`?"],
  ['control = "none"\nbilling\ncapton = "A"', "page.md:8: unknown option `capton`; did you mean `caption`?"],
  [`contol = "fence"\n${DOCUMENT}`, "page.md:6: unknown option or key `contol`; did you mean `control`?"],
  ['control = "none"\nfiel = "good.toml"', "page.md:7: unknown option `fiel`; did you mean `file`?"],
  ["control = fence\nbilling", "page.md:6: control: expected a value in quotes"],
  ["control=fence\nbilling", "page.md:6: expected one scenario, found `control=fence` and `billing`"],
  ["control = \"fence'\nbilling", "page.md:6: control: expected a value in quotes"],
  ["file", "page.md:6: file: expected a value in quotes"],
  ["file =", "page.md:6: file: expected a value in quotes"],
  ['control = "none"\nfile = ""', "page.md:7: file: expected the path"],
  ['file = "good.toml"', "page.md:6: a block with `file` needs a `control`"],
  ['control = "none"\nfile = "good.toml"\nbilling', "page.md:8: a block with `file` cannot have another scenario"],
  ['label = "A"\ncontrol = "lock.tll=1s..2s"\nfile = "good.toml"', "page.md:7: control: lock.tll: unknown key"],
  ['control = "none"\nbilling\nlanes = "X"', "page.md:8: lanes: unknown process"],
  [`control = "none"\nlabel = "A"\n${DOCUMENT.replace("ttl", "tll")}`, "page.md:13: lock.tll: unknown key"],
  [`control = "none"\n${DOCUMENT}\n= 1`, "page.md:16: invalid TOML"],
  ['control = "none"\nfile = "bad.toml"', "bad.toml:6: lock.tll: unknown key"],
];

test("a mistake fails with the line to edit, in both plugins", () => {
  const folder = newFolder();
  const path = join(folder, "page.md");
  writeFileSync(join(folder, "good.toml"), DOCUMENT);
  writeFileSync(join(folder, "bad.toml"), DOCUMENT.replace("ttl", "tll"));
  for (const [text, start] of MISTAKES) {
    writeFileSync(path, `---\ntitle: A\n---\n\n\`\`\`fencepost\n${text}\n\`\`\`\n`);
    const expected = join(folder, start);
    const check = ({ message }) => {
      assert.equal(message.slice(0, expected.length), expected);
      return true;
    };
    assert.throws(() => withRemark([code(text)], { path }), check);
    assert.throws(() => withMarkdownIt([fence(text)], { path }), check);
  }
});

test("a mistake in an included file names that file", () => {
  const folder = newFolder();
  const [path, part] = ["page.md", "part.md"].map((name) => join(folder, name));
  writeFileSync(path, "<!--@include: ./part.md-->\n");
  writeFileSync(part, "```fencepost\nfile\n```\n");
  assert.throws(() => withMarkdownIt([fence("file")], { path, includes: [part] }), /part\.md:2: file: /);
});

test("a component imports the shared files", () => {
  const [, ...imports] = withRemark([code(BLOCK)], { attachers: [[{ name: "rehypeRecma" }]] });
  assert.deepEqual(
    imports.map(({ data }) => data.estree.body[0].source.value),
    ["fencepost/fencepost-figure.css", "fencepost/fencepost-figure.js"],
  );
  const own = { type: "html_block", content: '<script setup lang="ts">const a = 1</script>' };
  const [figure, script, ...others] = withMarkdownIt([fence(BLOCK), own], { sfcBlocks: {} });
  assert.match(figure, /^<div v-html="[^"\n]*"><\/div>\n$/);
  assert.match(script, /^<script setup lang="ts">\nimport .*css";\nimport .*js";\nconst a = 1/);
  assert.deepEqual(others, []);
});

test("a mistake names its file and its line, which counts the front matter", () => {
  const path = join(newFolder(), "page.md");
  const wrong = 'control = "fence"\nbiling';
  writeFileSync(path, `---\ntitle: A\n---\n\n\`\`\`fencepost\n${BLOCK}\n\`\`\`\n\n> \`\`\`fencepost\n> control = "fence"\n> biling\n> \`\`\`\n`);
  assert.throws(() => withRemark([code(wrong)], { path }), /page\.md:13: .*did you mean `billing`/);
  assert.throws(() => withMarkdownIt([fence(wrong)], { path }), /page\.md:13: /);
  assert.throws(() => withMarkdownIt([fence(wrong)]), /code block at line 7: /);
  assert.throws(() => withRemark([code('control = "fence"\nfile = "no.toml"')], { path }), /page\.md:3: cannot read .*no\.toml/);
  assert.throws(() => withRemark([], { cach: false }), /did you mean `cache`/);
  assert.throws(() => withRemark([], { app: 1 }), /`app` .* must be a string/);
});

test("a figure comes from the cache until its block or its file changes", () => {
  const folder = newFolder();
  const [path, cache, scenario] = ["page.md", "cache", "mine.toml"].map((name) => join(folder, name));
  const draw = (more = "") => withRemark([code(`control = "none"\nfile = "mine.toml"${more}`)], { path, cache })[0].value;
  writeFileSync(scenario, document);
  const drawn = draw();
  const entry = join(cache, readdirSync(cache)[0]);
  writeFileSync(entry, "{ damaged");
  assert.equal(draw(), drawn);
  writeFileSync(entry, JSON.stringify({ output: "cached", warnings: [] }));
  assert.equal(draw(), "cached");
  assert.match(draw('\ncaption = "New"'), /<figcaption>New/);
  writeFileSync(scenario, document.replaceAll("W1", "Mine"));
  assert.match(draw(), />Mine</);
});
