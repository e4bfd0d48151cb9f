//! The panels show no keys, and Tune and the table of locks open with few words. The systems are not built-in stories.

use document::Document;
use scenario::link::Link;

use crate::driver::journey;
use crate::importing::{LOG, paste};
use crate::page::Page;

const WORDS_MAX: usize = 120;

/// Checks the number of visible words in an element, without those of its `table`.
pub(crate) async fn has_few_words(page: &Page, css: &str, table: &str) {
    let script = r"const texts = document.createTreeWalker(document.querySelector(arguments[0]), NodeFilter.SHOW_TEXT);
        const words = [];
        while (texts.nextNode()) {
            const { parentElement: parent, data } = texts.currentNode;
            if (parent.checkVisibility() && !parent.closest(arguments[1])) words.push(...data.split(/\s+/));
        }
        return words.filter(word => /\w/.test(word))";
    let words = page.strings(script, vec![css.into(), table.into()]).await;
    assert!((1..=WORDS_MAX).contains(&words.len()), "{} words: {}", words.len(), words.join(" "));
}

/// Checks that an element has no paths, TOML or commands, even in its folded parts.
pub(crate) async fn has_no_keys(page: &Page, css: &str) {
    let script = r"const text = [...document.querySelector(arguments[0]).querySelectorAll('*')]
            .flatMap(element => [...element.childNodes].map(node => node.data ?? '')).join(' ');
        return text.match(/.{0,30}(\b(lock|worker|store|fault|renew)\.[\w-]|[`{]| = |fencepost \w|\d{4} s\b).{0,30}/g) ?? []";
    assert_eq!(page.strings(script, vec![css.into()]).await, [""; 0], "in {css}");
}

async fn enter_preset(page: &Page, name: &str) {
    page.enter(&format!("#{}", Link::to_whole(&explore::preset(name).unwrap()).fragment())).await;
}

journey! {
    panels_use_plain_words:
    risks_and_history_have_no_keys,
    an_import_has_no_keys,
    tune_opens_with_few_words_and_its_conditions,
    a_fact_in_setup_settles_a_failover,
}

async fn risks_and_history_have_no_keys(page: &Page) {
    enter_preset(page, "redisson").await;
    page.click("[data-add='pause']").await;
    page.element("#remove-fault").await;
    page.open_tab("tries").await;
    assert!(page.text("#tries [aria-current] b").await.starts_with("Added a pause of "));
    has_no_keys(page, "#tries").await;
    page.open_tab("fixes").await;
    page.element("#fixes .risk").await;
    page.element("#remedies").await;
    has_no_keys(page, "#fixes").await;
    page.open_tab("why").await;
}

async fn an_import_has_no_keys(page: &Page) {
    paste(page, "body", LOG).await;
    page.element("#assumed input").await;
    has_no_keys(page, "#import-said").await;
    has_no_keys(page, "#assumed").await;
}

async fn tune_opens_with_few_words_and_its_conditions(page: &Page) {
    enter_preset(page, "shedlock").await;
    page.open_tab("tune").await;
    page.element("[data-figure='risk_drift']:not(.outdated)").await;
    assert!(page.text("#tolerances-conditions").await.contains("asynchronous standby"));
    has_few_words(page, "#tune", ".tolerances h3, .tolerance > :not(.caveat)").await;
    has_no_keys(page, "#tune").await;
}

async fn a_fact_in_setup_settles_a_failover(page: &Page) {
    let document =
        Document::parse(include_str!("../../../crates/cli/tests/files/unstated-standby.toml")).unwrap();
    page.enter(&format!("#{}", Link::to_whole(&document).fragment())).await;
    page.open_tab("setup").await;
    let names_standby = async || page.text("#verdict").await.contains("standby");
    page.wait_for("the open failover", &true, names_standby).await;
    has_no_keys(page, "#verdict").await;
    page.screenshot("look-open-failover").await;
    page.click("[data-fact='no-standby']").await;
    page.wait_for("the settled failover", &false, names_standby).await;
    page.click("[data-fact='no-standby']").await;
    page.wait_for("the open failover", &true, names_standby).await;
    page.open_tab("why").await;
}
