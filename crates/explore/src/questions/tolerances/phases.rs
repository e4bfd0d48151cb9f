//! Chooses the phases and the seed of each run of an experiment.

use document::limits::HORIZON_MAX;
use kernel::{Rng, Span, Stream};

use super::experiment::{Experiment, Probe};
use super::steady::{Steady, millis};
use super::{Figure, FigureGroup};

/// Rounds that move the start of one worker by ever smaller steps, in both directions.
const SWEEP: u64 = 20;

/// Returns the run of a round. `size` is the largest one that is of interest, and `worst` the worst run so far.
/// With `seeks_seed`, most rounds change only the seed.
pub(super) fn probe(
    experiment: &Experiment,
    round: u64,
    size: u64,
    worst: Option<Probe>,
    seeks_seed: bool,
) -> Probe {
    let (steady, is_time) = (&experiment.steady, experiment.figure.is_waiting_time());
    let mut rng = Rng::new(Stream::new(round, experiment.figure as u64, 0));
    let ((first, last), seed) = (starts(steady), round + 1);
    // The holder's start decides where its renewals fall between the ticks of the service.
    let shifts = steady.period.max(4_000);
    let worst = worst.map(|worst| Probe { size: if is_time { worst.size } else { size }, ..worst });
    // Elections and the waits of a candidate take random times.
    let is_random = experiment.figure.group() == FigureGroup::Takeover;
    let mut probe = match (round.checked_sub(first_rounds(experiment)), round % 4, worst) {
        (None, ..) => decisive(experiment, round, size),
        (Some(nth), _, Some(mut near)) if nth < 2 * SWEEP => {
            let (value, range) =
                if nth < SWEEP { (&mut near.holder, 4_000) } else { (&mut near.candidate, steady.period) };
            let step = range >> (1 + nth % SWEEP / 2);
            *value = if nth % 2 == 0 { *value + step } else { value.saturating_sub(step) };
            if is_random { Probe { seed, ..near } } else { near }
        }
        _ if seeks_seed && round % 8 != 2 => Probe { seed, ..decisive(experiment, 0, size) },
        // The first lease ends at another phase of the holder's timers than the renewed ones.
        (_, 0, _) if experiment.figure == Figure::Overlap && !round.is_multiple_of(16) => {
            let (holder, at) = (rng.below(shifts), steady.before_grant + 2);
            return Probe { seed, holder, candidate: steady.first_start, at, ..Probe::FIRST };
        }
        (_, 0, _) => Probe { seed, ..decisive(experiment, round / 4, size) },
        (_, 1, _) | (_, _, None) => {
            let at = first + rng.below(last - first + 1);
            // A loss need not grow with the size of the fault.
            let size = if is_time || rng.below(2) == 0 { 1 + rng.below(size.max(1)) } else { size };
            let (holder, target) = (rng.below(shifts), rng.below(experiment.targets()));
            let candidate = steady.first_start + rng.below(at - steady.first_start + 1);
            Probe { seed, holder, candidate, at, size, target, own: None }
        }
        (_, 3, Some(near)) if is_random && round % 8 == 3 => Probe { seed, ..near },
        (_, _, Some(mut near)) => {
            let (value, range) = match rng.below(5) {
                0 | 1 if experiment.figure == Figure::TakeoverFailover => (&mut near.size, size),
                0 => (&mut near.holder, shifts),
                1 | 2 => (&mut near.candidate, steady.period),
                _ => (&mut near.at, steady.period),
            };
            let scale = (range >> rng.below(9)).max(1);
            *value = (*value + rng.below(2 * scale + 1)).saturating_sub(scale);
            near
        }
    };
    probe.size = probe.size.min(size);
    probe.at = probe.at.clamp(first, last);
    probe.candidate = probe.candidate.clamp(steady.first_start, probe.at);
    probe
}

/// Most round trips of a candidate's first attempt, in which it can also connect and open a session.
const ATTEMPT_TRIPS: u64 = 8;
/// Starts of the candidate that are tried in each of these round trips.
const STARTS_PER_TRIP: u64 = 4;
/// Round trips of a takeover beyond which one more attempt hardly changes it.
const SHORT_TAKEOVER_TRIPS: u64 = 10 * ATTEMPT_TRIPS;

