// Formats a request as a curl command. All values from the request are quoted.

const quote = (/** @type {string} */ text) => `'${text.replaceAll("'", `'\\''`)}'`;

/** tlsOptions returns the options that make curl trust the server. On Windows, curl rejects a CA without revocation data by default. */
export function tlsOptions() {
  return location.protocol === 'https:' ? ' --cacert "$SSL_CERT_FILE" --ssl-no-revoke' : '';
}

// Headers that curl sets itself or that the journal redacts.
const own = /^(host|content-length|connection|accept-encoding|user-agent|authorization|cookie)$/i;

/**
 * curl formats a journal entry's request for a POSIX shell. Credentials are replaced with the
 * environment variables that privatelinksim exports.
 * @param {import('./store.js').Entry & {Exchange: import('./request.js').Exchange}} e
 */
export function curl(e) {
  const lines = [], command = 'curl -sS' + tlsOptions(), parts = [command + ' -g'];
  if (e.Method !== 'GET') parts.push('-X ' + quote(e.Method));
  if (e.Path.startsWith('/v1beta1')) parts.push('--digest -u "$TIDBCLOUD_PUBLIC_KEY:$TIDBCLOUD_PRIVATE_KEY"');
  else if (/^\/+(subscriptions|providers)/i.test(e.Path)) {
    lines.push(`TOKEN=$(${command} -d grant_type=client_credentials -d "client_id=$AZURE_CLIENT_ID" --data-urlencode "client_secret=$AZURE_CLIENT_SECRET" -d scope=https://management.azure.com/.default ${quote(location.origin)}"/$AZURE_TENANT_ID/oauth2/v2.0/token" | sed 's/.*"access_token": *"\\([^"]*\\)".*/\\1/')`);
    parts.push('-H "Authorization: Bearer $TOKEN"');
  }
  for (const f of e.Exchange.RequestHeader || []) {
    if (!own.test(f.name) && f.value !== 'REDACTED') parts.push('-H ' + quote(`${f.name}: ${f.value}`));
  }
  const body = e.Exchange.RequestBody;
  if (body) parts.push('--data-raw ' + quote(body));
  const path = encodeURI(e.Path).replace(/[#?]/g, encodeURIComponent);
  parts.push(quote(location.origin + path + (e.Query ? '?' + e.Query : '')));
  return [...lines, parts.join(' ')].join('\n');
}
