// The member's messages in the console's terms. Its texts are etcd's, or name the options of the command line.

/** The protocol identifies an error by its text, which never changes. */
const EXPLANATIONS = new Map([
  ['etcdserver: invalid auth management',
    'While authentication is enabled, the user root and its root role must stay. To lock root out, give it a password that nobody knows.'],
  ['etcdserver: user name already exists', 'A user with this name exists. Choose another name.'],
  ['etcdserver: role name already exists', 'A role with this name exists. Choose another name.'],
  ['etcdserver: user name not found', 'The user does not exist. Another administrator may have deleted it.'],
  ['etcdserver: role name not found', 'The role does not exist. Check its name, or add it under Access.'],
  ['etcdserver: no leader', 'The cluster has no leader. See Members for those that are unreachable.'],
  ['etcdserver: too many requests', 'The member is overloaded. Try again in a moment.'],
  ['holdfast: the password is shorter than the member\'s --password-min-length', 'The password is shorter than this cluster allows. Choose a longer one.'],
  ['holdfast: the prefix overlaps that of another tenant', 'The prefix contains that of another tenant, or lies within it. Choose another prefix.'],
  ['holdfast: the user or role has changed since it was read, so nothing was saved: read it again',
    'Another administrator has changed this since you opened the dialog. Nothing was saved. Cancel, and open it again.'],
]);

/** The checkbox that stands for each option. */
const CHECKBOXES = new Map([
  ['allow-downtime', 'Allow downtime'],
  ['emergency', 'Emergency'],
  ['ignore-alerts', 'Start despite these alerts'],
  ['override-schema', 'Override the schema'],
  ['require-tried', 'Roll back if no instance has read a changed property'],
  ['restart', 'Restart'],
]);
const VERBS = new Map([['add', 'select'], ['use', 'select'], ['omit', 'clear']]);

/** The word in front tells an option within a sentence from one within a command. */
const OPTION = new RegExp(`\\b(add|use|omit|and|with|without|needs|lacks) --(${[...CHECKBOXES.keys()].join('|')})(?![\\w-])`, 'g');

/**
 * @param {string} text an error, or a remark about a rollout
 * @returns {string}
 */
export const explained = text => EXPLANATIONS.get(text) ?? text
  .replace(/^(?:etcdserver: (?:mvcc: )?|holdfast: )(.)/, (origin, first) => first.toUpperCase())
  .replace(OPTION, (phrase, word, option) => `${VERBS.get(word) ?? word} “${CHECKBOXES.get(option)}”`);