/// Returns a run in which the fault comes during the candidate's first attempt; `None` after the last one.
///
/// A candidate that is refused just before the lock is free has to finish that attempt before it makes the next one.
/// Such starts span about one round trip, so random phases of a whole period miss them. Each start is tried with the
/// `worst` run, whose takeover is the `longest`, and with a new seed.
pub(super) fn during_attempt(
    experiment: &Experiment,
    nth: u64,
    worst: Probe,
    longest: Span,
) -> Option<Probe> {
    let (steady, trip, step) = (&experiment.steady, experiment.configuration.round_trip(), nth / 2);
    if step >= ATTEMPT_TRIPS * STARTS_PER_TRIP || longest > trip.times(SHORT_TAKEOVER_TRIPS) {
        return None;
    }
    let probe = if nth.is_multiple_of(2) && worst.own.is_none() {
        worst
    } else {
        let (first, last) = starts(steady);
        Probe { seed: nth + 1, at: first.midpoint(last), size: worst.size, ..Probe::FIRST }
    };
    // The millisecond lets the request arrive before a release that takes as long.
    let lead = millis(trip.times(step)) / STARTS_PER_TRIP + 1;
    Some(Probe { candidate: probe.at.saturating_sub(lead).max(steady.first_start), ..probe })
}

/// Returns the run in which a silent outage holds back the candidate's request, and then the holder's renewal, if TCP
/// delivers both at its end. The candidate is then the first to be answered, and to ask again.
pub(super) fn overtaking(experiment: &Experiment, size: u64) -> Option<Probe> {
    let (first, last) = starts(&experiment.steady);
    let at = last.saturating_sub(2).max(first);
    let applies = experiment.figure == Figure::OutageSilent && experiment.configuration.client().retransmit;
    applies.then_some(Probe { candidate: at, at, size, ..Probe::FIRST })
}

/// Number of parts into which [`shorter`] divides a size. A sampled figure may be a fifth too high.
const PARTS: u64 = 8;

/// Returns faults that begin just before a renewal and are shorter than `size`, the shortest first.
///
/// A loss need not grow with the size. After a long pause a holder gives its request up and sends a new one, but after a
/// shorter pause it sends the old one, whose lease counts from before the pause.
pub(super) fn shorter(experiment: &Experiment, size: u64) -> Vec<Probe> {
    let sizes = (1..PARTS).map(|part| size * part / PARTS).filter(|size| *size > 0);
    sizes.map(|size| decisive(experiment, experiment.targets() - 1, size)).collect()
}

/// Most later renewals that a fault hits.
const LATER_RENEWALS: u64 = 48;

/// Returns a run in which the fault hits a later renewal; `None` after the last one.
///
/// If a holder checks its stop time only now and then, each renewal leaves it another time until the next check. Each is tried
/// with the `worst` run, and with a candidate that has just seen that renewal.
pub(super) fn at_later_renewal(
    experiment: &Experiment,
    nth: u64,
    size: u64,
    worst: Option<Probe>,
) -> Option<Probe> {
    let Experiment { steady, configuration, .. } = experiment;
    let check_every = millis(configuration.client().renew.check_every?.0);
    let (later, (first, last)) = (nth / 2 + 1, starts(steady));
    let delay = later * check_every.div_ceil(LATER_RENEWALS).next_multiple_of(steady.period);
    let repeats_phase = delay.is_multiple_of(check_every);
    if later > LATER_RENEWALS || repeats_phase || last + delay > millis(HORIZON_MAX) / 2 {
        return None;
    }
    let answered = first + millis(configuration.round_trip());
    let probe = match worst {
        Some(worst) if nth.is_multiple_of(2) && worst.own.is_none() && worst.at >= first => worst,
        _ => Probe { candidate: answered.min(last - 1), at: last - 1, ..Probe::FIRST },
    };
    let at = first + (probe.at - first) % steady.period + delay;
    let candidate = (probe.candidate + at).saturating_sub(probe.at).max(steady.first_start);
    Some(Probe { candidate, at, size, ..probe })
}

/// Returns the first and the last start of a fault: all of one period.
pub(super) const fn starts(steady: &Steady) -> (u64, u64) {
    (steady.renewal + 1, steady.renewal + steady.period)
}

/// Number of phases of [`decisive`].
const DECISIVE: u64 = 4;

pub(super) fn first_rounds(experiment: &Experiment) -> u64 {
    experiment.targets() * DECISIVE
}

/// Returns a run in which the fault and the candidate's first request are next to a renewal.
pub(super) fn decisive(experiment: &Experiment, nth: u64, size: u64) -> Probe {
    let (first, last) = starts(&experiment.steady);
    let (before, answered) = (first.saturating_sub(2), first + millis(experiment.configuration.round_trip()));
    let (target, phase) = (nth % experiment.targets(), (nth / experiment.targets() % DECISIVE) as usize);
    let (candidate, at, size) = match experiment.figure {
        Figure::TakeoverFailover => {
            let lease = millis(experiment.configuration.lease().unwrap_or_default());
            (before, first, [0, lease.saturating_sub(10), lease / 2, size][phase])
        }
        Figure::TakeoverCrash | Figure::TakeoverStop => {
            let (candidate, at) =
                [(before, first), (first, first), (before, answered), (first, last - 1)][phase];
            (candidate, at, size)
        }
        _ => (first, [last - 1, last, first, answered][phase], size),
    };
    Probe { candidate, at, size, target, ..Probe::FIRST }
}
