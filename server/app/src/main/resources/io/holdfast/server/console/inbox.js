// The drafts and the lists of shared layers that wait for the user: those that they may approve, and their own.
import * as api from './api.js';
import {badge, count, element, fill, note, table, time} from './dom.js';
import {rights} from './rights.js';
import {layersOf, polledPart, rolloutLink} from './rollouts.js';
import {waitingListTable} from './sharing.js';
import {shownName} from './text.js';

/** Also updates the count in the header. */
export async function readInbox() {
  const {rollouts = [], waitingLists = []} = rights.usersOn && rights.user !== undefined ? await api.get('rollouts', {review: true}) : {};
  const drafts = rollouts.filter(({state}) => state === 'draft');
  const lists = waitingLists.filter(({mayApprove}) => mayApprove);
  const waiting = drafts.filter(({needsApproval, mayApprove, rejection}) => needsApproval && mayApprove && !rejection);
  const own = drafts.filter(({author}) => author === rights.user);
  const number = waiting.length + lists.length + own.filter(({rejection}) => rejection).length;
  fill(document.getElementById('inbox'), 'Inbox', number > 0 && [' ', badge(String(number), 'accent')]);
  return {waiting, own, lists, ownLists: waitingLists.filter(({author}) => author === rights.user)};
}

function stateOf({rejection, approver, needsApproval}) {
  if (rejection) {
    return [badge(`rejected by ${rejection.user}`, 'bad'), element('p', {class: 'prose'}, rejection.message)];
  }
  return needsApproval ? badge('waits for approval', 'warn') : badge(approver ? `approved by ${approver}: ready to start` : 'ready to start', 'good');
}

const section = (title, drafts, none) => [element('h2', {}, title), drafts.length === 0 ? none && note(none)
  : table(title, ['Rollout', 'State', 'Changes', 'Created'], drafts.map(draft => [
    [rolloutLink(draft), draft.message && note(draft.message)], stateOf(draft),
    [element('span', {class: 'key'}, shownName(layersOf(draft).join(' '))), note(count(draft.keys, 'key'))], [time(draft.createdAt, true), note(`by ${draft.author}`)]]))];

export const inboxPage = (name, signal) => [element('h1', {}, 'Inbox'), polledPart(signal, async () => {
  const {waiting, own, lists, ownLists} = await readInbox();
  return [section('Waiting for your approval', waiting, lists.length === 0 && 'No draft waits for your approval.'), waitingListTable('Lists to approve', lists),
    section('Your drafts', own, ownLists.length === 0 && 'You have no drafts.'), waitingListTable('Your lists', ownLists)];
})];
