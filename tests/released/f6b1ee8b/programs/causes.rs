fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use scenario::{FaultRole, simulate};

    let document = Document::parse(scenario::story("kleppmann-gc-pause").ok_or("no such story")?.text)?;
    let mut run = simulate(&document.scenario()?);
    run.explain();
    assert!(run.focus.is_tested);
    assert!(matches!(run.focus.faults[0].role, FaultRole::Causes));
    Ok(())
}
