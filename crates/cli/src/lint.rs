//! `fencepost lint`: judges scenarios before they run.

use anyhow::Result;
use document::ValueChange;
use document::lint::Level;
use document::text::count;
use scenario::Tone;
use scenario::lint::{VariantFinding, findings_json, lint as findings_of, lint_one};
use serde_json::Value;

use crate::CommandOutcome;
use crate::args::{Format, LintArgs};
use crate::output::{Styled, write_output};
use crate::scenarios::{Candidate, Content, all, changed};
use crate::wrap::item;

pub(crate) fn lint(args: &LintArgs) -> Result<CommandOutcome> {
    let mut candidates = Vec::new();
    for scenario in &args.scenarios {
        candidates.extend(all(scenario)?);
    }
    let mut judged: Vec<(String, Vec<VariantFinding>)> = Vec::new();
    for Candidate { name, content } in candidates {
        match content {
            Content::Scenario(document) if args.variant.is_some() || !args.sets.is_empty() => {
                let findings = lint_one(&changed(&name, document, args.variant.as_deref(), &args.sets)?);
                judged.push((
                    name,
                    findings.into_iter().map(|finding| (args.variant.clone(), finding)).collect(),
                ));
            }
            Content::Scenario(document) => judged.push((name, findings_of(&document))),
            Content::NotAScenario => {}
            Content::Unreadable(error) => return Err(error),
        }
    }
    if args.format == Format::Json {
        let objects = judged.iter().flat_map(|(name, findings)| {
            let Value::Array(findings) = findings_json(findings) else { return Vec::new() };
            findings.into_iter().map(|finding| with_document(finding, name)).collect()
        });
        write_output(format!("{:#}\n", Value::Array(objects.collect())).as_bytes(), None)?;
    } else {
        text(&judged).print()?;
    }
    let has_error = judged.iter().flat_map(|(_, findings)| findings).any(is_error);
    Ok(if has_error { CommandOutcome::Failed } else { CommandOutcome::Done })
}

fn is_error((_, finding): &VariantFinding) -> bool {
    finding.rule.level() == Level::Error
}

/// Adds the name of the document to a finding.
fn with_document(mut finding: Value, name: &str) -> Value {
    if let Some(finding) = finding.as_object_mut() {
        finding.insert("document".to_owned(), name.into());
    }
    finding
}

fn text(judged: &[(String, Vec<VariantFinding>)]) -> Styled {
    let mut out = Styled::default();
    for (name, findings) in judged {
        for (variant, finding) in findings {
            let (rule, problem) = (finding.rule, &finding.problem);
            let variant = variant.as_ref().map_or_else(String::new, |variant| format!(" [{variant}]"));
            let line = problem.line.map_or_else(String::new, |line| format!(", line {line}"));
            let tone = match rule.level() {
                Level::Error => Tone::Bad,
                Level::Warning => Tone::Fault,
            };
            out.paint(tone, &format!("{}:", rule.level().name()));
            let path = if problem.path.is_empty() { String::new() } else { format!(", {}", problem.path) };
            out.push(&format!(" {name}{variant}{line}{path}: {}\n", rule.name()));
            out.push(&item("  ", &problem.message));
            if let Some(hint) = &problem.hint {
                out.push(&item("  ", hint));
            }
            if !finding.fix.is_empty() {
                let sets: Vec<_> = finding.fix.iter().map(ValueChange::quoted_option).collect();
                out.push(&format!("  fix: {}\n", sets.join(" ")));
            }
            out.push("\n");
        }
    }
    let all = || judged.iter().flat_map(|(_, findings)| findings);
    let errors = all().filter(|finding| is_error(finding)).count();
    let number = |number: usize, noun: &str| {
        format!("{} {noun}{}", count(number as u64), if number == 1 { "" } else { "s" })
    };
    out.push(&format!("{}, {}\n", number(errors, "error"), number(all().count() - errors, "warning")));
    out
}
