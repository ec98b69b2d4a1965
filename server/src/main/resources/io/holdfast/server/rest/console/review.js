// The one way in which the console writes keys: show the differences, then apply them if nobody was quicker, or save them as a draft.
// A change is {key, before, after, warning, skipped}; `before` and `after` are entries, or undefined for no key.
// It may also have `isSecret`, `isRequired` if it cannot be deselected, a `note`, the `lease` of a new key, and for a deletion the key that the value is `movedTo`.
import * as api from './api.js';
import {difference, sameValue} from './diff.js';
import {address, badge, bar, button, closed, count, dialog, element, field, fill, form, input, note, problem, say, submit} from './dom.js';
import {guessTarget, saveAsDraft, targetOf} from './draft.js';
import {NO_CORRECTIONS, correctionsFor} from './layers.js';
import {changed} from './live.js';
import {Overrides, isRefusedFor} from './overrides.js';
import {DEFAULT_PREFIX, prefixOf} from './places.js';
import {planView, readPlan} from './plan.js';
import {mayChange} from './rights.js';
import {shownName} from './text.js';
import {REQUEST_BYTES_MAX, fitsOneRevision, jsonBytes, postInParts} from './uploads.js';

export const APPLIED = 'applied';
const DRAFTED = 'drafted';
const SHOWN_STEP = 100;
const FINDINGS_ELSEWHERE_MAX = 3;
const STEP_KEYS = 64;

export const sameEntry = (one, other) => sameValue(one, other) && one?.contentType === other?.contentType;

export function kindOf({before, after}) {
  if (!after) {
    return badge('deleted', 'bad');
  }
  return before ? badge('changed') : badge('added', 'good');
}

/** What makes keys hold what is wanted. Both are Maps by key; with `only`, keys that are not wanted go. */
export function changesBetween(now, wanted, only) {
  return [...new Set([...wanted.keys(), ...(only ? now.keys() : [])])].sort()
    .map(key => ({key, before: now.get(key), after: wanted.get(key)}))
    .filter(({before, after}) => !sameEntry(before, after))
    .map(sparingLeases);
}

/** Nobody holds the lease of a tenant's default TTL: such a key is ordinary data. */
const hasLeaseHolder = entry => Boolean(entry?.lease) && !/^7ffffffe[0-9a-f]{8}$/.test(entry.lease);

/** Locks and registrations belong to running programs: they are neither copied nor removed unasked. */
export function sparingLeases(change) {
  const {before, after} = change;
  if (hasLeaseHolder(after) && !before) {
    return {...change, skipped: true, warning: 'The original key had a lease. If you write it from the console, it never expires.'};
  }
  return hasLeaseHolder(before) && !after ? {...change, skipped: true, warning: 'This key is attached to a lease and may be in use by a client.'} : change;
}

export const toRequest = ({key, before, after, lease = before?.lease}) => ({
  key,
  modRevision: before?.modRevision ?? 0,
  ...(after ? {value: after.value, valueBase64: after.valueBase64, contentType: after.contentType, lease}
    : {deleted: true}),
});

/** Only a transaction can attach a new key to a lease. */
const attachesLease = ({before, after, lease}) => Boolean(after && lease) && lease !== before?.lease;

/**
 * Shows changes in a dialog. Resolves with APPLIED, with DRAFTED after it has opened the draft's page, or with undefined.
 *
 * @param {string[]} notes are shown above the changes
 * @param {string} prefix the one under which applications have their folders, if it is known
 * @param update says where the changes come from, so that the member can keep the properties; see layers.js
 * @param {string} message is proposed for the history
 * @param replaced the draft that the changes are a new version of
 */
export async function review(title, verb, changes, {notes = [], prefix, update, message = '', replaced} = {}) {
  const root = prefix ?? await prefixOf([...changes.map(({key}) => key), ...(update?.keys ?? []).map(name => update.target + name)]);
  const correct = all => (update && root !== undefined ? correctionsFor(update, all, root) : Promise.resolve(NO_CORRECTIONS));
  // Equal keys in another order give other properties.
  if (changes.length === 0 && (await correct([])).required.length === 0) {
    say('No changes to apply.');
    return undefined;
  }
  const shown = new Review(title, verb, changes, {notes, prefix: root, correct, message, replaced});
  await closed(shown.box);
  return shown.outcome;
}

