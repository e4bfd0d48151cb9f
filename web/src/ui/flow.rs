//! Conditions and lists in views. Leptos compiles its `Show` and `For` again for each use. These components pass on boxed
//! closures, so that the download has them only once.

use std::sync::Arc;

use leptos::prelude::*;

/// Shows its children while a condition holds, and otherwise the fallback.
#[component]
pub(crate) fn Only(
    when: impl Fn() -> bool + Send + Sync + 'static,
    children: ChildrenFn,
    #[prop(optional, into)] fallback: ViewFn,
) -> impl IntoView {
    show(Box::new(when), children, fallback)
}

fn show(when: Box<dyn Fn() -> bool + Send + Sync>, children: ChildrenFn, fallback: ViewFn) -> AnyView {
    view! { <Show when fallback>{children()}</Show> }.into_any()
}

/// Shows the rows with the indices below `count`. They stay in place while their number changes.
#[component]
pub(crate) fn Rows<View: IntoView + 'static>(
    count: impl Fn() -> usize + Send + Sync + 'static,
    children: impl Fn(usize) -> View + Send + Sync + 'static,
) -> impl IntoView {
    list(Box::new(count), Arc::new(move |index| children(index).into_any()))
}

fn list(count: Box<dyn Fn() -> usize + Send>, row: Arc<dyn Fn(usize) -> AnyView + Send + Sync>) -> AnyView {
    view! { <For each=move || 0..count() key=|index| *index children=move |index| row(index) /> }.into_any()
}
