// Eleventy renders `fencepost` code blocks like any other. `blocks.js` in the layout turns them into
// figures.
export default function (config) {
  // In your site, install the package and use "node_modules/fencepost".
  config.addPassthroughCopy({ [process.env.FENCEPOST ?? "node_modules/fencepost"]: "fencepost" });
  return { dir: { input: "pages", output: process.env.OUTPUT ?? "_site" } };
}
