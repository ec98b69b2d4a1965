// The drafts that wait for the user, as the member says, and the user's own that wait for an approver.
import * as api from './api.js';
import {badge, bar, count, element, fill, note, table, time} from './dom.js';
import {Filter} from './filter.js';
import {rights} from './rights.js';
import {layersOf, polledPart, rolloutLink, stateBadge, statusNote} from './rollouts.js';
import {shownName} from './text.js';

/** Also updates the count in the header. */
export async function readInbox() {
  const {rollouts = []} = rights.usersOn && rights.user !== undefined ? await api.get('rollouts', {review: true}) : {};
  const number = rollouts.filter(({inInbox}) => inInbox).length;
  fill(document.getElementById('inbox'), 'Inbox', number > 0 && [' ', badge(String(number), 'accent')]);
  return {
    waiting: rollouts.filter(({inInbox, author}) => inInbox && author !== rights.user),
    own: rollouts.filter(({state, author}) => state === 'draft' && author === rights.user),
  };
}

const row = draft => [
  [rolloutLink(draft), draft.message && note(draft.message)], [stateBadge(draft), statusNote(draft)],
  [element('span', {class: 'key'}, shownName(layersOf(draft).join(' '))), note(draft.kind === 'shared-layers' ? 'Shared layers' : count(draft.keys, 'key'))],
  [time(draft.createdAt, true), note(`by ${draft.author}`)]];

export function inboxPage(name, signal) {
  const filter = new Filter('Filter drafts', () => part.refresh());
  const section = (title, drafts, none) => [element('h2', {}, title), drafts.length === 0 ? note(none)
    : filter.list(drafts, 'draft', one => [one.name, one.message, one.author, ...layersOf(one)].join(' '),
      shown => table(title, ['Rollout', 'State', 'Changes', 'Created'], shown.map(row)))];
  const part = polledPart(signal, async () => {
    const {waiting, own} = await readInbox();
    return [section('Waiting for your approval', waiting, 'No draft waits for your approval.'), section('Your drafts', own, 'You have no drafts.')];
  });
  return [element('h1', {}, 'Inbox'), bar(filter.input), part];
}
