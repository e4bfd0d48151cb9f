fn main() -> Result<(), Box<dyn std::error::Error>> {
    use explore::{PlaygroundGoal, RepairCard};
    use scenario::simulate;

    let goal = PlaygroundGoal::ALL.iter().find(|goal| goal.name == "provider").ok_or("no such goal")?;
    let mut document = goal.first_document()?;
    let before = simulate(&document.scenario()?);
    RepairCard::IdempotencyKey.switch(&mut document, true)?;
    let after = simulate(&document.scenario()?);
    assert_eq!((before.verdict.duplicates, after.verdict.duplicates), (1, 0));
    assert!(after.answer_since(&before).is_some());
    Ok(())
}
