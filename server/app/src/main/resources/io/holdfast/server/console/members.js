// Who belongs to the cluster, who leads, who lags, how full each member is, and alarms.
import * as api from './api.js';
import {ago} from './backups.js';
import {badge, count, element, facts, fill, note, size, table} from './dom.js';
import {changed, livePart, setTrouble} from './live.js';

const REFRESH_MILLIS = 2000;
/** The member itself waits two seconds for the others. */
const TIMEOUT_MILLIS = 10_000;
const NO_LEADER = 'This member has no leader and cannot serve reads or writes.';
/** Beyond it a member says itself that it is not ready. */
const LAG_ENTRIES_MAX = 5000;
const NEARLY_FULL = 0.8;
const EXPIRES_SOON_DAYS = 30;
const DAY_MILLIS = 86_400_000;
const ALARMS = {
  NOSPACE: 'puts are rejected. Free disk space, delete keys and compact, or raise the quota; then run holdfast alarm disarm.',
  CORRUPT: 'data corruption detected. Reads and writes are rejected.',
};

const nameOf = member => member.name || member.id;

function troublesOf({members, alarms}) {
  return [
    ...(members.some(member => member.role === 'leader') ? [] : [NO_LEADER]),
    ...alarms.map(({type, member: id}) => `Alarm ${type} on ${nameOf(members.find(member => member.id === id) ?? {id})}: ${ALARMS[type]}`),
    ...members.flatMap(member => [
      !member.reachable && 'is unreachable',
      member.lagEntries > LAG_ENTRIES_MAX && 'lags by more than 5,000 entries',
      member.quotaBytes > 0 && member.sizeBytes > NEARLY_FULL * member.quotaBytes && 'has used more than 80% of its storage quota',
      member.backup?.overdue && 'has missed a backup',
    ].filter(Boolean).map(trouble => `Member ${nameOf(member)} ${trouble}.`)),
  ];
}

/** The line above every page. It is touched only when it changes, since screen readers then read it out. */
export function showTrouble(text) {
  const banner = document.getElementById('trouble');
  if (banner.textContent !== text) {
    fill(banner, text || null);
    // What could not be read a moment ago may be readable now.
    changed();
  }
}

export async function checkCluster(signal) {
  const cluster = await api.get('members', {}, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MILLIS)]));
  const troubles = troublesOf(cluster);
  // Its watches stay open, but get no changes.
  setTrouble(NO_LEADER, troubles.includes(NO_LEADER) && NO_LEADER);
  showTrouble(troubles.join(' '));
  return cluster;
}

export function membersPage(name, signal) {
  const part = livePart(signal, () => false, async reading => {
    const {members, alarms, answeredBy, revision, term} = await checkCluster(reading);
    members.sort((one, other) => nameOf(one).localeCompare(nameOf(other)));
    return [
      element('div', {class: 'tiles'}, facts([
        ['Reachable members', `${members.filter(member => member.reachable).length} of ${members.length}`],
        ['Leader', members.find(member => member.role === 'leader')?.name ?? 'none'],
        ['Alarms', [...new Set(alarms.map(alarm => alarm.type))].join(', ') || 'none'],
        ['Last backup written', newestBackup(members)],
        ['Revision', revision], ['Term', term]])),
      table('Members', ['Member', 'Role', 'Lag', 'Storage', 'Client URLs', 'Peer URLs'], members.map(member => [
        [element('strong', {}, member.name || '(not started)'), note(member.id, member.id === answeredBy && ' · this member')],
        badge(member.role, member.role === 'leader' ? 'accent' : ''),
        lag(member), space(member),
        element('code', {}, member.clientUrls.join(' ')), element('code', {}, member.peerUrls.join(' '))])),
      element('h2', {}, 'Backups and certificates'),
      table('Backups and certificates', ['Member', 'Last backup written', 'Certificates'], members.map(member => [
        element('strong', {}, nameOf(member)),
        ...(member.certificates ? [backupAge(member), member.certificates.length > 0 ? member.certificates.map(daysLeft) : 'none reported']
          : ['unknown', 'unknown'])])),
    ];
  }, REFRESH_MILLIS);
  return [element('h1', {}, 'Members'), part];
}

function newestBackup(members) {
  const times = members.map(member => member.backup?.newestAt).filter(Boolean);
  return times.length > 0 ? ago(times.sort().at(-1)) : 'none';
}

const backupAge = ({backup}) => (backup
  ? [backup.newestAt ? ago(backup.newestAt) : 'none since the start', backup.overdue && [' ', badge('overdue', 'bad'), note('The server log has the cause.')]]
  : 'none reported');

function daysLeft({use, expiresAt}) {
  const days = Math.floor((Date.parse(expiresAt) - Date.now()) / DAY_MILLIS);
  const left = `${count(days, 'day')} left`;
  const soon = days < 0 ? badge('expired', 'bad') : badge(left, 'warn');
  return element('div', {title: expiresAt}, `${use}: `, days < EXPIRES_SOON_DAYS ? soon : left);
}

function lag({reachable, lagEntries}) {
  if (!reachable) {
    return badge('unreachable', 'bad');
  }
  return lagEntries === 0 ? badge('up to date', 'good')
    : badge(count(lagEntries, 'entry', 'entries'), lagEntries > LAG_ENTRIES_MAX ? 'warn' : '');
}

const space = ({sizeBytes, quotaBytes}) => sizeBytes !== undefined && [size(sizeBytes), quotaBytes > 0 && [` of ${size(quotaBytes)}`,
  element('meter', {value: sizeBytes / quotaBytes, high: NEARLY_FULL, 'aria-label': 'Storage quota usage'})]];
