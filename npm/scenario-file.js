// Downloads the file that the attribute `src` of <fence-post> names.

/** Returns the text of a file. Stops the download as soon as it exceeds `bytesMax`. */
/** @type {(address: string, bytesMax: number) => Promise<string>} */
export async function fetchScenario(address, bytesMax) {
  const response = await fetch(address).catch(() => {
    throw new Error("the file cannot be loaded; its server is unreachable, or this page may not read it");
  });
  if (!response.ok) throw new Error(`the file cannot be loaded (HTTP ${response.status})`);
  const text = await textOf(await readAtMost(response, bytesMax));
  if (text.trim() === "") throw new Error("the file is empty");
  // For a missing file, some servers send an HTML page with status 200.
  if (/^\s*<(!doctype html|html)/i.test(text)) throw new Error("the server sent a web page instead of the file");
  return text;
}

/** @type {(response: Response, bytesMax: number) => Promise<Blob>} */
async function readAtMost({ body }, bytesMax) {
  const bytes = new Uint8Array(bytesMax);
  let length = 0;
  await body?.pipeTo(
    new WritableStream({
      write(part) {
        if (length + part.length > bytesMax) throw new Error(`the file is larger than ${bytesMax / 1024} KiB`);
        bytes.set(part, length);
        length += part.length;
      },
    }),
  );
  return new Blob([bytes.subarray(0, length)]);
}

/** Unlike `file.text()`, a `FileReader` also reads UTF-16 with a byte order mark. */
/** @type {(file: Blob) => Promise<string>} */
async function textOf(file) {
  const reader = new FileReader();
  await new Promise((resolve) => {
    reader.onloadend = resolve;
    reader.readAsText(file);
  });
  const text = String(reader.result ?? "");
  // The reader reports no invalid bytes, but their replacements are longer. A valid file can contain U+FFFD, too.
  if (text.includes("\ufffd") && new Blob([text]).size > file.size) throw new Error("the file is not text in UTF-8");
  return text;
}
