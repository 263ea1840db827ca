// The connection strings of an Active endpoint.
import { html, useState } from '../preact-htm.js';
import { clientNotes, clients, connectionString } from './clients.js';
import { Select, Text } from './components.js';
import { within } from './routing.js';
import { store } from './store.js';

/** @param {{host: string}} props */
export function ConnectionStrings({ host }) {
  const [client, pick] = useState(clients[0]);
  return html`<div class="form"><${Select} label="Connect with" value=${client} set=${pick} options=${clients.map((c) => [c, c])}/><${Text} label="Connection string" text=${connectionString(client, host)}/>${
      clientNotes[client] && html`<p class="soft">${clientNotes[client]}</p>`}
    <p class="soft">This host name exists only inside the simulator.${store.routes.includes('GET /_sim/environment')
      && html` To connect from your machine, find the local port with <a href=${within('connect')}>Connect a client > mysql</a>.`}</p></div>`;
}
