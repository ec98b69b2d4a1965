// Changes that become visible in one revision, however many requests they need.
import * as api from './api.js';

export const REQUEST_BYTES_MAX = 1 << 20;

export const jsonBytes = message => new TextEncoder().encode(JSON.stringify(message)).length;

/** At least one change. */
function firstPart(changes, bytesMax) {
  let bytes = 0;
  const end = changes.findIndex((change, at) => (bytes += jsonBytes(change) + 1) > bytesMax && at > 0);
  return end < 0 ? changes : changes.slice(0, end);
}

/** Posts a message with changes, after uploading those that do not fit in it. A key keeps its lease. */
export async function postInParts(name, message, changes, headers) {
  let rest = changes.map(change => ({...change, lease: undefined}));
  let bytesMax = REQUEST_BYTES_MAX;
  let upload;
  for (;;) {
    const part = firstPart(rest, bytesMax);
    try {
      if (part.length === rest.length) {
        return await api.post(name, {...message, upload, changes: part}, headers);
      }
      upload = await api.post('uploads', {upload, changes: part});
      rest = rest.slice(part.length);
    } catch (refusal) {
      if (refusal.status !== 413 || part.length === 1) {
        throw refusal;
      }
      // The member has a lower --max-request-bytes.
      bytesMax = jsonBytes(part) / 2;
    }
  }
}
