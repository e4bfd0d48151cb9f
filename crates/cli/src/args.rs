//! Definition of the command line. The doc comments are the text of `--help`.

mod formats;
mod help;
#[cfg(test)]
mod manual;

use std::ffi::OsString;
use std::path::PathBuf;

use clap::builder::{EnumValueParser, RangedU64ValueParser, TypedValueParser as _};
use clap::{
    Arg, Args as Arguments, ColorChoice, CommandFactory as _, FromArgMatches as _, Parser, Subcommand,
    ValueEnum,
};
use clap_complete::Shell;
use document::Dur;
use document::model::FaultKind;
use explore::{FaultLengths, Figure, Goals, LockTable, SearchOptions, Vary};
use figure::Drawing;
use timeline::svg::{WIDTH_MAX, WIDTH_MIN};

use self::formats::ANY_FORMAT;
pub(crate) use self::formats::{CompareFormat, Format, ListFormat, OddsFormat, RunFormat, SchemaFormat};
use self::help::examples;
use crate::fail_on::FailOn;
use crate::new::NewArgs;
use crate::output::use_color;
use crate::shard::Shard;

/// Seeds are below 2^53, so that JavaScript can represent them exactly.
const SEED_END: u64 = document::limits::EXACT_MAX;

/// Range of widths of a picture, in CSS pixels.
const WIDTHS: std::ops::RangeInclusive<i64> = WIDTH_MIN as i64..=WIDTH_MAX as i64;

/// Simulate distributed leases, locks and fencing tokens under faults, and report stale writes
#[derive(Debug, Parser)]
#[command(name = "fencepost", version, styles = help::STYLES, after_help = help::overview())]
#[command(long_version = env!("FENCEPOST_VERSION"))]
struct Args {
    #[command(subcommand)]
    command: Command,
}

/// Returns the complete definition, from which the help, the completions and the manual are made.
pub(crate) fn command() -> clap::Command {
    // The parser applies the choice at once, so that it also holds for clap's help and errors.
    let color = Arg::new("color")
        .long("color")
        .value_name("WHEN")
        .help("Use colours; auto uses them on a terminal, unless NO_COLOR is set [default: auto]")
        .value_parser(EnumValueParser::<ColorChoice>::new().map(use_color))
        .display_order(100)
        .global(true);
    help::with_groups(Args::command()).mut_subcommands(formats::with_flags).arg(color)
}

