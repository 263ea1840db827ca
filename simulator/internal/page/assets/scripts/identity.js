// Keeps a job from changing another client's endpoint with the same name. The creation time tells them apart.
import { call, command, Refusal, send } from './api.js';
import { definitionOf } from './definitions.js';
import { reread, store } from './store.js';

/** @typedef {Partial<import('./job-steps.js').Job> & Pick<import('./store.js').Task, 'id' | 'key' | 'original'>} Writer a job, or the wizard */

/** creationTimeOf reads when the endpoint was created, if it exists. @param {Writer} job @returns {Promise<string | undefined>} */
export async function creationTimeOf(job) {
  const { privateEndpoints } = await command('EndpointTimes');
  return Object.entries(privateEndpoints).find(([id]) => id.toLowerCase() === job.key)?.[1].createdAt;
}

/** wasCreatedBy reports whether the endpoint was created with a job's settings. If they have changed since, only the journal has them. @param {Writer} job @param {string} created */
async function wasCreatedBy(job, created) {
  const kept = JSON.stringify(job.definition?.body);
  if (kept === JSON.stringify((await definitionOf(job.id)).body)) return true;
  await reread();
  const request = store.entries.findLast((e) => e.Status === 201 && e.Time === created && e.Path.toLowerCase() === job.key);
  return request && kept === (await call('GET', `journal/${request.Number}`)).Exchange?.RequestBody;
}

/**
 * checkIdentity throws if Azure has an endpoint that the user did not see and the job did not create. It returns the creation time.
 * @param {Writer} job
 * @param {boolean} [mayHaveCreated] whether the job may have created an endpoint that it does not remember yet
 */
export async function checkIdentity(job, mayHaveCreated) {
  const created = await creationTimeOf(job);
  if (!created || created === job.original.created || created === job.replacement) return created;
  if (!mayHaveCreated || !await wasCreatedBy(job, created)) throw new Refusal('Another endpoint now has its name.', '', 409);
  return job.replacement = created;
}

/** sendFor is the only way for a job to write. It sends nothing if the user has canceled the job meanwhile. @param {Writer} job @param {Parameters<typeof send>} request */
export async function sendFor(job, ...request) {
  await checkIdentity(job);
  if (job.error) return;
  job.sent = true;
  await send(...request);
}
