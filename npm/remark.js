// A plugin for remark, as in Docusaurus and Astro: draws `fencepost` blocks with a control at build time.
import { messageOf } from "./errors.js";
import { checkOptions, Page, publishedText, SHARED_FILES } from "./markdown.js";

/** @import { PluginOptions } from "./plugin-options.js" */
/** @typedef {{ type: string, children?: Node[], lang?: string | null, value?: string, position?: { start: { line: number } } }} Node */
/** @typedef {{ path?: string, data: { astro?: object } }} File */

/**
 * @this {{ attachers: [{ name: string }][] }}
 * @param {PluginOptions} options
 */
export default function fencepost(options = {}) {
  checkOptions(options);
  /** @type {(tree: Node, file: File) => undefined} */
  return (tree, file) => {
    // MDX turns the page into a component, and has no nodes for raw HTML.
    const isMdx = this.attachers.some(([plugin]) => plugin.name === "rehypeRecma");
    const isAstro = file.data.astro !== undefined;
    const isReact = isMdx && !isAstro;
    const page = new Page({ path: file.path, importsFiles: isReact }, options);
    const mdxNode = isAstro ? astroElement : reactElement;
    try {
      replaceBlocks(tree, page, isMdx ? mdxNode : htmlNode);
    } catch (error) {
      if (isAstro && process.env.NODE_ENV === "production") endAstroBuild(error);
      throw error;
    }
    if (isReact && page.figures > 0) tree.children?.push(...SHARED_FILES.map(importNode));
  };
}

/** @type {(parent: Node, page: Page, nodeOf: (html: string) => Node) => void} */
function replaceBlocks({ children = [] }, page, nodeOf) {
  for (const [nth, node] of children.entries()) {
    replaceBlocks(node, page, nodeOf);
    if (node.type !== "code") continue;
    const html = page.draw({ info: node.lang ?? "", text: `${node.value}\n`, line: node.position?.start.line ?? 1 });
    if (html === undefined) node.value = publishedText({ info: node.lang ?? "", text: node.value ?? "" });
    else children[nth] = nodeOf(html);
  }
}

/** Astro only logs the error of a page in a content collection, and publishes that page without its content. */
/** @param {unknown} error */
function endAstroBuild(error) {
  console.error(`error: ${messageOf(error)}`);
  process.exit(1);
}

/** @param {string} html */
const htmlNode = (html) => ({ type: "html", value: html });

/** @param {string} html */
const astroElement = (html) => divNode("set:html", html);

/** @param {string} html */
function reactElement(html) {
  const property = { type: "Property", kind: "init", key: literal("__html"), value: literal(html) };
  const expression = { type: "ObjectExpression", properties: [property] };
  return divNode("dangerouslySetInnerHTML", codeNode("mdxJsxAttributeValueExpression", { type: "ExpressionStatement", expression }));
}

/** @param {string} file */
const importNode = (file) => codeNode("mdxjsEsm", { type: "ImportDeclaration", specifiers: [], source: literal(file) });

/** Returns a `<div>` of MDX with one attribute. */
/** @type {(name: string, value: string | Node) => Node & { name: string, attributes: object[] }} */
const divNode = (name, value) => ({
  type: "mdxJsxFlowElement",
  name: "div",
  attributes: [{ type: "mdxJsxAttribute", name, value }],
  children: [],
});

/** Returns a node of MDX with one statement of JavaScript, as ESTree. */
/** @type {(type: string, statement: object) => Node & { data: object }} */
const codeNode = (type, statement) => ({
  type,
  value: "",
  data: { estree: { type: "Program", sourceType: "module", body: [statement] } },
});

/** @param {string} value */
const literal = (value) => ({ type: "Literal", value });
