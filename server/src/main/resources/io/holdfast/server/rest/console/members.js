import * as api from './api.js';
import {element, facts, fill} from './dom.js';

const megabytes = bytes => (Number(bytes) < 1 << 20 ? `${Math.ceil(Number(bytes) / 1024)} KiB`
  : `${(Number(bytes) / (1 << 20)).toFixed(1)} MiB`);

/** Ids are numbers of 64 bits, as text. */
const hexadecimal = id => BigInt(id).toString(16);

/** Who belongs to the cluster, who leads, and what ails it. */
export async function showMembers(page) {
  const [members, status, alarms] = await Promise.all([
    api.call('cluster/member/list'), api.call('maintenance/status'),
    api.call('maintenance/alarm', {action: 'GET'}).catch(() => ({}))]);
  const id = members.header.member_id;
  fill(page,
    element('h2', {}, 'Members'),
    (alarms.alarms ?? []).length === 0 ? null
      : element('p', {class: 'bad', role: 'alert'},
        alarms.alarms.map(alarm => `ALARM ${alarm.alarm} on ${hexadecimal(alarm.memberID)}`).join(', ')),
    element('table', {},
      element('thead', {}, element('tr', {},
        ...['Name', 'Id', 'Role', 'For clients', 'For members'].map(head => element('th', {scope: 'col'}, head)))),
      element('tbody', {}, ...members.members.map(member => element('tr', {},
        element('td', {}, member.name || '(not started)'),
        element('td', {}, hexadecimal(member.ID)),
        element('td', {}, member.isLearner ? 'learner' : member.ID === status.leader ? 'leader' : 'follower',
          member.ID === id ? ', answers you' : ''),
        element('td', {}, (member.clientURLs ?? []).join(' ')),
        element('td', {}, (member.peerURLs ?? []).join(' ')))))),
    element('h3', {}, 'The member that answers'),
    facts([
      ['Release', status.version],
      ['Revision', status.header.revision],
      ['All records', megabytes(status.dbSizeInUse ?? status.dbSize)],
      ['Quota', status.dbSizeQuota ? megabytes(status.dbSizeQuota) : ''],
      ['Behind the log by', `${BigInt(status.raftIndex ?? 0) - BigInt(status.raftAppliedIndex ?? 0)} entries`],
      ['Ails', (status.errors ?? []).join(', ')],
    ]));
}
