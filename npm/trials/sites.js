// Builds and serves the sites of the trials, and has a browser open while the tests of a file run.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { after } from "node:test";
import { setTimeout as wait } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { openBrowser } from "./driver.js";

const TYPES = {
  ".css": "text/css",
  ".html": "text/html",
  ".js": "text/javascript",
  ".mjs": "text/javascript",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
};

export const browser = await openBrowser();
after(() => browser.close());

/** Serves a folder while `use` runs with its URL and a growing list of the requested paths. */
export async function serve(folder, use) {
  const requested = [];
  const server = createServer(async (request, response) => {
    const { pathname } = new URL(request.url, "http://127.0.0.1");
    requested.push(pathname);
    const file = join(folder, pathname.replace(/\/$/, "/index.html"));
    const body = await readFile(file).catch(() => undefined);
    response.writeHead(body ? 200 : 404, { "content-type": TYPES[extname(file)] ?? "text/plain" }).end(body);
  });
  await new Promise((listening) => server.listen(0, "127.0.0.1", listening));
  try {
    await use(`http://127.0.0.1:${server.address().port}/`, requested);
  } finally {
    await browser.go("about:blank");
    server.close();
    server.closeAllConnections();
  }
}

/** Waits until a script in the page returns the expected value. */
export async function waitFor(script, expected) {
  for (let tries = 0; tries < 300; tries++) {
    if (isDeepStrictEqual(await browser.run(script), expected)) return;
    await wait(100);
  }
  assert.deepEqual(await browser.run(script), expected);
}
