// Deleting, re-creating, repairing and accepting endpoints. These actions take several steps or wait for the rate
// limit, so each is a job that continues whenever the simulator state changes, also after a page reload.
import { call, messageOf, Refusal } from './api.js';
import { mustWaitForTurn, planJob, takeSteps } from './job-steps.js';
import { say, setTasks, store } from './store.js';
import { find, many, nameOf, namesOf } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./job-steps.js').Job} Job
 * @typedef {{key: string, name: string, action: import('./store.js').Action, reason: string}} Setback
 */

const jobsKey = 'privatelinksim-jobs', retryPause = 3000;

/** noBatch is the initial record of a batch, which is all jobs since none was running. done has those that changed something, and gone those whose endpoint was already deleted. */
const noBatch = () => ({ total: 0, failures: /** @type {Setback[]} */ ([]), done: /** @type {{name: string, action: import('./store.js').Action}[]} */ ([]), gone: /** @type {{name: string}[]} */ ([]) });

/** @type {{world?: number, list: Job[]} & ReturnType<typeof noBatch>} */
let queue = { list: [], ...noBatch(), ...JSON.parse(sessionStorage.getItem(jobsKey) || '{}') };
for (const job of queue.list) job.key ||= job.id.toLowerCase(); // earlier releases stored no key

/** jobs returns the unfinished jobs, including those that have stopped. */
export const jobs = () => queue.list;

const runningJobs = () => jobs().filter((job) => !job.error);

/** @param {Job[]} list */
function saveJobs(list) {
  queue = { ...queue, world: store.status?.world, list: list.filter((job) => job.steps.length) };
  sessionStorage.setItem(jobsKey, JSON.stringify(queue));
  setTasks(startedJobs());
}

const startedJobs = () => jobs().filter((job) => !starting.has(job));

/** showsResult reports whether the list shows a job's result. The job itself notices that only in its turn, which a slow request can delay. @param {Job} job */
const showsResult = (job) => job.action === 'delete' ? !find(job.key) : job.accepted && find(job.key)?.word === 'Active';

/** jobProgress counts the jobs. fraction also includes the completed steps of unfinished jobs. */
export function jobProgress() {
  const { total } = queue, failed = queue.failures.length, running = runningJobs().filter((job) => !showsResult(job));
  const remaining = running.reduce((sum, job) => sum + (job.planned ? (job.steps.length - (job.accepted ? 0.5 : 0)) / job.planned : 1), 0);
  return { total, failed, finished: total - failed - running.length, fraction: total ? 1 - remaining / total : 0 };
}

/** jobFailures returns the failed jobs of the latest batch. The error of a single job fits in the bottom bar. */
export const jobFailures = () => queue.total > 1 ? queue.failures : [];

/** @param {Job} job @param {string} reason @returns {Setback} */
const setbackOf = ({ key, id, action }, reason) => ({ key, name: nameOf(id), action, reason });

/** setbacks returns the failures of the latest batch and those of the stopped jobs, one for each endpoint. */
export const setbacks = () => [...new Map([...jobFailures(), ...jobs().flatMap((job) => job.error ? setbackOf(job, job.error) : [])].map((f) => [f.key, f])).values()];

/** dismissFailures forgets the failures of a batch that has ended. */
export function dismissFailures() {
  Object.assign(queue, noBatch());
  saveJobs(jobs());
  say('');
}

/** @param {{key: string}[]} endpoints */
function otherJobs(...endpoints) {
  const keys = new Set(endpoints.map((e) => e.key));
  return jobs().filter((job) => !keys.has(job.key));
}

/** @param {import('./store.js').Action} action @param {Row} r @returns {Job} */
function newJob(action, { id, key, target, subnetId, created, connection, here }) {
  const seen = { created, connection, here };
  return { id, key, action, target, subnetId, seen, original: seen, steps: ['Plan'], registration: '', registrations: '' };
}

/** countJobs adds new jobs to the progress. @param {Job[]} added */
function countJobs(added) {
  if (!runningJobs().length) Object.assign(queue, noBatch());
  queue.total += added.length;
}

/** @type {Record<import('./store.js').Action, string>} */
const doneLabels = { delete: 'Deleted', 're-create': 'Re-created', repair: 'Repaired', accept: 'Accepted' };

