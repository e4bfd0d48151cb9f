//! Round settings that follow from one duration: the time for which a holder tries to renew, if the product has
//! such a setting, and otherwise the lease.

use document::product::Role;
use kernel::Span;

use super::conditions::Floor;
use super::settings::limit;
use super::{Setting, Settings};

const SECOND: Span = Span::from_secs(1);
/// Longest duration that is tried.
const LONGEST: Span = Span::from_secs(24 * 3_600);

/// Returns the distance between round values of about this size.
fn spacing(time: Span) -> Span {
    Span::from_millis(match time.as_micros() / 1_000 {
        ..100 => 10,
        100..1_000 => 100,
        1_000..60_000 => 1_000,
        60_000..300_000 => 5_000,
        300_000..600_000 => 10_000,
        600_000..3_600_000 => 60_000,
        _ => 600_000,
    })
}

pub(super) fn round_up(time: Span) -> Span {
    time.rounded_up_to(spacing(time))
}

pub(super) fn round_down(time: Span) -> Span {
    spacing(time).times(time.div_floor(spacing(time)))
}

/// Settings with a fixed renewal interval, ordered by one duration.
#[derive(Clone, Copy)]
pub(super) struct Family<'a> {
    pub(super) settings: &'a Settings,
    /// The setting that varies.
    pub(super) varied: &'a Setting,
    interval: Span,
    /// Added latency for which requests have to wait.
    latency: Span,
    /// True for the values that people choose, false if long durations can be any whole number of seconds.
    pub(super) is_round: bool,
}

impl<'a> Family<'a> {
    /// Returns the round settings that renew as often as now; `None` for a lock without a lease.
    pub(super) fn round(settings: &'a Settings, latency: Option<Span>) -> Option<Self> {
        let varied = settings.find(Role::Deadline).or(settings.find(Role::Lease))?;
        let now = settings.find(Role::Interval).map_or(Span::ZERO, |setting| setting.value);
        let interval = if now > SECOND { round_down(now) } else { now };
        Some(Self { settings, varied, interval, latency: latency.unwrap_or_default(), is_round: true })
    }

    /// Returns the same family with the values between the round ones.
    pub(super) const fn fine(self) -> Self {
        Self { is_round: false, ..self }
    }

    /// Returns the family with the shortest takeovers, which renews at least every second.
    pub(super) fn tight(self) -> Self {
        Self { interval: self.interval.min(SECOND), ..self.fine() }
    }

    fn spacing(&self, time: Span) -> Span {
        let spacing = match self.is_round {
            true if time >= SECOND.times(10) => spacing(time).max(SECOND.times(5)),
            true => spacing(time),
            false => spacing(time).min(SECOND),
        };
        if self.varied.step > SECOND { spacing.max(self.varied.step) } else { spacing }
    }

    fn round_up(&self, time: Span) -> Span {
        time.rounded_up_to(self.spacing(time))
    }

    /// Returns the shortest lease that is tried for a job that nobody renews: one that outlasts the job, or else the
    /// current one.
    pub(super) fn least_for_job(&self) -> Option<Span> {
        let job = self.settings.configuration.unrenewed_job().filter(|_| self.varied.role == Role::Lease)?;
        Some((job + SECOND).min(self.varied.value)).filter(|least| *least > self.varied.least)
    }

    /// Returns the values of the varied setting up to a limit, in order.
    pub(super) fn grid(&self, most: Span) -> Vec<Span> {
        let least = self.round_up(self.least_for_job().unwrap_or(self.varied.least));
        let lease = self.settings.find(Role::Lease).unwrap_or(self.varied);
        let limit = limit(&self.settings.configuration, lease.of_product).unwrap_or(LONGEST).min(LONGEST);
        let next = |last: &Span| Some(self.round_up(*last + Span::from_micros(1)));
        std::iter::successors(Some(least), next).take_while(|value| *value <= limit.min(most)).collect()
    }

