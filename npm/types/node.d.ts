// The parts of Node's API that the package uses, for `cargo xtask test scripts`. Not part of the package.

declare const process: {
  argv: string[];
  env: Record<string, string | undefined>;
  exitCode: number | undefined;
  pid: number;
  stdin: AsyncIterable<Uint8Array>;
  stdout: { write(text: string): void; on(event: "error", listener: (error: { code?: string }) => void): void };
  getuid?(): number;
  exit(code: number): never;
};

declare module "node:child_process" {
  export function spawnSync(
    program: string,
    args: string[],
    options: { env: typeof process.env; stdio: "inherit" },
  ): { error?: Error; status: number | null };
}

declare module "node:crypto" {
  interface Hash {
    update(data: string | Uint8Array): Hash;
    digest(encoding: "hex"): string;
  }
  export function createHash(algorithm: string): Hash;
  export function randomUUID(): string;
}

declare module "node:fs" {
  type Stats = Record<"mode" | "uid" | "gid", number> & Record<"isFile" | "isDirectory" | "isSymbolicLink", () => boolean>;
  export const constants: { W_OK: number };
  export const realpathSync: { native(path: string): string };
  export function accessSync(path: string, mode: number): void;
  export function appendFileSync(path: string, text: string): void;
  export function chmodSync(path: string, mode: number): void;
  export function chownSync(path: string, uid: number, gid: number): void;
  export function existsSync(path: string): boolean;
  export function lstatSync(path: string, options: { throwIfNoEntry: false }): Stats | undefined;
  export function mkdirSync(path: string, options: { recursive: true }): void;
  export function readFileSync(path: string | URL): Uint8Array;
  export function readFileSync(path: string | URL, encoding: "utf8"): string;
  export function readlinkSync(path: string): string;
  export function renameSync(from: string, to: string): void;
  export function rmSync(path: string, options: { force: true }): void;
  export function statSync(path: string, options: { bigint: true; throwIfNoEntry: false }): { dev: bigint; ino: bigint } | undefined;
  export function statSync(path: string, options: { throwIfNoEntry: false }): Stats | undefined;
  export function writeFileSync(path: string, text: string, options?: { flag: "wx"; mode?: number; flush: true }): void;
}

declare module "node:path" {
  export const delimiter: string;
  export function basename(path: string): string;
  export function dirname(path: string): string;
  export function join(...parts: string[]): string;
  export function resolve(...parts: string[]): string;
}

declare module "node:stream/consumers" {
  export function text(stream: AsyncIterable<Uint8Array>): Promise<string>;
}

declare module "node:util" {
  type Option = { type: "string" | "boolean"; short?: string; multiple?: boolean };
  export function parseArgs(config: { args: string[]; options: Record<string, Option>; allowPositionals: true }): {
    values: object;
    positionals: string[];
  };
}