/** reportEnd reports the result of a batch, if its last job has ended. */
function reportEnd() {
  const { total, done, gone, failures } = queue, unneeded = total - done.length - gone.length - failures.length;
  if (runningJobs().length || total === 1 && failures.length) return;
  const changes = [...Map.groupBy(done, (d) => d.action)].map(([action, list]) => `${doneLabels[action]} ${list.length === 1 ? list[0].name : many(list.length, 'endpoint')}.`);
  const failed = failures.length && `${failures.length} of ${total} failed: ${namesOf(failures)}. ${failures.length > 1 ? 'First error: ' : ''}${failures[0].reason}`;
  const parts = [...changes, gone.length && `${namesOf(gone)} ${gone.length > 1 ? 'were' : 'was'} already deleted.`, unneeded && `${many(unneeded, 'endpoint')} needed no change.`, failed];
  say(parts.filter(Boolean).join(' '), failures.length ? 'bad' : 'good');
}

/**
 * act starts an action for each endpoint that has no job yet. For a single endpoint, it waits for the
 * first request and throws its error. All other errors are shown in the bottom bar.
 * @param {import('./store.js').Action} action
 * @param {Row[]} rows
 * @param {string} started the message to show, unless the action has already ended
 */
export async function act(action, rows, started) {
  const taken = new Set(jobs().map((job) => job.key));
  const added = rows.filter((r) => !taken.has(r.key)).map((r) => newJob(action, r));
  countJobs(added);
  if (added.length === 1) await startJob(added[0]);
  else saveJobs([...jobs(), ...added]);
  if (added.some((job) => job.steps.length)) say(started, 'busy');
  void proceed();
}

/** retryJobs continues stopped re-creations with the definitions that they have kept. @param {Row[]} rows */
export function retryJobs(rows) {
  const added = rows.map((r) => {
    const job = newJob('re-create', r), { target, definition, original, replacement, subnetId } = r.task || job;
    return { ...job, target, definition, original, replacement, subnetId, retried: true };
  });
  countJobs(added);
  saveJobs([...otherJobs(...rows), ...added]);
}

/** discardJobs forgets stopped re-creations and their definitions. @param {Row[]} rows */
export function discardJobs(rows) {
  if (!runningJobs().length) queue.failures = queue.failures.filter((f) => !rows.some((r) => r.key === f.key));
  saveJobs(otherJobs(...rows));
}

/** needsDefinition reports whether a job is a re-creation that has read the endpoint's settings, and has requests left to send. @param {Job} job */
const needsDefinition = (job) => job.action === 're-create' && Boolean(job.definition) && !job.accepted;

/** failJob ends a job. If the old endpoint is gone and the new one is incomplete, the job only stops. @param {Job} job @param {unknown} e */
function failJob(job, e) {
  const deleted = job.retried || !job.steps.includes('WaitForEndpoint'), complete = job.steps[0] === 'Accept';
  queue.failures.push(setbackOf(job, messageOf(e)));
  saveJobs([...otherJobs(job), ...needsDefinition(job) && deleted && !complete ? [{ ...job, error: messageOf(e) }] : []]);
}

/** @param {Job[]} list */
const jobNames = (list) => namesOf(list.map((job) => ({ name: nameOf(job.id) })));

/** stopJobs ends the running jobs, and returns their names. Re-creations keep their settings for a retry. @param {string} reason */
function stopJobs(reason) {
  const running = runningJobs();
  for (const job of running) job.error = reason; // also stops a step that is in flight
  saveJobs(jobs().filter(needsDefinition).map((job) => ({ ...job })));
  return jobNames(running);
}

/** cancelJobs stops the running jobs at the user's request. */
export function cancelJobs() {
  say(`Canceled the remaining steps for ${stopJobs('You canceled it.')}. Requests that were already sent still take effect.`, 'busy');
}

/** onlyWaits reports whether the clouds finish a job without another request. @param {Job} job */
const onlyWaits = (job) => job.accepted || job.steps.every((step) => step.startsWith('WaitFor'));

/** needsTab reports whether closing the tab would lose a request or the settings of an endpoint. */
export const needsTab = () => jobs().some((job) => !onlyWaits(job) || needsDefinition(job));

