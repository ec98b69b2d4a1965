// Shows before an edit that it will need approval. The member says what each approval rule protects.
import * as api from './api.js';
import {badge, element, fill} from './dom.js';
import {isApproval} from './preview.js';

/** @typedef {{rule: string, profile: string, partial: boolean}} Protection `profile` is empty for all profiles */

/**
 * The protections that apply to instances with these profiles.
 *
 * @param {Protection[]} protections
 * @param {string} profiles separated by commas; empty for the base layer
 */
const applying = (protections, profiles) => protections.filter(({profile}) => profile === '' || profiles.split(',').includes(profile));

/**
 * "protected", "partly protected", or undefined.
 *
 * @param {Protection[]} protections
 * @param {string} profiles
 */
export function protectionOf(protections, profiles) {
  const own = applying(protections, profiles);
  if (own.some(({partial}) => !partial)) {
    return 'protected';
  }
  // Protected profiles inherit from the base layer.
  return own.length > 0 || (profiles === '' && protections.length > 0) ? 'partly protected' : undefined;
}

/**
 * A sentence on what needs approval; empty if nothing does.
 *
 * @param {Protection[]} protections
 * @param {string} profiles
 */
export function protectionText(protections, profiles) {
  const own = applying(protections, profiles);
  const whole = own.filter(({partial}) => !partial).map(({profile}) => profile);
  if (whole.length > 0) {
    return `Changes to ${whole.includes('') ? 'this application' : whole.join(' and ')} need approval.`;
  }
  const heirs = new Set(profiles === '' ? protections.map(({profile}) => profile).filter(Boolean) : []);
  return [
    own.length > 0 && `Changes to the properties under ${own.map(({rule}) => rule).join(', ')} need approval.`,
    heirs.size > 0 && `Changes that reach ${[...heirs].join(' or ')} can need approval.`,
  ].filter(Boolean).join(' ');
}

/**
 * @param {Protection[]} protections
 * @param {string} profiles
 */
export function protectionBadge(protections, profiles) {
  const text = protectionOf(protections, profiles);
  return text !== undefined && Object.assign(badge(text, 'warn protection'), {title: protectionText(protections, profiles)});
}

/** A notice for the editor of one key. `show` previews a write whenever the key is another one. */
export function keyProtection() {
  const notice = element('div', {role: 'status'});
  let shownKey = '';
  const show = async (/** @type {{key: string, value: string, contentType: string}} */ change) => {
    if (change.key !== shownKey) {
      shownKey = change.key;
      // The review repeats the preview, and reports why it fails.
      /** @type {{findings: {kind: string, refusal: boolean}[]}} */
      const {findings} = await api.post('preview', {changes: [change]}).catch(() => ({findings: []}));
      fill(notice, findings.some(one => isApproval(one) && one.refusal)
        && element('p', {class: 'notice warn'}, 'This key is protected. Changes to it need approval.'));
    }
  };
  return {notice, show};
}