class Review {
  #shown = SHOWN_STEP;
  #stepKeys = Infinity;
  #written = 0;
  #content = element('div');
  #tally = element('span', {class: 'quiet', role: 'status'});
  #verdict = element('div', {role: 'status'});
  #plan = element('div');
  #required = element('div');
  #message = input('message', {placeholder: 'Why this change is needed', maxlength: 1000, spellcheck: 'true'});
  #corrections = NO_CORRECTIONS;
  #overrides = new Overrides();
  #draftButton = button('Save as draft', () => this.#saveDraft().catch(failure => this.#render(failure.message)));
  #needsApproval = false;
  /** The places for the findings of each key that is shown. */
  #findingPlaces = new Map();
  /** The latest check; it resolves with whether it found anything. */
  #checking;
  #isChecked = false;
  #verb;
  #notes;
  #changes;
  #prefix;
  #correct;
  #replaced;
  outcome;

  constructor(title, verb, changes, {notes, prefix, correct, message, replaced}) {
    this.#prefix = prefix;
    this.#correct = correct;
    this.#replaced = replaced;
    this.#message.value = message;
    this.#verb = verb;
    this.#changes = changes.map(change => (mayChange(change) ? change
      : {...change, skipped: true, warning: 'You do not have permission to change this key.'}));
    this.#notes = notes;
    this.box = dialog(title, this.#content);
    this.box.className = 'wide';
    this.#render();
  }

  #chosen() {
    return [...this.#changes.filter(change => !change.skipped && !this.#corrections.dropped.has(change.key)), ...this.#corrections.required];
  }

  /** The focus goes to the list, so that a second Enter cannot confirm what nobody has seen. */
  #render(notice) {
    this.#findingPlaces.clear();
    const hidden = this.#changes.length - this.#shown;
    const list = element('div', {class: 'changes', role: 'group', 'aria-label': 'Changes', tabindex: '0'},
      this.#notes.map(text => note(text)), this.#prefix !== undefined && [this.#plan, element('h3', {}, 'Keys')],
      this.#required, this.#changes.slice(0, this.#shown).map(change => this.#item(change)),
      hidden > 0 && button(`Show more (${count(hidden, 'key')} hidden)`, () => {
        const top = list.scrollTop;
        this.#shown *= 2;
        this.#render(notice).scrollTop = top;
      }));
    const mayApply = !this.#replaced && (this.#changes.length === 0 || this.#changes.some(mayChange));
    fill(this.#content, notice && problem(notice), form(() => (this.#replaced ? this.#saveDraft() : this.#apply()), list, this.#verdict,
      this.#prefix !== undefined && field('Message (optional)', this.#message), this.#overrides.element,
      bar(mayApply && submit(this.#verb, this.#needsApproval ? '' : 'main'), this.#draftButton,
        button('Cancel', () => this.box.close()), this.#tally)));
    this.#showTally();
    this.#check();
    list.focus();
    return list;
  }

  /** Asks the member what the selected changes need, what the schemas say about them, and which properties they change. */
  #check() {
    this.#isChecked = false;
    fill(this.#plan, note('Loading …'));
    const checking = this.#correct(this.#changes).catch(obstacle => ({...NO_CORRECTIONS, obstacle})).then(async corrections => {
      if (this.#checking !== checking) {
        return this.#checking;
      }
      this.#showCorrections(corrections);
      const request = corrections.obstacle ? [] : this.#chosen().map(toRequest);
      const [findings, plan] = await Promise.all([findingsFor(request), this.#planFor(request)]);
      if (this.#checking !== checking) {
        return this.#checking;
      }
      this.#isChecked = true;
      fill(this.#plan, plan);
      this.#showFindings([...[corrections.warning].filter(Boolean).map(message => ({mood: 'warn', message})), ...findings]);
      return findings.some(({key}) => key !== undefined) || corrections.required.length > 0;
    });
    this.#checking = checking;
  }

  #showCorrections(corrections) {
    this.#corrections.required.forEach(({key}) => this.#changes.some(change => change.key === key) || this.#findingPlaces.delete(key));
    this.#corrections = corrections;
    const required = new Set(corrections.required.map(({key}) => key));
    fill(this.#required, corrections.obstacle && problem(corrections.obstacle.message), corrections.required.map(change => this.#item(change)),
      [...corrections.dropped].filter(key => !required.has(key)).map(key => element('p', {class: 'notice warn'}, `${key} is left out, because another key hides it.`)));
    this.#showTally();
  }

  async #planFor(request) {
    return request.length > 0 && this.#prefix !== undefined && readPlan(request, this.#prefix).then(plan => planView(plan, 'in this change'),
      refusal => element('p', {class: 'notice warn'}, `The properties that change cannot be shown (${reasonOf(refusal)}).`));
  }

  #showFindings(findings) {
    const notices = some => some.map(({message, mood}) => element('p', {class: `notice ${mood}`}, message));
    this.#findingPlaces.forEach((place, key) => fill(place, notices(findings.filter(finding => finding.key === key))));
    const violations = findings.filter(({mood}) => mood === 'bad').length;
    const warnings = findings.filter(({key, mood}) => key !== undefined && mood === 'warn').length;
    this.#overrides.offerSchema(violations > 0);
    fill(this.#verdict, notices(findings.filter(({key}) => !this.#findingPlaces.has(key)).slice(0, FINDINGS_ELSEWHERE_MAX)),
      violations + warnings > 0 && bar(violations > 0 && badge(count(violations, 'schema violation'), 'bad'),
        warnings > 0 && badge(count(warnings, 'warning'), 'warn')));
  }

  #showTally() {
    const chosen = this.#chosen();
    this.#draftButton.hidden = this.#target() === undefined;
    this.#draftButton.className = this.#needsApproval || this.#replaced ? 'main' : '';
    fill(this.#tally, Object.entries({
      'to add': chosen.filter(change => !change.before).length,
      'to change': chosen.filter(change => change.before && change.after).length,
      'to delete': chosen.filter(change => !change.after).length,
      'skipped': this.#changes.length + this.#corrections.required.length - chosen.length,
      'written': this.#written,
    }).filter(([, number]) => number > 0).map(([what, number]) => `${number} ${what}`).join(', '));
  }

  #item(change) {
    const {key, before, after, theirs, warning} = change;
    const tick = !change.isRequired && (this.#changes.length > 1 || change.skipped) && element('input', {
      type: 'checkbox',
      checked: !change.skipped,
      disabled: !mayChange(change),
      onchange: () => {
        change.skipped = !tick.checked;
        this.#showTally();
        this.#check();
      },
    });
    this.#findingPlaces.set(key, element('div'));
    return element('div', {class: 'change'},
      bar(element(tick ? 'label' : 'span', {class: 'check key'}, tick, element('span', {}, shownName(key))), kindOf(change)),
      warning && element('p', {class: 'notice warn'}, warning),
      this.#findingPlaces.get(key),
      change.note && note(change.note),
      theirs && [note('Their change:'), difference({...change, before: theirs.before, after: before}, 'in their change'), note('Your change, compared with theirs:')],
      difference(change, 'in this change'),
      before && after && before.contentType !== after.contentType
        && note(`The content type changes from ${before.contentType} to ${after.contentType ?? 'none'}.`));
  }

  /** The application that a draft of the selected changes would be for; undefined if they cannot be one. */
  #target() {
    const keys = this.#chosen().map(change => change.key);
    if (keys.length === 0 || this.#written > 0 || this.#chosen().some(attachesLease)) {
      return undefined;
    }
    return targetOf(keys, this.#prefix ?? DEFAULT_PREFIX) ?? (this.#needsApproval ? guessTarget(keys) : undefined);
  }

  /** Resolves with false if a check has just found something, which is read before anything is written. */
  async #isReady() {
    const isNews = !this.#isChecked && await this.#checking;
    if (this.#corrections.obstacle) {
      this.#check();
      throw new Error('Nothing was written.');
    } else if (this.#chosen().length === 0) {
      throw new Error('No changes are selected.');
    }
    const skipped = new Set(this.#changes.filter(change => change.skipped).map(change => change.key));
    const lost = this.#chosen().find(change => skipped.has(change.movedTo));
    if (lost) {
      throw new Error(`The value of ${lost.key} would be lost. Select ${lost.movedTo} too, or neither.`);
    }
    return !isNews;
  }

  async #saveDraft() {
    const name = await this.#isReady() && await saveAsDraft(this.#target(), this.#chosen().map(toRequest), this.#overrides, this.#message.value, this.#replaced);
    if (name) {
      this.outcome = DRAFTED;
      this.box.close();
      location.hash = address('rollout', name);
    }
  }

  async #apply() {
    if (!await this.#isReady()) {
      return;
    }
    try {
      while (this.#chosen().length > 0 && this.box.open) {
        const step = this.#chosen().slice(0, this.#stepKeys);
        const obstacle = await this.#write(step);
        if (obstacle && this.#corrections.isAtomic) {
          throw new Error(`${obstacle} Nothing was written: batches would change which of two keys sets a property. Use the command line.`);
        } else if (obstacle) {
          const wasWhole = this.#stepKeys === Infinity;
          this.#stepKeys = Math.min(STEP_KEYS, Math.ceil(step.length / 2));
          if (wasWhole) {
            this.#verb = 'Apply in batches';
            this.#render(`${obstacle} Nothing was written. You can apply them in batches, but applications will see the intermediate states.`);
            return;
          }
        }
      }
      say(`${count(this.#written, 'change')} applied.`);
      this.outcome = APPLIED;
      this.box.close();
    } catch (refusal) {
      if (refusal.status === 412) {
        await this.#conflict(refusal.problem.keys);
      } else if (isRefusedFor(refusal, 'approval-required')) {
        this.#needsApproval = true;
        this.#render(`These keys change only through approved drafts. ${this.#progress()}. Save the changes as a draft, and ask another user to approve it.`);
      } else {
        throw refusal;
      }
    } finally {
      changed();
    }
  }

  /** Resolves with why the step must be split, or with undefined once it is written. */
  async #write(step) {
    const obstacle = await this.#overrides.send(headers => writeAtOnce(step, {...headers, ...api.messageHeader(this.#message.value)}, this.#stepKeys === Infinity));
    if (!obstacle) {
      const written = new Set(step);
      this.#written += step.length;
      this.#changes = this.#changes.filter(change => !written.has(change));
      this.#corrections = {...this.#corrections, required: this.#corrections.required.filter(change => !written.has(change))};
      this.#showTally();
    }
    return obstacle;
  }

  #progress() {
    return this.#written === 0 ? 'Nothing was written' : `Stopped after writing ${count(this.#written, 'key')}`;
  }

  /** Contested keys come first, and are left out until the visitor ticks them again. */
  async #conflict(keys) {
    const contested = await Promise.all(this.#changes.filter(change => keys.includes(change.key))
      .map(async change => ({...change, theirs: {before: change.before}, before: await api.read(change.key), skipped: true})));
    this.#changes = [...contested, ...this.#changes.filter(change => !keys.includes(change.key))];
    this.#render(`Conflict: another client has modified ${count(keys.length, 'key')}. `
      + `${this.#progress()}. Select a key to overwrite their change with yours.`);
  }
}

