/** A scenario document: TOML or JSON as a string, or the parsed JSON value. */
export type ScenarioDocument = string | object;

/** Changes to a document before it runs. They apply in this order: variant, set, seed. */
export interface Options {
  /** Name of the variant to run. */
  variant?: string;
  /** New values by path: `{ 'worker.A.margin': '3s', 'store.billing.kind': 'unfenced' }`. */
  set?: Record<string, string | number | boolean>;
  /** Seed of the random number generator, an integer from 0 to 2^53 - 1. */
  seed?: number;
}

/**
 * Runs a scenario and returns its report, the same object as `fencepost run --format json`.
 * Throws a `ScenarioError`.
 */
export function run(
  document: ScenarioDocument,
  options?: Options & { format?: "json"; trace?: boolean },
): Promise<Report>;
/** Runs a scenario and returns its report as text. Throws a `ScenarioError`. */
export function run(document: ScenarioDocument, options: Options & { format: "markdown" | "table" }): Promise<string>;

/** Options of a picture. */
export interface SvgOptions {
  /** Default: `both`, of which the reader's system selects one. */
  theme?: "light" | "dark" | "both";
  /** Width in pixels, from 320 to 4000. Default: 1000. */
  width?: number;
  /** `all` draws the whole run with every lane. Default: `steps`. */
  detail?: "steps" | "all";
  /** Plays the run again and again, also inside an `<img>`. */
  animated?: boolean;
}

/** Returns the verdict, the timeline and the steps as SVG, like `fencepost run --format svg`. Throws a `ScenarioError`. */
export function svg(document: ScenarioDocument, options?: Options & SvgOptions): Promise<string>;

/** Options of a figure with one control. */
export interface FigureOptions {
  /** Setting of the slider: `'fault.gc.for=1s..18s'`, `'lock.kind=etcd,redis'`, `'fence'` or `'none'` (default). */
  control?: string;
  /** Value at which the slider starts. Default: that of the scenario. */
  value?: string;
  /** Name of the slider. */
  label?: string;
  /** Text below the figure. */
  caption?: string;
  /** Processes that have a lane: `'W1,W2,storage'`. */
  lanes?: string;
  /** Time range: `'4s..20s'`. */
  view?: string;
  /** Workers whose program is listed, with the line of the pause marked: `'W1'`, or `'workers'` for all. */
  listing?: string;
  /** Number of the verdict that the sentence reports: `'longest_takeover'`. */
  number?: string;
  /** Adds the servers' logs below the timeline. */
  logs?: boolean;
  /** Address of a Fencepost page or of `frame.html`. Adds the link "Explore". */
  app?: string;
  /** Least number of positions of a range. Default: 40. */
  frames?: number;
  /** Address of the folder with this package's `fencepost-figure.css` and `.js`. Default: both are in the HTML. */
  files?: string;
}

/** Returns the HTML of a pre-rendered figure, like `fencepost figure`. Throws a `ScenarioError`. */
export function figure(document: ScenarioDocument, options?: Options & FigureOptions): Promise<string>;

/**
 * Finds the outcome for every value of a duration, such as the start of a pause. Returns the same object as
 * `fencepost odds --json`. Throws a `ScenarioError`.
 *
 * @param vary The path of the duration and its range: `{ 'fault.a-pause.at': '0s..60s' }`.
 */
export function odds(document: ScenarioDocument, vary: Record<string, string>, options?: Options): Promise<Odds>;

/**
 * Lists the changes that repair damage, a lost or stuck lock, or a stalled job. Returns the same object as
 * `fencepost fix --json`. Throws a `ScenarioError`.
 *
 * @param vary The start or the length of a fault, and its range: `{ 'fault.a-pause.at': '0s..60s' }`.
 *   Default: samples of the starts of the first four faults.
 */
export function fix(document: ScenarioDocument, vary?: Record<string, string>, options?: Options): Promise<Fixes>;

/**
 * Searches for faults that violate safety. Returns the same object as `fencepost search --json`. Throws a `ScenarioError`.
 */
export function search(document: ScenarioDocument, options?: Options & SearchBounds): Promise<SearchResult>;

/**
 * Computes which faults the settings of the lock survive, and how long a takeover takes. Returns the same object as
 * `fencepost tolerances --json`. Throws a `ScenarioError`.
 */
export function tolerances(document: ScenarioDocument, options?: Options): Promise<Tolerances>;

/**
 * Finds settings that meet goals. Returns the same object as `fencepost tune --json`. Throws a `ScenarioError`, but not
 * for goals that contradict each other: see `conflict`.
 */
export function tune(document: ScenarioDocument, goals: Goals, options?: Options): Promise<Tuning>;

/**
 * Computes one table of locks against faults. Returns the same object as `fencepost compare --json`. Throws a
 * `ScenarioError`.
 */
export function compare(document: ScenarioDocument, options?: Options & CompareOptions): Promise<LockTable>;

/** Rows and store of a table of locks. */
export interface CompareOptions {
  /** Kinds of lock service, client libraries, or `own` for the lock of the document. */
  locks?: string[];
  /** Turns the store's fence on or off in all rows. Default: as in the document. */
  fence?: boolean;
}

/** Goals for the tolerances. At least one is required. */
export interface Goals {
  /** Durations by fault: `{ outage: '30s' }`. Faults: `outage`, `outage_refused`, `outage_silent`, `latency`, `pause`, `job`. */
  survive?: Record<string, string>;
  /** Longest takeover after a crash: `'90s'`. */
  takeover?: string;
}

/** A log or settings: a text, its bytes in UTF-8, or a stream of either. */
export type ImportInput = string | Uint8Array | AsyncIterable<string | Uint8Array> | WebStream;

/** A `ReadableStream`, such as `file.stream()`. This type needs neither the library `dom` nor Node's types. */
export type WebStream = { getReader(): { read(): Promise<{ done: boolean; value?: string | Uint8Array }> } };

