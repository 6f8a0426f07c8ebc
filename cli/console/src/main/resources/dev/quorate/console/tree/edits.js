// The dialogs that create, edit and delete a znode.
import { ref, shallowRef } from '/lib/vue.js';
import { call } from '../core/api.js';
import { component, el, valueOf } from '../core/dom.js';
import { address, go } from '../core/router.js';
import { announce } from '../core/store.js';
import { useJustChanged, useTask, useWrite } from '../core/task.js';
import { CARRIAGE_RETURN, fromEditable, indented, isJson, toBase64, toEditable } from '../logic/data.js';
import { bytes, count } from '../logic/format.js';
import { childOf, parentOf } from '../logic/paths.js';
import { button, checkbox, input } from '../widgets/controls.js';
import { dialog } from '../widgets/dialog.js';
import { awaited, failureNotice, notice, progress } from '../widgets/states.js';
import { bytesOf, valueDiff } from '../widgets/value.js';
/** @import { DeletePreview, Znode } from '../core/types.js' */

/** @typedef {{ path: string, znode: Znode, onClose: () => void }} EditProps */

const OPEN_ACL = [{ scheme: 'world', id: 'anyone', permissions: 'cdrwa' }];

/** @param {import('/lib/vue.js').Ref<string>} text @param {{ autofocus?: boolean, readonly: boolean }} attributes */
const editor = (text, attributes) =>
  el('textarea', {
    'aria-label': 'Data',
    value: text.value,
    ...attributes,
    spellcheck: false,
    rows: 12,
    onInput: (/** @type {Event} */ event) => (text.value = valueOf(event)),
  });

export const createDialog = component(
  ['path', 'znode', 'onClose'],
  (/** @type {EditProps} */ { path, znode, onClose }) => {
    const name = ref('');
    const text = ref('');
    const inherit = ref(true);
    const create = useWrite(
      () => `The write to ${childOf(path, name.value)}`,
      (options) => {
        const content = toBase64(new TextEncoder().encode(text.value));
        return call(
          'create',
          { path: childOf(path, name.value), content, acl: inherit.value ? znode.acl : OPEN_ACL },
          options,
        );
      },
    );
    async function run() {
      const created = await create.run();
      if (created) {
        announce(`Created ${created}`);
        onClose();
        go(address('tree', created));
      }
    }
    return () =>
      dialog(
        {
          title: `New child of ${path}`,
          edited: Boolean(name.value || text.value),
          onClose,
          writing: create.running,
          action: { label: 'Create', run, disabled: !name.value },
        },
        el(
          'label.field',
          'Name',
          input('Name', name.value, (next) => (name.value = next), {
            autofocus: true,
            placeholder: '',
            readonly: create.running,
          }),
        ),
        el('label.field', 'Data', editor(text, { readonly: create.running })),
        el(
          'fieldset',
          { disabled: create.running },
          checkbox(
            "Copy the parent's ACL. Otherwise every client has all permissions.",
            inherit.value,
            (next) => (inherit.value = next),
          ),
        ),
        failureNotice(create.failure),
      );
  },
);

