//! Native benchmarks, in CPU time. `cargo xtask bench` prints them next to the WebAssembly results.

use std::time::Duration;

use cpu_time::ThreadTime;
use criterion::Criterion;
use criterion::measurement::{Measurement, ValueFormatter, WallTime};
use fencepost_tests::{benchmarks, cluster};
use kernel::SimTime;
use scenario::simulate;

/// The allocator of the command line.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    let mut criterion = Criterion::default()
        .with_measurement(CpuTime)
        .sample_size(50)
        .warm_up_time(Duration::from_secs(1))
        .measurement_time(Duration::from_secs(3))
        .configure_from_args();
    billing(&mut criterion);
    clusters(&mut criterion);
    criterion.final_summary();
}

fn billing(criterion: &mut Criterion<CpuTime>) {
    let scenario = benchmarks::billing();
    criterion.bench_function("billing/play", |bencher| bencher.iter(|| simulate(&scenario)));
    criterion.bench_function("billing/play and layout", |bencher| {
        bencher.iter(|| benchmarks::play_and_layout(&scenario));
    });

    criterion.bench_function("billing/play and explanation", |bencher| {
        bencher.iter(|| simulate(&scenario).explained())
    });

    let began = ThreadTime::now();
    let measure_seeks = benchmarks::measure_seeks(&simulate(&scenario), || began.elapsed());
    println!("{}", benchmarks::time_line("billing/scrub, median", measure_seeks.median));
    println!("{}", benchmarks::time_line("billing/scrub, worst", measure_seeks.worst));
    for (name, took) in benchmarks::time_of_strip(|| began.elapsed()) {
        println!("{}", benchmarks::time_line(name, took));
    }
    for (name, took) in benchmarks::time_per_write(|| began.elapsed()) {
        println!("{}", benchmarks::time_line(&name, took));
    }
}

fn clusters(criterion: &mut Criterion<CpuTime>) {
    let horizon = SimTime::from_secs(benchmarks::CLUSTER_SECS);
    let mut group = criterion.benchmark_group("cluster");
    group.sample_size(10);
    for (name, plan, trace) in benchmarks::CLUSTERS {
        let name = name.trim_start_matches("cluster/");
        group.bench_function(name, |bencher| bencher.iter(|| cluster::run(plan(horizon), trace())));
    }
    group.finish();
}

/// CPU time of this thread, which other processes don't affect.
struct CpuTime;

impl Measurement for CpuTime {
    type Intermediate = ThreadTime;
    type Value = Duration;

    fn start(&self) -> ThreadTime {
        ThreadTime::now()
    }
    fn end(&self, began: ThreadTime) -> Duration {
        began.elapsed()
    }
    fn add(&self, one: &Duration, other: &Duration) -> Duration {
        *one + *other
    }
    fn zero(&self) -> Duration {
        Duration::ZERO
    }
    fn to_f64(&self, took: &Duration) -> f64 {
        WallTime.to_f64(took)
    }
    fn formatter(&self) -> &dyn ValueFormatter {
        WallTime.formatter()
    }
}