/**
 * Turns logs and settings into a scenario. Returns the same object as `fencepost import --json`. Throws a
 * `ScenarioError` if no input has a known format.
 *
 * @param inputs One input, or several by their names: `{ 'a.log': text, 'b.log': stream }`.
 */
export function importLogs(inputs: ImportInput | Record<string, ImportInput>): Promise<Import>;

/** Limits of a search. */
export interface SearchBounds {
  /** Maximum number of faults in one run, from 1 to 8. Default: 2. */
  faults?: number;
  /** Kinds of fault to try. Default: the faults of `compare`, as in `fencepost search`. */
  kinds?: FaultKind[];
  /** Maximum number of simulations, including those that reduce the faults. Default: 10,000. */
  budget?: number;
}

/**
 * Runs a document and each of its variants, and checks their expectations.
 * Throws a `ScenarioError` if the document is invalid.
 */
export function check(document: ScenarioDocument): Promise<CheckResult>;

/**
 * Judges a document and its variants before they run: risky settings, settings without effect, and invalid values.
 * The array is empty if there is nothing to report.
 */
export function lint(document: ScenarioDocument): Promise<Finding[]>;

/** Returns the JSON Schema (draft 2020-12) of scenario documents. */
export function schema(): Promise<Record<string, unknown>>;

/** Error for an invalid document or invalid options. Its message has one line for each problem. */
export class ScenarioError extends Error {
  problems: Problem[];
}

/** A problem in a document or in the options. */
export interface Problem {
  /** Name of the variant with the problem; null for the document without a variant. */
  variant: string | null;
  /** Path of the value, as in `set`; null if only the line is known. */
  path: string | null;
  /** Line in the document, from 1; null if unknown. */
  line: number | null;
  message: string;
  /** Suggested correction. */
  hint: string | null;
}

/** A setting that violates a rule. docs/commands/lint.md describes the rules. */
export interface Finding {
  /** Name of the rule, for example `unchecked-writes`. */
  rule: LintRule;
  /** `error` or `warning`. */
  level: LintLevel;
  /** Name of the variant with the setting; null for the document without a variant. */
  variant: string | null;
  /** Path of the value, as in `set`; null if only the line is known. */
  path: string | null;
  /** Line in the document, from 1; null if unknown. */
  line: number | null;
  text: string;
  /** Suggested correction in words. */
  hint: string | null;
  /** Suggested correction, in the format of the option `set`. */
  fix: Record<string, string> | null;
}

/** Report of a run. All times are in microseconds of true time since the start of the scenario. */
export interface Report {
  /** Title of the document. */
  scenario: string;
  seed: number;
  /** Time at which the simulation stopped early, because it had too many events. */
  stopped_at_us?: number;
  headline: Headline;
  verdict: Verdict;
  grants: Grant[];
  writes: Write[];
  events: Event[];
  load: Load;
  why: Why[];
  counterfactuals: Counterfactual[];
  assessment: Assessment;
  focus?: Focus;
  /** Delayed writes that replaced a newer value of the same worker. They damage the data, but `verdict` has no number for them. */
  own_overwrites?: number;
  programs?: Program[];
  /** What a run without damage rests on. */
  assumptions?: TestedAssumption[];
  /** SHA-256 of the trace in hexadecimal. Requires the option `trace`. */
  digest?: string;
  /** Lines of the trace. Requires the option `trace`. */
  trace?: string[];
}

/** The listing of the workers that share a program. */
export interface Program {
  workers: string[];
  /** The first line has the number 1. */
  lines: ProgramLine[];
  /** What the client does meanwhile. */
  behaviour: Behaviour[];
}

export interface ProgramLine {
  text: string;
  /** Number of loops around the line. */
  depth: number;
}

export interface Behaviour {
  text: string;
  /** Path of the deciding key in the document. */
  key: string;
  /** "document", "preset" or "default". */
  source: BehaviourSource;
}

/** A default or a read without which the run would be unsafe. */
export interface TestedAssumption {
  text: string;
  /** Summary of the run without it. */
  otherwise: string;
  /** Changes that give that run. */
  set: Record<string, string>;
}

/** Judgement of a run. docs/formats/verdict.md defines the values. */
export interface Judgement {
  /** `intact`, `damaged`, `open` (the run ended before it had settled) or `not-modelled` (there is no store). */
  data: DataState;
  /** `ok`, `lost`, `stuck` or `no-progress`. */
  availability: Availability;
}

/** The verdict in two lines, and the steps that led to it. */
export interface Focus {
  /** Outcome in at most 15 words. */
  summary: string;
  /** Events behind the outcome, in one line. May be empty. */
  cause: string;
  /** Start of the time range that shows the steps. */
  from_us: number;
  to_us: number;
  /** At most six steps, in order of time. */
  steps: FocusStep[];
  /** Consecutive parts of the time without work that `summary` names. Empty for any other summary. */
  wait?: WaitPart[];
  /** The part that each enabled fault plays. */
  faults?: FaultEffect[];
  /** False if the causes are only estimated: for a recording, or a very long run. */
  tested?: boolean;
}

/** An interval in which one thing kept the next worker out. */
export interface WaitPart {
  from_us: number;
  until_us: number;
  text: string;
}

/** Result of comparing a run with the same run without one fault. */
export interface FaultEffect {
  id: string;
  /** "causes", "prevents", "changes", "none" or "untested". */
  role: FaultRole;
  text: string;
}

export interface FocusStep {
  at_us: number;
  process: string;
  text: string;
}

/** A `Judgement` with a text for each part. */
export interface Assessment {
  data: DataState;
  availability: Availability;
  data_text: string;
  availability_text: string;
}

