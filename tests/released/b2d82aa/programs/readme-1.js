import { play } from 'fencepost/core';
import { stories } from 'fencepost/stories';

const { document } = stories.find((story) => story.name === 'billing');
const fenced = await play(document);
const unfenced = await play(document, { set: { 'store.billing.kind': 'unfenced' } });
console.log(fenced.verdict.duplicates, 'or', unfenced.verdict.duplicates, 'invoices charged twice');
