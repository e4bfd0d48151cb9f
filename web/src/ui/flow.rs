//! Conditions and lists in views. Leptos compiles its `Show` and `For` again for each use. These components pass on boxed
//! closures, so that the download has them only once.

use std::ops::Range;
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
    list(Box::new(move || 0..count()), Arc::new(move |index| children(index).into_any()))
}

/// Creates its children anew, with all their state, whenever a number changes.
#[component]
pub(crate) fn Renewed(with: RwSignal<u32>, children: ChildrenFn) -> impl IntoView {
    list(Box::new(move || with.with(|now| *now as usize..*now as usize + 1)), Arc::new(move |_| children()))
}

fn list(
    indices: Box<dyn Fn() -> Range<usize> + Send>,
    row: Arc<dyn Fn(usize) -> AnyView + Send + Sync>,
) -> AnyView {
    view! { <For each=indices key=|index| *index children=move |index| row(index) /> }.into_any()
}
