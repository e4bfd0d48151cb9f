fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use explore::{CellResult, Failure, FixCell, FixColumn, FixSearch, FixTable, LockFault};
    use scenario::simulate;

    fn this_run(table: &FixTable, row: usize) -> Option<&FixCell> {
        let column = table.columns.iter().position(|column| *column == FixColumn::ThisRun)?;
        table.rows.get(row)?.cells[column].as_ref()
    }

    let document = Document::parse(include_str!("../documents/early-expiry.toml"))?;
    let mut search = FixSearch::of(&document)?;
    while !search.advance(100) && this_run(&search.table(), 1).is_none() {}
    let table = search.table();
    assert!(table.columns.contains(&FixColumn::Fault(LockFault::Pause)));
    assert_eq!(table.rows[0].fix, None);
    assert!(table.rows[1].fix.is_some_and(|fix| fix < search.result().fixes.len()));

    for (row, result, duplicates) in [(0, CellResult::Fails, 4), (1, CellResult::Holds, 0)] {
        let cell = this_run(&table, row).ok_or("no cell")?;
        assert_eq!((cell.result, cell.failure), (result, Failure::Damage));
        let shown = FixCell::run(&document, cell.changes.as_ref().ok_or("no run")?).ok_or("no document")?;
        assert_eq!(simulate(&shown.scenario()?).verdict.duplicates, duplicates);
    }
    Ok(())
}