/** The outcome of a run in words. */
export interface Headline {
  sentence: string;
  /** Causes of the outcome. Can be empty. */
  because: string;
  /** Fault and settings that no log states, and on which the outcome rests. */
  assumed?: string;
  /** Likely mistake in the document of an unsafe run. */
  flaw?: string;
}

/** The outcome of a run in numbers. */
export interface Verdict {
  /** Time during which two workers both believed that they held the same lock and still had a use for it. */
  overlap_us: number;
  /** Part of `overlap_us` in which both workers ran, so that both could act under the lock. */
  concurrent_holders_us: number;
  /** Writes accepted after a newer grant of the lock had been issued. */
  stale_accepted: number;
  /** Stale writes accepted after the newer holder had accessed the same store. */
  corrupting: number;
  /** Writes accepted from a worker without a grant of the store's lock, while another worker had one. */
  unlocked_accepted: number;
  /** Stale writes rejected. */
  stale_rejected: number;
  /** Writes rejected although their worker was the newest holder and its lease was valid. */
  valid_rejected: number;
  /** Effects applied twice, for example invoices charged twice. */
  duplicates: number;
  /**
   * Grants whose token is not above every earlier token of the same lock. A worker that acquires the lock again from
   * the same leader may get the same term again.
   */
  token_regressions: number;
  /** Acknowledged grants and writes that were lost later. */
  lost_acks: number;
  /** Reads that returned an older value than one already acknowledged. */
  stale_reads: number;
  /**
   * Time during which a worker waited for a lock and no worker could act under it. A crashed, paused or finished holder
   * cannot act.
   */
  gap_us: number;
  /** Longest single period of `gap_us`. */
  longest_takeover_us: number;
  /** Leases lost by running, connected holders. */
  spurious_losses: number;
  /** Items that no worker has written or will write. A job or a scheduled run without a number of items counts as one. */
  unfinished: number;
  /** Time during which two running workers worked under the same lock, whatever they believed. */
  concurrent_work_us: number;
}

/** A lock that the service granted to a worker. */
export interface Grant {
  at_us: number;
  lock: string;
  worker: string;
  /** Fencing token; null if the lock service issues none. */
  token: number | null;
  /** First deadline of the lease; null if the lock has no lease. */
  until_us: number | null;
  /** Times at which the worker would stop without another renewal, in the order in which it set them. */
  stops_us: number[];
}

/** A worker's write with the store's decision. */
export interface Write {
  /** Time of the decision. */
  at_us: number;
  store: string;
  worker: string;
  /** Token that the write carried. */
  token: number | null;
  accepted: boolean;
  /** True if a newer grant of the lock had been issued by then. */
  stale: boolean;
  /** Reason for the decision, in words. */
  reason: string;
}

/** An event of the run. */
export interface Event {
  /** Number of the event, from 1. */
  n: number;
  at_us: number;
  process: string;
  /** Kind of the event, for example `write-rejected`. */
  kind: EventKind;
  text: string;
}

/** Load on the lock service. */
export interface Load {
  /** Maximum number of waiting workers that woke for the end of one grant. */
  max_woken: number;
  /** Successful renewals. */
  renewals: number;
  renewals_per_second: number;
}

/** Causes of a number in the verdict. */
export interface Why {
  /** Names of the numbers in the verdict, without the unit. Several if the same write counts for each. */
  numbers: string[];
  /** Number of further cases of the first number. */
  more_cases: number;
  /** Events that led to the first case, in order. */
  chain: Link[];
}

/** An event in a chain of causes. */
export interface Link {
  /** Number of the event in `events`. */
  n: number;
  at_us: number;
  process: string;
  text: string;
  /**
   * True if the worker could have known of the event before it acted. Null for the worker's own
   * events and for chains without an act.
   */
  observable: boolean | null;
}

/** The same scenario with one change: without a fault, or with a protection switched on or off. */
export interface Counterfactual {
  /** The change in words. */
  what: string;
  /** The change, in the format of the option `set`. */
  set: Record<string, string>;
  /** The verdict in words. */
  sentence: string;
  /** Numbers of the verdict that differ, with their new values. */
  verdict: Partial<Verdict>;
}

/** Outcomes for every value of a duration, in whole milliseconds. A fault's start between two of them is listed if it is worse than both. */
export interface Odds {
  /** The basis of the model, and what it leaves out. */
  evidence?: Evidence;
  /** Number of simulations. */
  runs: number;
  /** Share of the values whose outcome is proven, from 0 to 1. The others are sampled. */
  proven: number;
  /** Share of the values that do harm, from 0 to 1. */
  harm: number;
  /**
   * Longest length of the fault for which no start does harm. Null if no such length is known, and if the duration is
   * not the start or the length of a fault. Missing if two durations vary. Its claim says what it leaves out.
   */
  longest_safe_us?: number | null;
  /** The range in parts with the same outcome. Missing if two durations vary. */
  intervals?: Interval[];
  /** A row for each of about 20 values of the second duration. Missing if one duration varies. */
  rows?: OddsRow[];
  /** Share of the values whose outcome is unknown, from 0 to 1. They may do harm. */
  unknown: number;
  /** The answers as data. */
  claims?: Claim[];
}

/** Outcomes for one value of the second duration. */
export interface OddsRow {
  /** The value of the second duration. */
  value_us: number;
  proven: number;
  harm: number;
  intervals: Interval[];
}

/** Consecutive values with the same outcome. */
export interface Interval {
  /** First value. */
  from_us: number;
  /** Last value. */
  to_us: number;
  /**
   * `safe`, `stalled` (work remains that no worker can do), `harm` (data is damaged), `invalid` (the scenario cannot
   * have this value) or `unknown` (not examined, or the run did not settle).
   */
  outcome: IntervalOutcome;
  /** True if every value has this outcome. False if only some were simulated. */
  proven: boolean;
  /** Numbers of the verdict. Null if the outcome is `invalid` or `unknown`. */
  verdict: VerdictRange | null;
  /** Null if the values are invalid or were not examined. */
  assessment: Judgement | null;
  /** Reason for which the runs did not settle, if that makes the outcome `unknown`. */
  unsettled: string | null;
}

