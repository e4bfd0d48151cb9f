/** A built-in scenario. */
export interface Story {
  /** Name, as in `fencepost run NAME`. */
  name: string;
  title: string;
  about: string;
  /** The scenario's lesson in one sentence. */
  takeaway: string;
  /** The document in TOML. */
  document: string;
}

/** The built-in scenarios, sorted by name. */
export const stories: Story[];