/// Reads the arguments of the process. Exits after the help, the version or an error.
pub(crate) fn parse() -> Command {
    Args::from_arg_matches(&command().get_matches()).unwrap_or_else(|error| error.exit()).command
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// List the stories, which are built-in scenarios
    #[command(after_help = examples(&["fencepost stories", "fencepost stories --all"]))]
    Stories(StoriesArgs),
    /// Print a scenario for your own job, consumer, leader or migration
    #[command(after_help = examples(&["fencepost new scheduled-job --lock shedlock -o job.toml", "fencepost new leader --fault pause --store fenced"]))]
    New(NewArgs),
    /// Run a scenario and report the result
    #[command(after_help = examples(&["fencepost run billing --variant unfenced", "fencepost run billing --set fault.a-pause.for=8s", "fencepost run billing --format svg -o billing.svg"]))]
    Run(RunArgs),
    /// Print a figure with one control as HTML that needs no download
    #[command(after_help = examples(&["fencepost figure billing --control fence -o fence.html"]))]
    Figure(FigureArgs),
    /// Report the outcome for every value of a duration, such as the start of a pause
    #[command(after_help = examples(&["fencepost odds billing --vary fault.a-pause.at=0s..60s"]))]
    Odds(OddsArgs),
    /// Combine the parts of `odds --shard` into the output of a single process
    #[command(after_help = examples(&["fencepost merge part-1.json part-2.json"]))]
    Merge(MergeArgs),
    /// List the changes that repair damage, a lost or stuck lock, or a job without progress
    #[command(after_help = examples(&["fencepost fix billing --variant unfenced"]))]
    Fix(FixArgs),
    /// Search for faults that violate safety
    #[command(after_help = examples(&["fencepost search redis", "fencepost search billing --faults 1 --fail-on damage"]))]
    Search(SearchArgs),
    /// Print what a configuration survives, how long a takeover takes, and when data is at risk
    #[command(after_help = examples(&["fencepost tolerances billing", "fencepost tolerances --preset controller-runtime"]))]
    Tolerances(TolerancesArgs),
    /// Find round settings that survive given faults, with the shortest takeover
    #[command(after_help = examples(&["fencepost tune --preset client-go --survive outage=30s"]))]
    Tune(TuneArgs),
    /// Print one table of locks against faults, for the job, the store and the lease of a scenario
    #[command(after_help = examples(&["fencepost compare billing --no-fence", "fencepost compare billing --locks own --fail-on unsafe"]))]
    Compare(CompareArgs),
    /// Turn logs or settings into a scenario
    #[command(after_help = examples(&["fencepost import controller.log > incident.toml"]))]
    Import(ImportArgs),
    /// Run scenarios with all their variants and check their expectations
    #[command(after_help = examples(&["fencepost check billing", "fencepost check scenarios/ --junit fencepost.xml"]))]
    Check(CheckArgs),
    /// Run a scenario on real servers with real worker processes (program `fencepost-live`)
    #[command(disable_help_flag = true)]
    #[command(after_help = examples(&["fencepost live kleppmann-gc-pause --on etcd"]))]
    Live(LiveArgs),
    /// Judge scenarios before they run: risky settings, settings without effect, invalid values
    #[command(after_help = examples(&["fencepost lint redis", "fencepost lint scenarios/ --json"]))]
    Lint(LintArgs),
    /// Replace the keys and values of earlier releases in files; keeps comments and layout
    #[command(after_help = examples(&["fencepost upgrade scenarios/"]))]
    Upgrade(UpgradeArgs),
    /// Print the JSON Schema of scenario documents
    #[command(after_help = examples(&["fencepost schema > fencepost.schema.json"]))]
    Schema {
        /// Output format
        #[arg(long, value_enum, default_value_t = SchemaFormat::Json)]
        format: SchemaFormat,
    },
    /// Turn `fencepost` code blocks into figures (called by mdBook as a preprocessor)
    #[command(after_help = examples(&["fencepost book supports html"]))]
    Book(BookArgs),
    /// Print the script that completes commands and options in a shell
    #[command(after_help = examples(&["fencepost completions bash > fencepost.bash", "fencepost completions zsh > ~/.zfunc/_fencepost"]))]
    Completions {
        /// Shell that reads the script
        shell: Shell,
    },
    /// Write the man pages into a folder
    #[command(after_help = examples(&["fencepost man ~/.local/share/man/man1"]))]
    Man {
        /// Folder for the pages; it is created if necessary
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
}

#[derive(Debug, Arguments)]
pub(crate) struct FigureArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,
    /// Value that the slider changes: a range such as fault.gc.for=1s..18s, a choice such as
    /// lock.kind=etcd,redis or variant=original,fenced, `fence`, or `none`
    #[arg(long, value_name = "PATH=FROM..TO", default_value = figure::Options::CONTROL)]
    pub(crate) control: String,
    /// Value at which the slider starts [default: the scenario's]
    #[arg(long, allow_hyphen_values = true)]
    pub(crate) value: Option<String>,
    /// Name of the slider
    #[arg(long, value_name = "TEXT")]
    pub(crate) label: Option<String>,
    /// Text below the figure
    #[arg(long, value_name = "TEXT")]
    pub(crate) caption: Option<String>,
    /// Processes that have a lane; `servers` names all of the lock service [default: those that take part]
    #[arg(long, value_name = "NAME,...")]
    pub(crate) lanes: Option<String>,
    /// Time range of the picture, for example 4s..20s [default: that of the steps]
    #[arg(long, value_name = "FROM..TO")]
    pub(crate) view: Option<String>,
    /// Workers whose program is listed, with the line of the pause marked; `workers` names all
    #[arg(long, value_name = "NAME,...")]
    pub(crate) listing: Option<String>,
    /// Number of the verdict that the sentence reports, for example `longest_takeover`
    #[arg(long, value_name = "NAME")]
    pub(crate) number: Option<String>,
    /// Add the servers' logs below the timeline
    #[arg(long)]
    pub(crate) logs: bool,
    /// Address of a Fencepost page or of a frame.html; adds the link "Explore"
    #[arg(long, value_name = "URL")]
    pub(crate) app: Option<String>,
    /// Least number of positions of a range; both sides of each change of the outcome are added
    #[arg(long, value_name = "N", default_value_t = Drawing::FRAMES)]
    pub(crate) frames: usize,
    /// Print only the first frame, as an SVG file, for Markdown that runs no scripts
    #[arg(long, conflicts_with = "files")]
    pub(crate) svg: bool,
    /// Write the style sheet and the script into this folder and refer to them, for a strict content security policy
    #[arg(long, value_name = "DIR")]
    pub(crate) files: Option<PathBuf>,
    /// Address of that folder, as the page sees it [default: DIR]
    #[arg(long, value_name = "URL", requires = "files")]
    pub(crate) files_url: Option<String>,
    /// Write to a file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Let the output replace an input or an existing scenario
    #[arg(long)]
    pub(crate) force: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct ImportArgs {
    /// Logs of client-go, Patroni or ZooKeeper's client; flags, YAML or a Lease; `-` for standard input
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Output format; json has the observed events, the assumed values and the document
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
}

#[derive(Debug, Arguments)]
pub(crate) struct LiveArgs {
    /// Arguments of `fencepost-live`; `--help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "ARGUMENT")]
    pub(crate) arguments: Vec<OsString>,
}

#[derive(Clone, Copy, Debug, Arguments)]
pub(crate) struct StoriesArgs {
    /// Output format [default: summary on a terminal, table in a pipe]
    #[arg(long, value_enum)]
    pub(crate) format: Option<ListFormat>,
    /// List every scenario with its title and its variants
    #[arg(long)]
    pub(crate) all: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct LintArgs {
    /// Files, directories (searched recursively for .toml and .json files) or stories
    #[arg(required = true, value_name = "FILE|DIR|NAME")]
    pub(crate) scenarios: Vec<String>,
    /// Judge only this variant
    #[arg(long, value_name = "NAME")]
    pub(crate) variant: Option<String>,
    /// Change a value of the scenario, for example lock.ttl=30s, and judge only the result; can be
    /// repeated
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = setting)]
    pub(crate) sets: Vec<Setting>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
}

