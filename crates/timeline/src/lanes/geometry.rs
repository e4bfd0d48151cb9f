//! The axis and the lanes of a picture, without their contents.

use kernel::{FaultId, SimTime};
use scenario::facts::Block;
use scenario::{Member, Run};

use super::shared_lanes::Needs;
use super::{Lanes, brackets, lanes, shared_lanes};
use crate::model::geometry::between;
use crate::model::options::Sizes;
use crate::model::protocol::MessageRoom;
use crate::model::{Captions, Options, Rect, Scale, Scene, View};

/// The axis and the lanes of a picture. A page keeps them during a drag, and lays out each new run
/// [in them](crate::layout_in).
#[derive(Clone, PartialEq, Debug)]
pub struct Geometry {
    pub(crate) options: Options,
    pub(crate) scale: Scale,
    pub(crate) sizes: Sizes,
    pub(crate) lanes: Lanes,
}

impl Geometry {
    /// Returns the geometry that suits a scene. The `selected` fault gets a lane.
    pub fn of(scene: &Scene<'_>, options: &Options, selected: Option<FaultId>) -> Self {
        Self::new(None, scene, options, selected)
    }

    /// Does the same as [`Self::of`], with room for the run's messages and log entries if the scale makes them readable.
    pub fn of_run(run: &Run, scene: &Scene<'_>, options: &Options, selected: Option<FaultId>) -> Self {
        Self::new(Some(run), scene, options, selected)
    }

    fn new(run: Option<&Run>, scene: &Scene<'_>, options: &Options, selected: Option<FaultId>) -> Self {
        let sizes = Sizes::of(scene.topology.members.len(), options.captions, scene.detail, 1.0);
        let left = match options.captions {
            Captions::Beside(width) => width,
            Captions::Above => sizes.side_pad,
        };
        let View { from, to } = options.view.unwrap_or(View { from: SimTime::ZERO, to: scene.horizon });
        let scale = Scale::new(from, to, left, options.width - left - sizes.right_pad);
        let scale = scene.magnified.map_or(scale, |interval| scale.magnifying(interval));
        let message_room = run.map_or_else(MessageRoom::default, |run| MessageRoom::of(run, &scale));
        let needs = Needs { scene, selected, message_room };
        let (lanes, sizes) = lanes(needs, options, &scale);
        Self { options: *options, scale, sizes, lanes }
    }

    /// Returns true if a member of the scene has neither a lane nor a share in one.
    pub fn folds(&self, member: &Member) -> bool {
        self.lanes.folded.contains(&member.process)
    }

    /// Returns true if both have their axis and their lanes in the same places.
    pub fn looks_like(&self, other: &Self) -> bool {
        self.scale == other.scale
            && self.lanes.lanes == other.lanes.lanes
            && self.lanes.height == other.lanes.height
    }

    /// Assigns the faults of another run to the rows. Servers that no longer look alike stop sharing a lane.
    pub(crate) fn for_scene(&self, scene: &Scene<'_>) -> Self {
        let mut geometry = self.clone();
        let Lanes { lanes, rows, shared, folded, .. } = &mut geometry.lanes;
        let members: Vec<&Member> =
            lanes.iter().map(|lane| &scene.topology.members[lane.process.index()]).collect();
        let places = |block: &Block| rows.places_of(scene, block, &members);
        rows.of_block = scene.facts.blocks.iter().map(places).collect();
        let unlike = shared.extract_if(.., |lane| !shared_lanes::look_alike(scene, &self.scale, *lane));
        folded.extend(unlike.map(|lane| lane.server));
        geometry
    }

    /// Returns a frame of the transition from `start` to this geometry. `share` goes from 0 to 1. A lane that `start`
    /// lacks comes out from behind the one above it.
    #[must_use]
    pub fn coming_from(&self, start: &Self, share: f64) -> Self {
        let (old, mut lanes) = (&start.lanes, self.lanes.clone());
        let glide = |rect: &mut Rect, from: Rect| *rect = from.towards(rect, share);
        let mut bottom_above = start.sizes.axis;
        for (lane, from) in lanes.locks.iter_mut().zip(&old.locks) {
            glide(&mut lane.rect, from.rect);
            glide(&mut lane.caption, from.caption);
            bottom_above = from.rect.bottom();
        }
        for lane in &mut lanes.lanes {
            let rise = lane.rect.bottom() - bottom_above;
            let [rect, body, caption] = match old.of(lane.process) {
                Some((_, from)) => [from.rect, from.body, from.caption],
                None => [lane.rect, lane.body, lane.caption].map(|rect| Rect { y: rect.y - rise, ..rect }),
            };
            glide(&mut lane.rect, rect);
            glide(&mut lane.body, body);
            glide(&mut lane.caption, caption);
            bottom_above = rect.bottom();
        }
        for (lane, row) in &mut lanes.clock_rows {
            row.y = lanes.lanes[*lane].rect.y;
        }
        for (heading, from) in lanes.headings.iter_mut().zip(&old.headings) {
            glide(&mut heading.rect, from.rect);
        }
        if let Some(row) = &mut lanes.wait {
            glide(row, old.wait.unwrap_or(old.footer));
        }
        glide(&mut lanes.footer, old.footer);
        lanes.height = between(old.height, lanes.height, share).round();
        lanes.hosts = brackets(&lanes.lanes);
        Self {
            options: self.options,
            scale: start.scale.towards(&self.scale, share),
            sizes: start.sizes.towards(&self.sizes, share),
            lanes,
        }
    }
}