/** The numbers of a `Verdict`. Times, and numbers that change within the interval, have a lowest and a highest value. */
export type VerdictRange = { [name in keyof Verdict]: number | { min: number; max: number } };

/** Failures of a scenario, and the changes that repair them. */
export interface Fixes {
  /** Number of simulations. */
  runs: number;
  /** Share of harmful runs without a change, from 0 to 1, over all examined starts and lengths of the fault. */
  harm: number;
  /** Cost without a change. */
  cost: Cost;
  /** Changes that remove the cause come first, then the general protection. */
  fixes: Fix[];
  /** Runs that went wrong, and on which the changes were tried. */
  failures: FailedRun[];
  /**
   * True if all runs settled without a failure: no tried fault, and no retry of a holder, damages the data, leaves the job
   * undone or the lock stuck. A `harm` of 0 does not imply this.
   */
  nothing_to_fix: boolean;
  /** If there is nothing to fix: a sentence about another fault that would do damage. */
  warning?: string | null;
  /** What the scenario as written rests on, if it has no damage. */
  assumptions?: TestedAssumption[];
  /** Single changes that were simulated and did not help. */
  tried: string[];
  /** False if the search was interrupted, or if its budget did not suffice for all changes. */
  complete: boolean;
  /** The failures in words. */
  text: string;
  /** The varied values in words. */
  covers: string;
  evidence?: Evidence;
  /** The answers as data. */
  claims?: Claim[];
  table?: FixTable;
}

/** The remedies against faults. */
export interface FixTable {
  /** Names of the columns that tell something, in order. `notes` has the result of the others. */
  columns: string[];
  /** The scenario as it is, and then at most six remedies. Empty if there is nothing to repair. */
  rows: FixTableRow[];
  /** Sentences about the other columns, and about the assumptions of the cells that hold. */
  notes: string[];
  /** The first row, also if there is nothing to repair. It then has `clock-drift`, and `other-starts` if the scenario has faults. */
  as_it_is?: FixTableRow | null;
}

/** The result of a cell in one word. The four between `damage` and `none-found` mean "no damage, but". */
export type Mark =
  | "damage"
  | "granted-twice"
  | "not-done"
  | "stuck-lock"
  | "lost-lock"
  | "none-found"
  | "unknown"
  | (string & {});

export interface FixTableRow {
  /** Index into `fixes`; null for the scenario as it is. */
  fix: number | null;
  title: string;
  /** For a longer duration, the length of the scenario's own fault up to which the failure is gone. */
  reach_us: number | null;
  /** By column: `this-run`, `own-fault`, the faults of `compare`, and `own-retry`. */
  cells: Record<string, FixCell>;
}

/** One remedy against one fault. */
export interface FixCell {
  /** Unlike `result`, it is not only about `failure`. */
  mark?: Mark;
  result: CellResult;
  /** The failure that `result` is about. */
  failure: FailureKind;
  /** The effect on the data, as in `compare`. */
  data: DataState;
  /** True if a run has damage, or two workers at once without a store. A lost grant alone does not count. */
  unsafe: boolean;
  at_risk: boolean;
  /** True if the result is worse than in the first row. */
  new: boolean;
  text: string;
  /** Changes that give the cell's run, with those of the remedy. Null if the cell was not tried. */
  set: Record<string, string> | null;
  /** The part of the page's address that opens that run. */
  link: string | null;
  /** The run in which the work stops, if `mark` is `granted-twice` or `unknown`. */
  work?: StoppedWork | null;
  /** What the result rests on; null if the cell is a single run. */
  coverage?: FaultCoverage | null;
}

/** The second result of a cell, with its own run. */
export interface StoppedWork {
  /** `stuck-lock` or `not-done`. */
  mark: Mark;
  text: string;
  set: Record<string, string> | null;
  link: string | null;
}

/** The single faults that were tried for an answer. */
export interface FaultCoverage {
  /** Names of the processes that they hit. */
  targets: string[];
  /** The least and the greatest length, delay or jump; null if no fault has one. */
  shortest_us: number | null;
  longest_us: number | null;
  runs: number;
  /** Number of runs without a result. */
  unsettled: number;
  /** Steps of the programs that no run has reached, in words. */
  unreached: string[];
  /** False if the search has ended early: at the first failure, or at the end of its budget. */
  complete: boolean;
  /** False if the job is too long for a run, so that no fault hit its last part. */
  whole_job?: boolean;
  /** All this in one line. */
  text: string;
}

export type CellResult = "holds" | "at-risk" | "reduced" | "fails" | "unknown" | (string & {});

/** How well the model of the workers' product is known. */
export interface Evidence {
  /** "measured" if the tests compare the model with a recording, "read" if it follows the product's source. */
  level: EvidenceLevel;
  /** Version that was measured or read. */
  version: string;
  /** Behavior of the product that the model lacks, and that could change the result. */
  not_modelled: string[];
  /** Name of the product; empty for a general model. */
  product: string;
  /** Place of the recording in the repository. */
  recording: string | null;
  /** The entries of `not_modelled` that could turn a safe result into damage. */
  could_do_damage?: string[];
  /** The entries of `could_do_damage` that make a result without damage unknown. */
  leaves_open?: string[];
  /** Lines of the document that rule out such damage, as `deployment = ["no-standby"]`. */
  rests_on?: string[];
}

/** A run that went wrong. */
export interface FailedRun {
  /** "damage", "no-progress", "stuck" or "lost". Without a store, "damage" means that two workers work at once. */
  failure: FailureKind;
  /** A clause such as "A's pause lasts 20 s". Empty for the scenario as written. */
  condition: string;
  /** Changes that give this run, in the format of the option `set`. */
  set: Record<string, string>;
  /** `new` if the fix creates the failure, `repeated-write` if the holder repeats its own write, or else `remains`. */
  origin?: FailureOrigin;
}

