// The scheduled backups and the WAL archive of the member that serves the console.
import * as api from './api.js';
import {badge, count, duration, element, facts, note, problem, size, table, time} from './dom.js';
import {livePart} from './live.js';
import {rights} from './rights.js';

const REFRESH_MILLIS = 5000;

const code = text => element('code', {}, text);
const tiles = pairs => element('div', {class: 'tiles'}, facts(pairs));
const secondsSince = instant => Math.max(0, Math.round((Date.now() - Date.parse(instant)) / 1000));
export const ago = instant => (instant ? element('time', {datetime: instant, title: instant}, `${duration(secondsSince(instant))} ago`) : 'never');

export function backupsPage(name, signal) {
  const part = livePart(signal, () => false, async () => {
    if (!rights.privileges.includes('snapshot')) {
      return note('This page requires the snapshot privilege.');
    }
    const state = await api.get('backups');
    const member = (await api.get('members')).members.find(({id}) => id === state.answeredBy);
    return [
      note('This is the state of member ', element('strong', {}, member?.name ?? state.answeredBy), '. Each member has its own backups.'),
      element('h2', {}, 'Scheduled backups'),
      state.scheduled ? scheduled(state.scheduled)
        : note('No backups are scheduled. Start the member with ', code('--backup-interval'), ' and ', code('--backup-dir'), '.'),
      element('h2', {}, 'WAL archive'),
      state.archive ? archive(state.archive) : note('The WAL is not archived, so this member provides no point-in-time recovery.'),
      element('h2', {}, 'Manual backup'),
      note(code('holdfast snapshot save backup.db'), ' takes a backup and verifies it.'),
    ];
  }, REFRESH_MILLIS);
  return [element('h1', {}, 'Backups'), part];
}

function scheduled({directory, intervalMillis, keep, failures, lastSizeBytes, files}) {
  const last = files.find(file => !file.corrupt);
  return [
    failures > 0 && problem(`${count(failures, 'backup')} failed since the member started. The server log has the cause.`),
    tiles([['Last backup', last ? ago(last.at) : 'none in the directory'], ['Size', lastSizeBytes && size(lastSizeBytes)], ['Interval', duration(intervalMillis / 1000)],
      ['Files', `${files.length} of ${keep}`]]),
    note('Directory: ', code(directory)),
    files.length > 0 && table('Backups', ['Time', 'Revision', 'File'], files.map(file =>
      [time(file.at), file.revision, [code(file.name), file.corrupt && [' ', badge('corrupt', 'bad')]]])),
  ];
}

const archive = ({revision, completeUntil, pendingBytes, failures, gaps, verifiedAt, verificationFailures}) => [
  failures + gaps + verificationFailures > 0 && problem(`Since the member started: ${count(failures, 'failed write')}, ${count(gaps, 'gap')}, `
    + `${count(verificationFailures, 'failed restore verification')}. The server log has the cause.`),
  tiles([['Archived revision', revision], ['Complete until', ago(completeUntil)], ['Not yet archived', size(pendingBytes)],
    ['Restore verified', ago(verifiedAt)]]),
];
