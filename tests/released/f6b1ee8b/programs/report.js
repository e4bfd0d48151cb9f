import { run } from "fencepost/core";
import { stories } from "fencepost/stories";

const { document } = stories.find((story) => story.name === "kleppmann-gc-pause");
const { programs, focus } = await run(document);

console.log(programs[0].workers.join(), programs[0].lines.length, programs[0].behaviour[0].source);
console.log(focus.faults[0].id, focus.faults[0].role);
