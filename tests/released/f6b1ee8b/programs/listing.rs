fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use scenario::listing::{LineEdit, programs};

    let mut document = Document::parse(r#"
        version = 1
        title = "One worker"
        duration = "10s"
        lock = { kind = "redis" }
        worker = [{ name = "A", program = [{ work = "2s" }, { acquire = "job" }] }]
    "#)?;
    let program = programs(&document, &document.scenario()?).remove(0);
    assert_eq!(program.lines[0].text, "work 2 s");

    program.edit(&mut document, 0, &LineEdit::Down)?;
    assert_eq!(programs(&document, &document.scenario()?)[0].lines[0].text, "acquire job");
    Ok::<(), Box<dyn std::error::Error>>(())
}
