// One draft or rollout: its state, its stages, its instances and its changes.
import * as api from './api.js';
import {deadlineSection} from './deadline.js';
import {difference, listDifference} from './diff.js';
import {address, badge, bar, button, count, duration, element, facts, note, problem, table, time} from './dom.js';
import {explained} from './errors.js';
import {evidenceTable} from './evidence.js';
import {NEVER, livePart, load, onChange, replaceablePart} from './live.js';
import {addressOf, concerns, placeOf} from './places.js';
import {planView} from './plan.js';
import {findingList, isApproval, readPreview} from './preview.js';
import {kindOf} from './review.js';
import {alertsPart, applicationOf, isActive, labelBadge, layersOf, offered, referenceOf, restartsAtOnce, stageText, stateBadge} from './rollouts.js';
import {actionsFor} from './steering.js';
import {keyLink, shownName} from './text.js';

const RECORDS = 'holdfast/rollouts/records/';
const POLL_MILLIS = 1000;
const IDLE_POLL_MILLIS = 3000;
const TIMEOUT_MILLIS = 30_000;
const SHOWN_STEP = 50;

const readRollout = path => api.get(path);
const differs = (one, other) => ['state', 'conflicts', 'rejection', 'draftId', 'needsApproval', 'mayApprove']
  .some(fact => JSON.stringify(one[fact]) !== JSON.stringify(other[fact]));

/**
 * The page stays with the draft that it was opened with, so that nobody approves or starts changes that they have not seen.
 * Its parts are rendered separately: the progress changes every second, and must not replace a button under the pointer.
 * The summary and the plan change together, because the summary's buttons approve the effect that the plan shows.
 */
export async function rolloutPage(name, signal) {
  let rollout = await readRollout(`rollouts/${encodeURIComponent(name)}`);
  const path = `rollouts/${encodeURIComponent(referenceOf(rollout))}`;
  const openedId = rollout.draftId;
  const [title, plan] = [replaceablePart(), replaceablePart()];
  let planIsOutdated = true;
  let shown;
  const display = (current, trouble) => {
    const before = rollout;
    rollout = current;
    title.show(summary(rollout, trouble, poll, openedId, shown?.draftId));
    [...progress, instances, events].forEach(one => one.refresh());
    if (differs(rollout, before)) {
      changes.reload();
      arrange();
    }
  };
  const {update: poll} = load(signal, {
    async read() {
      const current = await readRollout(path);
      if (!planIsOutdated && !differs(current, rollout)) {
        return {current};
      }
      planIsOutdated = false;
      const preview = await previewOf(current).catch(failure => {
        planIsOutdated ||= failure.isPassing !== false;
        return {content: problem(failure.message)};
      });
      return {current, preview, isOvertaken: differs(await readRollout(path), current)};
    },
    show({current, preview, isOvertaken}) {
      if (isOvertaken) {
        planIsOutdated = true;
        poll();
        return;
      }
      if (preview) {
        shown = preview;
        plan.show(shown.content);
        planIsOutdated ||= shown.draftId !== undefined && shown.draftId !== current.draftId;
      }
      display(current);
    },
    async fail(failure) {
      planIsOutdated = true;
      if (!shown) {
        plan.show([]);
      }
      display(rollout, failure.status === 404 ? await whyGone(rollout) : `This page is out of date. ${failure.message}`);
    },
    everyMillis: () => (isActive(rollout) || rollout.restarting ? POLL_MILLIS : IDLE_POLL_MILLIS),
  });
  const part = render => livePart(signal, () => false, async () => render(), NEVER);
  const progress = [part(() => stages(rollout)), part(() => evidenceTable(rollout))];
  const events = part(() => eventTable(rollout));
  const alerts = alertsPart(signal, rollout.layers, () => rollout.state !== 'completed');
  const instances = instancesPart(part, () => rollout);
  const changes = changesPart(part, path, rollout);
  const body = element('div');
  // A draft is opened for its diff, and a rollout for its instances.
  const ofChanges = rollout.keys > 0 ? [plan, changes] : [];
  const arrange = () => body.append(...(rollout.state === 'draft' ? [...ofChanges, instances] : [instances, ...ofChanges]));
  arrange();
  const place = applicationOf(rollout);
  onChange(key => {
    const changesLayers = key === undefined || layersOf(rollout).some(layer => concerns(placeOf(layer))(key));
    planIsOutdated ||= changesLayers;
    if (changesLayers || key.startsWith(RECORDS + rollout.name)) {
      poll();
    }
  }, signal);
  title.show(summary(rollout, undefined, poll, openedId));
  return [
    element('nav', {class: 'trail', 'aria-label': 'Breadcrumb'}, element('a', {href: address('rollouts')}, 'All rollouts'),
      element('a', {href: addressOf('rollouts-of', place)}, shownName(place.application))),
    title, progress, alerts, body, events,
  ];
}

