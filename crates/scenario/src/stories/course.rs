//! The order of the lessons, and the question that each one answers.

/// A lesson of the course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CourseLesson {
    /// Name of the story that has the lesson's steps.
    pub story: &'static str,
    /// Title of the lesson.
    pub question: &'static str,
}

/// The lessons of the course, in order.
pub const LESSONS: &[CourseLesson] = &[
    CourseLesson { story: "kleppmann-gc-pause", question: "Why is a lock not enough?" },
    CourseLesson { story: "billing", question: "How does a new holder take over safely?" },
    CourseLesson { story: "redis", question: "What if the lock has no token?" },
    CourseLesson { story: "external-api", question: "What if the store cannot check tokens?" },
    CourseLesson { story: "redis-failover", question: "Can a failover lose a lock?" },
    CourseLesson { story: "two-leaders", question: "Can Raft have two leaders at once?" },
    CourseLesson { story: "restored-backup", question: "What does a restored backup do to tokens?" },
    CourseLesson { story: "dynamodb-item", question: "What if the clocks disagree?" },
    CourseLesson { story: "kubernetes", question: "When is a crashed leader replaced?" },
    CourseLesson { story: "sidecar", question: "Which process should renew the lease?" },
    CourseLesson { story: "sweeper-storm", question: "What if all workers look dead at once?" },
    CourseLesson { story: "none", question: "Do you need a lock at all?" },
];
