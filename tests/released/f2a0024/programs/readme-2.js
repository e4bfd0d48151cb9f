import { odds } from 'fencepost/core';
import { stories } from 'fencepost/stories';

const { document } = stories.find((story) => story.name === 'redis');
const { harm, longest_safe_us } = await odds(document, { 'fault.a-pause.at': '0s..40s' });

console.log(`${(100 * harm).toFixed(1)} % of the start times do harm`);
console.log(`Pauses up to ${longest_safe_us / 1e6} s are safe, whenever they start`);