/**
 * interruptJobs ends the jobs of a simulator state that has been replaced. A restarted server may have
 * restored any earlier moment or nothing, so the user decides whether to continue a re-creation.
 */
function interruptJobs() {
  const names = jobNames(store.wasReset ? jobs() : runningJobs().filter((job) => !onlyWaits(job)));
  Object.assign(queue, noBatch());
  stopJobs('The server restarted.');
  if (store.wasReset) saveJobs([]);
  if (names) say(store.wasReset ? `The simulator state was replaced, which canceled the changes to ${names}.` : `The server restarted, which stopped the changes to ${names}.`, 'bad');
}

/** stepJob plans a job if necessary, and takes its next steps. @param {Job} job @param {import('./store.js').Snapshot} now */
async function stepJob(job, now) {
  if (job.steps[0] === 'Plan') {
    if (await mustWaitForTurn(job, runningJobs(), now)) return;
    await planJob(job, now);
    if (!jobs().includes(job)) return;
  }
  if (await takeSteps(job, now, () => saveJobs(jobs()))) rerun = true; // a request that changed nothing causes no event
  if (job.steps.length || job.error) return;
  if (job.sent) queue.done.push({ name: nameOf(job.id), action: job.action });
  else if (job.gone || job.action === 'delete') queue.gone.push({ name: nameOf(job.id) });
  saveJobs(jobs());
  reportEnd();
}

/** permanent reports whether repeating a request would not help. Faults do not affect planning. @param {unknown} e @param {Job} job */
const permanent = (e, job) => e instanceof Refusal && (!job.planned || e.status >= 400 && e.status < 500 && e.status !== 429);

/** starting contains the jobs whose first request is in flight. @type {Set<Job>} */
const starting = new Set();

/**
 * startJob sends a job's first request. If a cloud rejects it, nothing has changed, so the job is
 * canceled and the error is thrown.
 * @param {Job} job
 */
async function startJob(job) {
  starting.add(job);
  saveJobs([...otherJobs(job), job]);
  try {
    await stepJob(job, await call('GET', 'snapshot'));
  } catch (e) {
    // After a dropped response, the request may have taken effect. A rate limit resets soon.
    if (!job.planned || e instanceof Refusal && e.status && e.status !== 429) {
      if (jobs().includes(job)) failJob(job, e);
      throw e;
    }
  } finally {
    starting.delete(job);
    saveJobs(jobs());
  }
}

let proceeding = false, rerun = false;

/** proceed continues all jobs. After a transient error, it pauses and tries again. */
export async function proceed() {
  if (store.status && queue.world !== store.status.world) interruptJobs();
  setTasks(startedJobs()); // after a reload
  rerun = true;
  if (proceeding) return;
  proceeding = true;
  while (rerun && store.live && store.snapshot) {
    rerun = false;
    if (!await stepJobs()) {
      await new Promise((done) => { setTimeout(done, retryPause); });
      rerun = true;
    }
  }
  proceeding = false;
}

/** stepJobs continues each job once. It returns false after a transient error. */
async function stepJobs() {
  const ready = startedJobs().filter((job) => !job.error);
  if (!ready.length) return true;
  /** @type {import('./store.js').Snapshot | null} */
  const now = await call('GET', 'snapshot').catch(() => null); // the store's may be older than the last request
  if (!now) return false;
  if (store.replacing) return true; // the snapshot may be of the next state
  for (const job of ready) {
    if (!jobs().includes(job)) continue;
    const before = JSON.stringify(job), what = `${job.action} ${nameOf(job.id)}`;
    try {
      await stepJob(job, now);
    } catch (e) {
      if (!jobs().includes(job)) continue; // interrupted meanwhile
      if (!permanent(e, job)) {
        saveJobs([...otherJobs(job), job]); // the other jobs go first next time
        say(`Could not ${what} yet, and will try again. ${messageOf(e)}`, 'busy');
        return false;
      }
      failJob(job, e);
      say(`${queue.total > 1 ? `${queue.failures.length} of ${queue.total} failed. ` : ''}Could not ${what}. ${messageOf(e)}`, 'bad');
      reportEnd();
      rerun = true; // other jobs may have waited for this one
    }
    if (JSON.stringify(job) !== before) saveJobs(jobs());
  }
  return true;
}
