// Downloads the file that the attribute `src` of <fence-post> names.

/** Returns the text of a file. Stops the download as soon as it exceeds `bytesMax`. */
/** @type {(address: string, bytesMax: number) => Promise<string>} */
export async function fetchScenario(address, bytesMax) {
  const response = await fetch(address).catch(() => {
    throw new Error("the file cannot be loaded; its server is unreachable, or this page may not read it");
  });
  if (!response.ok) throw new Error(`the file cannot be loaded (HTTP ${response.status})`);
  const text = decode(await readAtMost(response, bytesMax));
  if (text.trim() === "") throw new Error("the file is empty");
  // For a missing file, some servers send an HTML page with status 200.
  if (/^\s*<(!doctype html|html)/i.test(text)) throw new Error("the server sent a web page instead of the file");
  return text;
}

/** @type {(response: Response, bytesMax: number) => Promise<Uint8Array>} */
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
  return bytes.subarray(0, length);
}

/** @type {(bytes: Uint8Array) => string} */
function decode(bytes) {
  const [first, second] = bytes;
  let encoding = "utf-8";
  if (first === 0xff && second === 0xfe) encoding = "utf-16le";
  if (first === 0xfe && second === 0xff) encoding = "utf-16be";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new Error("the file is not text in UTF-8");
  }
}
