// What the member says about an operation on an application.
import {element, note} from './dom.js';

/** @typedef {{kind?: string, refusal: boolean, message: string, remedy?: string}} Finding */

/** @param {Finding} finding */
export const sentence = ({kind, message, remedy}) => [`${message[0].toUpperCase()}${message.slice(1)}.`, remedy,
  kind === 'encryption' && 'To do without, deselect “Encrypt its values at rest”.'].filter(Boolean).join(' ');

/**
 * The findings and parts of a preview.
 *
 * @param {{findings: Finding[], parts: string[]}} preview
 * @param {string} lead precedes the parts
 */
export const previewOf = ({findings, parts}, lead) => [findings.map(one => element('p', {class: `notice ${one.refusal ? 'bad' : 'warn'}`}, sentence(one))),
  parts.length > 0 && [note(lead), element('ul', {class: 'roles'}, parts.map(part => element('li', {}, part)))]];