/** A change that repairs a failure. */
export interface Fix {
  name: string;
  /** The change, in the format of the option `set`. */
  set: Record<string, string>;
  /** Share of runs that still do harm, from 0 to 1. */
  harm: number;
  /** True if every start was examined. False if some were sampled. */
  proven: boolean;
  /** Longest length of the fault for which the change prevents harm, such as "15s". Null if none was found. */
  limit: string | null;
  cost: Cost;
  /** "setting", "upgrade", "code-change", "other-lock" or "operation". */
  sort: FixSort;
  /** Names of the settings in the library or server, or the version to upgrade to. */
  settings: string[];
  /** Every setting that it changes, in the product's unit and syntax, by format. */
  as?: Record<string, string>;
  /** For each format, where its text belongs. */
  places?: Record<string, string>;
  /** The `failure` of the run that it repairs. */
  repairs: FailureKind;
  /** True if it removes the failure from that run, false if it only reduces it. */
  removes: boolean;
  /** Its effect in words. */
  text: string;
  /** The runs of its cells that fail, also if it has no row in the table. Apply their `set` after that of the change. */
  still_breaks: FailedRun[];
  /** What to do, as a heading: "Add a fence at ledger". */
  action?: string;
  /** Rule of `lint` that finds an error with this fix, and none without it. */
  lint_error?: LintRule | null;
  /** `prevent` stops the failure from happening, and `protect` makes it harmless. The two take turns in `fixes`. */
  purpose?: Purpose;
  /** Sentences about what the change needs in a real system; may be empty. */
  precondition?: string;
}

/** Cost of a configuration. */
export interface Cost {
  /** Longest time until a waiting worker takes over from a holder that crashes: `takeover_crash` of `tolerances`, if it has one. */
  takeover_us: number;
  /** Average number of renewals per second without faults. */
  renewals_per_second: number;
  /** Number of renewals per second while a worker holds the lock. */
  renewals_per_held_second: number;
  /** False if nobody took over in the simulated time. `takeover_us` is then a lower bound. */
  takes_over: boolean;
}

/** Result of `search`. */
export interface SearchResult {
  /** True if the search found faults that violate safety. False says nothing unless `coverage.complete` is true. */
  found: boolean;
  /** Number of simulations. */
  runs: number;
  /** The faults, as in a scenario document. Empty if the scenario does harm without faults, and if none were found. */
  faults: Fault[];
  /** Verdict of the run with these faults. */
  verdict: Verdict | null;
  /** Link to this run: append it to the address of the page. */
  link: string | null;
  covered: Coverage;
  /** The faults in terms of the workers' listing, such as "Pause A between the check (line 5) and the write (line 6) for 12 s." */
  instruction?: string | null;
  /** True if the faults show a flaw of the lock or the fence, and not only a repeated write. */
  flaw?: boolean;
  /** True if some run has damage because a holder repeats its own write. */
  repeated_write?: boolean;
  /** What the runs with one fault have covered. */
  coverage?: FaultCoverage;
  /** The same as `faults` if two workers work at once without a common store, and otherwise `null`. */
  concurrent_faults: Fault[] | null;
  /** Duration that shows the effect of the faults. It can be longer than the scenario's. */
  duration_us: number | null;
  /** Reason for the end of the search: `complete`, or the budget that it spent, `runs` or `steps`. */
  end: SearchEnd;
  /** The answer in words. */
  sentence: string;
  /** Sentences about runs that did not settle, lost and stuck locks, and what the search covers. */
  notes: string[];
  /** The answers as data. */
  claims?: Claim[];
}

/** A fault of a scenario document. It has further keys, depending on its kind. */
export type Fault = { id: string; kind: FaultKind; at: string } & Record<string, unknown>;

/** What a search has examined, and what happened in its simulations. */
export interface Coverage {
  /** Number of single faults that were tried: each has a kind, a target and a length. */
  single_faults: number;
  /** Share of their starts whose outcome is known, from 0 to 1. */
  starts: number;
  /** Number of simulations with several faults. */
  combinations: number;
  /** Number of simulations in which another worker had to replace the holder. */
  takeovers: number;
  /** Number of simulations with a write after a newer grant. */
  late_writes: number;
  /** Number of simulations in which a store rejected such a write. */
  rejected_tokens: number;
  /** Number of single faults that were not tried at any start. */
  untried_faults: number;
  /** Number of runs that settled or did harm. If it is 0, `found: false` says nothing. */
  judged: number;
  /** Number of runs that did neither. */
  unjudged: number;
  /** Number of judged runs whose availability is `lost`. */
  lost: number;
  /** Number of judged runs whose availability is `stuck`. */
  stuck: number;
  /** Number of judged runs whose availability is `no-progress`. */
  no_progress: number;
}

/** Result of `check`. */
export interface CheckResult {
  /** True if no expectation failed. */
  passed: boolean;
  /** The document as written, then each variant. */
  runs: CheckedRun[];
}

/** A run with its expectations. */
export interface CheckedRun {
  /** Name of the variant; null for the document as written. */
  variant: string | null;
  passed: boolean;
  /** A document without expectations is expected to do no damage. */
  expectations: Expectation[];
}

/** Result of an expectation. */
export interface Expectation {
  /** The expectation, for example `stale_accepted = 0`. */
  what: string;
  passed: boolean;
  /** True if an expectation for a range of values holds for all values that were tried, but is not proven for each. */
  sampled: boolean;
  /** True if the expectation has not passed because the run can neither show nor rule out damage. */
  unknown?: boolean;
  /** The actual result; null if the expectation passed. */
  got: string | null;
  /** The value of a range, or the longer `duration`, that contradicts the expectation, in the format of the option `set`. */
  counterexample: Record<string, string> | null;
}

