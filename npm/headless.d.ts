// The functions of the generated `headless.js` that `program.js` calls. `crates/headless` describes them.

export function initSync(options: { module: Uint8Array }): void;
export function describe_figures(): string;
export function draw_block(text: string, file: string | undefined, app: string | undefined, includesFiles: boolean): string;
export function draw_document(document: string, options: string, isSvg: boolean): string;
export function hint(word: string, known: string): string | undefined;
export function lint(document: string): string;
export function is_scenario_file(name: string, text: string): boolean;
export function without_comments(text: string): string;
