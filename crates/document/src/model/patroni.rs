//! The durations in Patroni's configuration, and its rules for them.

use std::fmt;

use kernel::Span;

use format::base::text::length;

/// The settings `ttl`, `loop_wait` and `retry_timeout` of Patroni.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PatroniTimeouts {
    pub ttl: Span,
    pub loop_wait: Span,
    pub retry_timeout: Span,
}

impl PatroniTimeouts {
    /// Time that the watchdog needs before the leader key expires (`safety_margin`).
    pub(crate) const WATCHDOG_MARGIN: Span = Span::from_secs(5);

    /// The minimum of each setting.
    pub const LEAST: Self =
        Self { ttl: Span::from_secs(20), loop_wait: Span::from_secs(1), retry_timeout: Span::from_secs(3) };

    /// Returns the values with which Patroni 4.1 runs instead of these (`_validate_and_adjust_timeouts` in
    /// `patroni/config.py`). It shortens `loop_wait` first, and `retry_timeout` only if that is not enough.
    #[must_use]
    pub fn adjusted(self) -> Self {
        let least = Self::LEAST;
        let (ttl, retry_timeout) = (self.ttl.max(least.ttl), self.retry_timeout.max(least.retry_timeout));
        if least.loop_wait + retry_timeout.times(2) > ttl {
            let seconds = ttl.saturating_sub(least.loop_wait).div_floor(Span::from_secs(2));
            return Self { ttl, loop_wait: least.loop_wait, retry_timeout: Span::from_secs(seconds) };
        }
        let loop_wait = self.loop_wait.clamp(least.loop_wait, ttl.saturating_sub(retry_timeout.times(2)));
        Self { ttl, loop_wait, retry_timeout }
    }
}

impl fmt::Display for PatroniTimeouts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [ttl, loop_wait, retry_timeout] = [self.ttl, self.loop_wait, self.retry_timeout].map(length);
        write!(f, "ttl {ttl}, loop_wait {loop_wait} and retry_timeout {retry_timeout}")
    }
}
