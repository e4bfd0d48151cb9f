//! Tests of single components in a browser: `cargo xtask test wasm-chrome`.

use std::any::Any;
use std::cell::Cell;

use document::model::Ask;
use js_sys::Promise;
use kernel::SimTime;
use leptos::mount::mount_to;
use leptos::prelude::*;
use leptos::task::tick;
use scenario::link::Link;
use wasm_bindgen::{JsCast as _, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, Event, HtmlElement, HtmlInputElement, HtmlSelectElement};

use crate::app::provide_state;
use crate::panels::faults::{Palette, SelectedFault};
use crate::panels::fence::FenceSwitch;
use crate::panels::lesson::question::{Answered, OpenQuestion};
use crate::panels::now::Now;
use crate::panels::verdict::Verdict;
use crate::state::lesson::Answer;
use crate::state::library::{BrowserStorage, Library};
use crate::state::session::Session;
use crate::ui::options::Options;
use crate::ui::timer::after;

/// A view in the document. Dropping it removes the view.
struct Mounted {
    root: HtmlElement,
    session: Session,
    _view: Box<dyn Any>,
}

impl Mounted {
    /// Mounts a view with the page's state for a link.
    async fn new<V: IntoView + 'static>(link: &'static str, view: impl FnOnce() -> V + 'static) -> Self {
        let root: HtmlElement = document().create_element("div").expect("a div").unchecked_into();
        document().body().expect("a body").append_child(&root).expect("the body takes a div");
        let opened = std::rc::Rc::new(Cell::new(None));
        let shared = opened.clone();
        let handle = mount_to(root.clone(), move || {
            let link = Link::parse(link).expect("the link is valid");
            let library = Library::new(&BrowserStorage, Vec::new());
            let session = Session::resume(library, Some(Ok(link)), None).expect("the story is valid");
            provide_state(session);
            shared.set(Some(session));
            view()
        });
        tick().await;
        Self { root, session: opened.get().expect("the view is built at once"), _view: Box::new(handle) }
    }

    fn find(&self, css: &str) -> Element {
        self.root
            .query_selector(css)
            .expect("a valid selector")
            .unwrap_or_else(|| panic!("there is no {css}"))
    }

    fn text(&self, css: &str) -> String {
        self.find(css).text_content().unwrap_or_default()
    }

    async fn click(&self, css: &str) {
        self.find(css).unchecked_into::<HtmlElement>().click();
        tick().await;
    }

    /// Types a value into a field and leaves it, or chooses the value in a list.
    async fn change(&self, css: &str, value: &str) {
        let field = self.find(css);
        js_sys::Reflect::set(&field, &"value".into(), &value.into()).expect("the element has a value");
        for name in ["input", "change", "blur"] {
            field.dispatch_event(&Event::new(name).expect("an event")).expect("the event is sent");
        }
        // Leptos sets the value of a field only after the effects.
        let next_task = Promise::new(&mut |resolve, _| after(0, move || _ = resolve.call0(&JsValue::NULL)));
        next_task.await.expect("the timer fires");
    }
}

impl Drop for Mounted {
    fn drop(&mut self) {
        self.root.remove();
    }
}

#[wasm_bindgen_test]
async fn the_verdict_follows_the_fence() {
    let page = Mounted::new(
        "v=1&story=billing",
        || view! { <Verdict open_other_faults=|| ()><FenceSwitch /></Verdict> },
    )
    .await;
    assert!(!page.find("#verdict").class_name().contains("bad"));
    page.click("#fence-switch").await;
    assert_eq!(page.text("#fence-switch"), "Fence off");
    assert_eq!(page.find("#verdict").class_name(), "verdict bad");
    assert_eq!(page.text(".verdict-sentence"), page.session.run.get_untracked().focus.summary);
}

#[wasm_bindgen_test]
async fn two_presses_add_a_failover_and_the_row_leads_to_its_vote() {
    let page = Mounted::new(
        "v=1&story=billing",
        || view! { <Palette /><SelectedFault /><Now shows_details=RwSignal::new(false) /> },
    )
    .await;
    // A click without a pointer is that of a key: the first picks the fault up.
    page.click("[data-add=failover]").await;
    page.click("[data-add=failover]").await;
    page.click("#show-vote").await;
    assert!(page.text("#now-sentence").contains("vote"), "{}", page.text("#now-sentence"));
    page.click("#remove-fault").await;
    assert!(page.root.query_selector("#failover-note").expect("a valid selector").is_none());
}

#[wasm_bindgen_test]
async fn a_rejected_number_does_not_stay_in_its_field() {
    let page = Mounted::new("v=1&story=billing&fault=a-pause", || view! { <SelectedFault /> }).await;
    let field = "[data-field='a-pause.for']";
    let value = || page.find(field).unchecked_into::<HtmlInputElement>().value();
    page.change(field, "7").await;
    assert_eq!(value(), "7s");
    page.change(field, "soon").await;
    assert_eq!(value(), "7s");
    assert!(page.session.rejection.get_untracked().is_some_and(|why| why.contains("soon")));
}

#[wasm_bindgen_test]
async fn now_is_the_same_after_a_step_back() {
    let page =
        Mounted::new("v=1&story=billing&at=0s", || view! { <Now shows_details=RwSignal::new(false) /> })
            .await;
    page.click("#message-on").await;
    let (at, text) = (page.session.playhead.get_untracked(), page.text("#now-text"));
    assert!(at > SimTime::ZERO);
    page.click("#message-on").await;
    assert_ne!(page.text("#now-text"), text);
    page.click("#message-back").await;
    assert_eq!((page.session.playhead.get_untracked(), page.text("#now-text")), (at, text));
}

#[wasm_bindgen_test]
async fn a_list_shows_the_chosen_value_again_after_a_rejected_choice() {
    let options = ["a", "b"].map(|value| (value.to_owned(), value.to_owned())).to_vec();
    let page = Mounted::new(
        "v=1&story=billing",
        || view! { <Options options chosen="a".to_owned() on_choose=|_: String| {} /> },
    )
    .await;
    page.change("select", "b").await;
    assert_eq!(page.find("select").unchecked_into::<HtmlSelectElement>().value(), "a");
}

fn ask() -> Ask {
    Ask {
        question: "<b>Who?</b>".to_owned(),
        options: vec!["A".to_owned(), "B".to_owned()],
        answer: "B".to_owned(),
        explanation: "B has the lock.".to_owned(),
        expect: Vec::new(),
    }
}

#[wasm_bindgen_test]
async fn a_question_needs_a_choice_and_its_text_stays_text() {
    let given = ArcRwSignal::new(None);
    let answer = given.clone();
    let page = Mounted::new(
        "v=1&story=billing",
        move || view! { <OpenQuestion ask=ask() give=move |it: Answer| answer.set(Some(it)) /> },
    )
    .await;
    assert_eq!(page.text("legend"), "<b>Who?</b>");
    page.click("[data-do=predict]").await;
    assert_eq!(page.text(".lesson-reminder"), "Choose an answer first.");
    assert!(given.get_untracked().is_none());
    page.click("input[value='1']").await;
    page.click("[data-do=predict]").await;
    assert!(given.get_untracked() == Some(Answer::Chosen(1)));
}

#[wasm_bindgen_test]
async fn a_wrong_answer_is_marked_beside_the_right_one() {
    let page =
        Mounted::new("v=1&story=billing", || view! { <Answered ask=ask() answer=Answer::Chosen(0) /> }).await;
    assert_eq!([page.text(".wrong"), page.text(".right")], ["A (your answer)", "B (correct)"]);
}