/** The data sheet of a configuration. */
export interface Tolerances {
  /** Longest outage with refused connections through which the holder keeps the lock. */
  outage_refused: Tolerance;
  /** The same for an outage without answers. */
  outage_silent: Tolerance;
  /** Highest latency that can be added to every round trip. */
  latency: Tolerance;
  /** Longest pause after which the holder still has the lock. */
  pause: Tolerance;
  /** Longest job of a client that does not renew its lease. */
  job: Tolerance;
  /** Longest time until the next worker works after a crash of the holder. */
  takeover_crash: Tolerance;
  /** The same after an orderly stop. */
  takeover_stop: Tolerance;
  /** The same after a crash and a failover of the lock service. */
  takeover_failover: Tolerance;
  /** Longest time in which two workers act if the holder is cut off. */
  overlap: Tolerance;
  /** Shortest pause of the holder that damages data. */
  risk_pause: Tolerance;
  /** Smallest clock jump that damages data. */
  risk_clock_jump: Tolerance;
  /** Smallest clock drift that damages data. */
  risk_drift: DriftTolerance;
  /** Load on the lock service without a fault; null if the client does not keep the lock. */
  requests_per_second: Requests | null;
  /** The holder's settings in microseconds, under their names in the product. */
  settings_us: Record<string, number>;
  /** Null without a value for `overlap`. */
  margin?: Margin | null;
  /** One claim for each tolerance that has a limit. */
  claims?: Claim[];
  evidence?: Evidence;
  /** Assumptions behind the tolerances, as sentences. */
  notes: string[];
  /** Number of simulations. */
  runs: number;
}

/** Least time from the stop of a holder that is cut off to the takeover. */
export interface Margin {
  us: number;
  /** Its share of the lease in parts per million. The margin covers that much clock drift. */
  ppm: number;
}

/** A statement about a set of runs, and how it is known. */
export interface Claim {
  /** Changes of the document that the claim is about, by path. */
  subject: Record<string, string>;
  scope: ClaimScope;
  /** One key with its value: `never`, `shows`, `always`, `takeover_within_us`, `overlap_within_us` or `idle_within_us`. */
  statement: object;
  /** `proven`, `sampled` or `example`. */
  basis: ClaimBasis;
  /** Number of runs of a sampled claim. */
  runs: number | null;
  /** What else happens in every run of the scope: `server-crashes`, `between-servers` or `grant-is-known`. */
  conditions?: ClaimCondition[];
  /** Parts of the document that the search changed or dropped, and values that it assumed. */
  left_out: string[];
  /** A run at the limit, as `link` or as further changes in `set`. */
  witness: object | null;
}

/** The runs that a claim is about. */
export interface ClaimScope {
  /** `nothing`, `duration`, `fault`, `fault-at-any-point` or `added-fault`. */
  varied: ClaimVaried;
  /** Path of the duration, id of the fault, or kind of the added fault. */
  name: string | null;
  /** Smallest and largest size. */
  sizes_us?: number[] | null;
  sizes_ppm?: number[];
  /** First and last start of the fault; null for any time. */
  starts_us: number[] | null;
  /** Length of the runs, if they end before they have settled. */
  duration_us: number | null;
  /** True if the seed, the starts of the workers and the lengths of their jobs stay as in the document. */
  keeps_workers: boolean;
}

/** A table of locks against faults. */
export interface LockTable {
  /** Two sentences that sum up the cells. */
  conclusion?: string;
  /** A sentence about a fault after which the holder's own retry damages the data with any lock. The cells leave that out. */
  own_retry?: string | null;
  setup: LockSetup;
  rows: LockRow[];
}

/** Everything that is the same in all rows. */
export interface LockSetup {
  lease_us: number;
  job_us: number;
  /** Length of a pause, a delay, a partition and a failover, and size of a clock jump. */
  fault_us: number;
  /** True if all stores check fencing tokens. */
  fence: boolean;
  text: string;
  /** A sentence for each change to the program, and for each part that is left out. `text` has them, too. */
  changes?: string[];
  /** A line for each fault, and for each row with needs or settings. */
  notes: string[];
}

/** One lock. */
export interface LockRow {
  lock: string;
  title: string;
  /** What the lock lacks for this store or this lease, and what it would need. */
  needs: string | null;
  /** Settings that decide the cells. */
  settings: string | null;
  /** The times of this row. Only the row `own` can have others than the setup. */
  lease_us?: number;
  job_us?: number;
  fault_us?: number;
  /** Link to the scenario without faults, from `#` on. The claims of the cells are about it. */
  link: string | null;
  /**
   * Cells by fault: `pause`, `delayed-write`, `partition`, `clock-jump`, `server-failure`, `restart`, `crash` and `shutdown`.
   * `failover` is the worse of `server-failure` and `restart`.
   */
  cells: Record<string, LockCell>;
}

/** The worst results over the starts of a fault. They are null if the lock cannot run with this setup. */
export interface LockCell {
  mark?: Mark;
  /** `intact`, `damaged`, or `open` if a run has not settled. */
  data: DataState | null;
  /** True if a run is unsafe or loses a grant, and in a row without a lock. */
  unsafe?: boolean;
  /** `ok`, `lost`, `stuck` or `no-progress`. */
  availability: Availability | null;
  text: string;
  /** Link to the run that is worst for the data, from `#` on. */
  link: string | null;
  /** True if no run has damage, but two workers work at once and the store checks nothing. */
  at_risk?: boolean;
  /** Longest time in which nobody works, rounded up; null if the work does not go on. */
  idle_us?: number | null;
  /** Link to the run with that time, if `link` has a shorter one. */
  idle_link?: string | null;
  /** True if the only server is down, so that `idle_us` follows from the length of the fault. */
  waits_for_server?: boolean;
  /** The fault that breaks the lock, as a clause, if it is not the one that every row has in this column. */
  other_fault?: string | null;
  /** What the result for the data rests on; null without a result. */
  coverage?: FaultCoverage | null;
  claims: Claim[];
}

