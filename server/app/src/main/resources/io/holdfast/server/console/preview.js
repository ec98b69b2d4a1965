// What the member says that changes would do: the writes, the plan, and every refusal and warning.
import * as api from './api.js';
import {button, element, fill} from './dom.js';
import {shownName} from './text.js';

const FINDINGS_STEP = 10;

/** Resolves with {writes, findings, plan, draftId}. The plan has all pages, and the values of secrets, which `planView` masks. */
export async function readPreview(request, timeoutMillis) {
  const readPage = page => api.post('preview', {...request, page, reveal: true}, {}, timeoutMillis && AbortSignal.timeout(timeoutMillis));
  const preview = await readPage();
  const {plan} = preview;
  while (plan.next) {
    const {draftId, plan: {applications, notes, next}} = await readPage(plan.next);
    if (draftId !== preview.draftId) {
      delete preview.draftId;
    }
    Object.assign(plan, {applications: [...plan.applications, ...applications], notes: [...new Set([...plan.notes, ...notes])], next});
  }
  return preview;
}

export const isApproval = ({kind}) => kind === 'approval';

const titleOf = finding => (finding.refusal && 'Refused') || (isApproval(finding) ? 'Approval rule' : 'Warning');

/** The message about an approval rule begins with its prefix. */
const findingItem = finding => element('li', {class: `notice ${finding.refusal ? 'bad' : 'warn'}`}, element('strong', {}, titleOf(finding)),
  finding.key && !isApproval(finding) && [' ', element('span', {class: 'key'}, shownName(finding.key))], element('div', {}, finding.message));

/** Lists findings of any kind, the refusals first. */
export function findingList(findings) {
  const sorted = findings.toSorted((one, other) => other.refusal - one.refusal);
  const made = element('div', {tabindex: '-1'});
  const render = shown => fill(made, element('ul', {class: 'findings', 'aria-label': 'Refusals and warnings'}, sorted.slice(0, shown).map(findingItem)),
    sorted.length > shown && button(`Show more findings (${sorted.length - shown} not shown)`, () => {
      render(shown * 4);
      made.focus({preventScroll: true});
    }, {class: 'small'}));
  render(FINDINGS_STEP);
  return findings.length > 0 && made;
}
