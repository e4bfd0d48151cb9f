//! Generates `docs/evidence/defaults.md`.

use std::fmt::Write as _;
use std::fs;

use explore::{Figure, FigureGroup, Limit, Tolerances};

use super::preset;

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/evidence/defaults.md");
const BEGIN: &str = "<!-- defaults: made by `UPDATE=1 cargo xtask test defaults` -->\n";
const END: &str = "<!-- end of defaults -->";

const TABLES: [(&str, &[FigureGroup]); 3] = [
    ("The holder keeps the lock through", &[FigureGroup::Survival]),
    ("Takeover and overlap", &[FigureGroup::Takeover, FigureGroup::Overlap]),
    ("Data is at risk from", &[FigureGroup::Risk]),
];

fn row(name: &str, sheet: &Tolerances, groups: &[FigureGroup]) -> String {
    let mut row = format!("| `{name}` |");
    for tolerance in sheet.figures.iter().filter(|tolerance| groups.contains(&tolerance.figure.group())) {
        let _ = match (tolerance.limit, tolerance.proven) {
            (Limit::NotApplicable, _) => write!(row, " – |"),
            _ if tolerance.assumes.is_some() => write!(row, " *{}* |", tolerance.value_text()),
            (_, true) => write!(row, " **{}** |", tolerance.value_text()),
            (_, false) => write!(row, " {} |", tolerance.value_text()),
        };
    }
    row + "\n"
}

#[test]
fn the_page_has_every_preset_and_the_figures_of_some() {
    let page = fs::read_to_string(PAGE).unwrap();
    for name in explore::presets() {
        assert!(
            page.contains(&format!("| `{name}` |")),
            "docs/evidence/defaults.md lacks {name}: see its comment"
        );
    }
    for name in ["controller-runtime", "redisson4", "shedlock"] {
        let sheet = Tolerances::of(&preset(name, &[])).unwrap();
        for (_, groups) in TABLES {
            let row = row(name, &sheet, groups);
            assert!(
                page.contains(&row),
                "docs/evidence/defaults.md is outdated, see its comment. It lacks {row}"
            );
        }
    }
}

#[test]
#[ignore = "slow: `cargo xtask test defaults` runs it"]
fn the_page_has_the_figures_of_all_presets() {
    let sheet = |name| (name, Tolerances::of(&preset(name, &[])).unwrap());
    let sheets: Vec<_> = explore::presets().into_iter().map(sheet).collect();
    let mut wanted = String::new();
    for (title, groups) in TABLES {
        let figures = Figure::ALL.into_iter().filter(|figure| groups.contains(&figure.group()));
        let names: Vec<String> = figures.map(|figure| format!("`{}`", figure.name())).collect();
        let _ = writeln!(
            wanted,
            "\n## {title}\n\n| preset | {} |\n|---|{}",
            names.join(" | "),
            "---|".repeat(names.len())
        );
        wanted.extend(sheets.iter().map(|(name, sheet)| row(name, sheet, groups)));
    }
    wanted.push_str("\n## Settings\n\n| preset | settings |\n|---|---|\n");
    for (name, sheet) in sheets.iter().filter(|(_, sheet)| !sheet.settings.is_empty()) {
        let _ = writeln!(wanted, "| `{name}` | {} |", sheet.settings_text());
    }
    wanted.push('\n');
    let page = fs::read_to_string(PAGE).unwrap();
    let (before, rest) = page.split_once(BEGIN).unwrap();
    let (found, after) = rest.split_once(END).unwrap();
    if std::env::var_os("UPDATE").is_some() {
        fs::write(PAGE, format!("{before}{BEGIN}{wanted}{END}{after}")).unwrap();
    } else {
        assert_eq!(found, wanted, "docs/evidence/defaults.md is outdated");
    }
}