export const editDialog = component(
  ['path', 'znode', 'onClose'],
  (/** @type {EditProps} */ { path, znode, onClose }) => {
    const { text: original, encoding } = toEditable(bytesOf(znode.value));
    const wasJson = isJson(original);
    const gzip = znode.value?.gzip ?? false;
    const text = ref(original);
    /** The state that a save replaces. After a conflict, it is the other client's, which the dialog then shows. */
    const base = shallowRef(znode);
    const justRevised = useJustChanged(() => base.value);
    const save = useWrite(
      () => `The write to ${path}`,
      async (options) => {
        const { czxid, version } = base.value.stat;
        const content = toBase64(fromEditable(text.value, encoding) ?? new Uint8Array());
        return call('set-data', { path, czxid, version, content, gzip }, options).catch(async (failure) => {
          const now = failure.code === 'CONFLICT' ? await call('znode', { path, knownMzxid: '' }, options) : base.value;
          if (now.stat.mzxid === base.value.stat.mzxid) throw failure;
          // An earlier attempt may have been applied without a response.
          if (now.value?.content === content && now.value.gzip === gzip && !now.value.cut) return now.stat;
          base.value = now;
          return null;
        });
      },
    );
    async function run() {
      const stat = await save.run();
      if (stat) {
        announce(`Saved version ${stat.version} of ${path}`);
        onClose();
      }
    }
    return () => {
      const conflict = base.value !== znode;
      const invalid = fromEditable(text.value, encoding) === null;
      const label = conflict ? `Overwrite version ${base.value.stat.version}` : 'Save';
      return dialog(
        {
          title: `Edit ${path}`,
          edited: text.value !== original,
          onClose,
          writing: save.running,
          action: {
            label,
            run,
            danger: conflict,
            revised: conflict,
            disabled: invalid || justRevised.value || text.value === original,
          },
        },
        conflict && [
          notice(
            'bad',
            el('b', 'Not saved: another client has changed this znode. '),
            `Its change since version ${znode.stat.version}:`,
          ),
          valueDiff({ before: znode.value, after: base.value.value }),
        ],
        editor(text, { autofocus: true, readonly: save.running }),
        invalid && notice('warn', 'Expected pairs of hexadecimal digits.'),
        wasJson && !isJson(text.value) && notice('warn', 'The data was JSON, and this text is not.'),
        failureNotice(save.failure),
        el(
          '.row',
          el(
            'p.muted',
            encoding === 'hex' && 'The data is binary, so you edit it as hex. ',
            encoding === 'mixed' && `The line ends are mixed, so ${CARRIAGE_RETURN} stands for a carriage return. `,
            gzip && 'It is compressed again. ',
            `It is saved only if the version is still ${base.value.stat.version}.`,
          ),
          isJson(text.value) &&
            el(
              '.tools',
              button('Indent the JSON', () => (text.value = indented(text.value)), { disabled: save.running }),
            ),
        ),
      );
    };
  },
);

/** @param {DeletePreview} preview */
const affected = (preview) => [
  notice(
    'warn',
    el('b', `This deletes ${count(preview.znodes, 'znode')} with ${bytes(preview.bytes)} of data. `),
    preview.ephemerals > 0 &&
      `Live sessions own ${count(preview.ephemerals, 'ephemeral znode')} there, and may lose a lock. `,
    preview.znodes > 1 && 'They are deleted one by one, so cancelling leaves a part of them.',
  ),
  el(
    'ul.listing',
    { tabindex: 0 },
    preview.paths.map((each) => el('li.mono', each)),
    preview.znodes > preview.paths.length &&
      el('li.muted', `and ${count(preview.znodes - preview.paths.length, 'more znode')}`),
  ),
];

export const deleteDialog = component(['path', 'znode', 'onClose'], (/** @type {EditProps} */ { path, onClose }) => {
  const preview = useTask((options) => call('preview-delete', { path }, options));
  const remove = useWrite(
    () => `The delete of ${path}`,
    (options, job) => call('delete', { path, newestCzxid: preview.result?.newestCzxid ?? '', job }, options),
    true,
  );
  const justRevised = useJustChanged(() => remove.failure && preview.result);
  preview.run();
  async function run() {
    const deleted = await remove.run();
    if (deleted) {
      announce(`Deleted ${count(deleted.znodes, 'znode')}`);
      onClose();
      go(address('tree', parentOf(path)));
    } else if (remove.failure) {
      preview.restart();
    }
  }
  return () => {
    const label = preview.result ? `Delete ${count(preview.result.znodes, 'znode')}` : 'Delete';
    return dialog(
      {
        title: `Delete ${path}?`,
        onClose,
        writing: remove.running,
        stop: remove.cancel,
        action: {
          label,
          run,
          danger: true,
          revised: Boolean(remove.failure),
          disabled: !preview.result || justRevised.value,
        },
      },
      remove.running ? progress(remove) : [failureNotice(remove.failure), awaited(preview, affected)],
    );
  };
});
