import starlight from "@astrojs/starlight";
import { defineConfig } from "astro/config";

export default defineConfig({
  integrations: [
    starlight({
      title: "Starlight",
      components: { Head: "./src/Head.astro" },
      expressiveCode: { shiki: { langAlias: { fencepost: "toml" } } },
    }),
  ],
});
