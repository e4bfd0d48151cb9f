//! The benchmarks of `plays.rs` as WebAssembly in Node, in CPU time. Run by `cargo xtask bench`.

#[cfg(not(target_arch = "wasm32"))]
fn main() {}

#[cfg(target_arch = "wasm32")]
mod plays {
    use std::alloc::System;
    use std::hint::black_box;
    use std::time::Duration;

    use fencepost_tests::{benchmarks, cluster};
    use kernel::SimTime;
    use scenario::simulate;
    use stats_alloc::{INSTRUMENTED_SYSTEM, StatsAlloc};
    use wasm_bindgen::prelude::wasm_bindgen;
    use wasm_bindgen_test::{Criterion, Instant, console_log, wasm_bindgen_bench};

    /// Number of runs before the measurement, which take some seconds.
    const WARM_UP_PLAYS: u32 = 6_000;

    #[global_allocator]
    static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

    #[wasm_bindgen]
    extern "C" {
        type CpuUsage;
        #[wasm_bindgen(js_namespace = process, js_name = cpuUsage)]
        fn cpu_usage() -> CpuUsage;
        #[wasm_bindgen(method, getter)]
        fn user(this: &CpuUsage) -> f64;
        #[wasm_bindgen(method, getter)]
        fn system(this: &CpuUsage) -> f64;
    }

    /// Returns the CPU time of the Node process, including its compiler threads.
    fn computed() -> Duration {
        let usage = cpu_usage();
        Duration::from_micros((usage.user() + usage.system()) as u64)
    }

    fn bench<R>(criterion: &mut Criterion, name: &str, mut act: impl FnMut() -> R) {
        criterion.bench_function(name, |bencher| {
            bencher.iter_custom(|times| {
                let began = computed();
                for _ in 0..times {
                    black_box(act());
                }
                computed() - began
            });
        });
    }

    #[wasm_bindgen_bench]
    fn billing(criterion: &mut Criterion) {
        let scenario = benchmarks::billing();
        // Node recompiles hot code in the background. The warm-up keeps that out of the
        // measurement.
        for _ in 0..WARM_UP_PLAYS {
            black_box(simulate(&scenario));
        }
        bench(criterion, "billing/play", || simulate(&scenario));
        bench(criterion, "billing/play and explanation", || simulate(&scenario).explained());
        bench(criterion, "billing/play and layout", || benchmarks::play_and_layout(&scenario));

        // A single scrub is too short for the resolution of `cpuUsage`.
        let began = Instant::now();
        let measure_seeks = benchmarks::measure_seeks(&simulate(&scenario), || began.elapsed());
        console_log!("{}", benchmarks::time_line("billing/scrub, median", measure_seeks.median));
        console_log!("{}", benchmarks::time_line("billing/scrub, worst", measure_seeks.worst));
        for (name, took) in benchmarks::time_of_strip(computed) {
            console_log!("{}", benchmarks::time_line(name, took));
        }
        for (name, took) in benchmarks::time_per_write(computed) {
            console_log!("{}", benchmarks::time_line(&name, took));
        }
        let bytes = benchmarks::bytes_held(&INSTRUMENTED_SYSTEM, &scenario);
        console_log!("{}", benchmarks::bytes_line("billing/memory", bytes));
    }

    #[wasm_bindgen_bench]
    fn clusters(criterion: &mut Criterion) {
        let horizon = SimTime::from_secs(benchmarks::CLUSTER_SECS);
        for (name, plan, trace) in benchmarks::CLUSTERS {
            bench(criterion, name, || cluster::run(plan(horizon), trace()));
        }
    }
}

#[cfg(target_arch = "wasm32")]
fn main() {}
