//! Tests for the checks of lessons.

use document::Document;

const TEXT: &str = r#"
version = 1
title = "A lesson"
duration = "30s"
lock = { kind = "etcd", nodes = ["n1"], ttl = "10s" }
store = [{ name = "disk", kind = "fenced-row" }]
worker = [{ name = "A", program = [{ acquire = "job" }, { claim = "disk" }, { write = "disk" }, { release = "job" }] }]
fault = [{ id = "gc", kind = "pause", on = "A", at = "4s", for = "1s" }]

[variant.open]
set = { "store.disk.kind" = "unfenced" }

[[step]]
at    = "4s"
text   = "A is paused."
fault = "gc"

[[step]]
at      = { after = "A writes", plus = "1ms" }
text     = "A has written."
variant = "open"

[step.ask]
question = "What becomes of it?"
options  = ["It is taken", "It is refused"]
answer   = "It is taken"
explanation  = "Nothing checks it."
expect   = [{ write = { worker = "A", accepted = true } }]
"#;

/// Verifies that the change causes exactly this problem.
fn check(path: &str, value: &str, expected: &str) {
    let mut document = Document::parse(TEXT).unwrap_or_else(|problems| panic!("{problems}"));
    document.set(path, value).unwrap_or_else(|problem| panic!("{problem}"));
    let problems = document.scenario().expect_err(expected).0;
    let told: Vec<String> =
        problems.into_iter().map(|problem| document::Problem { line: None, ..problem }.to_string()).collect();
    assert_eq!(told.join("\n"), expected, "{path} = {value}");
}

#[test]
fn a_variant_keeps_the_steps_that_show_it() {
    let document = Document::parse(TEXT).unwrap();
    assert_eq!(document.scenario().unwrap().step.len(), 2);
    let variant = document.with_variant("open").unwrap().scenario().unwrap();
    let told: Vec<&str> = variant.step.iter().map(|step| step.text.as_str()).collect();
    assert_eq!(told, ["A has written."]);
}

/// Problems have the line of the value in the text.
#[test]
fn a_problem_has_its_line() {
    let text = TEXT.replace("answer   = \"It is taken\"", "answer   = \"It is take\"");
    let line = text.lines().position(|line| line.starts_with("answer")).unwrap() + 1;
    let problems = Document::parse(&text).unwrap().scenario().expect_err("unknown option");
    assert_eq!(
        problems.to_string(),
        format!(
            "line {line}, step.1.ask.answer: the answer is not one of the options; did you mean `It is taken`?"
        )
    );
}

#[test]
fn a_lesson_stops_within_the_play_and_speaks_of_what_there_is() {
    check("step.0.at", "31s", "step.0.at: 31s is after the end of the simulation at 30s");
    check(
        "step.0.at",
        "{ after = \"leader grants\" }",
        "step.0.at.after: a lesson cannot wait for the role \"leader\"; name a process, or use \"anyone\"",
    );
    check(
        "step.0.at",
        "{ after = \"B writes\" }",
        "step.0.at.after: unknown process `B`; use `A`, `leader`, `follower`, `holder` or `anyone`",
    );
    check("step.1.variant", "opens", "step.1.variant: unknown variant `opens`; did you mean `open`?");
    check("step.0.fault", "pause", "step.0.fault: unknown fault `pause`; use `gc`");
}

#[test]
fn a_question_has_options_an_answer_among_them_and_something_that_bears_it_out() {
    let ask = "step.1.ask.";
    let check = |key: &str, value: &str, expected: &str| {
        check(&format!("{ask}{key}"), value, &format!("{ask}{expected}"));
    };
    check("options", "[\"It is taken\"]", "options: expected at least two options");
    check(
        "options",
        "[\"It is taken\", \"b\", \"c\", \"d\", \"e\", \"f\", \"g\"]",
        "options: 7 items are too many: the maximum is 6",
    );
    check("options", "[\"It is taken\", \"It is taken\"]", "options.1: duplicate option \"It is taken\"");
    check(
        "answer",
        "Nobody knows",
        "answer: the answer is not one of the options; use `It is taken` or `It is refused`",
    );
    check("expect", "[]", "expect: expected at least one result that makes the answer correct");
    check("expect", "[{ write = { worker = \"B\" } }]", "expect.0.write.worker: unknown worker `B`; use `A`");
    check("explanaton", "\"?\"", "explanaton: unknown key; did you mean `explanation`?");
}
