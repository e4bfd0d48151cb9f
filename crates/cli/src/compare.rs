//! `fencepost compare`: one table of locks against faults.

use anyhow::{Context as _, Result, anyhow, bail};
use document::hint;
use explore::{Cell, CellSearch, LockFault, LockReport, LockTable, Mark, Search};
use scenario::Tone;

use crate::CommandOutcome;
use crate::all_cores::finish;
use crate::args::{CompareArgs, CompareFormat};
use crate::fail_on::Findings;
use crate::marks::{legend, tone};
use crate::output::{Styled, print};
use crate::scenarios::{NamedDocument, problems_error};
use crate::tolerances::load;
use crate::wrap::{Wrap, paragraph};

/// Width of the sentences around the table in a pipe.
const PIPE_WIDTH: usize = 80;

pub(crate) fn compare(args: &CompareArgs) -> Result<CommandOutcome> {
    if args.page.is_some() && args.format != CompareFormat::Markdown {
        bail!("--page requires --markdown");
    }
    let NamedDocument { name, document } = load(&args.configuration)?;
    let named: Vec<&str> = args.locks.iter().map(String::as_str).collect();
    // The default rows include locks that the user has not chosen, and one without a lock, so `--fail-on` ignores them.
    let (locks, guarded) =
        if named.is_empty() { (LockTable::ROWS, &[LockTable::OWN][..]) } else { (&named[..], &named[..]) };
    let fence = (args.fence || args.no_fence).then_some(args.fence);
    let table =
        LockTable::new(&document, locks, fence).map_err(|problems| problems_error(&name, &problems))?;
    if let Some((lock, fault)) = &args.run {
        let row = table.rows.iter().find(|row| row.lock == *lock);
        let row = row.with_context(|| format!("the table has no row `{lock}`; add it with --locks"))?;
        let mut search = row.search(*fault);
        finish([&mut search as &mut dyn Search])?;
        let why = || anyhow!("{lock}: {}", row.needs().unwrap_or_else(|| "the cell has no run".to_owned()));
        print(&search.result().ok_or_else(why)?.run.to_toml())?;
        return Ok(CommandOutcome::Done);
    }
    let mut searches = table.column_searches();
    finish(searches.iter_mut().map(|search| search as &mut dyn Search))?;
    let cells: Vec<_> = searches.iter().map(CellSearch::result).collect();
    let report = table.report(&cells);
    match args.format {
        CompareFormat::Json => print(&format!("{:#}\n", report.json()))?,
        CompareFormat::Markdown => print(&report.markdown(args.page.as_deref()))?,
        CompareFormat::Text => text(&table, report).print()?,
    }
    let rows = report.rows().filter(|(row, _)| guarded.contains(&row.lock.as_str()));
    let mut rows = rows.map(|(_, cells)| cells);
    let is_unknown = |cells: &[Option<Cell>]| {
        Mark::leave_damage_open(cells.iter().map(|cell| Cell::mark_of(cell.as_ref())))
    };
    Ok(match args.fail_on {
        Some(fail_on) => fail_on.outcome(|| Findings::of_rows(rows)),
        None if rows.any(is_unknown) => CommandOutcome::Unknown,
        None => CommandOutcome::Done,
    })
}

/// Reads the name of a row.
pub(crate) fn lock(name: &str) -> Result<String, String> {
    let (name, known) = (name.trim(), [explore::presets(), vec![LockTable::OWN]].concat());
    match document::nearest(name, known.iter().copied()) {
        _ if known.contains(&name) => Ok(name.to_owned()),
        Some(nearest) => Err(format!("unknown lock; did you mean `{nearest}`?")),
        None => Err(format!("unknown lock; the locks are {}", known.join(", "))),
    }
}

/// Reads `LOCK:FAULT`.
pub(crate) fn cell(text: &str) -> Result<(String, LockFault), String> {
    let (row, name) = text.split_once(':').ok_or("expected LOCK:FAULT, such as etcd:pause")?;
    let faults = || LockFault::COLUMNS.iter().copied().chain([LockFault::Failover]);
    let fault = faults().find(|fault| fault.name() == name).ok_or_else(|| {
        let hint = hint(name, faults().map(LockFault::name));
        format!("unknown fault{}", hint.map_or_else(String::new, |hint| format!("; {hint}")))
    })?;
    Ok((lock(row)?, fault))
}

fn text(table: &LockTable, report: LockReport<'_>) -> Styled {
    let (mut out, wrap) = (Styled::default(), Wrap::for_output(PIPE_WIDTH));
    out.push(&(wrap.item("", &report.conclusion()) + "\n"));
    grid(&mut out, report);
    out.push(&format!("\n{}", legend(&report.legend())));
    out.push(&wrap.item("", &format!("{} {}", LockTable::LEGEND, table.setup.text())));
    for note in report.notes() {
        out.push(&wrap.item("- ", &note));
    }
    let switch =
        if table.setup.is_fenced { "--no-fence turns the fence off" } else { "--fence turns a fence on" };
    out.push(&format!("\n{}", paragraph(&format!("{switch}. --run LOCK:FAULT prints a cell's scenario."))));
    out
}

/// The text in one column of one line of the table.
struct Entry {
    text: String,
    tone: Option<Tone>,
}

impl Entry {
    fn plain(text: &str) -> Self {
        Self { text: text.to_owned(), tone: None }
    }

    fn of_data(cell: &Cell) -> Self {
        // A note below the table names the fault.
        let star = if cell.other_fault().is_some() { "*" } else { "" };
        Self { text: format!("{}{star}", cell.cell_text().label()), tone: Some(tone(cell.mark())) }
    }
}

/// Adds the table, with two lines for the headings and for each lock. An empty line sets the user's own row apart.
fn grid(out: &mut Styled, report: LockReport<'_>) {
    let line = |title: &str, cells: Vec<Entry>| [Entry::plain(title)].into_iter().chain(cells).collect();
    let heading = |fault: &LockFault| {
        let (above, below) = fault.title().rsplit_once(' ').unwrap_or(("", fault.title()));
        (Entry::plain(above), Entry::plain(below))
    };
    let (above, below) = LockFault::COLUMNS.iter().map(heading).unzip();
    let mut lines: Vec<Vec<Entry>> = vec![line("", above), line("", below)];
    for (row, cells) in report.shown_rows() {
        let data = |cell: &Option<Cell>| cell.as_ref().map_or_else(|| Entry::plain("-"), Entry::of_data);
        lines.push(line(&row.title(), cells.iter().map(data).collect()));
        if cells.iter().any(Option::is_some) {
            let idle = cells.iter().map(|cell| cell.as_ref().map(Cell::short_idle_text).unwrap_or_default());
            lines.push(line("  idle", idle.map(|text| Entry::plain(&text)).collect()));
        }
        if row.is_own() && report.rows().count() > 1 {
            lines.push(line("", LockFault::COLUMNS.iter().map(|_| Entry::plain("")).collect()));
        }
    }
    let width =
        |column: usize| lines.iter().map(|line| line[column].text.chars().count()).max().unwrap_or(0) + 2;
    for line in &lines {
        let last = line.iter().rposition(|entry| !entry.text.is_empty()).unwrap_or(0);
        for (column, Entry { text, tone }) in line[..=last].iter().enumerate() {
            let padded = format!("{text:<0$}", if column == last { 0 } else { width(column) });
            match tone {
                Some(tone) => out.paint(*tone, &padded),
                None => out.push(&padded),
            }
        }
        out.push("\n");
    }
}
