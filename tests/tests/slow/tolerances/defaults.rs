//! Generates `docs/evidence/defaults.md`.

use std::fmt::Write as _;
use std::fs;

use explore::{Figure, FigureGroup, Limit, Tolerances};
use fencepost_tests::golden::joined_rows;

use super::preset;

const PAGE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/evidence/defaults.md");
const BEGIN: &str = "<!-- defaults: made by `UPDATE=1 cargo xtask test defaults` -->\n";
const END: &str = "<!-- end of defaults -->";

const TABLES: [(&str, &[FigureGroup]); 3] = [
    ("The holder keeps the lock through", &[FigureGroup::Survival]),
    ("Takeover and overlap", &[FigureGroup::Takeover, FigureGroup::Overlap]),
    ("Data is at risk from", &[FigureGroup::Risk]),
];

/// Returns the cells of a sheet in one table, without the name.
fn cells(sheet: &Tolerances, groups: &[FigureGroup]) -> String {
    let mut cells = String::new();
    for tolerance in sheet.figures.iter().filter(|tolerance| groups.contains(&tolerance.figure.group())) {
        let _ = match (tolerance.limit, tolerance.proven) {
            (Limit::NotApplicable, _) => write!(cells, " – |"),
            _ if tolerance.assumes.is_some() => write!(cells, " *{}* |", tolerance.value_text()),
            (_, true) => write!(cells, " **{}** |", tolerance.value_text()),
            (_, false) => write!(cells, " {} |", tolerance.value_text()),
        };
    }
    cells
}

#[test]
fn the_page_has_every_preset_and_the_figures_of_some() {
    let page = fs::read_to_string(PAGE).unwrap();
    let tables = page.split_once(BEGIN).unwrap().1;
    let cells_of = |name: &str| -> Vec<&str> {
        let rows = tables.lines().filter_map(|line| line.split_once("` |"));
        rows.filter(|(names, _)| names.split('`').any(|known| known == name))
            .map(|(_, cells)| cells)
            .collect()
    };
    for name in explore::presets() {
        assert_eq!(
            cells_of(name).len(),
            TABLES.len(),
            "docs/evidence/defaults.md lacks {name}: see its comment"
        );
    }
    for name in ["controller-runtime", "redisson4", "shedlock"] {
        let sheet = Tolerances::of(&preset(name, &[])).unwrap();
        let wanted = TABLES.map(|(_, groups)| cells(&sheet, groups));
        assert_eq!(
            cells_of(name),
            wanted,
            "docs/evidence/defaults.md is outdated for {name}: see its comment"
        );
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
        for (names, cells) in joined_rows(sheets.iter().map(|(name, sheet)| (*name, cells(sheet, groups)))) {
            let _ = writeln!(wanted, "| {names} |{cells}");
        }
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
