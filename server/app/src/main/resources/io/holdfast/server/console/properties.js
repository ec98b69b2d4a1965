// One table of the properties that an application gets under a profile, to be read and edited in place.
import * as api from './api.js';
import {prefixRange, toWire} from './bytes.js';
import {readLayers, shownChange} from './catalog.js';
import {deadlineMark, deadlineNotices, deadlineOf} from './deadline.js';
import {address, ask, badge, bar, button, count, dialog, element, field, fill, input, note, problem, select, table, tableRow} from './dom.js';
import {changedEdits, changesOf, editsOf, hasKeyIn, writableLayers} from './edits.js';
import {REPORTS, readReports} from './instances.js';
import {creating} from './layers.js';
import {isExpanded} from './literal.js';
import {cached, changed, load, onChange} from './live.js';
import {SHARED, addressOf, concerns, folderOf, placeOf, placeOfReport, readProperties, secretsOf, sourcesOf} from './places.js';
import {protectionOf} from './protection.js';
import {review} from './review.js';
import {mayChange, mayCreateIn} from './rights.js';
import {withMasks} from './secrets.js';
import {Sorting, compare} from './sorting.js';
import {keyLink, relaxed, shownName} from './text.js';
import {ValueEditor} from './valueeditor.js';
import {layerName, openValue, quiet, rulesOf, shownProperty, typeOf} from './values.js';

const HEADS = ['Property', 'Value', 'Layer', 'Type', 'Default', 'Last change', 'Instances'];
const ROWS_STEP = 100;
const MODES = {enforce: ['schema enforced', 'good'], warn: ['schema warns only', 'warn'], off: ['schema checks off', 'warn']};
/** By state: what several instances do, its mood, and what one instance does if that differs. */
const STATES = {
  rejected: ['rejected it', 'bad'], 'build-time': ['fixed it at build time', 'bad'], startup: ['need a restart', 'warn', 'needs a restart'],
  overridden: ['override it', 'warn', 'overrides it'], unread: ['have not read it', '', 'has not read it'],
  unchanged: ['have it in their files', '', 'has it in its files'], pending: ['unconfirmed', ''], received: ['received it', ''], applied: ['applied it', 'good'],
};
const EXPLANATIONS = {
  pending: 'Unconfirmed: the instance has not reported since this value was stored.',
  received: 'Received: the instance has the value, but does not say whether the application uses it. It is starting, or has an earlier library.',
};

const needsAttention = ({problem: cause, unknown, source, declared, instances, hidden = []}) =>
  Boolean(cause || unknown || (source && declared?.buildTime) || hidden.some(({tied}) => tied) || instances.rejected || instances.startup || instances.overridden);
const VIEWS = {
  all: ['All properties', () => true],
  attention: ['Need attention', needsAttention],
  unknown: ['Unknown', property => property.unknown],
  set: ['Set in the store', property => property.source],
  unset: ['Not set', property => !property.source],
  overriding: ['Override a layer', property => property.hidden?.length > 0],
  edited: ['Being edited', (property, edits) => edits.has(property.name)],
};

export const propertiesTab = (place, signal, profiles, filter, protections) => new PropertyTable(place, signal, filter, protections).content;

/** Who wrote these properties and when, by revision: from the history, or else from the audit log. */
async function authorsOf(place, properties) {
  const authors = new Map((await readLayers(place)).flatMap(({changes}) => changes).filter(({at}) => at).map(change => [change.revision, change]));
  const others = Map.groupBy(properties.map(({source}) => source).filter(source => source && !authors.has(source.modRevision)), ({layer}) => layer);
  await Promise.all([...others].map(async ([layer, sources]) => {
    const revisions = sources.map(({modRevision}) => modRevision).sort((one, other) => one - other);
    const {users = {}, times_millis: times = {}} =
      await api.call('holdfast/audit/authors', {...toWire(prefixRange(layer)), from_revision: revisions[0], to_revision: revisions.at(-1)})
        .catch(refusal => (refusal.isPassing && refusal.status !== 501 ? Promise.reject(refusal) : {}));
    revisions.forEach(revision => authors.set(revision, {revision, by: users[revision], at: times[revision] && new Date(Number(times[revision])).toISOString()}));
  }));
  return authors;
}

