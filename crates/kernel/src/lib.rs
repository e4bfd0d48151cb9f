//! A deterministic, event-driven simulation of hosts with imperfect clocks, the processes that run
//! on them, the links and disks that they use, and the faults that can affect all of these.
//!
//! A [`Machine`] is the software of one process: a state, and a function from one [`Input`] to
//! effects. A machine never sees true time, another host's clock, or any randomness except its own
//! generator, and notices a pause only by its clocks. The [`World`] owns all of these. It advances
//! from one event to the next and records each in a [`Trace`], whose records name their causes.
//!
//! ```
//! use kernel::*;
//!
//! /// Greets its peer when it boots, and notes each greeting that it receives.
//! #[derive(Clone, Debug)]
//! struct Greeter { peer: ProcessId }
//!
//! #[derive(Clone, Debug)]
//! struct Greeting;
//! impl MachineTypes for Greeting {
//!     type Msg = &'static str;
//!     type Timer = ();
//!     type Write = ();
//!     type Disk = ();
//!     type Note = &'static str;
//!     type Role = ();
//! }
//!
//! impl Machine for Greeter {
//!     type Types = Greeting;
//!     fn on(&mut self, input: Input<'_, Greeting>, _now: Now, out: &mut impl Outbox<Greeting>) {
//!         match input {
//!             Input::Boot => out.send(self.peer, "hello"),
//!             Input::Message { msg, .. } => out.note(*msg),
//!             Input::Timer(()) | Input::Refused { .. } | Input::Closed { .. } => {}
//!         }
//!     }
//!     fn start(&self, _disk: &(), _start: StartReason, _rng: Rng) -> Self { self.clone() }
//! }
//!
//! let mut plan = Plan::new(1, SimTime::from_secs(1));
//! let left = plan.host(HostSpec::new("left"));
//! let right = plan.host(HostSpec::new("right"));
//! plan.link_all(LinkSpec { delay: Span::from_millis(2), ..LinkSpec::default() });
//! plan.process(ProcessSpec::new("l", left), Greeter { peer: ProcessId(1) });
//! plan.process(ProcessSpec::new("r", right), Greeter { peer: ProcessId(0) });
//!
//! let mut trace = Trace::recording();
//! let mut world = World::new(plan);
//! while world.step(&mut trace) {}
//! let heard: Vec<SimTime> =
//!     trace.records().iter().filter(|r| matches!(r.what, RecordKind::Noted(_))).map(|r| r.at).collect();
//! assert_eq!(heard, [SimTime::from_millis(2), SimTime::from_millis(2)]);
//! ```
#![warn(missing_docs, clippy::wildcard_enum_match_arm)]

mod clock;
mod fault;
mod linear;
mod link;
mod machine;
mod map;
pub mod order;
mod plan;
mod process;
mod queue;
mod random;
mod text;
mod time;
mod trace;
mod world;

pub use clock::{Clock, ClockSegment, Rate};
pub use fault::{
    Anchor, FailureMode, Fault, FaultAction, FaultId, PausePoint, Side, Target, Trigger, WallOnResume,
};
pub use linear::{LastEvent, Region, STEP_MICROS, observe};
pub use link::LinkSpec;
pub use machine::{
    DiskState, Effect, Effects, EventName, Input, Keepalive, Machine, MachineTypes, MapOutbox, Now, Outbox,
    QuietRounds, StartReason,
};
pub use map::Map;
pub use plan::{HORIZON_MAX, HostId, HostSpec, MEMBERS_MAX, Plan, ProcessId, ProcessSpec};
pub use process::Health;
pub use random::{Ratio, Rng, Stream};
pub use text::{TraceText, write_fields};
pub use time::{Mono, SimTime, Span, Wall};
pub use trace::{Delivery, FaultEvent, InputKind, Phase, Record, RecordId, RecordKind, Trace};
pub use world::World;
