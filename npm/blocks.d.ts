import type { FencePost } from "./fence-post.js";

/**
 * Creates a figure for every code block in the language `fencepost` below `root`, and returns the
 * new figures. The module does this by itself when it loads and whenever the page changes.
 */
export function createFigures(root?: ParentNode): FencePost[];

/** @deprecated Use `createFigures`. */
export const enliven: typeof createFigures;
