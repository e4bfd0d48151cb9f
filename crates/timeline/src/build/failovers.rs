//! Layout of failovers: the time without a leader, and what became of the leases.

use document::text::rounded_length;
use kernel::SimTime;
use scenario::Group;
use scenario::facts::{Failover, LeaseFate, Succession, failovers};

use crate::build::builder::LayoutBuilder;
use crate::model::{Detail, FailoverShade, FaultFamily, LabelStyle, Point, Rect};
use crate::placement::{HALF_LINE, beside};

pub(crate) fn add(builder: &mut LayoutBuilder<'_>) {
    for failover in failovers(builder.scene.facts, builder.scene.topology) {
        shade(builder, &failover);
        leases(builder, &failover);
    }
}

fn shade(builder: &mut LayoutBuilder<'_>, failover: &Failover) {
    let until = failover.successor.map_or(builder.scene.end, |(_, since)| since);
    let servers = builder.lanes.lanes.iter().filter(|lane| lane.group == Group::LockService);
    let (Some(lanes), Some(heading), Some((x0, x1))) = (
        servers.map(|lane| lane.rect).reduce(|all, rect| all.with(&rect)),
        builder.lanes.headings.first(),
        builder.x_range(failover.from, until),
    ) else {
        return;
    };
    let rect = Rect::span(x0, lanes.y, x1, lanes.bottom());
    builder.layout.failovers.push(FailoverShade { fault: failover.fault, rect });

    let (lack, verb) = match failover.how {
        Succession::Election => ("no leader", "is elected"),
        Succession::Promotion => ("no primary", "is promoted"),
        Succession::Restart => ("no service", "serves"),
    };
    let mut texts = Vec::new();
    if let Some((next, since)) = failover.successor
        && !builder.is_after_until(until)
    {
        let short = format!("{lack} for {}", rounded_length(since.since(failover.from)));
        texts = vec![format!("{short}, then {} {verb}", builder.scene.topology.name(next)), short];
    }
    let texts: Vec<&str> = texts.iter().map(String::as_str).chain([lack]).collect();
    let (left, right) = (lanes.x, builder.last_x);
    // Beside the shade, the words would seem to be about another time.
    let row = |y: f64, width: f64| {
        [rect.centre().x - width / 2.0, x0, x1 - width]
            .map(|x| Point { x: x.min(right - width).max(left), y })
    };
    let (above, below) = (heading.rect.bottom() - HALF_LINE, rect.bottom() + HALF_LINE);
    let label = builder.label(FaultFamily::Crash.hue(), 1);
    label.texts(LabelStyle::ByBar, &texts, &|width| row(above, width).to_vec());
    label.texts(LabelStyle::ByBar, &texts, &|width| row(below, width).to_vec());
}

fn leases(builder: &mut LayoutBuilder<'_>, failover: &Failover) {
    let since = failover.successor.map_or(failover.from, |(_, since)| since);
    for &(index, fate) in &failover.leases {
        let lease = &builder.scene.facts.leases[index];
        let at: SimTime = lease.ended.map_or(since, |(ended, _)| ended.min(since));
        let lane = builder.lock_lane(&lease.lock);
        let (Some(lane), Some(x)) = (lane, builder.x(at)) else { continue };
        // The end of a lost lease has its own label, and a lease that is kept looks as before.
        if fate != LeaseFate::Restarted && builder.scene.detail != Detail::All {
            continue;
        }
        let (text, y) = (format!("{} {}", lease.noun(), fate.word()), lane.rect.centre().y);
        let positions = |width| beside(Rect::around(Point { x, y }, 1.0), width);
        builder.label(builder.hue(lease.worker), 1).texts(LabelStyle::LeaderTerm, &[&text], &positions);
    }
}