/** A time in a data sheet. */
export interface Tolerance {
  /** The limit; null unless `status` is `found`. */
  us: number | null;
  /** True if the limit holds for all phases and random waits. Otherwise it is the worst of the sampled runs. */
  proven: boolean;
  /** Link to the run that shows the limit, from `#` on. */
  link: string | null;
  /** `found`, `not-found`, `not-applicable`, or `unknown` if a run had too many events or was invalid. */
  status: ToleranceStatus;
  /** For `not-found`, the longest time that was examined. */
  examined_us: number | null;
  /** Size of the fault in the linked run, or the time that it shows. */
  shown_us: number | null;
  /** For a takeover, the shortest one that was sampled. */
  shortest_us?: number | null;
  /** Key whose value decides the limit, and is a default of the model instead of the product. */
  assumes?: string | null;
  /** What limits the value, in a few words. */
  caveat?: string | null;
}

/** A `Tolerance` in parts per million. */
export interface DriftTolerance {
  ppm: number | null;
  proven: boolean;
  link: string | null;
  status: ToleranceStatus;
  examined_ppm: number | null;
  shown_ppm: number | null;
  assumes?: string | null;
  caveat?: string | null;
}

/** Requests per second. */
export interface Requests {
  holder: number;
  /** Requests of each worker that waits. */
  candidate: number;
}

/** Result of `tune`. */
export interface Tuning {
  /** Settings that meet all goals: round ones, then the tightest. Only the current ones, if they meet the goals. */
  settings: Proposal[];
  /** Data sheet of the current settings. */
  before: Tolerances;
  /** Reason for which no settings meet all goals. */
  conflict: string | null;
  /** After a conflict, settings that meet the nearest possible goals. */
  nearest: Proposal[];
  /** The claims of all sheets. */
  claims?: Claim[];
  evidence?: Evidence;
}

/** Proposed settings. */
export interface Proposal {
  /** New values by path, for the option `set`. */
  set: Record<string, string>;
  tolerances: Tolerances;
  /** The goals that they meet: `{ outage_refused_us: 30000000 }`. */
  goals: Record<string, number>;
  /** The values as text, by format, such as `go`, or `set` for the command line. `flags` is empty if there are none. */
  as: Record<string, string>;
  /** For each format, where its text belongs. */
  places?: Record<string, string>;
  /** What is wrong with these settings although they meet the goals: "two workers can act at once for 4 s". */
  hazard?: string | null;
}

/** Result of `importLogs`. */
export interface Import {
  /** Events of the lock, in the order of time. */
  observed: Observed[];
  /** Values of the document that no input states. */
  assumed: Assumed[];
  /** The scenario, as TOML. */
  document: string;
  /** The answer in words. */
  sentences: string[];
  /** True if there are no `differences`. Null if there are none, and the log shows no incident. */
  reproduced: boolean | null;
  /** The event of the first of the `differences`. */
  contradiction?: Observed | null;
  /** Facts of the log that the simulation contradicts, and then those that it lacks. */
  differences: Difference[];
  /** The inputs, in their order. */
  inputs?: ImportedInput[];
}

/** A fact that a line shows, and that has another value in the run. */
export interface Difference {
  /** Event of the line. The fact is about its party and its time. */
  event: Observed;
  fact: LoggedFact;
  /** A party, a time of day, a length in milliseconds, or whether the fact is true. Null: no such party or event. */
  logged: string | number | boolean | null;
  /** The value in the run. */
  simulated: string | number | boolean | null;
}

/** An input, and the use that was made of it. */
export interface ImportedInput {
  name: string;
  /** True if it gave events or settings. */
  used: boolean;
  /** Number of lines that were not understood: warnings and errors of the product, and others about a lock. */
  unread: number;
  /** Number of those that `lines` has neither as an entry nor as a repetition of one. */
  unlisted: number;
  /** Number of the first such line, from 1. */
  first_unread: number | null;
  /** Preset of the product that an unused input seems to be about. */
  preset: string | null;
  /** Lines on which the answer rests, and those that were not understood. */
  lines?: ImportedLine[];
}

/** A line of an input, without its text. */
export interface ImportedLine {
  /** Number of the line in its input, from 1. */
  line: number;
  /** `used`, `missing` (the simulation lacks its event, or contradicts it) or `not-understood`. */
  use: LineUse;
  /** What was taken from the line. For one that was not understood, the number of similar ones, if any. */
  reading: string;
}

/** An event that a line shows. */
export interface Observed {
  /** Time of day: `05:49:24.120`. */
  at: string;
  /** `2026-03-02`; `03-02` if no line has a year; empty if none has a date. */
  date: string;
  /** Name of the process that wrote the line. */
  party: string;
  /** `acquired`, `request-failed`, `gave-up` and so on. */
  kind: ObservedKind;
  /** Reason for a failed request, such as `refused` or `timeout`. */
  cause: ObservedCause | null;
  /** Name of the input. */
  input: string;
  /** Number of the line in its input, from 1. */
  line: number;
}

/** A value that no input states. */
export interface Assumed {
  /** Path in the document, for the option `set`. */
  key: string;
  value: string;
  /** Least value that fits the lines, if they limit it. */
  from: string | null;
  /** Greatest value that fits the lines, if they limit it. */
  to: string | null;
  why: string;
}

// Names that results use. Each type also accepts any other string, because later releases can add names.

/** State of the data after a run. */
export type DataState = "intact" | "damaged" | "open" | "not-modelled" | (string & {});

/** State of the lock and the work after a run. */
export type Availability = "ok" | "lost" | "stuck" | "no-progress" | (string & {});

