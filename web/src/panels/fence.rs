//! Switch for the fence (token check) of the first store that supports one.

use document::model::FenceSwitch;
use explore::PlaygroundGoal;
use leptos::ev::MouseEvent;
use leptos::prelude::*;

use crate::state::playback::Playback;
use crate::state::session::Session;
use crate::ui::signal::Depend as _;
use crate::ui::terms::definition;

/// The switch. Hidden if no store has a fence that can be switched.
#[component]
pub(crate) fn FenceSwitch(
    /// True in the playground, whose workers must also learn to raise the fence.
    #[prop(optional, into)]
    raises_first: Signal<bool>,
) -> impl IntoView {
    let (session, playback) = (Session::from_context(), Playback::from_context());
    let switch = Memo::new(move |_| {
        session.kinds.depend();
        session.document.with_untracked(|checked| checked.document.fence_switch())
    });
    let is_there = move || switch.with(Option::is_some);
    let is_on = move || {
        switch.with(|switch| {
            switch.as_ref().is_some_and(|switch| switch.value == FenceSwitch::Off.kind().name())
        })
    };
    let lacks_tokens = Memo::new(move |_| session.run.read().facts.lacks_tokens());
    let turn = move |_: MouseEvent| {
        let Some(switch) = switch.get_untracked() else { return };
        if raises_first.get_untracked() {
            let turns_on = !untrack(is_on);
            session.commit_change(&|document| PlaygroundGoal::switch_fence(document, turns_on));
        } else {
            session.switch(&switch.target(), &switch.value);
        }
        playback.replay_write();
    };
    let label = move || if is_on() { "Fence on" } else { "Fence off" };
    view! {
        <button id="fence-switch" class="switch" type="button" role="switch"
            hidden=move || !is_there() aria-checked=move || is_on().to_string() on:click=turn>
            <span class="switch-track" aria-hidden="true"><span class="switch-thumb"></span></span>
            <span data-definition=definition("fence")>
                {label}
                {move || lacks_tokens.get().then(|| view! { " "<small>"The lock has no tokens"</small> })}
            </span>
        </button>
    }
}
