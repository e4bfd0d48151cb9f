// A plugin for markdown-it, as in VitePress and Eleventy: draws `fencepost` blocks with a control at build time.
import { checkOptions, Page, publishedText, SHARED_FILES } from "./markdown.js";

/** @import { PluginOptions } from "./plugin-options.js" */
/** @typedef {{ type: string, info: string, content: string, map: [number, number] | null }} Token */
/** Eleventy sets `page`, and VitePress the others. */
/** @typedef {{ path?: string, realPath?: string, includes?: string[], sfcBlocks?: object, page?: { inputPath?: string } }} Env */
/** @typedef {{ tokens: Token[], env?: Env, Token: new (type: string, tag: string, nesting: 0) => Token }} State */
/** @typedef {{ core: { ruler: { push(name: string, rule: (state: State) => void): void } }, utils: { escapeHtml(text: string): string } }} MarkdownIt */

/** The opening tag of a script of a Vue component. VitePress keeps a `<script client>` out of the component. */
const VUE_SCRIPT = /^\s*<script\b(?![^>]*\bclient\b)[^>]*>/;

/** @type {(md: MarkdownIt, options?: PluginOptions) => void} */
export default function fencepost(md, options = {}) {
  checkOptions(options);
  md.core.ruler.push("fencepost", (state) => {
    const { path, realPath, includes, sfcBlocks, page: eleventy } = state.env ?? {};
    const isVue = sfcBlocks !== undefined;
    const page = new Page({ path: realPath ?? path ?? eleventy?.inputPath, includes, importsFiles: isVue }, options);
    for (const token of state.tokens.filter(({ type }) => type === "fence")) {
      const html = page.draw({ info: token.info, text: token.content, line: (token.map?.[0] ?? 0) + 1 });
      if (html === undefined) {
        token.content = publishedText({ info: token.info, text: token.content });
        continue;
      }
      token.type = "html_block";
      // Vue would read the figure as a template.
      token.content = isVue ? `<div v-html="${md.utils.escapeHtml(JSON.stringify(html))}"></div>\n` : html;
    }
    if (isVue && page.figures > 0) {
      importSharedFiles(state);
      // The development server builds the page again when one of these changes.
      includes?.push(...page.scenarioFiles);
    }
  });
}

/** Adds the imports to the page's own script if it has one, because a component cannot have two of a kind. */
/** @param {State} state */
function importSharedFiles(state) {
  let script = state.tokens.find(({ type, content }) => type === "html_block" && VUE_SCRIPT.test(content));
  if (!script) {
    script = new state.Token("html_block", "", 0);
    script.content = "<script setup></script>\n";
    state.tokens.push(script);
  }
  const imports = SHARED_FILES.map((file) => `\nimport "${file}";`).join("");
  script.content = script.content.replace(VUE_SCRIPT, (tag) => `${tag}${imports}\n`);
}
