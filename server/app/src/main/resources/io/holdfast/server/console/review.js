// The one way in which the console writes keys: show the member's preview, then apply them if nobody was quicker, or save them as a draft.
// A change is {key, before, after, warning, skipped}; `before` and `after` are entries, or undefined for no key.
// It may also have `isSecret`, `isRequired` if it cannot be deselected, a `note`, the `lease` of a new key, and for a deletion the key that the value is `movedTo`.
import * as api from './api.js';
import {DurationField} from './deadline.js';
import {difference, sameValue} from './diff.js';
import {address, badge, bar, button, closed, count, dialog, element, field, fill, form, input, note, problem, say, submit} from './dom.js';
import {guessTarget, proposedName, saveAsDraft, targetOf} from './draft.js';
import {NO_CORRECTIONS, correctionsFor} from './layers.js';
import {TEXT} from './literal.js';
import {changed} from './live.js';
import {Overrides} from './overrides.js';
import {DEFAULT_PREFIX, prefixOf} from './places.js';
import {planView} from './plan.js';
import {findingList, isApproval, readPreview} from './preview.js';
import {mayChange} from './rights.js';
import {revealSwitch, withMasks} from './secrets.js';
import {shownName} from './text.js';
import {REQUEST_BYTES_MAX, jsonBytes, postInParts} from './uploads.js';

export const APPLIED = 'applied';
const DRAFTED = 'drafted';
const SHOWN_STEP = 100;
const STEP_KEYS = 64;
const NO_PREVIEW = {writes: [], findings: []};

/** By the action of a write: its badge, and its name in the tally. */
const ACTIONS = {
  create: [['added', 'good'], 'to add'],
  update: [['changed'], 'to change'],
  delete: [['deleted', 'bad'], 'to delete'],
  none: [['unchanged'], 'unchanged'],
  unknown: [['not readable', 'warn'], 'not readable'],
};

export const sameEntry = (one, other) => sameValue(one, other) && one?.contentType === other?.contentType;

/** A change that was not previewed has no write. */
const actionOf = ({before, after}, write) => write?.action ?? (after ? (before && 'update') ?? 'create' : 'delete');

export const kindOf = (change, write) => badge(...ACTIONS[actionOf(change, write)][0]);

const maskedWhole = entry => entry && {...entry, secret: true, masks: undefined};

const maskedAsBoth = (secret, other) => (other.secret && String(secret.masks) !== String(other.masks) ? maskedWhole(other) : secret);

/** Resolves with each change's [before, after, their before]. A copied value also keeps the masks of the key that it comes from. */
async function maskedSides(changes, prefix) {
  const sides = changes.map(({key, before, after, theirs}) =>
    [...[before, after, theirs?.before].map(entry => entry && {...entry, key}), after?.key && after.key !== key && after]);
  const found = (await withMasks(sides.flat().filter(Boolean), prefix)).values();
  return sides.map(all => all.map(entry => entry && found.next().value))
    .map(([before, after, theirs, source]) => [before, source?.secret ? maskedAsBoth(source, after) : after, theirs]);
}

const exceedsRevision = ({kind, key}) => kind === 'size' && key === undefined;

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

const toRequest = ({key, before, after, lease = before?.lease}) => ({
  key,
  modRevision: before?.modRevision ?? 0,
  ...(after ? {value: after.value, valueBase64: after.valueBase64, contentType: after.contentType, lease}
    : {deleted: true}),
});

/** Only a transaction can attach a new key to a lease. */
const attachesLease = ({before, after, lease}) => Boolean(after && lease) && lease !== before?.lease;

/** Whether the keys have been written since the review read them, and hold what the changes want. */
async function areStored(changes) {
  const isStored = async ({key, before, after}) => {
    const now = await api.read(key);
    return now?.modRevision !== before?.modRevision && sameEntry(now, after && {...after, contentType: after.contentType ?? now?.contentType});
  };
  return await isStored(changes[0]) && (await Promise.all(changes.slice(1).map(isStored))).every(Boolean);
}

/** The dialog of the review that is open. */
let latest;

/** What was typed into the last review that was cancelled, with its keys. */
let cancelled;

