//! Builds a layout. Each part adds its items to the [`LayoutBuilder`].

pub(crate) mod bars;
mod blocks;
mod builder;
mod chips;
mod data;
mod failovers;
mod fence;
mod grants;
mod lease_events;
mod left_out;
mod marks;
mod messages;
mod named_holds;
mod outlines;
mod receipts;
mod remarks;
mod replication;
pub(crate) mod roles;
mod rulers;
mod server_bars;
mod skew_gaps;
mod skews;
mod stale_reads;
mod steps;
mod store_events;
pub(crate) mod stores;
mod timing_handles;
mod wait;
pub(crate) mod write_labels;
mod writes;

use scenario::Run;

use self::builder::LayoutBuilder;
use crate::lanes::Geometry;
use crate::model::{Layout, Options, Scene};

/// Computes the layout of a scene. Of its messages, it has only the [deciding ones](scenario::Focus::messages).
pub fn layout(scene: &Scene<'_>, options: &Options) -> Layout {
    build(LayoutBuilder::new(scene, Geometry::of(scene, options, None)), None)
}

/// Computes the layout of a scene without moving the axis or a lane. A fault that has no row lies over its lane.
///
/// # Panics
/// If the geometry was made for a scene with other processes or locks.
pub fn layout_in(geometry: &Geometry, scene: &Scene<'_>) -> Layout {
    build(LayoutBuilder::new(scene, geometry.for_scene(scene)), None)
}

/// Computes the layout of a run's scene, with the messages and log entries for which its scale has room.
pub fn layout_of_run(run: &Run, scene: &Scene<'_>, options: &Options) -> Layout {
    build(LayoutBuilder::new(scene, Geometry::of_run(run, scene, options, None)), Some(run))
}

/// Does the same as [`layout_in`], with the messages and log entries for which the [geometry](Geometry::of_run) has room.
pub fn layout_of_run_in(geometry: &Geometry, run: &Run, scene: &Scene<'_>) -> Layout {
    build(LayoutBuilder::new(scene, geometry.for_scene(scene)), Some(run))
}

/// Adds all items.
fn build(mut builder: LayoutBuilder<'_>, run: Option<&Run>) -> Layout {
    // Of labels with the same priority, the earlier part's get the better positions.
    remarks::add(&mut builder);
    skews::add(&mut builder);
    blocks::add(&mut builder);
    failovers::add(&mut builder);
    grants::add(&mut builder);
    skew_gaps::add(&mut builder);
    lease_events::add(&mut builder);
    bars::add(&mut builder);
    if let Some(run) = run
        && builder.has_logs()
    {
        chips::add(&mut builder, run);
    }
    messages::add(&mut builder, run);
    roles::add(&mut builder);
    replication::add(&mut builder);
    if builder.layout.options.has_handles {
        timing_handles::add(&mut builder);
    }
    let named = stores::add(&mut builder);
    store_events::add(&mut builder);
    stale_reads::add(&mut builder);
    marks::add(&mut builder);
    builder.occupy_bars();
    left_out::add(&mut builder);
    wait::add(&mut builder);
    builder.place_first_labels();
    // The labels of writes have the fewest positions, so they come before the numbers of the steps.
    write_labels::add(&mut builder, &named);
    steps::add(&mut builder);
    let mut layout = builder.finish();
    write_labels::remove_covered_arrows(&mut layout, &named);
    layout
}