#[derive(Debug, Arguments)]
pub(crate) struct UpgradeArgs {
    /// Files to rewrite, or directories (searched recursively for .toml and .json files)
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<String>,
}

/// A scenario and changes to it.
#[derive(Debug, Arguments)]
pub(crate) struct ScenarioArgs {
    /// Story, TOML or JSON file, or `-` for standard input
    #[arg(value_name = "NAME|FILE|-")]
    pub(crate) scenario: String,
    /// Variant of the scenario to run
    #[arg(long, value_name = "NAME")]
    pub(crate) variant: Option<String>,
    /// Change a value of the scenario, for example worker.A.margin=3s or
    /// store.billing.kind=unfenced; can be repeated
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = setting)]
    pub(crate) sets: Vec<Setting>,
    /// Seed of the random number generator; overrides the scenario's
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(..SEED_END))]
    pub(crate) seed: Option<u64>,
}

#[derive(Debug, Arguments)]
pub(crate) struct RunArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,
    /// Output format [default: summary on a terminal; table in a pipe, or with --output or --trace]
    #[arg(long, value_enum)]
    pub(crate) format: Option<RunFormat>,
    /// Write to a file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Let the output replace an input or an existing scenario
    #[arg(long)]
    pub(crate) force: bool,
    /// Include the raw trace and its SHA-256 digest (table, json and markdown only)
    #[arg(long)]
    pub(crate) trace: bool,
    /// Colour theme of the picture (svg and png only) [default: both for svg, light for png]
    #[arg(long, value_enum)]
    pub(crate) theme: Option<ThemeArg>,
    /// Width of the picture in CSS pixels, from 320 to 4000 (svg and png only); a png has two
    /// pixels for each CSS pixel [default: 1000, with --now 440]
    #[arg(long, value_name = "PX", value_parser = clap::value_parser!(u16).range(WIDTHS))]
    pub(crate) width: Option<u16>,
    /// Level of detail of the timeline (svg and png only) [default: steps]
    #[arg(long, value_enum, conflicts_with = "now")]
    pub(crate) detail: Option<DetailArg>,
    /// Play the run again and again, also inside an img element (svg only)
    #[arg(long, conflicts_with = "now")]
    pub(crate) animated: bool,
    /// Draw the system at this instant, for example 5.45s, instead of the timeline (svg and png only)
    #[arg(long, value_name = "TIME")]
    pub(crate) now: Option<Dur>,
    /// Exit with 1 for this finding, in the run or when it is continued until it has settled
    #[arg(long, value_enum, value_name = "FINDING", default_value_t = FailOn::Never)]
    pub(crate) fail_on: FailOn,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum DetailArg {
    /// The time range, the lanes and the events that explain the verdict
    Steps,
    /// The whole run with all lanes, renewals, stop times and writes
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ThemeArg {
    /// Dark text on a light background
    Light,
    /// Light text on a dark background
    Dark,
    /// Light or dark, as the reader's system prefers
    Both,
}

#[derive(Debug, Arguments)]
pub(crate) struct OddsArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,
    /// Duration to vary and its range, for example fault.a-pause.at=0s..60s; a second one is
    /// sampled at about 20 values
    #[arg(long, value_name = "PATH=FROM..TO")]
    pub(crate) vary: Vec<Vary>,
    /// Output format; csv has a line for each interval
    #[arg(long, value_enum, default_value_t = OddsFormat::Text)]
    pub(crate) format: OddsFormat,
    /// Report how often the fault violates safety if it has these lengths: one ("15s"), a range ("1s..20s")
    /// or percentiles ("p50 20ms, p99 800ms, p99.9 12s")
    #[arg(long, value_name = "LENGTHS", conflicts_with = "shard")]
    pub(crate) lengths: Option<FaultLengths>,
    /// Number of faults per day for each worker; with --lengths
    #[arg(long, value_name = "N", default_value_t = 1.0, value_parser = positive, requires = "lengths")]
    pub(crate) faults_per_day: f64,
    /// Number of runs of the scenario's job per day for each worker; with --lengths
    #[arg(long, value_name = "N", default_value_t = 1.0, value_parser = positive, requires = "lengths")]
    pub(crate) runs_per_day: f64,
    /// Number of workers with such a job; with --lengths
    #[arg(long, value_name = "N", default_value_t = 1, requires = "lengths")]
    pub(crate) workers: u64,
    /// Examine only one of N parts, for example 2/8, and print a file for `fencepost merge`
    #[arg(long, value_name = "I/N", conflicts_with = ANY_FORMAT)]
    pub(crate) shard: Option<Shard>,
}

