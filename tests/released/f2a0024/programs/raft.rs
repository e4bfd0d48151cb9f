fn main() {
    use kernel::{Effect, Effects, Input, Mono, ProcessId, Rng, Span, Stream};
    use raft::{App, Config, Disk, ElectionTimeout, Payload, Raft, RaftTypes, Timer};

    #[derive(Clone, Debug)]
    struct Words;
    impl App for Words {
        type Command = &'static str;
        type Snapshot = ();
    }

    // A cluster of one server elects itself when its election timer fires.
    let me = ProcessId(0);
    let timeout = ElectionTimeout::uniform(Span::from_millis(100), Span::from_millis(200));
    let config = Config::new(me, [me], Span::from_millis(50), timeout);
    let mut raft = Raft::<Words>::start(config, &Disk::default(), Rng::new(Stream::new(1, 1, 1)));

    let mut out = Effects::<RaftTypes<Words>>::default();
    raft.on(Input::Boot, Mono::default(), &mut out);
    let Some(Effect::Arm { timer: Timer::Election, due }) = out.0.pop() else { panic!("no election timer") };
    raft.on(Input::Timer(Timer::Election), due, &mut out);
    assert!(raft.is_leader());

    raft.propose("hello", due, &mut out).expect("the server leads");
    assert!(matches!(raft.next_committed().unwrap().payload, Payload::Empty), "a term's first entry is empty");
    assert!(matches!(raft.next_committed().unwrap().payload, Payload::Command("hello")));
    assert!(raft.next_committed().is_none());
}