/** Kind of an event. */
export type EventKind =
  | "acquired"
  | "assumed-held"
  | "lock-held"
  | "renewed"
  | "renewal-failed"
  | "late-renewal"
  | "expired"
  | "released"
  | "replaced"
  | "deleted"
  | "disconnected"
  | "forgotten"
  | "safe"
  | "gave-up"
  | "notified"
  | "leader"
  | "leader-lost"
  | "claimed"
  | "write-accepted"
  | "stale-accepted"
  | "duplicated"
  | "write-rejected"
  | "replayed"
  | "retry-later"
  | "entry-expired"
  | "row-locked"
  | "row-wait"
  | "rolled-back"
  | "recovered"
  | "minority-write"
  | "stale-read"
  | "finished"
  | "checked"
  | "stopped"
  | "restarted"
  | "postponed"
  | "orphan-found"
  | "requeued"
  | "paused"
  | "suspended"
  | "resumed"
  | "crashed"
  | "powered-off"
  | "started"
  | "terminated"
  | "shuts-down"
  | "clock-wrong"
  | "clock-jumped"
  | "promoted"
  | "restored"
  | "fence-off"
  | "fault-started"
  | "fault-ended"
  | "fault-skipped"
  | "sent"
  | (string & {});

/** Kind of a fault. */
export type FaultKind =
  | "pause"
  | "suspend"
  | "crash"
  | "terminate"
  | "clock-jump"
  | "clock-drift"
  | "partition"
  | "packet-loss"
  | "delay"
  | "duplicate"
  | "disconnect"
  | "disk-stall"
  | "lost-writes"
  | "power-off"
  | "promote"
  | "fence-off"
  | "restore"
  | "failover"
  | "force-unlock"
  | (string & {});

/** The part that a fault plays in a run. */
export type FaultRole = "causes" | "prevents" | "changes" | "none" | "untested" | (string & {});

/** Name of a rule of `lint`. */
export type LintRule =
  | "invalid"
  | "unchecked-writes"
  | "check-then-write"
  | "writes-without-lock"
  | "token-not-sent"
  | "no-token"
  | "token-restarts"
  | "fence-expires"
  | "equal-token-rejected"
  | "no-idempotency-key"
  | "equal-etags"
  | "forgotten-timestamp"
  | "wall-clock-lease"
  | "clock-margin"
  | "slow-clock"
  | "lock-lost-on-failover"
  | "queue-not-rechecked"
  | "pooled-session-lock"
  | "early-handover"
  | "late-stop"
  | "early-release"
  | "unchecked-release"
  | "same-identity"
  | "claim-in-steps"
  | "no-quorum"
  | "patroni-ttl"
  | "wall-clock-expiry"
  | "heartbeat-lock"
  | "lock-lost-on-restart"
  | "read-before-claim"
  | "starts-over"
  | "unverified-transactions"
  | "late-anchor"
  | "rare-renewals"
  | "adjusted-lease"
  | "loss-ignored"
  | "rejection-ignored"
  | "renewed-by-sidecar"
  | "clocked-reads"
  | "slow-detection"
  | "no-sweeper"
  | "sweeper-without-limit"
  | "no-effect"
  | "idle-fault"
  | "work-outlasts-lease"
  | "older-version"
  | (string & {});

/** The question that a fix answers. */
export type Purpose = "prevent" | "protect" | (string & {});

/** Severity of a finding. */
export type LintLevel = "error" | "warning" | (string & {});

/** Origin of a setting. */
export type BehaviourSource = "document" | "preset" | "default" | (string & {});

/** Outcome of the values in an interval. */
export type IntervalOutcome = "safe" | "stalled" | "harm" | "invalid" | "unknown" | (string & {});

/** How the model of a product was checked. */
export type EvidenceLevel = "measured" | "read" | (string & {});

/** What went wrong in a run. */
export type FailureKind = "damage" | "no-progress" | "stuck" | "lost" | (string & {});

/** Relation of a failure to a fix. */
export type FailureOrigin = "new" | "repeated-write" | "remains" | (string & {});

/** What a fix changes. */
export type FixSort = "setting" | "upgrade" | "code-change" | "other-lock" | "operation" | (string & {});

/** Reason for the end of a search. */
export type SearchEnd = "complete" | "runs" | "steps" | (string & {});

/** How a claim is known. */
export type ClaimBasis = "proven" | "sampled" | "example" | (string & {});

/** What else happens in the runs of a claim. */
export type ClaimCondition = "server-crashes" | "between-servers" | "grant-is-known" | (string & {});

/** What differs between the runs of a claim. */
export type ClaimVaried = "nothing" | "duration" | "fault" | "fault-at-any-point" | "added-fault" | (string & {});

/** Result of the search for a limit. */
export type ToleranceStatus = "found" | "not-found" | "not-applicable" | "unknown" | (string & {});

/** Use that was made of a line of a log. */
export type LineUse = "used" | "missing" | "not-understood" | (string & {});

/** Subject of a comparison between a log and a run. */
export type LoggedFact =
  | "holder"
  | "acquisition"
  | "loss"
  | "expiry"
  | "silence"
  | "outage"
  | "pause"
  | "release"
  | "failsafe"
  | (string & {});

/** Kind of an event in a log. */
export type ObservedKind =
  | "waiting"
  | "acquired"
  | "leads"
  | "renewed"
  | "follows"
  | "connected"
  | "request-failed"
  | "suspended"
  | "failsafe"
  | "gave-up"
  | "stopped"
  | "shut-down"
  | "paused"
  | "demoted"
  | (string & {});

/** Reason for a failed request in a log. */
export type ObservedCause =
  | "refused"
  | "closed"
  | "timeout"
  | "error"
  | "conflict"
  | "not-sent"
  | "gone"
  | (string & {});
