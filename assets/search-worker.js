// Starts the page's program in a Web Worker, where it runs searches (web/src/state/search/worker.rs).
// The first message has the address of its JavaScript part and its compiled WebAssembly module.
self.onmessage = async ({ data: [program, module] }) => {
  try {
    const { default: start } = await import(new URL(program, self.location.href).href);
    await start({ module_or_path: module });
  } catch {
    // Tells the page to search on its own thread.
    self.postMessage(null);
  }
};
