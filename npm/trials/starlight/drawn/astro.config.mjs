import { unified } from "@astrojs/markdown-remark";
import starlight from "@astrojs/starlight";
import { defineConfig } from "astro/config";
import fencepost from "fencepost/remark";

export default defineConfig({
  markdown: { processor: unified({ remarkPlugins: [fencepost] }) },
  // This head turns on client-side navigation. The figures do not need it.
  integrations: [starlight({ title: "Starlight", pagefind: false, components: { Head: "./src/Head.astro" } })],
});