/**
 * Shows changes in a dialog. Resolves with APPLIED, with DRAFTED after it has opened the draft's page, or with undefined.
 *
 * @param {string} title
 * @param {string} verb
 * @param {object[]} changes
 * @param {object} [options]
 * @param {string[]} [options.notes] are shown above the changes
 * @param {string} [options.prefix] the one under which applications have their folders, if it is known
 * @param {object} [options.update] says where the changes come from, so that the member can keep the properties; see layers.js
 * @param {Function} [options.correct] instead of `update`: resolves with the corrections for the selected changes, and may add `createDraft`
 * @param {string} [options.message] is proposed for the history
 * @param {object} [options.replaced] the draft that the changes are a new version of
 * @param {function(string[])} [options.onSaved] is given the keys that were written or put into the draft; the user can leave out others
 */
export async function review(title, verb, changes, {notes = [], prefix, update, correct: given, message = '', replaced, onSaved = () => {}} = {}) {
  const root = prefix ?? await prefixOf([...changes.map(({key}) => key), ...(update?.keys ?? []).map(name => update.target + name)]);
  const correct = given ?? (all => (update && root !== undefined ? correctionsFor(update, all, root) : Promise.resolve(NO_CORRECTIONS)));
  // Equal keys in another order give other properties.
  if (changes.length === 0 && (await correct([])).required.length === 0) {
    say('No changes to apply.');
    return undefined;
  }
  // A second request for a review can start before the first dialog blocks the page.
  if (latest?.open) {
    return undefined;
  }
  const shown = new Review(title, verb, changes, {notes, prefix: root, correct, message, replaced, onSaved});
  latest = shown.box;
  if (changes.some(({key}) => cancelled?.keys.has(key))) {
    shown.typed = cancelled.typed;
  }
  await closed(shown.box);
  latest = undefined;
  cancelled = shown.outcome ? undefined : {keys: new Set(changes.map(({key}) => key)), typed: shown.typed};
  return shown.outcome;
}

class Review {
  #shown = SHOWN_STEP;
  #stepKeys = Infinity;
  #written = 0;
  #content = element('div');
  #tally = element('span', {class: 'quiet', role: 'status'});
  #verdict = element('div', {role: 'status'});
  #findings = element('div');
  #plan = element('div');
  #required = element('div');
  #message = input('message', {placeholder: 'Why this change is needed', maxlength: 1000, spellcheck: 'true'});
  #duration;
  #corrections = NO_CORRECTIONS;
  #overrides;
  #buttons = element('div', {class: 'bar'});
  #cancel = button('Cancel', () => this.box.close());
  #preview = NO_PREVIEW;
  /** The preview's writes by key. */
  #writes = new Map();
  #needsApproval = false;
  /** For each change that is shown, the function that renders it with its write. */
  #items = new Map();
  /** By change, its values with their masks. */
  #sides = new Map();
  /** The check that is under way. Nothing can be confirmed until its result is shown. */
  #checking;
  #verb;
  #notes;
  #changes;
  #prefix;
  #correct;
  #replaced;
  #onSaved;
  /** Whether an earlier attempt to write the selected changes may have succeeded. */
  #mayBeWritten = false;
  outcome;