const countOf = groups => groups.reduce((sum, {names}) => sum + names.length, 0);

function stateBadge(state, groups) {
  const [many, mood, one = many] = STATES[state];
  return badge(countOf(groups) > 0 ? count(countOf(groups), one, many) : 'rejected earlier', mood);
}

function showInstances({name, instances}) {
  const box = dialog(`Instances with ${name}`, element('div', {class: 'changes', role: 'group', 'aria-label': 'Instances', tabindex: '0'},
    Object.entries(STATES).filter(([state]) => instances[state]).map(([state, [, mood]]) => [
      bar(stateBadge(state, instances[state])), EXPLANATIONS[state] && note(EXPLANATIONS[state]),
      instances[state].map(({detail, names}) => [
        detail && element('p', {class: `notice ${mood}`}, detail),
        element('ul', {class: 'names'}, names.toSorted((one, other) => one.localeCompare(other, 'en', {numeric: true})).map(one => element('li', {}, one)))])])),
  bar(button('Close', () => box.close())));
  box.className = 'wide';
}

/** Rows are replaced one by one and only when they change, so that live updates do not disturb typing. */
class PropertyTable {
  #place;
  #signal;
  #protections;
  #edits;
  /** The property that gets the focus from #shown as soon as it has a row. */
  #awaited;
  #state;
  #wanted = ROWS_STEP;
  #rows = new Map();
  #controls = new Map();
  #summary = element('div', {class: 'summary'}, note('Loading …'));
  #filter = input('filter', {type: 'search', class: 'filter', 'aria-label': 'Filter by name or value', placeholder: 'Filter by name or value …'});
  #view = select('view', Object.fromEntries(Object.entries(VIEWS).map(([view, [text]]) => [view, text])));
  #shown = element('span', {class: 'quiet grow', role: 'status', tabindex: '-1'});
  #add = button('Add property', () => this.#addProperty(), {hidden: true});
  #table = table('Properties', HEADS, []);
  #more = button('Show more', () => {
    this.#wanted *= 2;
    this.#render();
  }, {hidden: true});
  #tally = element('strong', {class: 'grow', role: 'status'});
  #reviewButton = button('Review changes', () => this.#review(), {class: 'main'});
  #pending = element('div', {class: 'bar pending inline', hidden: true}, this.#tally, this.#reviewButton,
    button('Discard', () => this.#discard(this.#edits.keys())));
  #sorting = new Sorting({
    Property: one => one.name,
    Value: one => (one.source ? openValue(one) : undefined),
    Layer: one => one.source && this.#state.layers.indexOf(one.source.layer),
    Type: one => one.declared && typeOf(one.declared),
    'Last change': one => one.source?.modRevision,
  }, () => {
    this.#renderHead();
    this.#table.querySelector('[aria-sort] button').focus();
    this.#render();
  });

  constructor(place, signal, filter, protections) {
    this.#filter.value = filter;
    this.#protections = protections;
    this.#place = place;
    this.#signal = signal;
    this.#edits = editsOf(addressOf('properties', place));
    this.#view.ariaLabel = 'Show';
    this.#table.className = 'properties';
    this.#table.hidden = true;
    this.#renderHead();
    [this.#filter, this.#view].forEach(control => control.addEventListener('input', () => this.#render()));
    this.#table.addEventListener('keydown', event => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && this.#reviewButton.click());
    this.content = [element('div', {class: 'overview'}, this.#summary, bar(this.#filter, this.#view, this.#shown, this.#add), this.#table, this.#more), this.#pending];
    // Instances report far more often than keys change.
    const stored = cached(signal, concerns(place), () => this.#readStored());
    const {update} = load(signal, {
      read: () => Promise.all([stored(), readReports(place.application, place)]),
      show: both => this.#update(...both),
      fail: failure => fill(this.#summary, problem(failure.message)),
    });
    onChange(key => (key === undefined || concerns(place)(key) || key.startsWith(`${REPORTS}${place.application}/`)) && update(), signal);
  }

  async #readStored() {
    const stored = await readProperties(this.#place);
    // Finding them may take a search of the audit log.
    const known = this.#state?.authors;
    const areKnown = known && stored.properties.every(({source}) => !source || known.has(source.modRevision));
    return {...stored, authors: areKnown ? known : await authorsOf(this.#place, stored.properties)};
  }

  #update(stored, read) {
    const reports = (read?.reports ?? []).filter(report => report.selected);
    const properties = stored.properties.map(property => ({...property, deadline: deadlineOf(stored.deadlines ?? [], property.name),
      instances: Object.groupBy(read?.states.get(property.name) ?? [], ({state}) => state)}))
      .sort((one, other) => one.unsetSetting - other.unsetSetting || compare(one.name, other.name));
    const elsewhere = Map.groupBy((read?.reports ?? []).map(placeOfReport)
      .filter(place => folderOf(place) === folderOf(this.#place) && place.profile !== this.#place.profile), place => place.profile);
    this.#state = {...stored, properties, reports, elsewhere, seesReports: read !== undefined};
    this.#add.hidden = !stored.layers.some(mayCreateIn);
    this.#renderSummary();
    this.#render();
  }

  #renderHead() {
    fill(this.#table.tHead.rows[0], HEADS.map(head => this.#sorting.heading(head)));
  }

  #renderSummary() {
    const {layers, unreadableLayers: unreadable, versions, mode, unchecked, properties, reports, elsewhere, seesReports} = this.#state;
    const troubled = properties.filter(needsAttention).length;
    const fresh = element('div', {}, bar(
      element('span', {class: 'layers grow'}, quiet('Layers: '), layers.map((layer, at) =>
        [at > 0 && quiet(' › '), element('a', {href: address('folder', layer), class: 'key'}, layerName(layer, this.#place))])),
      troubled > 0 && button(count(troubled, 'needs attention', 'need attention'), () => {
        this.#view.value = 'attention';
        this.#filter.value = '';
        this.#render();
      }, {class: 'small warn'}),
      versions.length > 0 ? Object.assign(badge(...MODES[mode]), {title: versions.join(', ')}) : badge('no schema'),
      badge(seesReports ? count(reports.length, 'instance') : 'no permission to see instances')),
    reports.length === 0 && elsewhere.size > 0 && note('Running with other profiles: ', [...elsewhere].map(([profile, places], at) =>
      [at > 0 && ', ', element('a', {href: addressOf('properties', places[0]), class: 'inline'}, profile || '(none)'), ` (${count(places.length, 'instance')})`])),
    versions.length === 0 && element('p', {class: 'quiet wide-only'},
      'Types, defaults and checks appear once the application has started outside dev mode, and has published its schema.'),
    unchecked.length > 0 && element('details', {class: 'unchecked', open: this.#summary.querySelector('details')?.open},
      element('summary', {}, 'Checks that are off'), element('ul', {}, unchecked.map(reason => element('li', {}, reason)))),
    deadlineNotices(this.#state.deadlines ?? [], properties),
    unreadable.length > 0 && element('p', {class: 'notice warn'}, `You cannot read ${unreadable.join(', ')}. The application may get other values from there.`));
    if (!fresh.isEqualNode(this.#summary.firstChild)) {
      fill(this.#summary, fresh);
    }
  }

  /** @param focused the property that keeps the focus, even if its controls are replaced */
  #render(focused = this.#focusedName()) {
    if (!this.#state) {
      return;
    }
    const edits = this.#edits;
    const names = new Set(this.#state.properties.map(({name}) => name));
    const added = [...edits.values()].map(edit => edit.property).filter(({name}) => !names.has(name));
    const text = this.#filter.value.trim();
    const matching = this.#state.properties.filter(property => VIEWS[this.#view.value][1](property, edits)
      && (relaxed(property.name).includes(relaxed(text)) || openValue(property).toLowerCase().includes(text.toLowerCase())));
    const rows = [...added, ...this.#sorting.sorted(matching).slice(0, this.#wanted)].map(property => this.#row(property));
    const [body] = this.#table.tBodies;
    const kept = new Set(rows);
    [...body.rows].filter(row => !kept.has(row)).forEach(row => row.remove());
    rows.forEach((row, at) => body.rows[at] === row || body.insertBefore(row, body.rows[at] ?? null));
    this.#table.hidden = rows.length === 0;
    this.#more.hidden = matching.length <= this.#wanted;
    this.#more.textContent = `Show more (${matching.length - this.#wanted} not shown)`;
    const total = count(names.size, 'property', 'properties');
    const shown = matching.length === names.size ? total : `${matching.length} of ${total}`;
    if (this.#shown.textContent !== shown) {
      fill(this.#shown, shown);
    }
    this.#renderPending();
    if (focused !== undefined && !body.contains(document.activeElement)) {
      const {row} = this.#rows.get(focused) ?? {};
      this.#awaited = focused;
      ((kept.has(row) && row.querySelector('.value > button, input, select, textarea')) || this.#shown).focus({preventScroll: true});
    }
  }

  #focusedName() {
    const {activeElement} = document;
    return activeElement === this.#shown ? this.#awaited : [...this.#rows].find(([, {row}]) => row.contains(activeElement))?.[0];
  }

  #renderPending() {
    this.#pending.hidden = this.#edits.size === 0;
    fill(this.#tally, count(changedEdits(this.#edits).length, 'unsaved change'));
  }

  /** The row of a property, with those cells replaced whose content differs. */
  #row(property) {
    const {name, source, instances} = property;
    if (!this.#rows.has(name)) {
      this.#rows.set(name, {row: tableRow(HEADS, HEADS.map(() => null)), signatures: []});
    }
    const {row, signatures} = this.#rows.get(name);
    const edit = this.#edits.get(name);
    const writable = writableLayers(edit?.property ?? property, this.#state.layers, this.#place);
    const author = source && this.#state.authors.get(source.modRevision);
    [
      [[property.unknown, property.suggestion], () => nameCell(property)],
      [edit ? [edit.isRemoved, edit.isFreeText, edit.layer, edit.property.secret] : [property.value, property.problem, property.declared?.buildTime, property.secret, source, writable, property.deadline],
        () => (edit ? this.#editor(edit) : this.#valueCell(property, writable))],
      [[sourcesOf(property), property.secret, edit && [edit.isRemoved], writable], () => this.#layerCell(property, edit, writable)],
      [property.declared, ({declared} = property) => declared && [element('code', {}, shownName(typeOf(declared))), rulesOf(declared) && note(rulesOf(declared))]],
      [[property.declared, property.secret], ({declared} = property) => declared?.default !== undefined && shownProperty(property, declared.default)],
      [author, () => author && shownChange(author)],
      [Object.entries(instances).map(([state, groups]) => [state, countOf(groups)]), () => this.#instancesCell(property)],
    ].forEach(([content, render], column) => {
      const signature = JSON.stringify(content ?? null);
      if (signatures[column] !== signature) {
        signatures[column] = signature;
        fill(row.cells[column], render());
      }
    });
    row.className = edit ? 'edited' : '';
    return row;
  }

  #current(name) {
    return this.#state.properties.find(property => property.name === name);
  }

  #valueCell(property, writable) {
    const {name, value} = property;
    // A pattern such as servers.*.host stands for properties that are added by name.
    const isEditable = !name.includes('*') && writable.length > 0;
    return [
      element('div', {class: 'value'}, element('div', {class: 'grow'}, value === undefined ? quiet('not set') : shownProperty(property, value)),
        isEditable && button('Edit', () => this.#begin(this.#current(name)), {class: 'small', 'aria-label': `Edit ${name}`})),
      deadlineMark(property.deadline),
      property.problem && element('p', {class: 'notice bad'}, property.problem),
      property.source && property.declared?.buildTime && element('p', {class: 'notice warn'}, 'No effect: the build has fixed this setting.'),
    ];
  }

  #layerCell(property, edit, writable) {
    const {name, source, hidden = []} = property;
    const link = one => Object.assign(keyLink(one.key, layerName(one.layer, this.#place)), {title: one.key});
    return [
      source && element('div', {class: 'line'}, link(source), source.inDocument && note('in ', shownName(source.key.slice(source.layer.length)))),
      hidden.map(one => element('div', {class: 'overridden'}, quiet('hides '), link(one), ' ',
        one.inDocument && [quiet(`in ${one.key.slice(one.layer.length)}`), ' '],
        one.value !== undefined && shownProperty(property, one.value, [property.value]), one.tied && tieNotice(one, this.#place))),
      edit && !edit.isRemoved && this.#layerChoice(edit, writable),
    ];
  }

  #layerChoice(edit, writable) {
    const reach = element('p', {class: 'quiet'}, reachOf(edit.layer, this.#protections, this.#place));
    const choice = element('select', {
      'aria-label': `Write ${edit.property.name} to`,
      onchange: () => {
        Object.assign(edit, {layer: choice.value, isPlaced: true});
        fill(reach, reachOf(edit.layer, this.#protections, this.#place));
        this.#render();
      },
    }, writable.map(value => element('option', {value, selected: value === edit.layer}, value.slice(this.#place.prefix.length, -1))));
    return element('div', {}, element('label', {}, quiet('Write to'), choice), reach);
  }

  #instancesCell({name, instances}) {
    const states = Object.keys(STATES).filter(state => instances[state]);
    return states.length > 0 && button(states.map(state => [stateBadge(state, instances[state]), ' ']),
      () => showInstances(this.#current(name)), {class: 'plain', title: 'List the instances'});
  }

  #begin(property, isNew = false) {
    const start = property.value ?? property.declared?.default ?? '';
    const [layer] = writableLayers(property, this.#state.layers, this.#place);
    if (!layer) {
      throw new Error(`You do not have permission to change ${property.name}.`);
    }
    const {revision} = this.#state;
    // A secret is literal unless it is a reference already.
    const isLiteral = isExpanded(start) ? Boolean(property.source?.literal) : Boolean(property.secret);
    if (!this.#edits.has(property.name)) {
      this.#edits.set(property.name, {property, revision, start, value: start, layer, isNew, isLiteral, wasLiteral: isLiteral});
    }
    this.#render();
    this.#controls.get(property.name)?.focus();
    this.#rows.get(property.name)?.row.scrollIntoView({block: 'nearest'});
  }

  #editor(edit) {
    const {name, secret, declared} = edit.property;
    const change = more => () => {
      Object.assign(edit, more);
      this.#render();
      (this.#controls.get(name)?.element.isConnected ? this.#controls.get(name) : this.#rows.get(name).row.querySelector('.value button')).focus();
    };
    const small = (text, action, label = `${text} ${name}`) => button(text, action, {class: 'small', 'aria-label': label});
    const cancel = small('Cancel', () => this.#discard([name]), `Cancel the edit of ${name}`);
    if (edit.isRemoved) {
      return element('div', {class: 'value'}, element('span', {class: 'grow'}, badge('to be removed', 'bad')), cancel);
    }
    const control = new ValueEditor(name, {value: edit.value, stored: edit.start, secret, declared, isFreeText: edit.isFreeText}, this.#signal);
    control.toggle.classList.add('small');
    this.#controls.set(name, control);
    const literal = element('label', {class: 'check', hidden: !isExpanded(edit.value), title: 'Applications get exactly this text, and expand no references in it.'},
      element('input', {
        type: 'checkbox',
        checked: edit.isLiteral,
        'aria-label': `Literal value for ${name}`,
        onchange: ({target}) => {
          edit.isLiteral = target.checked;
          this.#renderPending();
        },
      }), 'Literal');
    control.element.addEventListener('input', () => {
      edit.value = control.value;
      literal.hidden = !isExpanded(edit.value);
      this.#renderPending();
    });
    control.element.addEventListener('keydown', event => event.key === 'Escape' && cancel.click());
    const verb = secret ? 'Mark as ordinary' : 'Mark as secret';
    const mark = mayChange({key: secretsOf(this.#place) + name}) && small(verb, async () => {
      if (await declare(name, verb, secretsOf(this.#place), secret)) {
        const [found] = await withMasks([{key: edit.layer + edit.property.path, value: edit.value}], this.#place.prefix);
        change({property: {...edit.property, secret: found.secret}})();
      }
    }, `${verb}: ${name}`);
    return [control.element, bar(cancel, control.toggle, mark, hasKeyIn(edit.property, edit.layer) && small('Remove', change({isRemoved: true})),
      control.isTyped && small('As text', change({isFreeText: true}), `Edit ${name} as text`), literal)];
  }

  /** The focus returns to the property that was edited last, because the control that has it disappears. */
  #discard(names) {
    const ended = [...names];
    ended.forEach(name => this.#edits.delete(name));
    this.#render(this.#focusedName() ?? ended.at(-1));
    document.activeElement.scrollIntoView({block: 'nearest'});
  }

  async #addProperty() {
    let name;
    if (await ask('Add a property', 'Add', async data => { name = data.get('name').trim(); },
      field('Name', input('name', {required: true, class: 'key', placeholder: 'mail.host', pattern: '.*\\S.*'})))) {
      // The member chooses the key. This path only decides which layers are offered, and whether the input is masked.
      const path = name.replaceAll('.', '/');
      const known = this.#current(name);
      this.#filter.value = known ? name : this.#filter.value;
      this.#view.value = known ? 'all' : this.#view.value;
      const [{secret}] = await withMasks([{key: folderOf(this.#place) + path}], this.#place.prefix);
      this.#begin(known ?? {name, path, secret, instances: {}}, !known);
    }
  }

  async #review() {
    const [unreadable] = [...this.#edits].filter(([name, edit]) => !edit.isRemoved && this.#controls.get(name)?.isIncomplete);
    if (unreadable) {
      throw new Error(`The value of ${unreadable[0]} is incomplete or invalid.`);
    }
    const reviewed = [...this.#edits.keys()];
    const changes = await changesOf(this.#edits, this.#place);
    const saved = new Set();
    await review(`Review the changes to ${this.#place.application}`, 'Save', changes,
      {prefix: this.#place.prefix, update: creating(changes), onSaved: keys => keys.forEach(key => saved.add(key))});
    if (saved.size > 0 || changes.length === 0) {
      const unsaved = new Set(changes.filter(({key}) => !saved.has(key)).map(({write}) => write.property));
      this.#discard(reviewed.filter(name => !unsaved.has(name)));
    }
  }
}

/** The declaration of an ordinary name replaces that of a secret. */
const declare = (name, verb, start, isOrdinary) => ask(`Mark ${name} as ${isOrdinary ? 'ordinary' : 'secret'}`, verb, async () => {
  const [secret, ordinary] = [name, `ordinary/${name}`].map(rest => ({key: toWire(prefixRange(start + rest)).key}));
  await api.call('kv/txn', {success: [{requestPut: isOrdinary ? ordinary : secret}, {requestDeleteRange: isOrdinary ? secret : ordinary}]});
  changed();
}, note(isOrdinary ? 'Its name will no longer mask it, in any profile. It stays masked in the shared layers, if it contains credentials, or if a secret refers to it.'
  : 'It will be masked in all profiles, with the properties below it.', ' The history records this.'));

function reachOf(layer, protections, place) {
  const {application, profile} = placeOf(layer);
  const others = application === SHARED ? 'all applications' : `all applications that use ${application}`;
  const remark = application === place.application && application !== SHARED ? protectionOf(protections, profile) : others;
  return `${profile ? `only ${profile}` : 'all profiles'}${remark ? `, ${remark}` : ''}`;
}

/** For a value that is hidden only because another key of its layer was modified later. */
function tieNotice({key, layer, inDocument}, {prefix}) {
  const remove = async () => {
    const before = await api.read(key);
    await review('Remove a hidden key', 'Remove', before ? [{key, before}] : [], {prefix});
  };
  return element('div', {class: 'notice warn'}, inDocument ? 'Two documents set it. The one that is modified last wins. ' : ['Duplicate key ', element('code', {}, shownName(key.slice(layer.length))), ' '],
    mayChange({key}) && (inDocument ? element('a', {href: address('edit', key), class: 'inline', 'aria-label': `Edit the hidden document ${key}`}, 'Edit the hidden document')
      : button('Remove', remove, {class: 'small', 'aria-label': `Remove the hidden key ${key}`})));
}

const nameCell = ({name, unknown, suggestion}) => [
  element('span', {class: 'key'}, shownName(name)),
  unknown && [' ', badge('unknown', 'warn'), suggestion && note('Did you mean ', element('span', {class: 'key'}, shownName(suggestion)), '?')],
];
