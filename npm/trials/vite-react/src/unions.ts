// Checks that the types of results offer their names, and still accept every string.
import type { Report, SearchBounds } from "fencepost/core";
import { importLogs } from "fencepost/core";

type Data = Report["assessment"]["data"];

// For a plain `string`, `Extract` would give `never`.
export const offered: Extract<Data, "damaged"> = "damaged";
export const accepted = (name: string): [Data, SearchBounds] => [name, { kinds: [name] }];
export const read = (data: Data): string => data;

export const imported = (file: File) => importLogs(file.stream());
