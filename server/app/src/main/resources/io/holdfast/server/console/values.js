// How a property's value and type are shown, and the input that fits its type.
import {element, input} from './dom.js';
import {concealedValue} from './secrets.js';
import {excerpt, shownName} from './text.js';

const EXCERPT_CHARS = 200;
const CONTEXT_CHARS = 20;
const WHOLE_NUMBERS = ['byte', 'short', 'int', 'long', 'big-integer'];
const DECIMALS = ['float', 'double', 'big-decimal'];
const EXAMPLES = {
  duration: 'PT30S', 'quarkus-duration': '30s', 'memory-size': '10M', period: 'P7D', instant: '2026-03-01T12:00:00Z', 'local-date': '2026-03-01',
  'local-time': '12:00', 'local-date-time': '2026-03-01T12:00', uri: 'https://example.org/', 'data-size': '10MB',
};
const RULES = {
  minimum: '≥ #', maximum: '≤ #', exclusiveMinimum: '> #', exclusiveMaximum: '< #', minLength: 'length ≥ #', maxLength: 'length ≤ #',
  minSize: 'size ≥ #', maxSize: 'size ≤ #', notBlank: 'not blank', pattern: 'matches #',
};

export const quiet = text => element('span', {class: 'quiet'}, text);

function commonLength(one, other) {
  let length = 0;
  while (length < one.length && one[length] === other[length]) {
    length++;
  }
  return length;
}

/** A long value is shown from where it differs from the most similar of the `others`, beside which it appears. */
export function shownProperty({secret = false}, value, others = []) {
  const common = Math.max(0, ...others.filter(other => other !== undefined && other !== value).map(other => commonLength(value, other)));
  const start = common > EXCERPT_CHARS - CONTEXT_CHARS ? common - CONTEXT_CHARS : 0;
  return concealedValue({value, secret},
    text => element('code', {}, excerpt(text === value && start > 0 ? `…${text.slice(start).toWellFormed()}` : text, EXCERPT_CHARS)));
}

/** The value that the filter and the sort order may use. */
export const openValue = ({secret, value = ''}) => (secret ? '' : value);

/** A layer without the prefix that all have. */
export const layerName = (layer, {prefix}) => shownName(layer.slice(prefix.length, -1));

export const typeOf = declared => declared.javaType || declared.type;

export const rulesOf = ({type, required, restartRequired, buildTime, values = [], constraints = []}) => [
  required && 'required',
  ...constraints.map(({rule, limit}) => RULES[rule]?.replace('#', () => limit).replace(/^(.) /, '$1\u00a0')),
  values.length > 0 && values.join(' | '),
  type === 'unchecked' && 'not checked',
  buildTime ? 'fixed at build time' : restartRequired && 'needs a restart',
].filter(Boolean).join(', ');

/**
 * A control for a single line, whose `value` is the text to store. The member checks it; the control only helps to type it, and
 * is a text field wherever another would change the current value.
 */
export function inputFor({name, secret, declared = {}}, value, isFreeText = false) {
  const {type, list, values = [], constraints = []} = declared;
  const common = {'aria-label': name, class: 'key'};
  const choices = type === 'boolean' ? ['true', 'false'] : values;
  const isTyped = !list && !isFreeText && !value.includes('${');
  let control;
  if (secret) {
    control = input('value', {...common, type: 'password', autocomplete: 'new-password'});
  } else if (isTyped && choices.length > 0) {
    control = element('select', common, [...new Set([value, ...choices])].sort((one, other) => choices.indexOf(one) - choices.indexOf(other))
      .map(choice => element('option', {value: choice}, choice)));
  } else if (isTyped && [...WHOLE_NUMBERS, ...DECIMALS].includes(type) && /^(-?\d{1,15}(\.\d+)?)?$/.test(value)) {
    const limit = wanted => constraints.find(({rule}) => rule === wanted)?.limit;
    control = input('value', {...common, type: 'number', step: DECIMALS.includes(type) ? 'any' : 1, min: limit('minimum'), max: limit('maximum')});
  } else if (isTyped && type === 'local-date' && /^(\d{4}-(0[1-9]|1[0-2])-\d\d)?$/.test(value)) {
    control = input('value', {...common, type: 'date'});
  } else {
    control = input('value', {...common, placeholder: list ? 'first,second' : EXAMPLES[type]});
  }
  control.value = value;
  return control.value === value || isFreeText ? control : inputFor({name, secret, declared}, value, true);
}