#[derive(Debug, Arguments)]
pub(crate) struct MergeArgs {
    /// Files that `fencepost odds --shard` printed, in any order
    #[arg(required = true, value_name = "FILE")]
    pub(crate) files: Vec<PathBuf>,
    /// Output format; csv has a line for each interval
    #[arg(long, value_enum, default_value_t = OddsFormat::Text)]
    pub(crate) format: OddsFormat,
}

#[derive(Debug, Arguments)]
pub(crate) struct FixArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,
    /// Path of a duration and its range, for example fault.a-pause.at=0s..60s [default: samples
    /// of the starts of the first four faults]
    #[arg(long, value_name = "PATH=FROM..TO")]
    pub(crate) vary: Option<Vary>,
    /// Output format [default: summary on a terminal, table in a pipe]
    #[arg(long, value_enum)]
    pub(crate) format: Option<ListFormat>,
    /// List every remedy, with all details
    #[arg(long)]
    pub(crate) all: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct SearchArgs {
    #[command(flatten)]
    pub(crate) scenario: ScenarioArgs,
    /// Maximum number of faults in one run
    #[arg(long, value_name = "K", default_value_t = SearchOptions::FAULTS)]
    #[arg(value_parser = RangedU64ValueParser::<usize>::new().range(1..=SearchOptions::FAULTS_MAX))]
    pub(crate) faults: usize,
    /// Kinds of fault to try [default: the faults of `compare`]
    #[arg(long, value_name = "KIND,...", value_delimiter = ',', value_parser = fault_kind)]
    pub(crate) kinds: Option<Vec<FaultKind>>,
    /// Maximum number of simulations, including those that reduce the faults
    #[arg(long, value_name = "RUNS", default_value_t = SearchOptions::BUDGET)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) budget: u64,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
    /// Exit with 1 for this finding in any run. Without this option, only the reported run counts
    #[arg(long, value_enum, value_name = "FINDING")]
    pub(crate) fail_on: Option<FailOn>,
}

/// A scenario or a preset, and changes to it.
#[derive(Debug, Arguments)]
pub(crate) struct ConfigurationArgs {
    /// Story, TOML or JSON file, or `-` for standard input
    #[arg(value_name = "NAME|FILE|-", required_unless_present = "preset")]
    pub(crate) scenario: Option<String>,
    /// Use the defaults of a client library or a lock service instead, for example controller-runtime
    #[arg(long, value_name = "NAME", conflicts_with_all = ["scenario", "variant"])]
    pub(crate) preset: Option<String>,
    /// Variant of the scenario
    #[arg(long, value_name = "NAME")]
    pub(crate) variant: Option<String>,
    /// Change a value, for example lock.ttl=60s; the workers of a preset are A and B; can be repeated
    #[arg(long = "set", value_name = "PATH=VALUE", value_parser = setting)]
    pub(crate) sets: Vec<Setting>,
}

