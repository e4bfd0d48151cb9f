//! The bisection.

/// Returns the first value in `from..end` for which a condition holds that holds for all later ones; `end` if there
/// is none. If the condition changes several times, returns one of the values at which it begins to hold.
///
/// `test` gets a value and the first and last one that are still open. It returns whether the condition holds, and
/// the range around the value that has the same result. With a `guess` and a distance, the search moves away from
/// that value in growing steps, so that values far from the answer, whose runs can be long, are not examined.
pub(crate) fn bisect<E>(
    (mut from, mut end): (u64, u64),
    guess: Option<(u64, u64)>,
    test: &mut Test<'_, E>,
) -> Result<u64, E> {
    let (mut value, mut distance) = guess.unwrap_or((from.midpoint(end), u64::MAX));
    while from < end {
        let (holds, (first, last)) = test(value.clamp(from, end - 1), (from, end - 1))?;
        if holds {
            end = first;
            value = from.midpoint(end).max(end.saturating_sub(distance));
        } else {
            from = last + 1;
            value = from.midpoint(end).min(last.saturating_add(distance));
        }
        distance = distance.saturating_mul(4);
    }
    Ok(end)
}

type Test<'a, E> = dyn FnMut(u64, (u64, u64)) -> Result<(bool, (u64, u64)), E> + 'a;
