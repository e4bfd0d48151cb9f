fn main() {
    use kernel::*;

    /// Greets its peer when it boots, and notes each greeting that it receives.
    #[derive(Clone, Debug)]
    struct Greeter { peer: ProcessId }

    #[derive(Clone, Debug)]
    struct Greeting;
    impl MachineTypes for Greeting {
        type Msg = &'static str;
        type Timer = ();
        type Write = ();
        type Disk = ();
        type Note = &'static str;
        type Role = ();
    }

    impl Machine for Greeter {
        type Types = Greeting;
        fn on(&mut self, input: Input<'_, Greeting>, _now: Now, out: &mut impl Outbox<Greeting>) {
            match input {
                Input::Boot => out.send(self.peer, "hello"),
                Input::Message { msg, .. } => out.note(*msg),
                Input::Timer(()) | Input::Refused { .. } | Input::Closed { .. } => {}
            }
        }
        fn start(&self, _disk: &(), _start: StartReason, _rng: Rng) -> Self { self.clone() }
    }

    let mut plan = Plan::new(1, SimTime::from_secs(1));
    let left = plan.host(HostSpec::new("left"));
    let right = plan.host(HostSpec::new("right"));
    plan.link_all(LinkSpec { delay: Span::from_millis(2), ..LinkSpec::default() });
    plan.process(ProcessSpec::new("l", left), Greeter { peer: ProcessId(1) });
    plan.process(ProcessSpec::new("r", right), Greeter { peer: ProcessId(0) });

    let mut trace = Trace::recording();
    let mut world = World::new(plan);
    while world.step(&mut trace) {}
    let heard: Vec<SimTime> =
        trace.records().iter().filter(|r| matches!(r.what, RecordKind::Noted(_))).map(|r| r.at).collect();
    assert_eq!(heard, [SimTime::from_millis(2), SimTime::from_millis(2)]);
}
