// An application's feature flags. The member says which controls a flag has, and which text each replaces.
import {button, element, form, input, note, table} from './dom.js';
import {changesOf, writableLayers} from './edits.js';
import {livePart} from './live.js';
import {concerns, readProperties} from './places.js';
import {review} from './review.js';
import {shownName} from './text.js';
import {layerName, quiet, shownProperty} from './values.js';

/**
 * @typedef {{prefix: string, application: string, profile: string}} Place
 * @typedef {[number, number]} Span a part of a property's value
 * @typedef {[Span, string]} Replacement
 * @typedef {{on: boolean, span: Span, opposite: string}} Toggle
 * @typedef {{value: number, onSpan: Span, offSpan: Span}} Percentage
 * @typedef {{name: string, property: string, summary: string, problem?: string, enabled?: Toggle, value?: Toggle, percentage?: Percentage}} Flag
 * @typedef {{name: string, value: string, secret: boolean, source: {key: string, layer: string, modRevision: number, literal: boolean}}} Property
 * @typedef {(replacements: Replacement[]) => Promise<void>} Save
 */

/**
 * @param {Place} place
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
export function flagsTab(place, signal) {
  return livePart(signal, concerns(place), async () => {
    /** @type {{flags?: Flag[], properties: Property[], layers: string[], revision: number}} */
    const {flags = [], properties, layers, revision} = await readProperties(place);
    const byName = Object.fromEntries(properties.map(property => [property.name, property]));
    const rows = flags.map(flag => {
      const property = byName[flag.property];
      const [layer] = writableLayers(property, layers, place);
      return row(flag, property, place, layer && (replacements => save(place, {property, revision, layer}, flag, replacements)));
    });
    if (rows.length === 0) {
      return note('No feature flags. Store flag definitions as the property ', element('code', {}, 'flagd'), ', or add a property such as ',
        element('code', {}, 'features.express-checkout'), '.');
    }
    // The controls keep the positions in one version of a value, so each version must replace them.
    const version = flags.map(flag => byName[flag.property].source.modRevision).join();
    return [element('div', {'data-version': version}, table('Feature flags', ['Flag', 'State', 'Value', 'Definition'], rows)),
      note('A disabled flag returns the default in the application’s code. To change a rule, edit the property flagd.')];
  });
}

/**
 * @param {Flag} flag
 * @param {Property} property
 * @param {Place} place
 * @param {Save | undefined} write absent if the user may not change it
 * @returns {Array<*>} the cells
 */
function row(flag, property, place, write) {
  const {name, enabled, value, percentage, summary, problem} = flag;
  return [
    element('span', {class: 'key'}, shownName(name || flag.property)),
    enabled ? toggle(`Enable ${name}`, enabled, ['Enabled', 'Disabled'], write) : quiet(problem ? 'Invalid' : 'Enabled'),
    (value && toggle(`Turn on ${name}`, value, ['On', 'Off'], write)) ?? (percentage && percentageField(name, percentage, write)) ?? quiet('See the definition'),
    [summary && shownProperty(property, summary), problem && element('p', {class: 'notice bad'}, problem),
      note(`${flag.property} in `, layerName(property.source.layer, place))],
  ];
}

/**
 * The switch shows what is stored, so it moves only after the change is applied.
 *
 * @param {string} label
 * @param {Toggle} setting
 * @param {[string, string]} words for on and for off
 * @param {Save | undefined} write
 * @returns {HTMLElement}
 */
function toggle(label, {on, span, opposite}, words, write) {
  return button(words[on ? 0 : 1], () => write?.([[span, opposite]]),
    {role: 'switch', class: 'switch', 'aria-checked': String(on), 'aria-label': label, disabled: !write});
}

/**
 * @param {string} name
 * @param {Percentage} percentage
 * @param {Save | undefined} write
 * @returns {HTMLElement}
 */
function percentageField(name, {value, onSpan, offSpan}, write) {
  const field = input('percentage', {type: 'number', min: 0, max: 100, step: 0.001, value, required: true, disabled: !write, 'aria-label': `Percentage of ${name}`});
  return form(async () => {
    // Weights are whole numbers.
    const thousandths = Math.round(field.valueAsNumber * 1000);
    const unit = [1000, 100, 10].find(one => thousandths % one === 0) ?? 1;
    await write?.([[onSpan, String(thousandths / unit)], [offSpan, String((100_000 - thousandths) / unit)]]);
    field.form?.reset();
  }, element('div', {class: 'percentage'}, field, '%', write && element('button', {class: 'small', 'aria-label': `Set the percentage of ${name}`}, 'Set')));
}

/**
 * @param {Place} place
 * @param {{property: Property, revision: number, layer: string}} edit
 * @param {Flag} flag
 * @param {Replacement[]} replacements
 * @returns {Promise<void>}
 */
async function save(place, edit, flag, replacements) {
  const {property, layer} = edit;
  const value = replacements.toSorted(([one], [other]) => other[0] - one[0])
    .reduce((text, [[from, to], part]) => text.slice(0, from) + part + text.slice(to), property.value);
  const isLiteral = property.source.literal;
  const changes = await changesOf(new Map([[property.name, {...edit, start: property.value, value, isLiteral, wasLiteral: isLiteral}]]), place);
  const isCopy = flag.property === 'flagd' && layer !== property.source.layer;
  await review(`Change the flag ${flag.name}`, 'Save', changes.map(change => withStoredForm(change, property)), {
    prefix: place.prefix,
    notes: isCopy ? [`This copies all flag definitions to ${layer}. Later changes in ${property.source.layer} will not reach it.`] : [],
  });
}

/**
 * Keeps the content type of the key, and the line break at its end that is not part of the property.
 *
 * @param {{before?: {value?: string, contentType?: string}, after: {value: string}}} change
 * @param {Property} property
 * @returns {object}
 */
function withStoredForm(change, property) {
  const {before, after} = change;
  return before?.value?.startsWith(property.value) && after
    ? {...change, after: {value: after.value + before.value.slice(property.value.length), contentType: before.contentType}} : change;
}
