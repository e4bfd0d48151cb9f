//! A list to choose from.

use crate::ui::signal::effect;
use leptos::prelude::*;

/// A `select` element. Each option has a value and a text.
#[component]
pub(crate) fn Options(
    #[prop(optional)] id: Option<&'static str>,
    #[prop(into)] options: Signal<Vec<(String, String)>>,
    #[prop(into)] chosen: Signal<String>,
    #[prop(into)] on_choose: Callback<String>,
) -> impl IntoView {
    let list = NodeRef::<leptos::html::Select>::new();
    // Also after a choice that was rejected.
    let choices = Trigger::new();
    effect(move || {
        choices.track();
        options.track();
        if let Some(list) = list.get() {
            list.set_value(&chosen.read());
        }
    });
    let choose = move |event| {
        on_choose.run(event_target_value(&event));
        choices.notify();
    };
    let option = move |(value, text): (String, String)| {
        let is_chosen = *chosen.read() == value;
        view! { <option value=value prop:selected=is_chosen>{text}</option> }
    };
    view! {
        <select id=id node_ref=list on:change=choose>{move || options.get().into_iter().map(option).collect_view()}</select>
    }
}

/// Returns the value that the user wished for while it is among the options, and else the first one.
pub(crate) fn chosen_or_first(
    options: Memo<Vec<(String, String)>>,
    wished: RwSignal<Option<String>>,
) -> Memo<String> {
    Memo::new(move |_| {
        let (options, wished) = (options.read(), wished.read());
        let option = options.iter().find(|(value, _)| Some(value) == wished.as_ref()).or(options.first());
        option.map(|(value, _)| value.clone()).unwrap_or_default()
    })
}
