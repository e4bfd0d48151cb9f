fn main() {
    use kernel::{Effect, Effects, Input, Mono, ProcessId, Rng, Span, Stream};
    use raft::{App, Config, Disk, ElectionTimeout, Payload, Raft, Speech, Timer};

    #[derive(Clone, Debug)]
    struct Words;
    impl App for Words {
        type Command = &'static str;
        type Snapshot = ();
    }

    // A cluster of one elects itself when its election timer is due.
    let me = ProcessId(0);
    let timeout = ElectionTimeout::uniform(Span::from_millis(100), Span::from_millis(200));
    let config = Config::new(me, [me], Span::from_millis(50), timeout);
    let mut raft = Raft::<Words>::start(config, &Disk::default(), Rng::new(Stream::new(1, 1, 1)));

    let mut out = Effects::<Speech<Words>>::default();
    raft.on(Input::Boot, Mono::default(), &mut out);
    let Some(Effect::Arm { timer: Timer::Election, due }) = out.0.pop() else { panic!("it waits for a leader") };
    raft.on(Input::Timer(Timer::Election), due, &mut out);
    assert!(raft.is_leader());

    raft.propose("hello", due, &mut out).expect("it leads");
    assert!(matches!(raft.next_committed().unwrap().payload, Payload::Empty), "a term's first entry is empty");
    assert!(matches!(raft.next_committed().unwrap().payload, Payload::Command("hello")));
    assert!(raft.next_committed().is_none());
}
