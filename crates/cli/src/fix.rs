//! `fencepost fix`: lists the changes that repair damage, a lost or stuck lock, or a job without progress.

use std::fmt::Write as _;

use anyhow::Result;
use document::product::Snippet;
use document::text::count;
use document::{Document, ValueChange};
use explore::{Fix, FixSearch, Fixes, Purpose, RemedyLines, report};
use scenario::code::code_of_remedies;
use scenario::listing;

use crate::CommandOutcome;
use crate::all_cores::finish;
use crate::args::{FixArgs, ListFormat};
use crate::output::{print, write_output};
use crate::scenarios::{NamedDocument, load_changed, problems_error};
use crate::wrap::{item, paragraph};

pub(crate) fn fix(args: &FixArgs) -> Result<CommandOutcome> {
    let NamedDocument { name, document } = load_changed(&args.scenario)?;
    let scenario = document.scenario().map_err(|problems| problems_error(&name, &problems))?;
    let search =
        args.vary.as_ref().map_or_else(|| FixSearch::of(&document), |vary| FixSearch::new(&document, vary));
    let fixes = result(search.map_err(|problems| problems_error(&name, &problems))?)?;
    let assumptions = listing::assumptions(&document, &scenario);
    let format = ListFormat::chosen(args.format, args.all);
    if format == ListFormat::Json {
        let mut json = report::fixes_json_with(&fixes, &assumptions);
        report::add_warning(&mut json, fixes.warning(&document).as_ref());
        write_output(format!("{json:#}\n").as_bytes(), None)?;
    } else {
        let mut text =
            if format == ListFormat::Summary { summary(&document, &fixes) } else { table(&document, &fixes) };
        for assumption in &assumptions {
            let _ = write!(text, "\n{}", paragraph(&assumption.text()));
            if fixes.needs_no_fix() {
                text += &remedies_after(&assumption.changes, document.clone())?;
            }
        }
        print(&format!("{}\n{text}", paragraph(&scenario.title)))?;
    }
    Ok(CommandOutcome::Done)
}

fn result(mut search: FixSearch) -> Result<Fixes> {
    while !search.parts().is_empty() && finish(search.parts())? {}
    Ok(search.result())
}

/// Returns the first remedy of each purpose for the scenario with these changes.
fn remedies_after(changes: &[ValueChange], mut document: Document) -> Result<String> {
    changes.iter().try_for_each(|change| document.set(&change.path, &change.value))?;
    let fixes = result(FixSearch::of(&document)?)?;
    let mut out = String::new();
    for fix in Purpose::ALL.iter().filter_map(|purpose| fixes.recommended(*purpose).next()) {
        let RemedyLines { heading, limit, .. } = fixes.lines_of(fix);
        out += &(item("- ", &heading) + &item("  ", &limit));
    }
    Ok(if out.is_empty() { out } else { format!("Remedies in that case:\n{out}") })
}

/// Returns the lines of the listings that a fix removes and adds.
fn changed_lines(document: &Document, fix: &Fix) -> String {
    let (mut fixed, mut out) = (document.clone(), String::new());
    if fix.apply(&mut fixed).is_ok() {
        for line in listing::changed_lines(document, &fixed) {
            let _ = writeln!(out, "   {line}");
        }
    }
    out
}

/// Returns the best remedy for each purpose with its code, and the next ones with their limits.
fn summary(document: &Document, fixes: &Fixes) -> String {
    if fixes.fixes.is_empty() {
        let last = "--all shows what was tried.".to_owned();
        let lines = [fixes.headline()].into_iter().chain(fixes.caveats()).chain([last]);
        return lines.map(|line| paragraph(&line)).collect();
    }
    let mut out = paragraph(&fixes.headline()) + "\n";
    for purpose in Purpose::ALL {
        let mut all = fixes.recommended(*purpose);
        let Some(best) = all.next() else { continue };
        let RemedyLines { heading, effect, price, limit, .. } = fixes.lines_of(best);
        let _ = write!(out, "{}\n{}", purpose.heading(), item(" * ", &heading));
        out.extend([effect, price, limit].map(|line| item("   ", &line)));
        out += &instructions(document, fixes, best);
        for other in all {
            let RemedyLines { heading, limit, .. } = fixes.lines_of(other);
            out += &(item(" * Or: ", &heading) + &item("   ", &limit));
        }
        out.push('\n');
    }
    for sentence in &fixes.caveats() {
        out += &paragraph(sentence);
    }
    out + "The options are for `fencepost run`. --all shows the details of each remedy.\n"
}

/// Returns the lines that say how to make a change: in a real system, and in the scenario.
fn instructions(document: &Document, fixes: &Fixes, fix: &Fix) -> String {
    let precondition = fixes.lines_of(fix).precondition;
    let mut out = if precondition.is_empty() { precondition } else { item("   ", &precondition) };
    out += &(changed_lines(document, fix) + &snippets(fix));
    for sample in code_of_remedies(document, &fix.remedies) {
        let _ = writeln!(out, "   Sample: {}, on the page under Share, More, Code", sample.file);
    }
    out + &format!("   {}\n", options(fix))
}

fn options(fix: &Fix) -> String {
    fix.changes.iter().map(ValueChange::option).collect::<Vec<_>>().join(" ")
}

/// Returns the lines with the settings in the product's syntax.
fn snippets(fix: &Fix) -> String {
    let mut out = String::new();
    for Snippet { place, text, .. } in fix.snippets() {
        let start = if text.contains('\n') { "\n" } else { " " };
        let _ = writeln!(out, "   {place}:{}", format!("{start}{text}").replace('\n', "\n     "));
    }
    out
}

fn table(document: &Document, fixes: &Fixes) -> String {
    let mut out = paragraph(&fixes.findings()) + "\n";
    for (index, fix) in fixes.fixes.iter().enumerate() {
        out += &item(&format!("{}. ", index + 1), &format!("{} ({})", fix.name, fix.sort_text()));
        for line in [fixes.effect_of(fix), fixes.cost_of(fix), fixes.breaks_of(fix)] {
            out += &item("   ", &line);
        }
        let _ = writeln!(
            out,
            "   Purpose: {}.\n{}",
            fix.purpose(fixes).heading(),
            instructions(document, fixes, fix)
        );
    }
    if let Some(note) = fixes.repeated_writes() {
        out += &paragraph(&note);
    }
    if !fixes.fixes.is_empty() {
        let (takeover, renewals) = (fixes.cost.takeover_text(), fixes.cost.renewals_text());
        out += &paragraph("To try a change, add its options to `fencepost run` or `fencepost odds`.");
        out += &paragraph(&format!(
            "Takeover after a crash without a change: {takeover}. Renewals per hour: {renewals}."
        ));
    }
    for sentence in &fixes.caveats() {
        out += &paragraph(sentence);
    }
    out += &paragraph(&format!("{} Runs: {}.", fixes.coverage(), count(fixes.runs)));
    out + &paragraph(&fixes.evidence.text())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_reads_an_option_as_it_is() {
        let of = |value: &str| ValueChange { path: "a.b".to_owned(), value: value.to_owned() }.option();
        assert_eq!(of("1.5s"), "--set a.b=1.5s");
        assert_eq!(of("it's $HOME"), r"--set 'a.b=it'\''s $HOME'");
    }
}
