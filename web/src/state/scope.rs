//! Signals that belong to the open scenario, such as a goal or a selection. They start over when another one opens.

use leptos::prelude::*;

/// Gives a signal its default value. Returns false if the signal no longer exists.
type Reset = Box<dyn Fn() -> bool + Send + Sync>;

#[derive(Clone, Copy, Default)]
pub(crate) struct Scope(StoredValue<Vec<Reset>>);

impl Scope {
    /// Creates a signal that has its default value after each [`Scope::reset`].
    pub(crate) fn signal<T: Default + Send + Sync + 'static>(self) -> RwSignal<T> {
        let signal = RwSignal::<T>::default();
        self.0.write_value().push(Box::new(move || signal.try_set(T::default()).is_none()));
        signal
    }

    /// Acts at once, unlike an effect, so that the caller can go on to give the next scenario its values.
    pub(crate) fn reset(self) {
        self.0.write_value().retain(|reset| reset());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[wasm_bindgen_test::wasm_bindgen_test(unsupported = test)]
    fn a_value_ends_with_its_scenario_and_the_next_one_stays() {
        let scope = Scope::default();
        let (goal, of_closed_tab) = (scope.signal::<Option<u32>>(), scope.signal::<bool>());
        goal.set(Some(30));
        of_closed_tab.dispose();
        scope.reset();
        assert_eq!((goal.get_untracked(), scope.0.read_value().len()), (None, 1));
        goal.set(Some(90));
        assert_eq!(goal.get_untracked(), Some(90));
        scope.reset();
        assert_eq!(goal.get_untracked(), None);
    }
}