/** The summary says whether an approval is missing. Permissions matter only to a user who is offered to start the draft. */
async function previewOf(rollout) {
  if (rollout.keys === 0) {
    return {content: []};
  }
  const {findings, plan, draftId} = await readPreview({storedDraft: referenceOf(rollout)}, TIMEOUT_MILLIS);
  const shown = findings.filter(one => !isApproval(one) && (one.kind !== 'permission' || offered(rollout, 'delete')));
  const content = [shown.length > 0 && [element('h2', {}, 'If it starts now'), findingList(shown)], element('h2', {}, 'Properties'), planView(plan)];
  return {content, draftId};
}

async function whyGone({name, target, layers}) {
  const {rollouts} = await api.get('rollouts', {target}).catch(() => ({rollouts: []}));
  const next = rollouts.find(one => one.name === name && one.layers.some(layer => layers.includes(layer)));
  const show = () => { location.hash = address('rollout', referenceOf(next)); };
  return next ? ['This draft has been replaced. ', button('Show the new draft', show, {class: 'small'})] : 'This draft has been deleted.';
}

const byAt = (user, instant) => instant && [time(instant), user && ` by ${user}`];

const skipNotice = ({approvalSkipped: skip}) => skip && element('p', {class: 'notice warn'},
  element('strong', {}, 'Approval skipped', skip.user && ` by ${skip.user}`), skip.reason && `: ${skip.reason}`);

function summary(rollout, trouble, poll, openedId, shownId) {
  const {name, state, status, message, reason, conflicts, needsApproval, rejection} = rollout;
  return [
    // Without the ID, buttons that look unchanged would be kept, and would send the former one.
    element('div', {class: 'bar title', 'data-draft-id': rollout.draftId},
      element('h1', {}, shownName(name)), element('span', {role: 'status'}, stateBadge(rollout)),
      element('span', {class: 'grow'}), !trouble && actionsFor(rollout, poll, shownId)),
    trouble && problem(trouble),
    message && element('p', {class: 'prose'}, message),
    reason && (state === 'rolled-back' ? problem(element('strong', {}, 'Rolled back: '), explained(reason)) : note(explained(reason))),
    status.problems.map(text => problem(explained(text))),
    conflicts.length > 0 && problem(element('strong', {}, 'Conflict: '), 'keys have changed since this draft was created, so it cannot start. Create a new draft. ',
      conflicts.slice(0, 3).map((key, at) => [at > 0 && ', ', element('code', {}, shownName(key))]), conflicts.length > 3 && ', …'),
    rejection && problem(element('strong', {}, `Rejected by ${rejection.user}: `), rejection.message),
    skipNotice(rollout),
    deadlineSection(rollout, poll),
    status.remarks.map(text => element('p', {class: 'notice warn'}, explained(text))),
    needsApproval && !rejection && conflicts.length === 0 && element('p', {class: 'notice warn'}, 'It needs the approval of someone other than its author before it can start.'),
    needsApproval && rollout.draftId !== openedId
      && problem(element('strong', {}, 'Changed: '), 'other changes have altered what this draft does since you opened it. Review its properties again.'),
    facts([['Layers', element('span', {class: 'key'}, layersOf(rollout).map((layer, at) => [at > 0 && ' ', shownName(layer)]))], ['Created', byAt(rollout.author, rollout.createdAt)],
      ['Approved by', rollout.approver], ['Started', byAt(rollout.startedBy, rollout.startedAt)], ['Ended', rollout.restarting ? undefined : byAt(undefined, rollout.endedAt)],
      ['Options', [rollout.restart && !restartsAtOnce(rollout) && 'starting instances only', rollout.requireTried && 'every property must be applied'].filter(Boolean).join(', ') || undefined]]),
  ];
}

