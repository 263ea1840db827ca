// The panel for one endpoint: status, connection path, host name, history and actions.
import { html, useState, useMemo } from '../preact-htm.js';
import { azurePath, call, command, look } from './api.js';
import { link, within } from './routing.js';
import { historyOf } from './entries.js';
import { brief, Copy, Do, Head, Icon, Text, pretty, useLoaded } from './components.js';
import { ConnectionStrings } from './connection-strings.js';
import { choose } from './picks.js';
import { readsAreStale, store } from './store.js';
import { moment } from './time.js';
import { actionLabels, isStray, nameOf, networkOf, revisionOf } from './rows.js';
import { retryOrDiscard, verdictOf } from './verdict.js';

/** @typedef {import('./rows.js').Row} Row */

/** reach resolves and dials the endpoint's host name. It returns the reason for a failure, or "". @param {Row} r */
async function reach(r) {
  const networkId = networkOf(r.subnetId), from = nameOf(networkId), host = r.here?.host;
  const { addresses } = await command('LookupHost', { networkId, host });
  if (!addresses.length) return `The host name does not resolve from ${from}.`;
  for (const address of addresses) {
    const { reached, clusterId } = await command('Reach', { networkId, address: `${address}:4000` });
    if (!reached) return `The host name resolves to ${address}, which is unreachable from ${from}.`;
    if (clusterId !== r.cluster?.id) return `The host name resolves to ${address}, which connects to a different cluster.`;
  }
  return '';
}

/** useReach repeats the check whenever the simulator state changes. @param {Row} r */
function useReach(r) {
  const possible = r.word === 'Active' && r.here?.host;
  const why = useLoaded(async () => possible ? reach(r) : '', [r.key, possible, store.status?.version]);
  return possible && why || '';
}

/**
 * useResult is state that becomes null when the revision changes. It also discards a result that
 * was requested before the change and arrives after it.
 * @template T
 * @param {string} revision
 * @returns {[T | null, (value: T | null) => void]}
 */
function useResult(revision) {
  const current = useMemo(() => ({}), [revision]); // a new object even if an earlier revision returns
  const [result, set] = useState(/** @type {{of: object, value: T | null} | null} */ (null));
  return [result?.of === current ? result.value : null, (value) => set({ of: current, value })];
}

/** @param {{r: Row}} props */
export function Endpoint({ r }) {
  const unreachable = useReach(r), revision = revisionOf(r) + unreachable;
  const { verdict, cause, todo, stops } = verdictOf(r, unreachable), host = r.here?.host;
  const [json, show] = /** @type {typeof useResult<{azure?: unknown, tidb?: unknown}>} */ (useResult)(revision);
  const history = historyOf(r), ended = r.tone === 'bad' && stops === 1;
  const load = async () => {
    if (json) { show(null); return; }
    const c = r.here;
    show({ azure: r.provisioning && await look(azurePath(r.id)), tidb: c && await look(`/v1beta1/clusters/${c.clusterId}/tidbNodeGroups/${c.nodeGroupId}/privateEndpointConnections/${c.id}`) });
  };
  return html`<${Head} back=${within('endpoints')}><b>${r.label}</b>${r.cluster && html` · <bdi>${r.cluster.displayName}</bdi>`}<//>
    <h2 class="verdict">${verdict}</h2><p class="cause">${cause}</p>${todo}
    <${Way} r=${r} stops=${stops} revision=${revision}/>
    <section>${host && html`<div class="copy"><span class="soft">Host</span><${Copy} text=${host} what="the host name"/><span class="mono">${host}</span></div>`}
      <div class="copy"><span class="soft">Azure resource ID</span><span><${Do} repeatable kind="small" does=${load} aria-expanded=${String(Boolean(json))}>JSON<//> <${Copy} text=${r.id} what="the resource ID"/></span>
        <span class="mono" title=${r.id}>…/privateEndpoints/${r.name}</span></div>
      ${r.owner && html`<div class="copy"><span class="soft">Owner</span><span></span><span class="mono">${r.owner}</span></div>`}</section>
    ${json?.azure && html`<${Text} label="Azure" text=${pretty(json.azure)}/>`}${json?.tidb && html`<${Text} label="TiDB Cloud" text=${pretty(json.tidb)}/>`}
    ${r.task?.error && html`<${Text} label="Kept settings" text=${pretty(r.task.definition)}/>`}
    ${r.word === 'Active' && host && html`<section><${ConnectionStrings} host=${host}/></section>`}
    ${history.length > 0 && html`<section><h3>History <a href=${link('timeline', [], { text: r.name })}>Timeline</a></h3>
      <ul class="log">${history.slice(0, 6).map((h, i) => html`<li key=${i}><a href=${link('timeline', [String(h.number)])}><time>${moment(h.at)}</time><span>${h.text}</span></a></li>`)}</ul></section>`}
    ${r.word !== 'Unfinished' && html`<section><h3>Actions</h3>${actionsOf(r)}</section>`}
    ${r.provisioning && !r.task && html`<section><h3>Inject a fault</h3><div class="group-buttons">
      ${!ended && r.connection && html`<${Do} kind="small" does=${() => command('RejectConnection', { endpointId: r.id, description: 'Rejected in the simulator web UI' })} done=${`Rejected ${r.name}`}>Reject the connection<//>
        <${Do} kind="small" does=${() => command('DisconnectConnection', { endpointId: r.id })} done=${`Disconnected ${r.name}`}>Remove the connection<//>`}
      <${Do} kind="small" does=${() => command('FailNextOperation', { resourceId: r.id, message: 'Failure injected in the simulator web UI' })} done=${`The next operation on ${r.name} will fail`}>Fail the next operation<//></div></section>`}`;
}