const reasonOf = refusal => (refusal.status === 413 ? 'the changes are too large' : refusal.message);

const findingsFor = request => (request.length === 0 ? Promise.resolve({}) : api.check(request)).then(({violations = [], warnings = []}) =>
  [...violations.map(one => ({...one, mood: 'bad'})), ...warnings.map(one => ({...one, mood: 'warn'}))],
refusal => [{mood: 'warn', message: `The changes could not be checked in advance (${reasonOf(refusal)}). Schemas still apply when you save.`}]);

/** Writes in one revision: as a transaction, or else through an upload. Resolves with why neither is possible. */
async function writeAtOnce(changes, headers, mayUpload) {
  const request = changes.map(toRequest);
  if (changes.length === 1 || jsonBytes(request) <= REQUEST_BYTES_MAX) {
    try {
      await api.post('batch', request, headers);
      return undefined;
    } catch (refusal) {
      if (refusal.status !== 413 || changes.length === 1) {
        throw refusal;
      }
    }
  }
  if (!mayUpload || changes.some(attachesLease)) {
    return 'The changes are too large for one transaction.';
  }
  if (!fitsOneRevision(request)) {
    return 'The changes exceed 10,000 keys or 8 MiB, the limit of one revision.';
  }
  try {
    await postInParts('apply', {}, request, headers);
    return undefined;
  } catch (refusal) {
    if (!refusal.message.includes('upgrade all members')) {
      throw refusal;
    }
    return 'The changes are too large for one transaction, and a member still runs an earlier release.';
  }
}