function selectorText(selector) {
  if (/^\d+$/.test(selector)) {
    return count(Number(selector), 'instance');
  }
  return /^[\d.]+%$/.test(selector) ? `${selector} of the instances` : selector;
}

const stages = rollout => rollout.stages.length > 0 && [
  bar(element('h2', {}, 'Stages'), isActive(rollout) && note(`${stageText(rollout)}, ${count(rollout.chosen, 'instance')} selected`)),
  element('ol', {class: 'stages', 'aria-label': 'Stages'}, rollout.stages.map(({selector, bakeSeconds, bakedSeconds: baked, label}, at) => {
    return element('li', {class: 'card', 'aria-current': isActive(rollout) && at === rollout.stage && 'step'},
      bar(element('strong', {class: 'prose'}, selectorText(selector))), labelBadge(label),
      element('progress', {'aria-label': `Bake time of stage ${at + 1}`, max: bakeSeconds || 1, value: bakeSeconds ? baked : Number(label.level === 'good')}),
      note(bakeSeconds === 0 ? 'No bake time' : `Baked ${duration(baked === bakeSeconds ? baked : Math.floor(baked))} of ${duration(bakeSeconds)}`));
  })),
];

const eventTable = ({events}) => [element('h2', {}, 'Events'), table('Events', ['Time', 'Event'], events.map(({at, text}) => [at && time(at), explained(text)]))];

function instancesPart(part, current) {
  let shown = SHOWN_STEP;
  const made = part(() => {
    const {target, instances, instanceCount} = current();
    return [
      bar(element('h2', {}, 'Instances'),
        [...Map.groupBy(instances, one => one.label.text)].map(([text, some]) => labelBadge({...some[0].label, text: `${some.length} ${text}`}))),
      instances.length === 0 ? note('No instance reports that it reads these layers. Stages need instances that run outside dev mode, and without ', element('code', {}, 'holdfast.config.report=false'), '.')
        : table('Instances', ['Instance', 'State', 'Labels', 'Revision'], instances.slice(0, shown).map(one => [
          [element('strong', {}, shownName(one.name)), one.application && one.application !== placeOf(target).application && note(one.application)],
          [labelBadge(one.label), one.failure && note(one.failure)],
          one.labels.length > 0 && bar(one.labels.map(label => element('code', {}, label))), one.revision])),
      instances.length > shown && bar(button('Show more instances', () => {
        shown *= 2;
        made.refresh();
      })),
      instanceCount > instances.length && note(`Only the first ${count(instances.length, 'instance')} of ${instanceCount.toLocaleString('en')} are listed.`),
    ];
  });
  return made;
}

/** Reads pages as far as they are shown, with the values of secrets, which `difference` masks. */
function changesPart(part, path, {draftId, keys, kind}) {
  let shown = SHOWN_STEP;
  let read;
  const forget = () => { read = {changes: [], page: 0, hasMore: true}; };
  forget();
  const made = part(async () => {
    const own = read;
    while (own.hasMore && own.changes.length <= shown) {
      const {changes, next} = await api.get(`${path}/changes`, {draftId, page: own.page, reveal: true});
      Object.assign(own, {changes: own.changes.concat(changes), page: own.page + 1, hasMore: next !== undefined});
    }
    return [
      kind === 'shared-layers' ? [element('h2', {}, 'Shared layers'), own.changes.map(listDifference)]
        : [bar(element('h2', {}, 'Keys'), note(count(keys, 'key'))), own.changes.slice(0, shown).map(changeItem)],
      own.changes.length > shown && bar(button('Show more changes', () => {
        shown *= 2;
        made.refresh();
      })),
      !own.hasMore && own.changes.length < keys && element('p', {class: 'notice warn'}, `You do not have permission to read ${count(keys - own.changes.length, 'more key')}.`),
    ];
  });
  made.reload = () => {
    forget();
    made.refresh();
  };
  return made;
}

function changeItem(change) {
  const {key, keyBase64, before, after, conflict} = change;
  return element('div', {class: 'change'},
    bar(key === undefined ? `base64: ${keyBase64}` : keyLink(key), kindOf(change), conflict && badge('conflict', 'bad')),
    difference(change),
    before && after && before.contentType !== after.contentType && note(`The content type changes from ${before.contentType} to ${after.contentType}.`));
}