    /// Returns the rules that need more than a second of lease after the holder's stop, each with its shortest lease. The
    /// second value is the shortest lease without them.
    fn lease_floors(&self, deadline: Span) -> (Vec<(Floor, Span)>, Span) {
        let client = self.settings.configuration.client();
        let stop_now = client.gives_up_after().unwrap_or(client.expires_after) + client.release_wait();
        // The release that a leader waits for is a request like any other.
        let timeout = deadline.scaled(1, 2).max(SECOND);
        let release = if client.release_wait() > Span::ZERO { timeout } else { Span::ZERO };
        let (stop, lease_now) = (self.interval + deadline + release, client.expires_after);
        let in_time = stop + lease_now.saturating_sub(stop_now);
        let in_ratio = stop.scaled(lease_now.as_micros(), stop_now.as_micros().max(1));
        let shutdown = client.shutdown_after_loss();
        let mut floors = vec![
            (Floor::Margin, in_time.max(in_ratio)),
            (Floor::Shutdown(shutdown), stop + shutdown + SECOND),
        ];
        if client.retry_timeout().is_some() {
            floors.push((Floor::Patroni, self.interval + deadline.times(2)));
        }
        if let Some(lease) = self.settings.find(Role::Lease) {
            floors.push((Floor::Least(lease.name, lease.least), lease.least));
        }
        floors.retain(|(_, lease)| *lease > stop + SECOND);
        (floors, stop + SECOND)
    }

    /// Returns the shortest lease for a renew deadline.
    fn lease_for(&self, deadline: Span) -> Span {
        let (floors, bare) = self.lease_floors(deadline);
        self.round_up(floors.iter().map(|(_, lease)| *lease).fold(bare, Span::max).rounded_up_to(SECOND))
    }

    /// Returns the rules by which the family has no shorter settings than those for this value.
    pub(super) fn floors(&self, varied: Span) -> Vec<Floor> {
        let mut floors = Vec::new();
        if self.grid(varied).len() == 1 {
            let least = Floor::Least(self.varied.name, self.varied.least);
            floors.push(if self.least_for_job().is_some() { Floor::Job } else { least });
        }
        if self.varied.role == Role::Deadline {
            floors.extend(self.lease_floors(varied).0.into_iter().map(|(floor, _)| floor));
        } else if self.settings.find(Role::Margin).is_some_and(|margin| margin.value > Span::ZERO) {
            floors.push(Floor::Margin);
        }
        if let Some(interval) = self.settings.find(Role::Interval) {
            floors
                .push(Floor::Least(interval.name, self.settings.pick(&self.values(varied), Role::Interval)));
        }
        floors
    }

    /// Returns the values of all settings.
    pub(super) fn values(&self, varied: Span) -> Vec<Span> {
        let Self { settings, interval, latency, .. } = *self;
        let client = settings.configuration.client();
        let lease = if self.varied.role == Role::Deadline { self.lease_for(varied) } else { varied };
        let value = |setting: &Setting| match setting.role {
            Role::Lease => lease,
            Role::Deadline => varied,
            Role::Interval if self.varied.role == Role::Deadline => interval,
            Role::Interval => interval.min(round_down(lease.scaled(1, 3)).max(setting.least)),
            Role::Timeout if latency > Span::ZERO => setting.value.max(round_up(latency.scaled(11, 10))),
            // The client then renews after about a third of the lease.
            Role::Lead => round_down(lease.scaled(2, 3)),
            // The servers grant 2 to 20 ticks.
            Role::Tick if lease > setting.value.times(20) => round_up(lease.scaled(1, 20)),
            Role::Tick => setting.value.min(lease.scaled(1, 2)),
            Role::Margin => {
                let in_ratio = setting.value.scaled(lease.as_micros(), client.requested.as_micros().max(1));
                let shutdown = Some(client.shutdown_after_loss()).filter(|time| *time > Span::ZERO);
                round_up(in_ratio.max(setting.value).max(shutdown.map_or(Span::ZERO, |time| time + SECOND)))
            }
            _ => setting.value,
        };
        let in_units = |setting: &Setting| value(setting).rounded_up_to(client.unit(setting.of_product));
        settings.list().iter().map(in_units).collect()
    }
}
