// Deleting, re-creating, repairing and accepting endpoints. These actions take several steps or wait for the rate
// limit, so each is a job that continues whenever the simulator state changes, also after a page reload.
import { call, messageOf, Refusal } from './api.js';
import { planJob, takeSteps } from './job-steps.js';
import { say, setTasks, store } from './store.js';
import { nameOf, namesOf } from './rows.js';

/**
 * @typedef {import('./rows.js').Row} Row
 * @typedef {import('./job-steps.js').Job} Job
 */

const jobsKey = 'privatelinksim-jobs', retryPause = 3000;

/** total and failed count the jobs since none was running. @type {{world?: number, list: Job[], total: number, failed: number}} */
let queue = JSON.parse(sessionStorage.getItem(jobsKey) || '{"list":[],"total":0,"failed":0}');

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

/** jobProgress counts the jobs. fraction also includes the completed steps of unfinished jobs. */
export function jobProgress() {
  const { total, failed } = queue, running = runningJobs();
  const remaining = running.reduce((sum, job) => sum + (job.planned ? job.steps.length / job.planned : 1), 0);
  return { total, failed, finished: total - failed - running.length, fraction: total ? 1 - remaining / total : 0 };
}

/** @param {{id: string}[]} endpoints */
function otherJobs(...endpoints) {
  const keys = new Set(endpoints.map((e) => e.id.toLowerCase()));
  return jobs().filter((job) => !keys.has(job.id.toLowerCase()));
}

/** @param {import('./store.js').Action} action @param {Row} r @returns {Job} */
function newJob(action, { id, target, subnetId, created, connection, here }) {
  const seen = { created, connection, here };
  return { id, action, target, subnetId, seen, original: seen, steps: ['Plan'], registration: '', registrations: '' };
}

/** countJobs adds new jobs to the progress. @param {Job[]} added */
function countJobs(added) {
  if (!runningJobs().length) queue.total = queue.failed = 0;
  queue.total += added.length;
}

/**
 * act starts an action for each endpoint that has no job yet. For a single endpoint, it waits for the
 * first request and throws its error. All other errors are shown in the bottom bar.
 * @param {import('./store.js').Action} action
 * @param {Row[]} rows
 */
export async function act(action, rows) {
  const taken = new Set(jobs().map((job) => job.id.toLowerCase()));
  const added = rows.filter((r) => !taken.has(r.key)).map((r) => newJob(action, r));
  countJobs(added);
  if (added.length === 1) await startJob(added[0]);
  else saveJobs([...jobs(), ...added]);
  void proceed();
}

/** retryJobs continues stopped re-creations with the definitions that they have kept. @param {Row[]} rows */
export function retryJobs(rows) {
  const added = rows.map((r) => {
    const job = newJob('re-create', r), { target, definition, original } = r.task || job;
    return { ...job, target, definition, original, retried: true };
  });
  countJobs(added);
  saveJobs([...otherJobs(...rows), ...added]);
}

/** discardJobs forgets stopped re-creations and their definitions. @param {Row[]} rows */
export const discardJobs = (rows) => saveJobs(otherJobs(...rows));

/** hasDefinition reports whether a job is a re-creation that has read the endpoint's settings. @param {Job} job */
const hasDefinition = (job) => job.action === 're-create' && Boolean(job.definition);

/** failJob ends a job. If the old endpoint is gone and the new one is incomplete, the job only stops. @param {Job} job @param {unknown} e */
function failJob(job, e) {
  const deleted = job.retried || !job.steps.includes('WaitForEndpoint'), complete = job.steps[0] === 'Accept';
  queue.failed++;
  saveJobs([...otherJobs(job), ...hasDefinition(job) && deleted && !complete ? [{ ...job, error: messageOf(e) }] : []]);
}

/**
 * interruptJobs ends the jobs of a simulator state that has been replaced. A restarted server may have
 * restored any earlier moment or nothing, so the user decides whether to continue a re-creation.
 */
function interruptJobs() {
  const names = namesOf(jobs().map((job) => ({ name: nameOf(job.id) })));
  saveJobs(store.wasReset ? [] : jobs().filter(hasDefinition).map((job) => ({ ...job, error: 'The server restarted.' })));
  if (names) say(store.wasReset ? `The simulator state was replaced, which canceled the changes to ${names}.` : `The server restarted, which stopped the changes to ${names}.`, true);
}

/** stepJob plans a job if necessary, and takes its next steps. @param {Job} job @param {import('./store.js').Snapshot} now */
async function stepJob(job, now) {
  if (job.steps[0] === 'Plan') {
    await planJob(job, now);
    if (!jobs().includes(job)) return;
    if (job.definition) saveJobs(jobs()); // a reload during the deletion must find the definition
  }
  if (await takeSteps(job, now)) rerun = true; // a request that changed nothing causes no event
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
  for (const job of ready) {
    if (!jobs().includes(job)) continue;
    const before = job.steps.join(), what = `${job.action} ${nameOf(job.id)}`;
    try {
      await stepJob(job, now);
    } catch (e) {
      if (!jobs().includes(job)) continue; // interrupted meanwhile
      if (!permanent(e, job)) {
        saveJobs([...otherJobs(job), job]); // the other jobs go first next time
        say(`Could not ${what} yet, and will try again. ${messageOf(e)}`);
        return false;
      }
      failJob(job, e);
      say(`${queue.total > 1 ? `${queue.failed} of ${queue.total} failed. ` : ''}Could not ${what}. ${messageOf(e)}`, true);
    }
    if (job.steps.join() !== before) saveJobs(jobs());
  }
  return true;
}
