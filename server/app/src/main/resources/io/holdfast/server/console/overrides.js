// The checkboxes that ask the member to skip a check. Each appears only once that check is in the way, and only with the permission.
import {messageHeader} from './api.js';
import {checkbox, element, field, fill, input, note} from './dom.js';
import {maySkipApproval, rights} from './rights.js';

const MESSAGE_CHARS_MAX = 1000;

export class Overrides {
  #schema = checkbox('override', 'Override the schema (is audited)');
  #emergency = checkbox('emergency', 'Emergency: skip the approval');
  #reason = input('skipReason', {spellcheck: 'true'});
  #reasonPart = element('div');
  #keys;
  #message;
  #proposed;
  element = element('div', {}, this.#schema, this.#emergency, this.#reasonPart);

  /**
   * @param {string[]} [keys] the keys or layers that the request changes
   * @param {HTMLInputElement} [message] the dialog's own message, which the reason replaces while an approval is skipped
   */
  constructor(keys = [], message = undefined) {
    this.#keys = keys;
    this.#message = message;
    this.#proposed = message?.value ?? '';
    this.#reason.maxLength = Math.max(1, MESSAGE_CHARS_MAX - `${this.#proposed}; `.length);
    this.#reason.required = !rights.privileges.includes('emergency-write');
    // A listener of the element checks the request again, which would disable the button that is being clicked.
    this.#reason.addEventListener('change', event => event.stopPropagation());
    this.#emergency.addEventListener('change', () => {
      this.#showReason();
      this.#reason.focus();
    });
    this.offerSchema(false);
    this.offerEmergency(false);
  }

  static #offer(label, isOffered) {
    label.hidden = !isOffered;
    label.firstChild.checked &&= isOffered;
  }

  /** The choices as the fields of a preview. */
  get selected() {
    return {overrideSchema: this.#schema.firstChild.checked, emergency: this.#emergency.firstChild.checked};
  }

  offerSchema(isOffered) {
    Overrides.#offer(this.#schema, isOffered && rights.privileges.includes('override-schema'));
  }

  offerEmergency(isOffered) {
    Overrides.#offer(this.#emergency, isOffered && maySkipApproval(this.#keys));
    this.#showReason();
  }

  #showReason() {
    const {emergency} = this.selected;
    if (emergency !== this.#reasonPart.hasChildNodes()) {
      this.#reason.value ||= this.#message?.value === this.#proposed ? '' : this.#message?.value ?? '';
      fill(this.#reasonPart, emergency && [field('Reason for skipping', this.#reason), note('The history and webhooks show your name and this reason.')]);
    }
    this.#message?.closest('.field')?.toggleAttribute('hidden', emergency);
  }

  #emergencyHeaders() {
    const reason = this.#reason.value.trim();
    if (!reason && this.#reason.required) {
      throw new Error('Enter the reason for skipping the approval.');
    }
    return {'Holdfast-Emergency': 'true', ...messageHeader([this.#proposed, reason].filter(Boolean).join('; '))};
  }

  /** Sends a request with the headers for what is selected. If it is refused, offers what would get past that. */
  async send(request) {
    try {
      return await request({
        ...(this.selected.overrideSchema && {'Holdfast-Override-Schema': 'true'}),
        ...(this.selected.emergency && this.#emergencyHeaders()),
      });
    } catch (refusal) {
      if (refusal.type === 'schema-violation') {
        this.offerSchema(true);
      } else if (refusal.type === 'approval-required') {
        this.offerEmergency(true);
      }
      throw refusal;
    }
  }
}
