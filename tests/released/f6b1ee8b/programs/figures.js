// Draws a figure with both plugins, called as their tools call them, and with the package's command.
import { execFileSync } from "node:child_process";
import markdownIt from "fencepost/markdown-it";
import remark from "fencepost/remark";

const block = 'control = "fence"\nlisting = "W1"\nnumber = "duplicates"\nkleppmann-gc-pause';
const options = { app: "/lab/", cache: false };
const report = (name, html) => console.log(name, html.includes('class="fencepost-figure"'), html.includes("acquire file"));

const tree = { type: "root", children: [{ type: "code", lang: "fencepost", value: block }] };
remark.call({ attachers: [] }, options)(tree, { data: {} });
report("remark", tree.children[0].value);

const tokens = [{ type: "fence", info: "fencepost", content: `${block}\n`, map: [0, 6] }];
markdownIt({ core: { ruler: { push: (_, rule) => rule({ tokens, env: {} }) } } }, options);
report("markdown-it", tokens[0].content);

const line = "node_modules/.bin/fencepost figure kleppmann-gc-pause --control fence --listing W1 --number duplicates";
report("command", execFileSync(process.execPath, line.split(" "), { encoding: "utf8" }));
