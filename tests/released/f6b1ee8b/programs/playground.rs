fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use explore::{PLAYGROUND, PlaygroundGoal};

    let mut document = Document::parse(scenario::story(PLAYGROUND).ok_or("no such story")?.text)?;
    document.set("fault", r#"[{ id = "a-pause", kind = "pause", on = "A", at = "1s", for = "10s" }]"#)?;
    let run = scenario::simulate(&document.scenario()?);
    let reached = PlaygroundGoal::ALL.iter().filter(|goal| goal.is_reached(&document, &run));
    assert_eq!(reached.map(|goal| goal.name).collect::<Vec<_>>(), ["pause"]);
    Ok(())
}