#[derive(Debug, Arguments)]
pub(crate) struct TolerancesArgs {
    #[command(flatten)]
    pub(crate) configuration: ConfigurationArgs,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
    /// Print the scenario that shows a tolerance, for example outage_refused
    #[arg(long, value_name = "NAME", value_parser = crate::tolerances::figure, conflicts_with = ANY_FORMAT)]
    pub(crate) run: Option<Figure>,
}

#[derive(Debug, Arguments)]
pub(crate) struct CompareArgs {
    #[command(flatten)]
    pub(crate) configuration: ConfigurationArgs,
    #[arg(long, value_name = "NAMES", value_delimiter = ',', value_parser = crate::compare::lock, help = locks_help())]
    pub(crate) locks: Vec<String>,
    /// Let the store check fencing tokens in all rows
    #[arg(long)]
    pub(crate) fence: bool,
    /// Turn the store's fence off in all rows
    #[arg(long, conflicts_with = "fence")]
    pub(crate) no_fence: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t = CompareFormat::Text)]
    pub(crate) format: CompareFormat,
    /// Address of the page; each cell of the Markdown then links to its run
    #[arg(long, value_name = "URL")]
    pub(crate) page: Option<String>,
    /// Print the scenario that shows a cell, for example etcd:pause
    #[arg(long, value_name = "LOCK:FAULT", value_parser = crate::compare::cell, conflicts_with_all = [ANY_FORMAT, "fail_on"])]
    pub(crate) run: Option<(String, explore::LockFault)>,
    /// Exit with 1 for this finding in a row that --locks names, or without --locks in the row `own`
    #[arg(long, value_enum, value_name = "FINDING")]
    pub(crate) fail_on: Option<FailOn>,
}

#[derive(Debug, Arguments)]
pub(crate) struct TuneArgs {
    #[command(flatten)]
    pub(crate) configuration: ConfigurationArgs,
    /// Fault after which the holder must still have the lock: outage=30s, latency=8s, pause=20s or
    /// job=10m; can be repeated
    #[arg(long, value_name = "FAULT=DURATION", required_unless_present = "takeover")]
    pub(crate) survive: Vec<String>,
    /// Longest acceptable takeover after a crash
    #[arg(long, value_name = "DURATION", value_parser = Goals::duration)]
    pub(crate) takeover: Option<kernel::Span>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub(crate) format: Format,
}

fn locks_help() -> String {
    let rows = LockTable::ROWS.join(", ");
    format!("Rows: kinds of lock service, client libraries or `own`, separated by commas [default: {rows}]")
}

fn fault_kind(name: &str) -> Result<FaultKind, String> {
    let kind = FaultKind::ALL.into_iter().find(|kind| kind.name() == name.trim());
    kind.ok_or_else(|| {
        let names = FaultKind::ALL.map(FaultKind::name);
        let hint = document::hint(name, names).map_or_else(String::new, |hint| format!("; {hint}"));
        format!("unknown kind of fault{hint}\n  [possible values: {}]", names.join(", "))
    })
}

#[derive(Debug, Arguments)]
pub(crate) struct BookArgs {
    /// With `supports RENDERER`, exit with 0 if the renderer can show figures, and with 1 if not
    #[arg(value_names = ["supports", "RENDERER"], num_args = 2)]
    pub(crate) supports: Vec<String>,
}

/// A path in the document and its new value.
#[derive(Clone, Debug)]
pub(crate) struct Setting {
    pub(crate) path: String,
    pub(crate) value: String,
}

fn setting(text: &str) -> Result<Setting, String> {
    match text.split_once('=') {
        Some((path, value)) => Ok(Setting { path: path.trim().to_owned(), value: value.trim().to_owned() }),
        None => Err("expected PATH=VALUE, for example worker.A.margin=3s".to_owned()),
    }
}

#[derive(Debug, Arguments)]
pub(crate) struct CheckArgs {
    /// Files, directories (searched recursively for .toml and .json files) or stories
    #[arg(required = true, value_name = "FILE|DIR|NAME")]
    pub(crate) scenarios: Vec<String>,
    /// Write the results to a JUnit XML file
    #[arg(long, value_name = "FILE")]
    pub(crate) junit: Option<PathBuf>,
    /// Let the output replace an input or an existing scenario
    #[arg(long)]
    pub(crate) force: bool,
}

fn positive(text: &str) -> Result<f64, String> {
    let number = text.parse().ok().filter(|number: &f64| number.is_finite() && *number > 0.0);
    number.ok_or_else(|| "expected a number above 0".to_owned())
}