/** actionsOf returns what the user can do besides the suggested action. @param {Row} r */
function actionsOf(r) {
  if (r.task?.error) return html`<p class="cause">A re-creation did not finish. ${r.task.error}</p>${retryOrDiscard([r])}`;
  if (r.task) return html`<p class="soft">Other actions are available when this tab has finished ${actionLabels[r.task.action].toLowerCase()} the endpoint.</p>`;
  return html`<div class="group-buttons"><button type="button" class="small danger" onClick=${() => choose([r], 'delete')}>Delete…</button></div>`;
}

/** Way shows each hop of the connection and the results of the library's Inspect. @param {{r: Row, stops: number, revision: string}} props */
function Way({ r, stops, revision }) {
  const [checks, set] = /** @type {typeof useResult<Check[]>} */ (useResult)(revision), checkable = store.routes.includes('POST /_sim/inspect') && r.cluster && !isStray(r);
  /** @type {[string, unknown][]} */
  const steps = [
    ['Private endpoint', r.provisioning ? `${r.address || 'no IP address yet'} in ${r.net}` : 'deleted in Azure'],
    ['Connection', r.provisioning ? r.connection || '–' : '–'],
    ['TiDB Cloud', r.word === 'Wrong address' ? `expects ${r.here?.privateIpAddress || 'no IP address'}` : r.here ? { DISCOVERED: 'not accepted yet', PENDING: 'accepted' }[r.here.state] || r.here.state[0] + r.here.state.slice(1).toLowerCase() : r.group ? 'not registered' : '–'],
    ['Cluster', r.cluster ? html`<bdi>${r.cluster.displayName}</bdi>` : nameOf(r.target)],
  ];
  return html`<section><h3>Connection path${checkable && html`<span class="push"><${Do} repeatable kind="plain small shut" does=${async () => set(await inspect(r))}>${checks ? 'Check again' : 'Run all checks'}<//></span>`}</h3>
  <ol class="path">${steps.map(([name, value], i) => {
    const tone = i < stops ? 'good' : i === stops ? r.tone === 'good' ? 'bad' : r.tone : 'off';
    return html`<li key=${name} class=${tone === 'bad' || tone === 'off' ? tone : undefined}><span class=${tone}><${Icon} name=${tone}/></span><span>${name}</span><span class="cut">${value}</span></li>`;
  })}</ol>${checks && html`<${Checks} all=${checks}/>`}</section>`;
}

/** titles are the display names of the library's checks. @type {Record<string, string>} */
export const titles = {
  Cluster: 'Cluster', Service: 'Endpoint service', Provisioned: 'Private endpoint', Target: 'Target service', Region: 'Region', Spec: 'Requested settings',
  PrivateIPAddress: 'IP address', Connection: 'Connection', Elsewhere: 'Other clusters', Active: 'TiDB Cloud', HostName: 'Host name', Reachable: 'Connectivity', TiDBCloud: 'TiDB Cloud',
};

/** @typedef {{name: string, outcome: string, found: string, remedy?: string}} Check */

/** inspect runs the library's checks on an endpoint. @param {Row} r @returns {Promise<Check[]>} */
export const inspect = async (r) => (await call('POST', 'inspect', { clusterId: r.cluster?.id, nodeGroupId: r.group?.id, endpointId: r.id })).checks;

/** Checks lists the failed checks and counts the passed ones. @param {{all: Check[]}} props */
function Checks({ all }) {
  const wrong = all.filter((c) => c.outcome === 'Failed');
  return html`<div role="status"><ul class="checks">${wrong.map((c) => html`<li key=${c.name}><span class="bad"><${Icon} name="bad"/></span><span><b>${titles[c.name] || c.name}</b>: ${brief(c.found)}.
      ${c.remedy && html`<span class="remedy">${c.remedy[0].toUpperCase() + c.remedy.slice(1)}.</span>`}</span></li>`)}
    <li><span class="good"><${Icon} name="good"/></span><span>${all.filter((c) => c.outcome === 'Passed').length} of ${all.length} checks passed${readsAreStale() && '. Reads are stale, so they may show an earlier state.'}</span></li></ul></div>`;
}