  constructor(title, verb, changes, {notes, prefix, correct, message, replaced, onSaved}) {
    this.#onSaved = onSaved;
    this.#prefix = prefix;
    this.#correct = correct;
    this.#replaced = replaced;
    this.#message.value = message;
    this.#duration = new DurationField(replaced);
    this.#duration.element.addEventListener('input', () => this.#showButtons());
    this.#verb = verb;
    this.#changes = changes.map(change => (mayChange(change) ? change
      : {...change, skipped: true, warning: 'You do not have permission to change this key.'}));
    this.#notes = notes;
    this.#overrides = new Overrides(this.#changes.filter(mayChange).map(({key}) => key), this.#message);
    this.#overrides.element.addEventListener('change', () => this.#check());
    this.box = dialog(title, this.#content);
    this.box.append(revealSwitch());
    this.box.className = 'wide';
    this.#render();
  }

  get typed() {
    return {message: this.#message.value, minutes: this.#duration.text};
  }

  set typed({message, minutes}) {
    this.#message.value = message || this.#message.value;
    this.#duration.text = minutes || this.#duration.text;
    this.#showButtons();
  }

  #chosen() {
    return [...this.#changes.filter(change => !change.skipped && !this.#corrections.dropped.has(change.key)), ...this.#corrections.required];
  }

  /** The focus goes to the list, so that a second Enter cannot confirm what nobody has seen. */
  #render(notice) {
    this.#items.clear();
    const hidden = this.#changes.length - this.#shown;
    const list = element('div', {class: 'changes', role: 'group', 'aria-label': 'Changes', tabindex: '0'},
      this.#findings, this.#notes.map(text => note(text)), this.#plan,
      this.#required, this.#changes.slice(0, this.#shown).map(change => this.#item(change)),
      hidden > 0 && button(`Show more (${count(hidden, 'key')} hidden)`, () => {
        const top = list.scrollTop;
        this.#shown *= 2;
        this.#render(notice).scrollTop = top;
      }));
    this.#buttons.replaceChildren(this.#cancel, this.#tally);
    fill(this.#content, notice && problem(notice), form(() => (this.#mustBeDraft() ? this.#saveDraft() : this.#apply()), list, this.#verdict,
      this.#prefix !== undefined && field('Message (optional)', this.#message), this.#duration.element, this.#overrides.element, this.#buttons));
    this.#check();
    list.focus();
    return list;
  }

  /** Asks the member what the selected changes need, and what they would do. */
  async #check() {
    const own = Symbol('check');
    this.#checking = own;
    fill(this.#verdict, note('Loading …'));
    this.#showButtons();
    const corrections = await this.#correct(this.#changes).catch(obstacle => ({...NO_CORRECTIONS, obstacle}));
    if (this.#checking === own) {
      this.#showCorrections(corrections);
      const unknown = [...this.#items.keys()].filter(change => !this.#sides.has(change));
      const [preview, sides] = await Promise.all([this.#readPreview().catch(failure => ({...NO_PREVIEW, failure})), maskedSides(unknown, this.#prefix)]);
      unknown.forEach((change, at) => this.#sides.set(change, sides[at]));
      if (this.#checking === own) {
        this.#checking = undefined;
        this.#showPreview(preview);
      }
    }
  }

  /** Previews what the primary button does: the write, or the draft if an approval rule refuses the write. */
  async #readPreview() {
    const changes = this.#chosen().map(change => ({...toRequest(change), lease: undefined}));
    if (changes.length === 0 || this.#corrections.obstacle) {
      return NO_PREVIEW;
    }
    const request = {changes, prefix: this.#prefix, ...this.#overrides.selected};
    const target = this.#target(true);
    const direct = await readPreview(request);
    const needsApproval = direct.findings.some(one => isApproval(one) && one.refusal);
    if (target === undefined || !(needsApproval || this.#replaced)) {
      return {...direct, needsApproval};
    }
    const draft = {name: this.#replaced?.name ?? proposedName(target), target, replace: Boolean(this.#replaced)};
    return {...direct, needsApproval, findings: (await api.post('preview', {...request, draft})).findings};
  }

  #showCorrections(corrections) {
    this.#corrections.required.forEach(change => this.#items.delete(change));
    this.#corrections = corrections;
    const required = new Set(corrections.required.map(({key}) => key));
    fill(this.#required, corrections.obstacle && problem(corrections.obstacle.message), corrections.required.map(change => this.#item(change)),
      [...corrections.dropped].filter(key => !required.has(key)).map(key => element('p', {class: 'notice warn'}, `${key} is left out, because another key hides it.`)));
  }

  #showPreview(preview) {
    const {writes, plan, failure} = preview;
    const {overrideSchema, emergency} = this.#overrides.selected;
    this.#preview = preview;
    writes.forEach(write => this.#writes.set(write.key, write));
    // Without a preview, only a refused write shows that an approval is needed.
    this.#needsApproval = preview.needsApproval ?? this.#needsApproval;
    const unchecked = [this.#corrections.warning, failure && `There is no preview, but all checks still apply when you save. ${failure.message}`];
    const findings = [...preview.findings, ...unchecked.filter(Boolean).map(message => ({refusal: false, message}))];
    const refusals = findings.filter(({refusal}) => refusal);
    const warnings = findings.filter(one => !one.refusal && !isApproval(one));
    this.#overrides.offerSchema(overrideSchema || refusals.some(({kind}) => kind === 'schema'));
    this.#overrides.offerEmergency(emergency || (this.#needsApproval && !this.#replaced));
    fill(this.#findings, findingList(findings));
    fill(this.#plan, plan && this.#prefix !== undefined ? [planView(plan), element('h3', {}, 'Keys')] : plan?.notes.map(text => note(`Note: ${text}.`)));
    fill(this.#verdict, refusals.length + warnings.length > 0
      && bar(refusals.length > 0 && badge(count(refusals.length, 'refusal'), 'bad'), warnings.length > 0 && badge(count(warnings.length, 'warning'), 'warn')));
    this.#items.forEach((show, {key}) => show(this.#writes.get(key)));
    this.#showButtons();
  }

  /** The member creates the draft of a promotion, without a duration. */
  #canBeTemporary() {
    return this.#target() !== undefined && !this.#corrections.createDraft;
  }

  #mustBeDraft() {
    return Boolean(this.#replaced) || this.#duration.isSet || (this.#needsApproval && !this.#overrides.selected.emergency && this.#target() !== undefined);
  }

  #showButtons() {
    this.#duration.offer(this.#canBeTemporary());
    const {emergency} = this.#overrides.selected;
    const buttons = this.#mustBeDraft() ? [submit(emergency ? this.#verb : this.#needsApproval ? 'Request approval' : 'Save as draft')] : [submit(this.#verb),
      !emergency && this.#target() !== undefined && button('Save as draft', () => this.#saveDraft().catch(failure => this.#render(failure.message)))];
    while (this.#cancel.previousSibling) {
      this.#cancel.previousSibling.remove();
    }
    this.#cancel.before(...buttons.filter(Boolean).map(one => Object.assign(one, {disabled: this.#checking !== undefined})));
    this.#showTally();
  }

  #showTally() {
    const chosen = this.#chosen();
    const byAction = Object.groupBy(chosen, change => actionOf(change, this.#writes.get(change.key)));
    fill(this.#tally, [
      ...Object.entries(ACTIONS).map(([action, [, what]]) => [what, byAction[action]?.length]),
      ['skipped', this.#changes.length + this.#corrections.required.length - chosen.length],
      ['written', this.#written],
    ].filter(([, number]) => number > 0).map(([what, number]) => `${number} ${what}`).join(', '));
  }

  /** Its values appear with the preview, which says whether they are secrets. */
  #item(change) {
    const {key, before, after, theirs, warning} = change;
    const tick = !change.isRequired && (this.#changes.length > 1 || change.skipped) && element('input', {
      type: 'checkbox',
      checked: !change.skipped,
      onchange: () => {
        change.skipped = !tick.checked;
        this.#check();
      },
    });
    const [kind, values] = [element('span'), element('div')];
    this.#items.set(change, write => {
      const sides = this.#sides.get(change);
      // Only the preview knows all changes, one of which may make this value a secret.
      const isWhole = change.isSecret || (write?.secret && sides.some(side => side?.value && !side.secret));
      const [old, wanted, former] = isWhole ? sides.map(maskedWhole) : sides;
      fill(kind, kindOf(change, change.skipped ? undefined : write));
      fill(values, theirs && [note('Their change:'), difference({before: former, after: old}), note('Your change, compared with theirs:')],
        difference({before: old, after: wanted}));
    });
    if (this.#sides.has(change)) {
      this.#items.get(change)(this.#writes.get(key));
    }
    return element('div', {class: 'change'},
      bar(element(tick ? 'label' : 'span', {class: 'check key'}, tick, element('span', {}, shownName(key))), kind),
      warning && element('p', {class: 'notice warn'}, warning), change.note && note(change.note), values,
      before && after && (before.contentType ?? TEXT) !== (after.contentType ?? TEXT)
        && note(`The content type changes from ${before.contentType} to ${after.contentType ?? 'none'}.`));
  }

  /** The application that a draft of the selected changes would be for; undefined if they cannot be one. */
  #target(isNeeded = this.#needsApproval) {
    const keys = this.#chosen().map(change => change.key);
    if (keys.length === 0 || this.#written > 0 || this.#chosen().some(attachesLease)) {
      return undefined;
    }
    return targetOf(keys, this.#prefix ?? DEFAULT_PREFIX) ?? (isNeeded ? guessTarget(keys) : undefined);
  }

  #requireValidSelection() {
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
  }

  async #saveDraft() {
    this.#requireValidSelection();
    if (this.#duration.isSet && !this.#canBeTemporary()) {
      throw new Error('Only a draft of one application can be temporary, and not a promotion. Clear “Undo after”, or select other changes.');
    }
    const contested = this.#preview.findings.filter(({kind}) => kind === 'conflict').map(({key}) => key);
    if (contested.length > 0) {
      await this.#conflict(contested);
      return;
    }
    const name = await saveAsDraft(this.#target(), this.#chosen().map(toRequest),
      {overrides: this.#overrides, message: this.#message.isConnected ? this.#message.value : undefined,
        replaced: this.#replaced, needsApproval: this.#needsApproval, create: this.#corrections.createDraft, durationSeconds: this.#duration.seconds});
    if (name) {
      this.#onSaved(this.#chosen().map(({key}) => key));
      this.outcome = DRAFTED;
      this.box.close();
      location.hash = address('rollout', name);
    }
  }

  async #apply() {
    this.#requireValidSelection();
    try {
      while (this.#chosen().length > 0 && this.box.open) {
        const step = this.#chosen().slice(0, this.#stepKeys);
        const obstacle = await this.#write(step);
        if (obstacle && this.#corrections.isAtomic) {
          throw new Error(`${obstacle} Nothing was written: batches would change which of two keys sets a property. Use the command line.`);
        } else if (obstacle && this.#preview.findings.some(one => one.refusal && !exceedsRevision(one))) {
          throw new Error(`${obstacle} Nothing was written: batches would stop at a refused key. Resolve the refusals first.`);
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
      } else if (refusal.type === 'approval-required') {
        this.#needsApproval = true;
        this.#render(`These keys change only through approved drafts. ${this.#progress()}.`);
      } else {
        throw refusal;
      }
    } finally {
      changed();
    }
  }

  /** Resolves with why the step must be split, or with undefined once it is written. */
  async #write(step) {
    const isWhole = this.#stepKeys === Infinity;
    const obstacle = isWhole && step.length > 1 && this.#preview.findings.some(exceedsRevision) ? 'The changes are too large for one revision.'
      : await this.#overrides.send(headers => this.#send(step, {...api.messageHeader(this.#message.value), ...headers}, isWhole));
    if (!obstacle) {
      const written = new Set(step);
      this.#written += step.length;
      this.#mayBeWritten = false;
      this.#onSaved(step.map(({key}) => key));
      this.#changes = this.#changes.filter(change => !written.has(change));
      this.#corrections = {...this.#corrections, required: this.#corrections.required.filter(change => !written.has(change))};
      this.#showTally();
    }
    return obstacle;
  }

  /** After a lost response or a conflict, the keys show whether the step has been written, as by an earlier attempt. */
  async #send(step, headers, mayUpload) {
    try {
      return await writeAtOnce(step, headers, mayUpload);
    } catch (failure) {
      // If the keys cannot be read either, the write's own failure is reported.
      if ((failure.status === 412 || api.isUnconfirmed(failure)) && await areStored(step).catch(() => false)) {
        return undefined;
      } else if (!api.isUnconfirmed(failure)) {
        throw failure;
      }
      this.#mayBeWritten = true;
      throw new Error(`${failure.message.replace(/\.?$/, '.')} The changes may have been written. Choose “${this.#verb}” again to make sure; `
        + 'they are not written twice.', {cause: failure});
    }
  }

  #progress() {
    if (this.#mayBeWritten) {
      return 'Your earlier attempt may have been written before that';
    }
    return this.#written === 0 ? 'Nothing was written' : `Stopped after writing ${count(this.#written, 'key')}`;
  }

  /** Contested keys come first, and are left out until the visitor ticks them again. */
  async #conflict(keys) {
    const contested = await Promise.all(this.#changes.filter(change => keys.includes(change.key))
      .map(async change => ({...change, theirs: {before: change.before}, before: await api.read(change.key), skipped: true})));
    // The new name of a renamed key must get the other client's value.
    const moved = new Map(contested.filter(({movedTo}) => movedTo).map(({movedTo, before}) => [movedTo, before]));
    this.#changes = [...contested, ...this.#changes.filter(change => !keys.includes(change.key))]
      .map(change => (moved.has(change.key) ? {...change, after: moved.get(change.key) ?? change.after, skipped: true} : change));
    this.#render(`Conflict: another client has modified ${count(keys.length, 'key')}. `
      + `${this.#progress()}. Select a key to overwrite their change with yours.`);
  }
}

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
  try {
    await postInParts('apply', {}, request, headers);
    return undefined;
  } catch (refusal) {
    if (refusal.type === 'invalid-rollout') {
      return `The changes cannot be written in one revision: ${refusal.problem.detail}.`;
    }
    throw refusal;
  }
}
