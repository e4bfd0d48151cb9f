//! Round settings that follow from one duration: the time for which a holder tries to renew, if the product has
//! such a setting, and otherwise the lease.

use document::model::Lock;
use document::product::Role;
use kernel::Span;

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
    /// True if long durations can be any whole number of seconds.
    is_fine: bool,
}

impl<'a> Family<'a> {
    /// Returns the family that renews as often as now, after one that renews every second if that is more often.
    pub(super) fn all(settings: &'a Settings, latency: Option<Span>) -> Vec<Self> {
        let Some(varied) = settings.find(Role::Deadline).or(settings.find(Role::Lease)) else {
            return Vec::new();
        };
        let now = settings.find(Role::Interval).map_or(Span::ZERO, |setting| setting.value);
        let intervals = (now > SECOND).then_some(SECOND).into_iter().chain([now]);
        let round = |interval| if interval > SECOND { round_down(interval) } else { interval };
        let latency = latency.unwrap_or_default();
        let family = |interval| Self { settings, varied, interval: round(interval), latency, is_fine: false };
        intervals.map(family).collect()
    }

    /// Returns the same family with the values between the round ones.
    pub(super) const fn fine(self) -> Self {
        Self { is_fine: true, ..self }
    }

    fn spacing(&self, time: Span) -> Span {
        let spacing = if self.is_fine { spacing(time).min(SECOND) } else { spacing(time) };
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
        let limit =
            limit(&self.settings.configuration, lease.of_product).unwrap_or(LONGEST).min(LONGEST).min(most);
        let values = std::iter::successors(Some(least), |last| Some(*last + self.spacing(*last)));
        values.take_while(|value| *value <= limit).collect()
    }

    /// Returns the values of all settings.
    pub(super) fn values(&self, varied: Span) -> Vec<Span> {
        let Self { settings, interval, latency, .. } = *self;
        let lock = &settings.configuration.scenario.lock;
        let lease = match lock {
            _ if settings.configuration.client().retry_timeout().is_some() => {
                let least = settings.find(Role::Lease).map(|lease| lease.least).unwrap_or_default();
                self.round_up(interval + varied.times(2)).max(least)
            }
            // The leader stops a second before its lease ends, also if it first waits for a release.
            Lock::Kubernetes(_) => {
                let releases = settings.configuration.renew().release_on_give_up == Some(true);
                let release = if releases { varied.scaled(1, 2).max(SECOND) } else { Span::ZERO };
                self.round_up((interval + varied + release + SECOND).rounded_up_to(SECOND))
            }
            _ => varied,
        };
        let value = |setting: &Setting| match setting.role {
            Role::Lease => lease,
            Role::Deadline => varied,
            Role::Interval if self.varied.role == Role::Deadline => interval,
            Role::Interval => interval.min(round_down(lease.scaled(1, 3)).max(setting.least)),
            Role::Timeout if latency > Span::ZERO => setting.value.max(round_up(latency.scaled(11, 10))),
            // The client then renews after about a third of the lease.
            Role::Lead => round_down(lease.scaled(2, 3)),
            // The servers grant 2 to 20 ticks.
            Role::Tick => setting.value.max(round_up(lease.scaled(1, 20))).min(lease.scaled(1, 2)),
            _ => setting.value,
        };
        let client = settings.configuration.client();
        settings
            .list()
            .iter()
            .map(|setting| value(setting).rounded_up_to(client.unit(setting.of_product)))
            .collect()
    }
}
