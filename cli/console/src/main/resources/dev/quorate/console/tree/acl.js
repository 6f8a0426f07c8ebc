// The dialog that replaces a znode's ACL.
import { reactive, shallowRef } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el } from '../core/dom.js';
import { announce } from '../core/store.js';
import { useJustChanged, useWrite } from '../core/task.js';
import { button, checkbox, iconButton, input, select } from '../widgets/controls.js';
import { dialog } from '../widgets/dialog.js';
import { failureNotice, notice } from '../widgets/states.js';
import { linesDiff } from '../widgets/value.js';
/** @import { AclEntry } from '../core/types.js' */
/** @import { EditProps } from './edits.js' */

export const PERMISSIONS = /** @type {const} */ ([
  ['c', 'create'],
  ['d', 'delete'],
  ['r', 'read'],
  ['w', 'write'],
  ['a', 'admin'],
]);

/** The schemes, each with the form of its id. */
const ID_HINTS = new Map([
  ['world', 'anyone'],
  ['auth', "Empty: the console's own identities"],
  ['digest', 'user:hash'],
  ['sasl', 'user'],
  ['x509', 'CN=name'],
  ['ip', '10.0.0.0/8'],
]);

/** @param {AclEntry[]} acl */
const lines = (acl) => acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`);

/** @param {AclEntry} entry @param {() => unknown} onRemove */
function entryRow(entry, onRemove) {
  const schemes = [...new Set([...ID_HINTS.keys(), entry.scheme])];
  /** @param {string} letter @param {boolean} granted */
  const grant = (letter, granted) =>
    (entry.permissions = PERMISSIONS.map(([each]) =>
      (each === letter ? granted : entry.permissions.includes(each)) ? each : '',
    ).join(''));
  return el(
    '.row.acl-entry',
    select(
      'Scheme',
      schemes.map((scheme) => [scheme, scheme]),
      entry.scheme,
      (scheme) => Object.assign(entry, { scheme, id: scheme === 'world' ? 'anyone' : '' }),
    ),
    input('Id', entry.id, (id) => (entry.id = id), { placeholder: ID_HINTS.get(entry.scheme) }),
    PERMISSIONS.map(([letter, name]) =>
      checkbox(name, entry.permissions.includes(letter), (granted) => grant(letter, granted)),
    ),
    iconButton('close', 'Remove the entry', onRemove),
  );
}

/** Warns if the console's user may be unable to take the change back. @param {AclEntry[]} acl */
function adminNotice(acl) {
  const admins = acl.filter((entry) => entry.permissions.includes('a'));
  if (admins.length === 0)
    return notice('warn', 'Without an admin entry, only the superuser can change this ACL again.');
  const names = admins.map(({ scheme, id }) => `${scheme}:${scheme === 'digest' ? id.split(':')[0] : id}`);
  return (
    !admins.some(({ scheme }) => scheme === 'world' || scheme === 'auth') &&
    notice('warn', `Only the superuser and ${names.join(', ')} can change this ACL again.`)
  );
}

export const aclDialog = component(
  ['path', 'znode', 'onClose'],
  (/** @type {EditProps} */ { path, znode, onClose }) => {
    const acl = reactive(znode.acl.map((entry) => ({ ...entry })));
    /** The state that a save replaces. After a conflict, it is the other client's, which the dialog then shows. */
    const base = shallowRef(znode);
    const justRevised = useJustChanged(() => base.value);
    const save = useWrite(
      () => `The write to the ACL of ${path}`,
      (options) => {
        const { czxid, aversion } = base.value.stat;
        return call('set-acl', { path, czxid, aversion, acl }, options).catch(async (failure) => {
          const now = failure.code === 'CONFLICT' ? await call('znode', { path, knownMzxid: '' }, options) : base.value;
          if (now.stat.czxid !== czxid || now.stat.aversion === aversion) throw failure;
          // An earlier attempt may have been applied without a response.
          if (lines(now.acl).join() === lines(acl).join()) return now.stat;
          base.value = now;
          return null;
        });
      },
    );
    async function run() {
      if (await save.run()) {
        announce(`Set the ACL of ${path}`);
        onClose();
      }
    }
    return () => {
      const changed = lines(acl).join() !== lines(znode.acl).join();
      const conflict = base.value !== znode;
      return dialog(
        {
          title: `Set the ACL of ${path}`,
          edited: changed,
          onClose,
          writing: save.running,
          action: {
            label: conflict ? 'Overwrite the new ACL' : 'Set ACL',
            run,
            danger: conflict,
            revised: conflict,
            disabled: !changed || acl.length === 0 || justRevised.value,
          },
        },
        conflict && [
          notice('bad', el('b', 'Not saved: another client has changed this ACL. '), 'Its change:'),
          linesDiff(lines(znode.acl), lines(base.value.acl)),
        ],
        el(
          'fieldset.stack',
          { disabled: save.running },
          acl.map((entry, i) => entryRow(entry, () => acl.splice(i, 1))),
          el(
            'div',
            button('Add an entry', () => acl.push({ scheme: 'sasl', id: '', permissions: 'r' }), { icon: 'plus' }),
          ),
        ),
        changed && linesDiff(lines(base.value.acl), lines(acl)),
        adminNotice(acl),
        failureNotice(save.failure),
        el('p.muted', 'The ACL applies to this znode only. Its children keep their own.'),
      );
    };
  },
);
