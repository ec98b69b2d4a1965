// The checkboxes that ask the member to skip a check. Each appears only once that check is in the way, and only with the privilege.
import {checkbox, element} from './dom.js';
import {rights} from './rights.js';

export class Overrides {
  #schema = checkbox('override', 'Override the schema (is audited)');
  #emergency = checkbox('emergency', 'Emergency: skip the approval (is audited)');
  element = element('div', {}, this.#schema, this.#emergency);

  constructor() {
    this.offerSchema(false);
    this.offerEmergency(false);
  }

  static #offer(label, isInTheWay, privilege) {
    label.hidden = !isInTheWay || !rights.privileges.includes(privilege);
    label.firstChild.checked &&= !label.hidden;
  }

  /** The choices as the fields of a preview. */
  get selected() {
    return {overrideSchema: this.#schema.firstChild.checked, emergency: this.#emergency.firstChild.checked};
  }

  offerSchema(isOffered) {
    Overrides.#offer(this.#schema, isOffered, 'override-schema');
  }

  offerEmergency(isOffered) {
    Overrides.#offer(this.#emergency, isOffered, 'emergency-write');
  }

  /** Sends a request with the headers for what is selected. If it is refused, offers what would get past that. */
  async send(request) {
    try {
      return await request({
        ...(this.selected.overrideSchema && {'Holdfast-Override-Schema': 'true'}),
        ...(this.selected.emergency && {'Holdfast-Emergency': 'true'}),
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
