fn main() -> Result<(), Box<dyn std::error::Error>> {
    use document::Document;
    use scenario::{Move, PAGE_CHAPTERS, simulate, system};
    use timeline::{Options, Scene, layout_of_run};

    assert!(PAGE_CHAPTERS.iter().any(|chapter| chapter.story == "raft-log"));
    let document = Document::parse(include_str!("../documents/raft-log.toml"))?;
    let run = simulate(&document.scenario()?);
    let first = run.logs().entries.iter().find(|entry| entry.lease == Some(0)).ok_or("no entry")?;
    assert!(first.decides_grant() && first.commit.is_some());
    let granted = run.facts.leases[0].granted;
    let messages = system::messages_between(&run, kernel::SimTime::ZERO, granted, 1_000);
    assert!(!messages.ok_or("too many messages")?.is_empty());
    assert!(system::messages_between(&run, kernel::SimTime::ZERO, granted, 1).is_none());
    assert_eq!(run.banner(Move::Opened).condition, None);
    let layout = layout_of_run(&run, &Scene::of(&run), &Options::for_width(1_000.0));
    assert_eq!(layout.empty_receipts().count(), 0);

    let cut_off = simulate(&document.with_variant("cut-off")?.scenario()?);
    assert!(cut_off.logs().entries.iter().any(|entry| entry.decides_grant() && entry.never_commits()));
    Ok(())
}
