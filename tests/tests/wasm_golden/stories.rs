//! A test for each story: the expectations of the story, of its variants and of its lesson hold.

use wasm_bindgen_test::wasm_bindgen_test;

use super::expectations;

fn check(name: &str) {
    expectations::check(name, scenario::story(name).expect(name).text.as_bytes());
}

macro_rules! stories {
    ($($name:ident)*) => {
        $(
            #[wasm_bindgen_test]
            fn $name() {
                check(&stringify!($name).replace('_', "-"));
            }
        )*

        #[wasm_bindgen_test]
        fn every_story_has_a_test() {
            let stories: Vec<_> = scenario::stories().iter().map(|story| story.name.replace('-', "_")).collect();
            assert_eq!([$(stringify!($name)),*], *stories);
        }
    };
}

stories! {
    kleppmann_gc_pause billing restored_backup etcd_line herd minority zookeeper consul hazelcast chubby raft redis
    redis_failover operator redlock kubernetes dynamodb_item dynamodb_lock_client postgres_row
    lease_row felix
    postgres_advisory advisory_connection
    handover lab none sweeper_storm sidecar fence_options versioned_row
    session_checked s3_manifest external_api dynamodb stream id_generator kafka journal sql row_lock
    leader_election_lost message_processed_twice lock_never_released clock_skew failover two_leaders
    playground double_charge stale_read controller_epoch early_expiry lost_token raft_log
    global_table skip_locked
}
