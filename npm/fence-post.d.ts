/** The verdict of a run. */
export interface FigureVerdict {
  title: string;
  /**
   * "good" only after a search has found no damage from other faults. The figure then sends the verdict again. The search
   * starts when you read `verdict`, listen for it on the element or set `hide-after`, or when the reader uses the figure.
   * A figure with `control` does not search.
   */
  tone: "good" | "bad" | "warn" | "plain";
  /** What happened to the data or to the lock, in one or two sentences. */
  sentence: string;
  /** Why it happened. Can be empty. */
  explanation: string;
  assessment: {
    data: "intact" | "damaged" | "open" | "not-modelled";
    availability: "ok" | "lost" | "stuck" | "no-progress";
    data_text: string;
    availability_text: string;
  };
  /** Numbers of the verdict by name. Names that end in `_us` are times in microseconds. */
  numbers: Record<string, number>;
}

/** Events of `<fence-post>`. */
export interface FencePostEvents {
  "fencepost-ready": CustomEvent<{ link: string }>;
  "fencepost-verdict": CustomEvent<FigureVerdict>;
  "fencepost-playhead": CustomEvent<{ at_us: number }>;
  "fencepost-playing": CustomEvent<{ playing: boolean }>;
  "fencepost-change": CustomEvent<{ link: string; edited: boolean }>;
  "fencepost-error": CustomEvent<{ message: string }>;
  "fencepost-crash": CustomEvent<{ message: string }>;
}

/** Attributes of `<fence-post>`. */
export interface FencePostAttributes {
  /** Name of a built-in scenario. */
  story?: string;
  /** Name of one of its variants. */
  variant?: string;
  /** Position of the playhead, for example `19.05s`. */
  at?: string;
  /** ID of the selected fault. */
  fault?: string;
  /** Link to a Fencepost page, or its fragment. Takes precedence over the attributes above. */
  link?: string;
  /** Scenario document, name of a built-in scenario, or link. */
  document?: string;
  /** URL of a file with a scenario document. `story`, `link` and `document` take precedence. */
  src?: string;
  /** Default: light or dark like the page behind the figure. */
  theme?: "light" | "dark";
  /** `eager` loads the figure before it comes into view. Default: `lazy`. */
  loading?: "eager" | "lazy";
  /** URL of a Fencepost page. Adds a link that opens the figure's document there. */
  app?: string;
  /** Instant such as `4s`: hides the verdict and everything after it until `reveal()`. */
  "hide-after"?: string;
  /** Adds the buttons Pause, Clock skew and Failover, which readers can drag onto a lane, and Remove. */
  "add-faults"?: boolean | "" | "true" | "false";
  /** Adds "Now", the picture of the system at the playhead. */
  now?: boolean | "" | "true" | "false";
  /** Shows the servers' logs beside the timeline, while a step is about one. With `control`: always, below it. */
  logs?: boolean | "" | "true" | "false";
  /** Adds the lock's settings and their tolerances. The value can be a goal: "outage:30s,takeover:90s". */
  tune?: boolean | string;
  /** Makes a small figure with one slider: "fault.gc.for=1s..18s", "lock.kind=etcd,redis", "fence" or "none". */
  control?: string;
  /** With `control`: the value at which it starts. */
  value?: string;
  /** With `control`: its name. */
  label?: string;
  /** With `control`: a text below the figure. */
  caption?: string;
  /** With `control`: the processes that have a lane, such as "W1,W2,storage". */
  lanes?: string;
  /** With `control`: the time range, such as "4s..20s". */
  view?: string;
  /** With `control`: the workers whose program is listed, such as "W1", or "workers" for all. */
  listing?: string;
  /** With `control`: the number of the verdict that the sentence reports, such as "longest_takeover". */
  number?: string;
  /** Height in pixels to reserve until the figure is live. A second number is for narrow screens: "700 800". */
  height?: string | number;
}

/** The element `<fence-post>`: an interactive figure of a scenario. */
export class FencePost extends HTMLElement {
  /** Fragment of a link to the current document. Can be set to a fragment or to a full URL. */
  link: string;
  /** The current document as TOML. Can be set to a document, the name of a scenario, or a link. */
  document: string;
  /** The current verdict; undefined until the figure is live. */
  readonly verdict: FigureVerdict | undefined;
  /** Position of the playhead in microseconds; undefined until the figure is live. */
  readonly at_us: number | undefined;
  /** True if the figure is loaded and interactive. */
  readonly isLive: boolean;
  /** Loads the figure even if it is not in view, and retries a `src` that has failed. Resolves when it is live or has failed. */
  load(): Promise<void>;
  /** Moves the playhead to `at_us` microseconds. Throws a `TypeError` if that is not a number >= 0. */
  seek(at_us: number): void;
  /** Starts playback at `speed` times real time (default: 4). Throws a `TypeError` if that is not a number >= 1. */
  play(speed?: number): void;
  /** Pauses playback. */
  pause(): void;
  /** Shows what the attribute `hide-after` hides, and removes the attribute. */
  reveal(): void;

  addEventListener<K extends keyof FencePostEvents>(
    type: K,
    listener: (this: FencePost, event: FencePostEvents[K]) => unknown,
    options?: boolean | AddEventListenerOptions,
  ): void;
  addEventListener(
    type: string,
    listener: EventListenerOrEventListenerObject,
    options?: boolean | AddEventListenerOptions,
  ): void;
}

declare global {
  interface HTMLElementTagNameMap {
    "fence-post": FencePost;
  }
}

/** The element in JSX: its own attributes and events, and those of every HTML element. */
type InJsx<Common> = Omit<Common, keyof FencePostAttributes> &
  FencePostAttributes & { [Name in keyof FencePostEvents as `on${Name}`]?: (event: FencePostEvents[Name]) => void };

// A project usually has only one of these frameworks. `@ts-ignore` allows the others to be missing.
// @ts-ignore
declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      // @ts-ignore
      "fence-post": InJsx<import("react").DetailedHTMLProps<import("react").HTMLAttributes<FencePost>, FencePost>>;
    }
  }
}
// @ts-ignore
declare module "preact" {
  namespace JSX {
    interface IntrinsicElements {
      // @ts-ignore
      "fence-post": InJsx<import("preact").HTMLAttributes<FencePost>>;
    }
  }
}
// @ts-ignore
declare module "solid-js" {
  namespace JSX {
    interface IntrinsicElements {
      // @ts-ignore
      "fence-post": InJsx<import("solid-js").JSX.HTMLAttributes<FencePost>>;
    }
  }
}
