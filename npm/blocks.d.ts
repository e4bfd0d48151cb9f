import type { FencePost } from "./fence-post.js";

/**
 * Creates a figure for every code block in the language `fencepost` below `root`, and returns the
 * new figures. The module does this by itself when it loads and whenever the page changes.
 *
 * A block sets attributes of its figure with lines such as `theme = "dark"` before the first line that
 * begins with `[` or `{`, or with `data-` attributes on its `pre`. A line takes precedence.
 */
export function createFigures(root?: ParentNode): FencePost[];
