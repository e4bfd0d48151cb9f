//! Clocks of all hosts.

use std::rc::Rc;

use judge::facts::Clocks;
use kernel::{HostId, SimTime};

use super::{Point, readings};
use crate::present::run::Run;

/// Readings of a host's clocks during a run.
#[derive(Clone, Debug, PartialEq)]
pub struct HostClocks {
    pub host: HostId,
    pub name: Rc<str>,
    pub mono: Vec<Point>,
    pub wall: Vec<Point>,
}

impl HostClocks {
    /// Returns true if both clocks always show true time.
    pub fn are_exact(&self) -> bool {
        self.mono.iter().chain(&self.wall).all(|corner| corner.off_true().micros == 0)
    }
}

/// Returns the clocks of all hosts for the whole run, in order of the hosts' ids.
pub fn clocks(run: &Run) -> Vec<HostClocks> {
    let clocks = Clocks::new(&run.trace);
    let host = |(index, name): (usize, &Rc<str>)| {
        let host = HostId(index as u16);
        let of = |on_wall| readings(clocks.lines(host), on_wall, SimTime::ZERO, run.end());
        HostClocks { host, name: name.clone(), mono: of(false), wall: of(true) }
    };
    run.topology.hosts.iter().enumerate().map(host).collect()
}
